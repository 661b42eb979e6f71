package repair

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ownershipLabels matches the labels by which Helm, Argo CD and Flux recognise their resources. They would delete a
// resource that has one but is not in their sources.
const ownershipLabels = `^app.kubernetes.io/(instance|managed-by)$|argoproj.io/|fluxcd.io/|^helm.sh/`

// create creates a second KafkaMirrorMaker2, because all mirrors of a resource write to the cluster of its workers. It
// copies the labels, since an operator may be set to handle only resources with certain ones.
func (d strimzi) create(r *ReturnFlow, settings finding.NamedValues) action {
	name := d.StrimziResource().Name
	labels := "(.metadata.labels // {} | with_entries(select(.key | test(" + finding.JSONText(ownershipLabels) + ") | not)))"
	head := fmt.Sprintf(`apiVersion, kind, metadata: {name: %s, labels: %s}`, finding.JSONText(name), labels)
	var read, program string
	if r.feed != nil {
		read, program = r.feed.resourceCopy()
		program += ` | {` + head + `, spec}`
	} else {
		read = KubectlCommand(r.Opposite, "get", "-o json")
		program = `{` + head + `, spec: (.spec | ` + d.reverseSpecProgram(r.Opposite, settings) + d.storageFactorsProgram(r) + `)}`
	}
	write := "kubectl create" + NamespaceFlag(d.Flow)
	create := chain(
		shell.Show(pipeThroughJQ(read, program+" | "+maskSecretsProgram(), write+" --dry-run=client -o yaml -f -")),
		shell.Confirm{"Create this resource? Values that may be secret are hidden only here."},
		pipeThroughJQ(read, program, write+" -f -"))
	return action{
		note: r.permissionsNote(),
		instructions: []finding.FixStep{{
			Text: "create the KafkaMirrorMaker2 " + name + " for " + d.Name() + ", without any topic",
			Program: chain(
				unlessDone(d.readFilter(mm2.KeyTopics), `[ -z "$now" ]`, name+" exists", create),
				await(d.reconciled(), operatorLimit)),
			Undo: "delete the resource; if it has replicated records, these steps would replicate them again when " +
				"repeated afterwards",
			UndoProgram: shell.Run(KubectlCommand(d.Flow, "delete", "--ignore-not-found")),
		}},
	}
}

// maskSecretsProgram returns a jq program. "value" is that of an environment variable or a Java system property.
func maskSecretsProgram() string {
	secretKeys := finding.JSONText(secret.KeyWords + `|^value$`)
	isSecret := `(.value | type) == "string" and .key != "secretName" and (.key | test(` + secretKeys + `; "i"))`
	return `walk(if type == "object" then with_entries(if ` + isSecret + ` then .value = "[hidden]" else . end) else . end)`
}

// workerSettingsProgram is the start of a jq program. The config of the workers' cluster mixes the settings of the
// workers, which the new ones need too, with those of that cluster's clients, which stay with it.
const workerSettingsProgram = `def isOfWorker: .key | test("^(config|offset|status)[.]storage[.]|^config[.]providers|` +
	`^offset[.]flush[.]|^(key|value|header)[.]converter|^exactly[.]once[.]|^connector[.]client[.]|^group[.]id$"); ` +
	`def ofWorker: .config // {} | with_entries(select(isOfWorker)); ` +
	`def ofClients: .config // {} | with_entries(select(isOfWorker | not)); `

// reverseSpecProgram returns a jq program that turns the spec of the opposite flow into that of the return flow. The new
// workers get their own group and storage topics.
func (d strimzi) reverseSpecProgram(opposite *flow.Flow, settings finding.NamedValues) string {
	name, quote := d.StrimziResource().Name, finding.JSONText
	start := swapClustersProgram + workerSettingsProgram + fmt.Sprintf(`.mirrors[%d] as $mirror | `, opposite.StrimziResource().MirrorIndex) +
		`($mirror.sourceConnector.config // {} | ` + swappedClientSettings + `) as $clients | ` +
		fmt.Sprintf(`.mirrors = [{topicsPattern: %s, sourceConnector: {config: ($clients + %s)}}] | `, quote(noTopic), quote(settingsMap(settings)))
	if HasV1Layout(d.Flow) {
		return start + `.target as $old | .target = $mirror.source + ` + quote(workerFields(name)) + ` | ` +
			`.target.config = ($old | ofWorker) + .target.config | ` +
			`.mirrors[0].source = ($old | .config = ofClients | del(.groupId, .configStorageTopic, .offsetStorageTopic, .statusStorageTopic))`
	}
	return start + fmt.Sprintf(`(.clusters[] | select(.alias == %[1]s) | ofWorker) as $old | .connectCluster = %[2]s | `+
		`(.clusters[] | select(.alias == %[2]s) | .config) |= $old + . + %[3]s | `+
		`(.clusters[] | select(.alias == %[1]s)) |= (.config = ofClients) | `+
		`.mirrors[0] += {sourceCluster: %[1]s, targetCluster: %[2]s}`, quote(d.Source), quote(d.Target), quote(workerSettings(name)))
}

// workerFields gives the workers of a resource their own group and storage topics, in the layout of the API v1.
func workerFields(name string) map[string]string {
	return map[string]string{
		"groupId":            name,
		"configStorageTopic": mm2.ConfigStorageTopic.InGroup(name),
		"offsetStorageTopic": mm2.OffsetStorageTopic.InGroup(name),
		"statusStorageTopic": mm2.StatusStorageTopic.InGroup(name),
	}
}

// workerSettings is workerFields for the layout of v1beta2.
func workerSettings(name string) map[string]string {
	return map[string]string{
		"group.id":             name,
		"config.storage.topic": mm2.ConfigStorageTopic.InGroup(name),
		"offset.storage.topic": mm2.OffsetStorageTopic.InGroup(name),
		"status.storage.topic": mm2.StatusStorageTopic.InGroup(name),
	}
}

// storageFactorsProgram continues reverseSpecProgram, if the new workers' cluster needs other replication factors.
func (d strimzi) storageFactorsProgram(r *ReturnFlow) string {
	factors := r.storageFactors()
	switch {
	case len(factors) == 0:
		return ""
	case HasV1Layout(d.Flow):
		return " | .target.config += " + finding.JSONText(factors)
	}
	return fmt.Sprintf(" | (.clusters[] | select(.alias == %s) | .config) += %s", finding.JSONText(d.Target), finding.JSONText(factors))
}

// saveManifestStep saves a resource that the fix has created, for Git. It comes last: an owner that applied an earlier
// state would stop the flow again. The manifest is read when the step runs, because its settings may hold secrets.
func saveManifestStep(f *flow.Flow, owner snapshot.ResourceOwner) Step {
	const withoutState = `{apiVersion, kind, metadata: (.metadata | {name, namespace, labels: (.labels // {})}), spec}`
	name := f.StrimziResource().Name
	file := shell.OutputPath(name + ".yaml")
	save := "(umask 077; kubectl create" + NamespaceFlag(f) + " --dry-run=client -o yaml -f - > " + file + ")"
	program := chain(pipeThroughJQ(KubectlCommand(f, "get", "-o json"), withoutState, save), shell.Run("echo Commit "+file))
	if owner == snapshot.OwnerHelm {
		const adoption = "Put it among the templates, and run the next helm upgrade with --take-ownership (Helm 3.17 or newer)."
		program = chain(program, shell.Run("echo "+shell.Quote(adoption+" "+helmConflictAdvice)))
	}
	return ManualStep{
		Text:    "save the manifest of " + name + ", to commit beside the exclusion",
		Program: program,
		Undo:    "remove the manifest from Git, if you have committed it",
	}
}

// LeftoverReminders says what remains of a return flow whose connectors are stopped. No step deletes that: Git may hold
// the resource, and mirrors may have been added to it.
func LeftoverReminders(f *flow.Flow) []string {
	name := f.StrimziResource().Name
	if !strings.HasSuffix(name, mm2.ReturnName("")) {
		return nil
	}
	return []string{fmt.Sprintf("The workers of %s keep running. If it has no other mirror, delete it, also from Git, once the "+
		"groups have consumed what it brought back. The next failback creates it again.", name)}
}

func (d strimzi) readFilter(key string) string {
	return d.get(jsonPath(d.patternPointer(key))) + " --ignore-not-found"
}

func (d strimzi) filterInEffect(key, value string) condition {
	inEffect := d.reconciled()
	inEffect.Test = allHold(outputIsList(d.readFilter(key), value), inEffect.Test)
	return inEffect
}
