package repair

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Argo CD, Flux and Helm revert a patch when they next apply a resource. They even drop a field that their manifest does
// not have, because spec.mirrors is replaced as a whole. So a change of an owned resource has to go through its owner.

// syncLimit covers the ten minutes between two syncs that Flux's bootstrap sets up. Argo CD polls every three.
const syncLimit = 15 * time.Minute

// helmConflictAdvice is needed because Helm 4 applies on the server, where kubectl owns the fields that it has written.
const helmConflictAdvice = "If Helm 4 reports a conflict with kubectl, add --force-conflicts."

func (d strimzi) isOwned() bool { return d.StrimziResource().Owner != "" }

// ownerWarning is empty if the resource has no owner.
func (d strimzi) ownerWarning() string {
	if !d.isOwned() {
		return ""
	}
	r := d.StrimziResource()
	return fmt.Sprintf("%s has the marks of %s, which reverts patches: commit each step to Git, one at a time.", r.Name, r.Owner)
}

// patch makes the changes, of which operations is the JSON Patch.
func (d strimzi) patch(changes []fieldChange, operations []PatchOp) shell.Statement {
	direct := shell.Run(KubectlPatchCommand(d.Flow, operations...))
	name, diff := d.StrimziResource().Name, d.fragment(changes)
	read, wanted := d.changedFields(changes)
	hasArrived := condition{
		Goal:    name + " has the change",
		Test:    outputIsList(read, wanted),
		Found:   read,
		Wanted:  wanted,
		Failure: fmt.Sprintf("%s does not have exactly these values; commit them, and let %s apply them", name, d.ownerName()),
	}
	if !d.isOwned() {
		return d.throughOwner(direct, diff, hasArrived)
	}
	// Kustomize takes a JSON Patch as it is, for those whose Git holds only an overlay.
	forKustomize := shell.File{Name: "kustomize-patch.json", Lines: []string{finding.JSONText(operations)}}
	return chain(shell.File{Name: "change.diff", Lines: diff}, forKustomize, d.throughOwner(direct, diff, hasArrived))
}

// throughOwner replaces a direct change by a request to commit it, if the resource has an owner. A script looks for one
// again when it runs: the input may be a manifest, which lacks the marks, or older than the resource's adoption.
func (d strimzi) throughOwner(direct shell.Statement, diff []string, hasArrived condition) shell.Statement {
	request := shell.Request{
		Lines:   slices.Concat([]string{"Commit this change, and let " + d.ownerName() + " apply it:"}, diff),
		Arrival: await(hasArrived, syncLimit),
	}
	if d.StrimziResource().Owner == snapshot.OwnerHelm {
		request.Lines = append(request.Lines, helmConflictAdvice)
	}
	if !d.model.changesDirection {
		request.Shortcut = direct
		request.Lines = append(request.Lines, "If it cannot wait, suspend the sync, and make it with kubectl edit first.")
	}
	if !d.isOwned() {
		request.Shortcut, request.OnlyIf = direct, new(d.hasOwnerNow())
		request.Lines = slices.Insert(request.Lines, 0, d.StrimziResource().Name+" has the marks of Helm, Argo CD or Flux, which revert patches.")
	}
	return request
}

func (d strimzi) ownerName() string { return cmp.Or(string(d.StrimziResource().Owner), "its owner") }

// hasOwnerNow looks for the labels and annotations that only these tools set.
func (d strimzi) hasOwnerNow() condition {
	const marks = `argocd[.]argoproj[.]io/|toolkit[.]fluxcd[.]io/|helm[.]sh/`
	return condition{
		Goal: d.StrimziResource().Name + " has an owner",
		Test: "[[ $(" + d.get("{.metadata.labels}{.metadata.annotations}") + ") =~ " + marks + " ]]",
	}
}

// changedFields returns a command that prints the fields, and its output once they have the new values.
func (d strimzi) changedFields(changes []fieldChange) (read, wanted string) {
	fields, values := "{.metadata.name}", d.StrimziResource().Name // without the name, a failed read would look like removed fields
	for _, change := range changes {
		forEachField(change.path, change.value, func(path string, value any) {
			if _, isSection := value.(map[string]any); isSection {
				return
			}
			fields, values = fields+" "+jsonPath(path), values+" "
			if value != nil {
				values += fmt.Sprint(value)
			}
		})
	}
	return d.get(fields), values
}
