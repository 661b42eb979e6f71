package repair

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// KubectlCommand returns a kubectl command for the flow's KafkaMirrorMaker2 resource. args follow the resource name.
// It names the resource's API version: Strimzi 0.49 to 0.51 serve v1 and v1beta2, kubectl prefers v1, and any write
// through v1, even an annotation, deletes the fields that only v1beta2 has.
func KubectlCommand(f *flow.Flow, verb, args string) string {
	r := f.StrimziResource()
	group, version, ok := strings.Cut(r.APIVersion, "/")
	if !ok { // a resource without an apiVersion is read as v1beta2
		group, version = "kafka.strimzi.io", "v1beta2"
	}
	kind := finding.ShellQuote("kafkamirrormaker2s." + version + "." + group)
	return "kubectl " + verb + " " + kind + " " + finding.ShellQuote(r.Name) + NamespaceFlag(f) + " " + args
}

// NamespaceFlag returns the flags that locate the resource, for kubectl and mm2doctor alike. They include the context if it is known,
// since the two sites of a failover often use the same names.
func NamespaceFlag(f *flow.Flow) (flags string) {
	r := f.StrimziResource()
	if r.Namespace != "" {
		flags = " -n " + finding.ShellQuote(r.Namespace)
	}
	if r.Live != nil && r.Live.Context != "" {
		flags += " --context " + finding.ShellQuote(r.Live.Context)
	}
	return flags
}

type PatchOp struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// KubectlPatchCommand returns a kubectl patch command. The patch fails if the spec.mirrors entry no longer has the flow's source alias.
func KubectlPatchCommand(f *flow.Flow, changes ...PatchOp) string {
	key := "sourceCluster"
	if HasV1Layout(f) {
		key = "source/alias"
	}
	all := append([]PatchOp{{Op: "test", Path: StrimziMirrorJSONPointer(f) + "/" + key, Value: f.Source}}, changes...)
	return KubectlCommand(f, "patch", "--type=json -p "+finding.ShellQuote(finding.JSONText(all)))
}

// HasV1Layout reports whether the resource has spec.target and a source in each mirror, which requires Strimzi 0.49.
// From that release on, v1beta2 accepts this layout too.
func HasV1Layout(f *flow.Flow) bool {
	r := f.StrimziResource()
	return strings.HasSuffix(r.APIVersion, "/v1") || r.WorkerPath == "spec.target"
}

func StrimziMirrorJSONPointer(f *flow.Flow) string {
	return fmt.Sprintf("/spec/mirrors/%d", f.StrimziResource().MirrorIndex)
}

// yamlPath converts a JSON pointer such as /spec/mirrors/0 to the form spec.mirrors[0].
func yamlPath(pointer string) string {
	var out strings.Builder
	for part := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		part = strings.NewReplacer("~1", "/", "~0", "~").Replace(part)
		if _, err := strconv.Atoi(part); err == nil {
			out.WriteString("[" + part + "]")
			continue
		}
		if out.Len() > 0 {
			out.WriteByte('.')
		}
		out.WriteString(part)
	}
	return out.String()
}

// patternFields maps filter settings to the spec.mirrors fields that override them.
var patternFields = map[string]string{mm2.KeyTopics: "topicsPattern", mm2.KeyGroups: "groupsPattern",
	mm2.KeyTopicsExclude: "topicsExcludePattern", "topics.blacklist": "topicsExcludePattern",
	mm2.KeyGroupsExclude: "groupsExcludePattern", "groups.blacklist": "groupsExcludePattern"}

func yamlValue(value string) any {
	if b, err := strconv.ParseBool(value); err == nil && (value == "true" || value == "false") {
		return b
	}
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && strconv.FormatInt(n, 10) == value {
		return n
	}
	return value
}

// setInResource changes settings in the KafkaMirrorMaker2 resource, with one patch for all connectors.
func setInResource(f *flow.Flow, connectors []string, values finding.NamedValues) []finding.FixStep {
	r := f.StrimziResource()
	var changes []PatchOp
	var shown finding.NamedValues
	add := func(path string, v any) {
		changes = append(changes, PatchOp{Op: "add", Path: path, Value: v})
	}
	var own finding.NamedValues // settings with no field of their own in spec.mirrors; they go under config
	for _, v := range values {
		if v.Name == mm2.KeySourceAlias || v.Name == mm2.KeyTargetAlias {
			return []finding.FixStep{aliasInResource(f, v.Name, v.Value)}
		}
		pattern := patternFields[v.Name]
		if strings.HasSuffix(r.APIVersion, "/v1alpha1") { // v1alpha1 has only the older field names
			pattern = strings.Replace(pattern, "Exclude", "Blacklist", 1)
		}
		if pattern == "" {
			own = append(own, v)
			continue
		}
		path := StrimziMirrorJSONPointer(f) + "/" + pattern
		add(path, fmt.Sprint(v.Value))
		shown = append(shown, snapshot.NameValue{Name: yamlPath(path), Value: v.Value})
	}
	undo := undoText(f, connectors[len(connectors)-1], values)
	for _, c := range connectors {
		if len(own) == 0 {
			break
		}
		section := flow.StrimziConnectorField(c)
		base, config := StrimziMirrorJSONPointer(f)+"/"+section, section+".config"
		if c == flow.WorkerComponent {
			config = cmp.Or(r.WorkerPath, "spec.target") + ".config"
			base = "/" + strings.NewReplacer(".", "/", "[", "/", "]", "").Replace(strings.TrimSuffix(config, ".config"))
		}
		all := map[string]any{}
		for _, v := range own {
			all[v.Name] = yamlValue(fmt.Sprint(v.Value))
		}
		if tasks, ok := all[mm2.KeyTasksMax]; ok { // tasksMax is a separate field and is not allowed under config
			if slices.Contains(r.Sections, section) {
				add(base+"/tasksMax", tasks)
				shown = append(shown, snapshot.NameValue{Name: yamlPath(base) + ".tasksMax", Value: fmt.Sprint(tasks)})
			}
			continue
		}
		switch {
		case slices.Contains(r.Sections, config):
			for _, v := range own {
				add(base+"/config/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(v.Name), all[v.Name])
			}
		case c == flow.WorkerComponent, slices.Contains(r.Sections, section):
			add(base+"/config", all)
		case len(connectors) == 1:
			add(base, map[string]any{"config": all})
		default:
			continue // this spec.mirrors entry has no such connector
		}
		for _, v := range own {
			shown = append(shown, snapshot.NameValue{Name: yamlPath(base+"/config") + "." + v.Name, Value: fmt.Sprint(v.Value)})
		}
	}
	return []finding.FixStep{{
		Text:       "set it in the resource; the operator applies it and the connector restarts automatically",
		File:       f.File,
		Properties: shown,
		Command:    KubectlPatchCommand(f, changes...),
		Undo:       undo,
	}}
}

// aliasInResource renames a cluster in the resource, because Strimzi does not allow a connector to override its aliases.
func aliasInResource(f *flow.Flow, key string, alias any) finding.FixStep {
	st := finding.FixStep{
		Text:       "change the cluster's alias everywhere in the resource; the operator recreates the connectors under the new name",
		File:       f.File,
		Interrupts: connectorNames(f, flow.SourceAndCheckpointConnectors),
	}
	which := map[string]string{mm2.KeySourceAlias: "source", mm2.KeyTargetAlias: "target"}[key]
	paths := []string{"spec.clusters[].alias", yamlPath(StrimziMirrorJSONPointer(f)) + "." + which + "Cluster"}
	switch {
	case HasV1Layout(f) && which == "target":
		paths = []string{"spec.target.alias"}
	case HasV1Layout(f):
		paths = []string{yamlPath(StrimziMirrorJSONPointer(f)) + ".source.alias"}
	case which == "target":
		paths = append(paths, "spec.connectCluster")
	}
	for _, p := range paths {
		st.Properties = append(st.Properties, snapshot.NameValue{Name: p, Value: alias})
	}
	return st
}

// restartByOperator restarts connectors by annotating the resource. With the v1 layout (Strimzi 0.49), one annotation also restarts all
// tasks. Older operators restart only one task per annotation, so for a connector with several tasks the step deletes the pods.
func restartByOperator(f *flow.Flow, connectors []string) []finding.FixStep {
	const anno = "strimzi.io/restart-connector"
	var out []finding.FixStep
	for _, c := range connectors {
		name := f.ConnectorName(c)
		st := finding.FixStep{Text: "restart the connector and its tasks", Interrupts: []string{name}}
		switch {
		case HasV1Layout(f):
			st.Command = KubectlCommand(f, "annotate", "--overwrite "+finding.ShellQuote(anno+"="+name+":includeTasks"))
		case taskCount(f, c) <= 1:
			st.Command = KubectlCommand(f, "annotate", "--overwrite "+finding.ShellQuote(anno+"="+name)+" "+finding.ShellQuote(anno+"-task="+name+":0"))
		default:
			st.Text = "restart the pods, which restarts all connectors of the resource: the connector has several tasks, and this operator version can only restart them one at a time"
			st.Interrupts = []string{"replication of all mirrors in the resource, during the restart"}
			st.Command = "kubectl delete pod" + NamespaceFlag(f) + " -l " + finding.ShellQuote("strimzi.io/cluster="+f.StrimziResource().Name+",strimzi.io/kind=KafkaMirrorMaker2")
			return []finding.FixStep{st}
		}
		out = append(out, st)
	}
	return out
}

// taskCount returns a connector's number of tasks. If the snapshot lists none, it returns tasks.max.
func taskCount(f *flow.Flow, connector string) int {
	n := 0
	for _, t := range f.Tasks().ValueOr(nil) {
		if t.Connector == connector && t.Task >= 0 {
			n++
		}
	}
	if n > 0 {
		return n
	}
	return int(f.SecondsSetting(connector, "tasks.max", 1))
}

// supportsStateField reports whether the operator supports a connector's state field, added in Strimzi 0.38 (the first with Kafka 3.6).
func supportsStateField(f *flow.Flow) bool {
	return HasV1Layout(f) || !f.PossibleReleases().Version.IsZero() && f.PossibleReleases().Version.AtLeast(3, 6, 0)
}

func setState(f *flow.Flow, connector, state string) PatchOp {
	return PatchOp{Op: "add", Path: StrimziMirrorJSONPointer(f) + "/" + flow.StrimziConnectorField(connector) + "/state", Value: state}
}

func stateSteps(f *flow.Flow, connectors []string, text, state, undo string) []finding.FixStep {
	var changes []PatchOp
	var shown finding.NamedValues
	for _, c := range connectors {
		ch := setState(f, c, state)
		changes = append(changes, ch)
		shown = append(shown, finding.NamedValues{{Name: yamlPath(ch.Path), Value: state}}...)
	}
	st := finding.FixStep{Text: text, File: f.File, Properties: shown, Command: KubectlPatchCommand(f, changes...), Undo: undo}
	if state != "running" {
		st.Interrupts = connectorNames(f, connectors)
	}
	return []finding.FixStep{st}
}

// stopByOperator stops or removes the connectors. Pausing is not enough: a paused checkpoint task keeps committing group offsets.
func stopByOperator(f *flow.Flow, connectors []string) []finding.FixStep {
	if supportsStateField(f) {
		return stateSteps(f, connectors, "stop them in the resource and wait for the operator: the status shows STOPPED", "stopped", "set the state to running")
	}
	var changes []PatchOp
	save := ""
	for _, c := range connectors {
		changes = append(changes, PatchOp{Op: "remove", Path: StrimziMirrorJSONPointer(f) + "/" + flow.StrimziConnectorField(c)})
		save += KubectlCommand(f, "get", fmt.Sprintf("-o jsonpath='{.spec.mirrors[%d].%s}' > %s && ", f.StrimziResource().MirrorIndex, flow.StrimziConnectorField(c), backupFile(flow.StrimziConnectorField(c))))
	}
	return []finding.FixStep{{
		Text:       "save the connector sections, then remove them from the resource: the operator deletes the connectors (before Strimzi 0.38 it cannot stop them, and a paused task keeps committing group offsets)",
		Interrupts: connectorNames(f, connectors),
		Undo:       "restore the sections",
		Command:    save + KubectlPatchCommand(f, changes...),
	}}
}

func startByOperator(f *flow.Flow, connectors []string) []finding.FixStep {
	if supportsStateField(f) {
		return stateSteps(f, connectors, "set the state back to running", "running", "")
	}
	var out []finding.FixStep
	for _, c := range connectors {
		ch := PatchOp{Op: "add", Path: StrimziMirrorJSONPointer(f) + "/" + flow.StrimziConnectorField(c), Value: "@"}
		file := `'"$(cat ` + backupFile(flow.StrimziConnectorField(c)) + `)"'` // close and reopen the patch's single quotes, so that the shell expands $(cat ...)
		out = append(out, finding.FixStep{Text: "restore the section of " + f.ConnectorName(c), Command: strings.Replace(KubectlPatchCommand(f, ch), `"@"`, file, 1)})
	}
	return out
}

func resumeByOperator(f *flow.Flow, connector string) []finding.FixStep {
	if slices.Contains(f.StrimziResource().Sections, flow.StrimziConnectorField(connector)+".pause") {
		ch := PatchOp{Op: "add", Path: StrimziMirrorJSONPointer(f) + "/" + flow.StrimziConnectorField(connector) + "/pause", Value: false}
		return []finding.FixStep{{
			Text:       "unpause the connector in the resource",
			File:       f.File,
			Properties: finding.NamedValues{{Name: yamlPath(ch.Path), Value: "false"}},
			Command:    KubectlPatchCommand(f, ch),
		}}
	}
	return stateSteps(f, []string{connector}, "set the connector's state to running in the resource", "running", "")
}

// KubectlApplyFix returns a fix that reapplies the resource file and shows the resource's status conditions.
func KubectlApplyFix(f *flow.Flow, text string) Fix {
	steps := []Step{
		ManualStep{Text: "apply it", Command: "kubectl apply" + NamespaceFlag(f) + " -f " + finding.ShellQuote(cmp.Or(f.File, f.StrimziResource().Name+".yaml"))},
		ManualStep{Text: "check the operator's conditions for errors", Command: KubectlCommand(f, "get", "-o jsonpath='{.status.conditions}'")}}
	if f.StrimziResource().Live != nil {
		text, steps = "The resource is in Kubernetes, but the operator has not put it into effect: check its conditions and its pods.", steps[1:]
	}
	return Fix{Text: text, WaitMs: RestartToFirstCommitMs(f), Steps: steps}
}

func AddCheckpointConnectorFix(f *flow.Flow) Fix {
	if slices.Contains(f.StrimziResource().Sections, "checkpointConnector") {
		return KubectlApplyFix(f, "The resource has a checkpointConnector, but the operator has not created it: apply the resource and check its conditions.")
	}
	config, shown := map[string]any{mm2.KeySyncGroupOffsetsEnabled: true}, finding.NamedValues{}
	for _, key := range []string{mm2.KeyPolicyClass, mm2.KeySeparator, mm2.KeyOffsetSyncsLocation} {
		if e, st := f.Setting(flow.SourceConnectorClass, key).Get(); st == snapshot.Known && !e.Default {
			config[key] = yamlValue(e.Value)
		}
	}
	path := StrimziMirrorJSONPointer(f) + "/checkpointConnector"
	for _, key := range slices.Sorted(maps.Keys(config)) {
		shown = append(shown, snapshot.NameValue{Name: yamlPath(path+"/config") + "." + key, Value: fmt.Sprint(config[key])})
	}
	return Fix{
		WaitMs: RestartToFirstCommitMs(f),
		Text:   "Add a checkpointConnector to the mirror, with the same replication policy and offset-syncs.topic.location as the sourceConnector.",
		Steps: []Step{ManualStep{
			Text:       "add it to the resource",
			File:       f.File,
			Properties: shown,
			Command:    KubectlPatchCommand(f, PatchOp{Op: "add", Path: path, Value: map[string]any{"config": config}}),
			Undo:       "remove the section",
		}},
	}
}

func upgradeInResource(f *flow.Flow, to mm2.Version) finding.FixStep {
	return finding.FixStep{
		Text:       "set a version that the operator supports in the resource; an older operator must be upgraded first",
		File:       f.File,
		Properties: finding.NamedValues{{Name: "spec.version", Value: to.String() + " or newer"}},
		Interrupts: []string{"replication of all mirrors in the resource, one pod at a time"},
	}
}
