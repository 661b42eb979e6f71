package assemble

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

// flowBuilder builds a snapshot.Flow from Kafka CLI output that the user pasted for the source and target clusters.
type flowBuilder struct {
	*snapshot.Flow
	source, target     *cluster
	version            mm2.Version
	syncs, checkpoints *toolOutput // kafka-console-consumer output of each topic; nil if not pasted
}

// fill sets the flow's checkpoints, offset syncs, worker state and heartbeat from the pasted output. It then marks the
// pasted offsets that are truncated or out of date.
func (f *flowBuilder) fill(s *snapshot.Snapshot) {
	worker := notPastedReason("", "the pasted output does not show what the worker runs")
	f.RunningConfig, f.AssignedGroups = snapshot.UnknownFact[snapshot.ConnectorConfigs](worker), snapshot.UnknownFact[snapshot.AssignedGroups](worker)
	f.Tasks, f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.TaskStatus](worker), snapshot.UnknownFact[[]snapshot.ConnectorOffset](worker)
	if f.FileConfig.Unknown() {
		f.RunningConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](notPastedReason("", "the pasted output does not include the "+
			"MirrorMaker 2 configuration"))
	}
	f.fillCheckpoints()
	f.fillSyncs() // before task start times are set, or the pasted offset syncs (timestamp 0) would all seem to predate the task
	f.fillMisplacedTopics(s)
	for _, o := range f.target.outputs {
		sources, _ := collect.AliasesFromTopics([]string{strings.NewReplacer("status", "configs", "offsets", "configs").Replace(o.Option("topic"))})
		if len(o.JSONRecords) > 0 && !o.NewestMissing && cmp.Or(soleName(sources), f.Source) == f.Source {
			collect.ApplyConnectTopicRecords(f.Flow, o.JSONRecords, o.IncompleteReason == "", f.version)
		}
		f.addHeartbeats(s, o)
	}
	f.markAbsentOnTarget()
	f.findMissingRows()
	f.forgetStaleOffsets()
}

func (f *flowBuilder) targetTopic(topic string) string {
	return f.ReplicationPolicy(f.version).TargetTopicName(f.Source, topic)
}

// consumerOutput returns the most complete kafka-console-consumer dump of topic. If a dump's command line names no topic, the fits
// callback decides whether the dump is of that topic.
func (c *cluster) consumerOutput(topic string, fits func(*toolOutput) bool) *toolOutput {
	var best *toolOutput
	for _, o := range c.outputs {
		named := o.Option("topic")
		isOfTopic := named == topic || (named == "" || strings.Contains(named, "$")) && fits(o)
		switch {
		case o.Tool != paste.ToolConsoleConsumer || !isOfTopic:
		case best == nil, best.NewestMissing, o.IncompleteReason == "":
			best = o
		case !o.NewestMissing: // o has the topic's newest records, so append it to best
			joined := *o.CommandOutput
			joined.Checkpoints, joined.Syncs = slices.Concat(best.Checkpoints, o.Checkpoints), mergeSyncs(best.Syncs, o.Syncs)
			best = &toolOutput{&joined, o.text, o.cluster}
		}
	}
	return best
}

// mergeSyncs merges two dumps of the offset-syncs topic. For a source partition that is in both, it uses only the later dump, because
// repeated syncs would look like offsets going backwards.
func mergeSyncs(earlier, later []mm2.OffsetSync) []mm2.OffsetSync {
	shown := lists.SetOf(later, func(s mm2.OffsetSync) kafka.TopicPartition { return s.TopicPartition() })
	return append(slices.DeleteFunc(slices.Clone(earlier), func(s mm2.OffsetSync) bool { return shown[s.TopicPartition()] }), later...)
}

// factWithoutRecords returns an absent or unknown Fact, and true, if the pasted dump of topic is missing or has no usable records.
func factWithoutRecords[T any](c *cluster, topic string, o *toolOutput) (fact snapshot.Fact[T], ok bool) {
	switch {
	case c.lacksTopic(topic) && (o == nil || o.InternalRecordCount() == 0):
		return snapshot.AbsentFact[T](), true
	case o == nil:
		return snapshot.UnknownFact[T](notPastedReason(c.Alias, "the pasted output does not show the records of %s", topic)), true
	case o.NewestMissing && len(o.JSONRecords) == 0, o.IncompleteReason != "" && o.InternalRecordCount() == 0:
		o.text.AddNote(o.Line, "its offsets are not used, because the newest records may be missing: "+o.IncompleteReason)
		return snapshot.UnknownFact[T](o.incompleteReason()), true
	}
	return fact, false
}

// offsetRangeOf returns an internal topic's start and end offsets. If they were not pasted, it estimates them from the record count of o.
func (c *cluster) offsetRangeOf(topic string, o *toolOutput) (start, end int64) {
	log := c.partition(kafka.TopicPartition{Topic: topic})
	return log.Start.ValueOr(0), max(log.End.ValueOr(0), log.Start.ValueOr(0)+int64(o.InternalRecordCount()))
}

func (f *flowBuilder) fillCheckpoints() {
	o := f.target.consumerOutput(f.CheckpointsTopic, func(o *toolOutput) bool { return len(o.Checkpoints) > 0 })
	if fact, ok := factWithoutRecords[snapshot.CheckpointSummary](f.target, f.CheckpointsTopic, o); ok {
		f.CheckpointSummary = fact
		if o != nil {
			f.Excerpts.Checkpoints = f.summarizeCheckpoints(o).Newest
		}
		return
	}
	f.CheckpointSummary, f.checkpoints = snapshot.KnownFact(f.summarizeCheckpoints(o)), o
}

func (f *flowBuilder) summarizeCheckpoints(o *toolOutput) snapshot.CheckpointSummary {
	fold := collect.NewCheckpointSummarizer(f.CheckpointsTopic)
	for i, c := range o.Checkpoints {
		key, value, _ := formatters.EncodeCheckpoint(c) // encoding fails only for an oversized name; Add then counts a bad record
		fold.Add(&kafka.Record{Key: key, Value: value, Offset: int64(i)})
	}
	for i := range o.JSONRecords {
		fold.Add(&o.JSONRecords[i])
	}
	folded := fold.Result(f.target.offsetRangeOf(f.CheckpointsTopic, o))
	folded.Partial = o.incompleteReason()
	return folded
}

func (f *flowBuilder) fillSyncs() {
	on := f.source
	if f.SyncsCluster == f.Target {
		on = f.target
	}
	o := on.consumerOutput(f.SyncsTopic, func(o *toolOutput) bool { return len(o.Syncs) > 0 })
	if fact, ok := factWithoutRecords[snapshot.OffsetSyncSummary](on, f.SyncsTopic, o); ok {
		f.Syncs = fact
		if o != nil {
			f.Excerpts.SyncCount = len(o.Syncs)
		}
		return
	}
	fold := collect.NewOffsetSyncSummarizer(f.SyncsCluster, f.Flow)
	for i, s := range o.Syncs {
		key, value, _ := formatters.EncodeOffsetSync(s) // encoding fails only for an oversized name; Add then counts a bad record
		fold.Add(&kafka.Record{Key: key, Value: value, Offset: int64(i)})
	}
	folded := fold.Result(on.offsetRangeOf(f.SyncsTopic, o))
	if folded.Partial = o.incompleteReason(); folded.Partial != nil {
		folded.Extrapolated, folded.ExtrapolatedExample = 0, nil // may be a coincidence if offset syncs are missing
	}
	f.Syncs, f.syncs = snapshot.KnownFact(folded), o
}

// fillMisplacedTopics finds offset-syncs and checkpoints topics with an unexpected name or on the wrong cluster.
func (f *flowBuilder) fillMisplacedTopics(s *snapshot.Snapshot) {
	var others []snapshot.TopicLocation
	for _, c := range []*cluster{f.source, f.target} {
		for _, name := range slices.Sorted(maps.Keys(c.topics)) {
			_, aliases := collect.AliasesFromTopics([]string{name})
			isOfPair := soleName(aliases) == f.Source || soleName(aliases) == f.Target
			inUse := slices.ContainsFunc(s.Flows, func(o snapshot.Flow) bool { return o.SyncsCluster == c.Alias && o.SyncsTopic == name })
			if ref := c.topicLocation(name); isOfPair && !inUse && ref.Records > 0 {
				others = append(others, ref)
				f.OtherSyncsTopics = snapshot.KnownFact(others)
				if c.Alias != f.SyncsCluster && soleName(aliases) == f.SyncsCluster {
					f.MisplacedSyncsTopic = snapshot.KnownFact(ref)
				}
			}
		}
	}
	if f.MisplacedSyncsTopic.Unknown() && !f.mayHaveSyncsElsewhere() {
		f.MisplacedSyncsTopic = snapshot.AbsentFact[snapshot.TopicLocation]()
	}
	if ref := f.source.topicLocation(f.CheckpointsTopic); ref.Records > 0 {
		f.MisplacedCheckpointsTopic = snapshot.KnownFact(ref)
	} else if f.source.lacksTopic(f.CheckpointsTopic) {
		f.MisplacedCheckpointsTopic = snapshot.AbsentFact[snapshot.TopicLocation]()
	}
}

func (f *flowBuilder) mayHaveSyncsElsewhere() bool {
	name := mm2.OffsetSyncsTopic(f.SyncsCluster, f.Policy.InternalSeparator)
	return !f.source.lacksTopic(name) || !f.target.lacksTopic(name)
}

// topicLocation returns a reference to topic, with its record count estimated from the pasted output.
func (c *cluster) topicLocation(topic string) snapshot.TopicLocation {
	start, end := c.offsetRangeOf(topic, cmp.Or(c.consumerOutput(topic, func(*toolOutput) bool { return false }), &toolOutput{CommandOutput: &paste.CommandOutput{}}))
	return snapshot.TopicLocation{Cluster: c.Alias, Topic: topic, Records: end - start}
}
