package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ReturnFlow is a change of direction for some topics: Flow is to replicate them, and Opposite is not to replicate them again.
type ReturnFlow struct {
	Flow, Opposite *flow.Flow
	StartOffsets   map[kafka.TopicPartition]int64 // the first offset that Flow is to replicate
	Missing        []string                       // source topics that Flow does not replicate yet
	Looping        []string                       // target topics that Opposite replicates
	FilteredOut    []string                       // target topics that only the configured filters of Opposite keep from looping
	Brokers        map[string]int                 // the size of each cluster, by alias; 0 if unknown

	feed *Feed // nil unless Flow stays, in the place of another flow into its target
}

// template returns the flow whose settings Flow gets if it is new.
func (r *ReturnFlow) template() *flow.Flow {
	if r.feed == nil {
		return r.Opposite
	}
	return cmp.Or(r.feed.Earlier, r.Flow)
}

// Policy returns the replication policy with which Flow will run.
func (r *ReturnFlow) Policy() mm2.Policy {
	if _, isInherited := r.inherited(mm2.KeyPolicyClass); !isInherited || isEnabled(r.Flow) {
		return r.Flow.EffectiveReplicationPolicy()
	}
	policy := r.template().EffectiveReplicationPolicy()
	policy.SourceAlias = r.Flow.Source
	return policy
}

// AddTopic notes what must change for a source topic. It fails if no change of the filters would replicate the topic.
func (r *ReturnFlow) AddTopic(topic string) error {
	f, o, policy := r.Flow, r.Opposite, r.Policy()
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
	if canLoop := isEnabled(o) && !o.IsReplicatedFromTarget(target); canLoop && back.Passes {
		r.Looping = append(r.Looping, target)
	} else if canLoop {
		r.FilteredOut = append(r.FilteredOut, target)
	}
	return nil
}

// Fix returns the steps of the change. The exclusion takes effect before anything is replicated back. Changing both
// flows with one restart would loop records, because a restarted dedicated MirrorMaker 2 first runs with the old
// settings from its config topic.
func (r *ReturnFlow) Fix() finding.Fix {
	var sentences []string
	if len(r.Looping) > 0 {
		sentences = append(sentences, fmt.Sprintf("Exclude %s from %s, to prevent a loop.",
			flow.JoinTruncated(r.Looping, 3), r.Opposite.Name()))
	}
	if len(r.Missing) > 0 {
		sentences = append(sentences, fmt.Sprintf(
			"Let %s replicate %s, without the records that %q already has. Keep the order of the steps.",
			r.Flow.Name(), flow.JoinTruncated(r.Missing, 3), r.Flow.Target))
	}
	return r.render(strings.Join(sentences, " "), r.steps())
}

func (r *ReturnFlow) steps() (steps []Step) {
	if len(r.Looping) > 0 {
		title := fmt.Sprintf("exclude %s from %s", flow.JoinTruncated(r.Looping, 3), r.Opposite.Name())
		steps = WaitForNewSettings(BreakLoopStep(r.Opposite, titledStep{title, ExcludeTopicsStep(r.Opposite, r.Looping)}))
	}
	if len(r.Missing) == 0 {
		return steps
	}
	steps = slices.Concat(steps, r.replicationSteps(), r.taskChecks())
	if r.feed != nil {
		steps = append(steps, r.feed.checkpointConnectorSteps()...)
	}
	if owner := r.template().StrimziResource().Owner; !isEnabled(r.Flow) && owner != "" {
		steps = append(steps, guardedStep{step: saveManifestStep(r.Flow, owner), requires: r.loopAlarms()})
	}
	return steps
}

// render tries the steps of the change on the model. earlier are edits of other settings, which come first. The fix states no
// duration: that depends on restarts and rebalances, for which its steps wait.
func (r *ReturnFlow) render(text string, steps []Step, earlier ...Step) finding.Fix {
	f := r.Flow
	t := newTrial(f, "")
	objection := t.run(earlier)
	first := len(t.instructions)

	t.main.model.changesDirection = true
	t.handedOver = slices.Concat(r.Missing, r.Looping)
	if objection = cmp.Or(objection, t.run(steps)); objection != nil {
		return finding.Fix{Mode: DeploymentMode(f), Text: objection.text}
	}
	if len(t.handedOver) > 0 && r.feed == nil {
		r.protectOtherWaves(t.instructions[first:])
		r.confirmLastingExclusion(t.instructions[first:])
	}

	t.askFirst()
	isSecured := adminFile(f.Src) != "" || adminFile(f.Dst) != ""
	createsConnector := f.RunsOnConnect() && !isEnabled(f) // that step has the note too
	if len(r.Missing) > 0 && isSecured && !createsConnector {
		text += " " + r.permissionsNote()
	}
	return finding.Fix{
		Mode:       DeploymentMode(f),
		Text:       strings.TrimSpace(t.describe(text)),
		Steps:      t.instructions,
		Afterwards: r.whatToRenew(),
	}
}

// whatToRenew is for the services that would go on with the deployment as it was before the change. It asks for no restart of
// follow, which would then write along a flow that only brings records back.
func (r *ReturnFlow) whatToRenew() string {
	if r.feed != nil && r.Flow.RunsOnConnect() {
		return "Add " + r.Flow.Name() + " to any file or export that mm2doctor reads, also for watch or the chart's pod."
	}
	switch DeploymentMode(r.Flow) {
	case mm2.ModeStrimzi:
		return "Renew any export that watch or the chart's pod reads, with both resources."
	case mm2.ModeConnect:
		return "If watch or the chart's pod runs, give it the Connect URLs, or a new export, of both directions."
	case mm2.ModeMSKConnect:
		return "Renew any export that watch or the chart's pod reads, with both directions."
	}
	return "If watch or the chart's pod has its own configuration file, make the same change there."
}

// BreakLoopStep marks a step by which f leaves topics to the other flow. If f got them back, it would continue at its
// stored offsets, and so replicate the records that the other flow has written since.
func BreakLoopStep(f *flow.Flow, step Step) Step {
	return stepWithRiskyUndo{
		step:    stepOnFlow{f, step},
		warning: loopWarning(f),
		caveat:  loopCaveat(loops.OppositeName(f)),
	}
}

func loopCaveat(otherFlow string) string {
	return fmt.Sprintf("; but only if %s does not have these topics and has brought back no record, or records "+
		"loop or are replicated twice. To change direction again, use mm2doctor cutover run", otherFlow)
}

// replicationSteps store the start offsets before the topics pass the filter, since a task reads stored offsets only
// when it starts.
func (r *ReturnFlow) replicationSteps() []Step {
	f, source := r.Flow, []string{flow.SourceConnectorClass}
	if f.HasSeveralConnectors() {
		return r.replicationStepsPerConnector()
	}
	offsets, filters := r.startOffsets(), r.filterSettings()
	title := fmt.Sprintf("let %s replicate %s", f.Name(), flow.JoinTruncated(r.Missing, 3))
	host, isOnConnect := hostOf(f)
	if !isOnConnect {
		steps := append(storeOffsetsInStoppedProcess(f, offsets), titledStep{title, r.propertiesStep()})
		guard := stepOnFlow{r.Opposite, awaitFiltersStep(r.filtersReliedOn())}
		return append([]Step{guard}, WrapInStopAndStart(source, steps...)...)
	}

	var steps []Step
	if !isEnabled(f) {
		steps = append(steps, createReturnFlowStep{r})
	}
	include := guardedStep{step: titledStep{title, filterStep(f, filters)}, requires: r.loopGuards()}
	if len(offsets) == 0 {
		return append(steps, include)
	}
	store := storeSourceOffsetsStep{offsets: offsets, inclusion: r.inclusion()}
	api, hasAPI := offsetsAPIOf(host)
	if !hasAPI {
		return append(steps, store, include)
	}
	include.requires = append(include.requires, api.offsetsStored(offsets))
	// Records flow only from the start on, and the exclusion may have been reverted since the step before.
	start := guardedStep{step: StartStep(source), requires: r.loopGuards()}
	return append(steps, StopStep(source), store, include, start)
}

// propertiesStep lets a flow of a dedicated MirrorMaker 2 replicate the missing topics, and enables it if necessary.
func (r *ReturnFlow) propertiesStep() ConfigStep {
	values := r.filterSettings()
	if !isEnabled(r.Flow) {
		values = slices.Concat(finding.NamedValues{{Name: keyEnabled, Value: "true"}}, r.restoredHeartbeats(), values, r.newFlowSettings())
	}
	return ConfigStep{Connectors: []string{flow.SourceConnectorClass}, Values: values}
}

// restoredHeartbeats takes back the second setting of DisableFlowStep, since heartbeats show that a flow runs.
func (r *ReturnFlow) restoredHeartbeats() finding.NamedValues {
	isOff := func(f *flow.Flow) bool {
		return f.SettingEquals(flow.HeartbeatConnectorClass, mm2.KeyEmitHeartbeatsEnabled, "false") == tristate.Yes
	}
	if !isOff(r.Flow) || isOff(r.Opposite) && r.feed == nil {
		return nil
	}
	return finding.NamedValues{{Name: mm2.KeyEmitHeartbeatsEnabled, Value: "true"}}
}

// replicationStepsPerConnector gives each topic back to the source connector that had it, which holds its stored offsets.
func (r *ReturnFlow) replicationStepsPerConnector() (steps []Step) {
	for _, topics := range r.missingByConnector() {
		part := *r
		part.Flow, part.Missing = r.Flow.SourceConnectorsOf(topics[0])[0], topics
		for _, step := range part.replicationSteps() {
			steps = append(steps, OnConnector(r.Flow, part.Flow, step))
		}
	}
	return append(steps, includeInCheckpoints(r.Flow, r.Missing)...)
}

// taskChecks returns a check of each source connector that gets a topic.
func (r *ReturnFlow) taskChecks() (steps []Step) {
	if r.feed != nil && r.feed.AwaitsTopics {
		return nil
	}
	if !r.Flow.HasSeveralConnectors() {
		return []Step{tasksRunStep{}}
	}
	for _, topics := range r.missingByConnector() {
		steps = append(steps, OnConnector(r.Flow, r.Flow.SourceConnectorsOf(topics[0])[0], tasksRunStep{}))
	}
	return steps
}

func (r *ReturnFlow) missingByConnector() [][]string {
	return groupBy(r.Missing, func(topic string) string { return r.Flow.SourceConnectorsOf(topic)[0].SourceConnector })
}

// inclusion returns the setting by which a command can tell that the return flow has been given the topics.
func (r *ReturnFlow) inclusion() snapshot.NameValue {
	filters := r.filterSettings()
	if isEnabled(r.Flow) {
		return filters[len(filters)-1] // topics.exclude if that changes, since topics may stay as it is
	}
	return filters[0]
}

// startOffsets returns the offsets to store. Topics that the flow already replicates are left alone, since it would
// replicate their records twice.
func (r *ReturnFlow) startOffsets() []sourceOffset {
	return offsetsToResumeAt(r.Flow, r.Missing, r.StartOffsets)
}

// filterSettings returns the filters that let the missing topics pass. A flow that is not enabled gets no other topics: its filter is
// inherited or outdated, and would replicate their history. Only a feed continues the filters of the earlier flow.
func (r *ReturnFlow) filterSettings() finding.NamedValues {
	var included, leftOut []string
	filters := r.Flow
	if r.feed != nil && !isEnabled(r.Flow) {
		filters, leftOut = r.template(), r.feed.LeftOut
	}
	if isEnabled(r.Flow) || r.feed != nil {
		included = filterList(filters, flow.SourceConnectorClass, mm2.KeyTopics)
	}
	isIncluded := matcher(strings.Join(included, ", "))
	included = append(included, literalPatterns(slices.DeleteFunc(slices.Clone(r.Missing), isIncluded))...)
	values := finding.NamedValues{{Name: mm2.KeyTopics, Value: strings.Join(included, ", ")}}

	var excluded []string
	before := filterList(filters, flow.SourceConnectorClass, mm2.KeyTopicsExclude)
	for _, pattern := range before {
		isExcluded := matcher(pattern)
		names := slices.DeleteFunc(slices.Clone(r.Missing), func(topic string) bool { return !isExcluded(topic) })
		switch {
		case mm2.IsClosingEntry(pattern) && filters != r.Flow: // it closes the earlier flow alone
		case len(names) == 0:
			excluded = append(excluded, pattern)
		case strings.ReplaceAll(pattern, `\.`, ".") != names[0]:
			excluded = append(excluded, "(?!"+strings.Join(literalPatterns(names), "$|")+"$)(?:"+pattern+")")
		}
	}
	excluded = append(excluded, literalPatterns(slices.DeleteFunc(slices.Clone(leftOut), func(t string) bool { return !isIncluded(t) }))...)
	// A new connector begins with the settings of its template, and a flow of mm2.properties with its own.
	if !r.Flow.RunsOnConnect() {
		before = filterList(r.Flow, flow.SourceConnectorClass, mm2.KeyTopicsExclude)
	}
	if !slices.Equal(excluded, before) {
		list := cmp.Or(strings.Join(excluded, ", "), noTopic)
		values = append(values, snapshot.NameValue{Name: mm2.KeyTopicsExclude, Value: list})
	}
	return values
}

// noTopic is a filter list that stands for an empty one, which Strimzi would replace with the default.
const noTopic = "__no-topic"

func (r *ReturnFlow) inherited(key string) (value string, isInherited bool) {
	for _, connector := range flow.SourceAndCheckpointConnectors {
		own, hasOwn := r.Flow.Setting(connector, key).Get()
		if e, st := r.template().Setting(connector, key).Get(); st == snapshot.Known && !e.Default {
			return e.Value, hasOwn != snapshot.Known || own.Default
		}
	}
	return "", false
}

// newFlowSettings returns the settings of a flow that only brings records back. It must not turn aborted records into committed ones, and
// must leave the group offsets, topic configuration and ACLs of its target alone.
func (r *ReturnFlow) newFlowSettings() finding.NamedValues {
	if r.feed != nil {
		return r.feed.settings()
	}
	values := finding.NamedValues{{Name: "consumer." + mm2.KeyIsolation, Value: "read_committed"}}
	for _, key := range conf.OffInReturnFlow {
		if key != mm2.KeySyncGroupOffsetsEnabled || !r.Flow.RunsOnConnect() { // on Connect the new flow has no checkpoint connector
			values = append(values, snapshot.NameValue{Name: key, Value: "false"})
		}
	}
	for _, key := range conf.InheritedByReturnFlow {
		isRead := !r.Flow.RunsOnConnect() || slices.Contains(r.Flow.ConnectorsUsingKey(key), flow.SourceConnectorClass)
		if value, isInherited := r.inherited(key); isInherited && isRead {
			values = append(values, snapshot.NameValue{Name: key, Value: value})
		}
	}
	return append(r.withFittingFactors(values), r.inheritedSizeLimits()...)
}

// inheritedSizeLimits lets the return flow write records as large as the opposite flow can. It sets them on the
// connector, since its workers may be others.
func (r *ReturnFlow) inheritedSizeLimits() (values finding.NamedValues) {
	for _, name := range []string{"max.request.size", "buffer.memory"} {
		if limit := producerSetting(r.template(), name); limit != "" && producerSetting(r.Flow, name) == "" {
			values = append(values, snapshot.NameValue{Name: "producer.override." + name, Value: limit})
		}
	}
	return values
}

// producerSetting returns what is set for the producer of the source tasks, or "".
func producerSetting(f *flow.Flow, name string) string {
	return cmp.Or(f.Setting(flow.SourceConnectorClass, "producer.override."+name).OrZero().Value,
		f.Setting(flow.WorkerComponent, "producer."+name).OrZero().Value)
}

// filterStep sets filters on the source connector, and on the checkpoint connector if there is one that serves
// only that.
func filterStep(f *flow.Flow, values finding.NamedValues) ConfigStep {
	if f.Setting(flow.CheckpointConnectorClass, mm2.KeyTopics).Known() && len(f.EffectiveConfigs().Several) == 0 {
		return ConfigStep{Connectors: flow.SourceAndCheckpointConnectors, Values: values}
	}
	return ConfigStep{Connectors: []string{flow.SourceConnectorClass}, Values: values}
}

// filterList returns the patterns of a topic filter, or its default, which setting the key would replace.
func filterList(f *flow.Flow, class, key string) []string {
	return slices.DeleteFunc(mm2.SplitList(filterSetting(f, class, key).Value), func(pattern string) bool { return pattern == noTopic })
}

// filterSetting returns a topic filter of a connector, under its current or its legacy name.
func filterSetting(f *flow.Flow, class, key string) snapshot.ConfigEntry {
	e := f.Setting(class, key).ValueOr(snapshot.ConfigEntry{Default: true})
	if legacy, st := f.Setting(class, flow.LegacyKeyNames[key]).Get(); e.Default && st == snapshot.Known && !legacy.Default {
		e = legacy
	}
	return e
}

func matcher(list string) func(topic string) bool {
	filter, err := mm2.NewFilter(list, "", false)
	return func(topic string) bool { return err == nil && filter.Decide(topic).Passes() }
}

func literalPatterns(topics []string) []string {
	return lists.Map(topics, LiteralPattern)
}
