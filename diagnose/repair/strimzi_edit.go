package repair

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// fieldChange sets one field of a KafkaMirrorMaker2 resource.
type fieldChange struct {
	path     string // a JSON pointer
	value    any
	previous any      // nil if the field does not exist
	expected []string // the values that a script may find; none if it cannot tell
}

// edit completes an instruction with one patch for all changes, and with the patch that reverses it. The command waits
// for the given conditions or, without any, until the operator has applied the resource.
func (d strimzi) edit(instruction finding.FixStep, changes []fieldChange, until ...condition) action {
	var patch, undo []PatchOp
	var forward, backward []fieldChange
	var program shell.Sequence
	for _, change := range changes {
		if earlier, isChanged := d.resourceFields[change.path]; isChanged {
			change.previous = earlier
		} else if len(change.expected) > 0 {
			subject := path.Base(change.path) + " of " + d.StrimziResource().Name
			program = append(program, expectOneOf(subject, d.get(jsonPath(change.path)), append(change.expected, "")...))
		}
		forward = append(forward, change)
		backward = append(backward, fieldChange{path: change.path, value: change.previous, previous: change.value})
		patch = append(patch, PatchOp{Op: "add", Path: change.path, Value: change.value})
		undo = append(change.undo(), undo...)
		forEachField(change.path, change.value, func(path string, value any) {
			if _, isSection := value.(map[string]any); !isSection {
				line := snapshot.NameValue{Name: yamlPath(path), Value: fmt.Sprint(value)}
				instruction.Properties = append(instruction.Properties, line)
			}
		})
	}

	if len(until) == 0 {
		until = []condition{d.reconciled()}
	}
	program = append(program, d.patch(forward, patch))
	for _, c := range until {
		program = append(program, await(c, operatorLimit))
	}
	instruction.File, instruction.Fragment, instruction.Program = d.File, d.fragment(forward), program
	if r := d.StrimziResource(); d.File != "" && r.Live == nil && !d.isOwned() && !d.isCreated {
		instruction.Unedited = "the manifest of " + r.Name // d.File may be an export, which nobody deploys
		instruction.ConfigChange = d.configChange(forward)
	}
	instruction.Undo = cmp.Or(instruction.Undo, "restore the previous value")
	instruction.UndoProgram = chain(d.patch(backward, undo), await(d.reconciled(), operatorLimit))

	return action{warning: d.ownerWarning(), instructions: []finding.FixStep{instruction}, recordEdit: func() {
		for _, change := range changes {
			forEachField(change.path, change.value, func(path string, value any) { d.resourceFields[path] = value })
		}
	}}
}

// undo returns the operations that reverse the change. JSON Patch fails to remove a missing field, so the field is added
// first, which lets the undo run twice.
func (c fieldChange) undo() []PatchOp {
	if c.previous != nil {
		return []PatchOp{{Op: "add", Path: c.path, Value: c.previous}}
	}
	return []PatchOp{{Op: "add", Path: c.path, Value: ""}, {Op: "remove", Path: c.path}}
}

// forEachField calls visit for a value and, if it is a section, for all fields in it.
func forEachField(path string, value any, visit func(path string, value any)) {
	visit(path, value)
	section, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(section)) {
		forEachField(childPointer(path, name), section[name], visit)
	}
}

func childPointer(parent, name string) string {
	return parent + "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(name)
}

// hasSection reports whether the resource has a section, or an earlier step has added it. name is how the snapshot lists
// it, and pointer is its JSON pointer.
func (d strimzi) hasSection(name, pointer string) bool {
	return slices.Contains(d.StrimziResource().Sections, name) || d.resourceFields[pointer] != nil
}

// patternFields maps filter settings to the fields of a mirror that override them.
var patternFields = map[string]string{
	mm2.KeyTopics:        "topicsPattern",
	mm2.KeyTopicsExclude: "topicsExcludePattern",
	"topics.blacklist":   "topicsExcludePattern",
	mm2.KeyGroups:        "groupsPattern",
	mm2.KeyGroupsExclude: "groupsExcludePattern",
	"groups.blacklist":   "groupsExcludePattern",
}

// patternPointer returns the JSON pointer of the mirror's field for a filter setting, or "" for any other setting.
func (d strimzi) patternPointer(key string) string {
	field := patternFields[key]
	if field == "" {
		return ""
	}
	if strings.HasSuffix(d.StrimziResource().APIVersion, "/v1alpha1") { // v1alpha1 has only the older names
		field = strings.Replace(field, "Exclude", "Blacklist", 1)
	}
	return StrimziMirrorJSONPointer(d.Flow) + "/" + field
}

// set changes settings of all connectors with one patch.
func (d strimzi) set(changes []settingChange) action {
	var fields []fieldChange
	var inConfig []settingChange
	for _, change := range changes {
		if change.name == mm2.KeySourceAlias || change.name == mm2.KeyTargetAlias {
			return action{instructions: []finding.FixStep{d.renameCluster(change)}}
		}
		path := d.patternPointer(change.name)
		isSameField := func(field fieldChange) bool { return field.path == path }
		if path == "" {
			inConfig = append(inConfig, change)
		} else if !slices.ContainsFunc(fields, isSameField) { // the connectors of a mirror share its patterns
			fields = append(fields, d.asField(change, path, func(text string) any { return text }))
		}
	}
	perConnector := byConnector(inConfig)
	for _, own := range perConnector {
		fields = append(fields, d.configFields(own, len(perConnector) == 1)...)
	}
	if len(fields) == 0 {
		return action{}
	}

	a := d.edit(finding.FixStep{
		Text: "set " + settingNames(changes) + " for " + d.Name(),
		Undo: undoText(changes),
	}, fields)
	if !canUndo(changes) {
		a.instructions[0].UndoProgram = nil
	}
	return a
}

func (d strimzi) asField(c settingChange, path string, convert func(string) any) fieldChange {
	field := fieldChange{path: path, value: convert(c.value), expected: d.expectedValues(c)}
	if value, wasSet := c.previousValue(); wasSet {
		field.previous = convert(value)
	}
	return field
}

// configFields returns the fields that hold the changes of one connector, or of the worker. It adds the config section
// if that is missing. mayAddConnector allows adding the connector's own section too.
func (d strimzi) configFields(changes []settingChange, mayAddConnector bool) (fields []fieldChange) {
	connector := changes[0].connector
	section, base := flow.StrimziConnectorField(connector), d.connectorPointer(connector)
	hasOwner := d.hasSection(section, base)
	if connector == flow.WorkerComponent {
		section, hasOwner = cmp.Or(d.StrimziResource().WorkerPath, "spec.target"), true
		base = "/" + strings.NewReplacer(".", "/", "[", "/", "]", "").Replace(section)
	}

	newConfig := map[string]any{}
	for _, change := range changes {
		switch {
		case change.name == mm2.KeyTasksMax: // a field of its own, and not allowed under config
			if hasOwner {
				fields = append(fields, d.asField(change, base+"/tasksMax", yamlValue))
			}
		case d.hasSection(section+".config", base+"/config"):
			fields = append(fields, d.asField(change, childPointer(base+"/config", change.name), yamlValue))
		default:
			newConfig[change.name] = yamlValue(change.value)
		}
	}
	switch {
	case len(newConfig) > 0 && hasOwner:
		return append(fields, fieldChange{path: base + "/config", value: newConfig})
	case len(newConfig) > 0 && mayAddConnector:
		return append(fields, fieldChange{path: base, value: map[string]any{"config": newConfig}})
	}
	return fields
}

// yamlValue returns a setting's value as a boolean or number if it is one.
func yamlValue(value string) any {
	if value == "true" || value == "false" {
		return value == "true"
	}
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && strconv.FormatInt(n, 10) == value {
		return n
	}
	return value
}

// renameCluster changes an alias throughout the resource, because Strimzi does not let a connector override it.
func (d strimzi) renameCluster(change settingChange) finding.FixStep {
	mirror, isTarget := yamlPath(StrimziMirrorJSONPointer(d.Flow)), change.name == mm2.KeyTargetAlias
	var paths []string
	switch {
	case HasV1Layout(d.Flow) && isTarget:
		paths = []string{"spec.target.alias"}
	case HasV1Layout(d.Flow):
		paths = []string{mirror + ".source.alias"}
	case isTarget:
		paths = []string{"spec.clusters[].alias", mirror + ".targetCluster", "spec.connectCluster"}
	default:
		paths = []string{"spec.clusters[].alias", mirror + ".sourceCluster"}
	}
	instruction := finding.FixStep{
		Text:       "change the cluster's alias everywhere in the resource; the operator recreates the connectors under the new name",
		File:       d.File,
		Interrupts: connectorNames(d.Flow, flow.SourceAndCheckpointConnectors),
		Undo:       undoText([]settingChange{change}),
	}
	for _, path := range paths {
		instruction.Properties = append(instruction.Properties, snapshot.NameValue{Name: path, Value: change.value})
		instruction.Fragment = append(instruction.Fragment, path+": "+yamlScalar(change.value))
	}
	return instruction
}
