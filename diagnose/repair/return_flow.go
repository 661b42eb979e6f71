package repair

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReturnFlow is a change of direction for some topics: Flow is to replicate them, and Opposite is not to replicate them again.
type ReturnFlow struct {
	Flow, Opposite *flow.Flow
	StartOffsets   map[kafka.TopicPartition]int64 // the first offset that Flow is to replicate
	Missing        []string                       // source topics that Flow does not replicate yet
	Looping        []string                       // target topics that Opposite replicates
}

// AddTopic notes what must change for a source topic. It fails if no change of the filters would replicate the topic.
func (r *ReturnFlow) AddTopic(topic string) error {
	f, o := r.Flow, r.Opposite
	policy := f.EffectiveReplicationPolicy()
	if _, isInherited := r.inherited(mm2.KeyPolicyClass); isInherited && !isEnabled(f) {
		policy = o.EffectiveReplicationPolicy()
		policy.SourceAlias = f.Source
	}
	target, isKnown := policy.FormatRemoteTopic(f.Source, topic)
	isCycle, _ := policy.IsCycle(topic, f.Target)
	isInternal, _ := policy.IsInternal(topic, f.PossibleReleases().Version)
	there, back := f.SourceTopicFilterDecision(topic), o.SourceTopicFilterDecision(target)
	switch {
	case !isKnown:
		return fmt.Errorf("the target topic of %s is unknown, because %s is a custom policy; set up %s by hand", topic, policy.Class, f.Name())
	case isCycle, isInternal:
		return fmt.Errorf("%s never replicates %s, whose name is that of an internal topic or of one from %q; produce to another topic",
			f.Name(), topic, f.Target)
	case isEnabled(f) && !there.Known, isEnabled(o) && !back.Known:
		return fmt.Errorf("the topic filters of %s and %s could not be evaluated for %s; run mm2doctor check", f.Name(), o.Name(), topic)
	}
	if !isEnabled(f) || !there.Passes {
		r.Missing = append(r.Missing, topic)
	}
	if isEnabled(o) && back.Passes && !o.IsReplicatedFromTarget(target) {
		r.Looping = append(r.Looping, target)
	}
	return nil
}

// Fix returns the steps of the change. The exclusion takes effect before anything is replicated back. Changing both flows with one restart
// would loop records, because a restarted dedicated MirrorMaker 2 briefly runs with the old settings stored in its config topic.
func (r *ReturnFlow) Fix() finding.Fix {
	f, o := r.Flow, r.Opposite
	var steps []finding.FixStep
	var sentences []string
	if len(r.Looping) > 0 {
		excluded := slices.Concat(filterList(o, mm2.KeyTopicsExclude), literalPatterns(r.Looping))
		exclude := filterStep(o, finding.NamedValues{{Name: mm2.KeyTopicsExclude, Value: strings.Join(excluded, ", ")}})
		if o.RunsOnConnect() {
			steps = RenderSteps(o, AppendWaitAfterConfigChange(o, exclude)...)
		} else {
			steps = RenderSteps(o, exclude, awaitUnassignedStep(o, r.Looping))
		}
		sentences = append(sentences, fmt.Sprintf("Exclude %s from %s, to prevent a loop.", flow.JoinTruncated(r.Looping, 3), o.Name()))
	}
	if len(r.Missing) > 0 {
		steps = append(steps, r.replicationSteps()...)
		sentences = append(sentences, fmt.Sprintf("Let %s replicate %s, without the records that %q already has. Keep the order of the steps.",
			f.Name(), flow.JoinTruncated(r.Missing, 3), f.Target))
	}
	return finding.Fix{
		Mode:        DeploymentMode(f),
		Text:        strings.Join(sentences, " "),
		Steps:       steps,
		WaitSeconds: int(f.TaskStartupMs() / 1000),
	}
}

// awaitUnassignedStep polls the worker's config topic, where a commit record completes each set of task configurations. No fixed delay
// covers the start of a dedicated MirrorMaker 2.
func awaitUnassignedStep(f *flow.Flow, topics []string) ManualStep {
	program := `/^task-MirrorSourceConnector-/ && match($0, /"task.assigned.partitions":"[^"]*"/) { tasks = tasks substr($0, RSTART, RLENGTH) } ` +
		`/^commit-MirrorSourceConnector/ { committed = tasks "."; tasks = "" } ` +
		`END { exit !committed || committed ~ /[",](` + strings.Join(literalPatterns(topics), "|") + `)-[0-9]+[",]/ }`
	read := ConsumeTopicCommand(f.Dst, WorkerStorageTopic(f, "config"), 0, "", "").Command
	return ManualStep{Text: "wait until no task of " + f.Name() + " has these topics",
		Command: "until " + read + " | awk " + finding.ShellQuote(program) + "; do sleep 1; done"}
}

// replicationSteps store the start offsets before the topics pass the filter, since a task reads stored offsets only when it starts.
func (r *ReturnFlow) replicationSteps() []finding.FixStep {
	f, source := r.Flow, []string{flow.SourceConnectorClass}
	offsets, filters := r.storedOffsets(), r.filterSettings()
	if !f.RunsOnConnect() {
		var steps []Step
		if !isEnabled(f) {
			filters = slices.Concat(finding.NamedValues{{Name: "enabled", Value: "true"}}, filters, r.newFlowSettings())
		}
		if len(offsets) > 0 {
			steps = []Step{createOffsetsTopicStep(f), produceOffsetsStep(f, f.Dst, offsets)}
		}
		return slices.Concat(RenderSteps(f, append([]Step{StopStep(source)}, steps...)...), setInFile(f, source, filters), startProcess(f, source))
	}
	var steps []finding.FixStep
	worker := f.Dst
	if !isEnabled(f) {
		steps = r.createSteps()
	}
	if f.Mode == mm2.ModeConnect && (!isEnabled(f) || f.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known()) {
		worker = f.Src
	}
	include := RenderSteps(f, filterStep(f, filters))
	if !isEnabled(f) {
		// The snapshot predates createSteps, which set the filter to noTopic. Removing it would select the default, .*,
		// and loop every topic that the opposite flow replicates. The first step is that of the source connector.
		field := mm2.KeyTopics
		if f.Mode == mm2.ModeStrimzi {
			field = patternFields[field]
		}
		include[0].Undo = fmt.Sprintf("set %s back to %q", field, noTopic)
	}
	switch {
	case len(offsets) == 0 && isEnabled(f):
		return include
	case f.Mode == mm2.ModeConnect && mayBeAtLeast(f, 3, 6):
		return slices.Concat(steps, stopByREST(f, source), alterOffsetsByREST(f, offsets), include, startByREST(f, source))
	case f.Mode == mm2.ModeStrimzi && mayBeAtLeast(f, 3, 8):
		return slices.Concat(steps, stateSteps(f, source, "stop the source connector", "stopped", "set the state to running"),
			alterOffsetsByOperator(f, offsets), include, stateSteps(f, source, "start the source connector", "running", ""))
	case len(offsets) > 0:
		steps = append(steps, finding.FixStep(produceOffsetsStep(f, worker, offsets)))
	}
	return append(steps, include...)
}

// filterSettings returns the filters that let the missing topics pass. A flow that is not enabled gets no other topics: its filter is
// inherited or outdated, and would replicate their history.
func (r *ReturnFlow) filterSettings() finding.NamedValues {
	var included []string
	if isEnabled(r.Flow) {
		included = filterList(r.Flow, mm2.KeyTopics)
	}
	isIncluded := matcher(strings.Join(included, ", "))
	included = append(included, literalPatterns(slices.DeleteFunc(slices.Clone(r.Missing), isIncluded))...)
	values := finding.NamedValues{{Name: mm2.KeyTopics, Value: strings.Join(included, ", ")}}

	var excluded []string
	before := filterList(r.Flow, mm2.KeyTopicsExclude)
	for _, pattern := range before {
		isExcluded := matcher(pattern)
		names := slices.DeleteFunc(slices.Clone(r.Missing), func(topic string) bool { return !isExcluded(topic) })
		switch {
		case len(names) == 0:
			excluded = append(excluded, pattern)
		case strings.ReplaceAll(pattern, `\.`, ".") != names[0]:
			excluded = append(excluded, "(?!"+strings.Join(literalPatterns(names), "$|")+"$)(?:"+pattern+")")
		}
	}
	if !slices.Equal(excluded, before) {
		list := cmp.Or(strings.Join(excluded, ", "), noTopic)
		values = append(values, snapshot.NameValue{Name: mm2.KeyTopicsExclude, Value: list})
	}
	return values
}

// noTopic is a filter list that stands for an empty one, which Strimzi would replace with the default.
const noTopic = "__no-topic"

// inheritedKeys are the settings that a new flow takes from the opposite one, unless it has its own.
var inheritedKeys = []string{mm2.KeyPolicyClass, mm2.KeySeparator, mm2.KeyInternalSeparator, mm2.KeyOffsetSyncsLocation,
	"replication.factor", "offset-syncs.topic.replication.factor", "checkpoints.topic.replication.factor"}

func (r *ReturnFlow) inherited(key string) (value string, isInherited bool) {
	for _, connector := range flow.SourceAndCheckpointConnectors {
		own, hasOwn := r.Flow.Setting(connector, key).Get()
		if e, st := r.Opposite.Setting(connector, key).Get(); st == snapshot.Known && !e.Default {
			return e.Value, hasOwn != snapshot.Known || own.Default
		}
	}
	return "", false
}

// newFlowSettings returns the settings of a flow that only brings records back. It must not turn aborted records into committed ones, and
// must leave the group offsets, topic configuration and ACLs of its target alone.
func (r *ReturnFlow) newFlowSettings() finding.NamedValues {
	values := finding.NamedValues{{Name: "consumer." + mm2.KeyIsolation, Value: "read_committed"},
		{Name: "sync.topic.configs.enabled", Value: "false"}, {Name: "sync.topic.acls.enabled", Value: "false"}}
	if !r.Flow.RunsOnConnect() { // on Connect the new flow has no checkpoint connector
		values = append(values, snapshot.NameValue{Name: mm2.KeySyncGroupOffsetsEnabled, Value: "false"})
	}
	for _, key := range inheritedKeys {
		isRead := !r.Flow.RunsOnConnect() || slices.Contains(r.Flow.ConnectorsUsingKey(key), flow.SourceConnectorClass)
		if value, isInherited := r.inherited(key); isInherited && isRead {
			values = append(values, snapshot.NameValue{Name: key, Value: value})
		}
	}
	return values
}

// isEnabled reports whether the flow is configured to replicate. The user's file decides, because a disabled flow leaves its last running
// configuration behind.
func isEnabled(f *flow.Flow) bool {
	c := cmp.Or(f.Settings().Configured, f.Settings().Running)
	return c != nil && c.Enabled && len(c.Source) > 0
}

// filterStep sets filters on the source connector, and on the checkpoint connector if there is one.
func filterStep(f *flow.Flow, values finding.NamedValues) ConfigStep {
	if f.Setting(flow.CheckpointConnectorClass, mm2.KeyTopics).Known() {
		return ConfigStep{Connectors: flow.SourceAndCheckpointConnectors, Values: values}
	}
	return ConfigStep{Connectors: []string{flow.SourceConnectorClass}, Values: values}
}

// filterList returns the patterns of a topic filter, or its default, which setting the key would replace.
func filterList(f *flow.Flow, key string) []string {
	e := f.Setting(flow.SourceConnectorClass, key).ValueOr(snapshot.ConfigEntry{Default: true})
	if legacy, st := f.Setting(flow.SourceConnectorClass, flow.LegacyKeyNames[key]).Get(); e.Default && st == snapshot.Known && !legacy.Default {
		e = legacy
	}
	return slices.DeleteFunc(mm2.SplitList(e.Value), func(pattern string) bool { return pattern == noTopic })
}

func matcher(list string) func(topic string) bool {
	filter, err := mm2.NewFilter(list, "", false)
	return func(topic string) bool { return err == nil && filter.Decide(topic).Passes() }
}

func literalPatterns(topics []string) (out []string) {
	for _, topic := range topics {
		out = append(out, regexp.QuoteMeta(topic))
	}
	return out
}

func mayBeAtLeast(f *flow.Flow, major, minor int) bool {
	yes, known := workerAtLeast(f, major, minor)
	return yes || !known
}
