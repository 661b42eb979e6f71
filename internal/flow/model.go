package flow

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Model indexes a snapshot. It caches results, so it is not safe for concurrent use.
type Model struct {
	Snap     *snapshot.Snapshot
	Clusters map[string]*Cluster
	Flows    []*Flow                                // the selected ones, on which a command reports
	AllFlows []*Flow                                // Flows, and then those that --flow leaves out
	subjects map[finding.Granularity][]CheckSubject // cache of CheckSubjects

	// SnapshotEndMs and SnapshotStartMs say when the snapshot was completed and started, in Unix ms by MirrorMaker 2's
	// clock. ClockCorrectionMs is how far that clock is known to be ahead of this host's.
	SnapshotEndMs     int64
	SnapshotStartMs   int64
	ClockCorrectionMs int64

	// StateFile is the state file that suggested commands name. It is empty if none is known.
	StateFile string
	// SavedFlows names the flows in that file. It is nil if the file was not read.
	SavedFlows []string
	// LagHistory holds the progress in the earlier rounds of a long-running command. It is nil for other commands.
	LagHistory *lag.History
	// ExpectedTopics has the topics that the operator requires to be replicated.
	ExpectedTopics []NamePattern
	// IgnoreReason returns why the operator accepts a kind of finding for a subject of a flow, or "". It may be nil.
	IgnoreReason func(slug finding.Slug, flow string, subject finding.Subject) string

	coverage collected.Coverage
	graph    *topology.Graph[*Flow] // of AllFlows
	cache    []cacheEntry
	nodes    map[string]string // the name in graph, by alias
}

// Flow is one source-to-target replication flow of a snapshot, with indexes and cached results.
type Flow struct {
	*snapshot.Flow
	name               string
	isUnselected       bool
	Model              *Model
	Src, Dst           *Cluster
	syncsByPartition   map[kafka.TopicPartition]*snapshot.PartitionSyncs
	checkpointsByGroup map[string][]snapshot.Checkpoint
	topics             map[string]*topicData
	groups             map[string]*groupData
	assignedGroups     map[string]bool
	settings           Settings
	filters            filters
	perConnector       map[string][]*Flow // cache of PerConnector
	commitsGroups      lazy[tristate.Value]
	readsCommitted     lazy[bool]
	hasTransforms      lazy[bool]
	toleratesErrors    lazy[bool]
	emissionRules      lazy[[]mm2.SyncEmissionRule]
	emitBudget         lazy[int64]
	commitBudget       lazy[int64]
	upstreams          map[string]sourceTopicName // source topic by target topic name
	naming             *mm2.Policy
	generations        PossibleReleases
	earlier            *Flow
	whole              *Flow               // set in the flows of PerConnector
	GroupPartitions    []GroupPartition    // the groups and partitions to diagnose; set by package standing
	ReturnedPartitions []ReturnedPartition // their offsets in topics that came from the target
	GroupsOfTarget     []string            // selected groups that are not diagnosed here, because they live on the target
	GroupsOfBoth       []string            // likewise, because they run on both clusters by design
	IgnoredGroups      map[string]string   // the operator's reason for each group that is left out of the verdict
	SkippedGroups      []finding.SkippedGroups
	GroupPatterns      []NamePattern // the values of --group
	SelectedByFlag     struct{ Groups, Topics bool }
	byPartition        map[kafka.TopicPartition][]GroupPartition
	byGroup            map[string][]GroupPartition
	wantedTopics       map[string]bool    // see JudgeByRecords
	isForRecords       bool               // see JudgeByRecords
	sharing            map[string]Sharing // see MarkShared
	cache              []cacheEntry
}

func (f *Flow) Name() string { return f.name }

func NewModel(s *snapshot.Snapshot) *Model { return newModel(s, clockCorrectionMs(s)) }

func newModel(s *snapshot.Snapshot, clockCorrectionMs int64) *Model {
	model := &Model{
		Snap:              s,
		Clusters:          map[string]*Cluster{},
		SnapshotEndMs:     s.TakenAt + clockCorrectionMs,
		SnapshotStartMs:   s.StartedAt + clockCorrectionMs,
		ClockCorrectionMs: clockCorrectionMs,
		coverage:          collected.In(s),
	}
	if s.StartedAt <= 0 || s.StartedAt > s.TakenAt {
		model.SnapshotStartMs = model.SnapshotEndMs
	}
	targets := map[string]*Cluster{}
	for i := range s.Clusters {
		c := newCluster(&s.Clusters[i], s.Clusters[i].Groups, model.coverage)
		model.Clusters[c.Alias] = c
		targets[c.Alias] = c
		if !c.GroupsBeforeCheckpoints.IsZero() {
			targets[c.Alias] = newCluster(&s.Clusters[i], c.GroupsBeforeCheckpoints, model.coverage)
		}
	}
	add := func(f *snapshot.Flow) *Flow {
		added := model.newFlow(f, model.Clusters[f.Source].forFlow(f.Source), targets[f.Target].forFlow(f.Target))
		model.AllFlows = append(model.AllFlows, added)
		return added
	}
	for i := range s.Flows {
		model.Flows = append(model.Flows, add(&s.Flows[i]))
	}
	for i := range s.UnselectedFlows {
		add(&s.UnselectedFlows[i]).isUnselected = true
	}
	model.buildGraph()
	if s.Previous != nil {
		e := newModel(s.Previous, clockCorrectionMs)
		for _, f := range model.AllFlows {
			for _, ef := range e.AllFlows {
				if ef.Name() == f.Name() {
					f.earlier = ef
				}
			}
		}
	}
	return model
}

func (model *Model) newFlow(f *snapshot.Flow, src, dst *Cluster) *Flow {
	fv := &Flow{
		Flow: f, name: f.Name(), Model: model, Src: src, Dst: dst,
		checkpointsByGroup: indexCheckpoints(f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest),
		topics:             map[string]*topicData{},
		groups:             map[string]*groupData{},
		assignedGroups:     map[string]bool{},
	}
	if s, st := f.Syncs.Get(); st == snapshot.Known {
		fv.syncsByPartition = make(map[kafka.TopicPartition]*snapshot.PartitionSyncs, len(s.Partitions))
		for i := range s.Partitions {
			p := &s.Partitions[i]
			fv.syncsByPartition[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = p
		}
	}
	if a, st := f.AssignedGroups.Get(); st == snapshot.Known {
		for _, g := range a.Groups {
			fv.assignedGroups[g] = true
		}
	}
	fv.settings = resolveSettings(f, model.coverage)
	fv.filters = newFilters()
	fv.generations = inferPossibleReleases(fv)
	fv.naming = new(f.ReplicationPolicy(fv.generations.Version))
	fv.upstreams = map[string]sourceTopicName{}
	fv.perConnector = nil // any that were made so far lack the release
	return fv
}

// ForgetGroupPartitions must be called when some of GroupPartitions were deselected.
func (f *Flow) ForgetGroupPartitions() {
	f.byPartition, f.byGroup = nil, nil
	f.Model.ForgetSubjects()
}

func (f *Flow) Settings() Settings {
	return f.settings
}

func (f *Flow) PossibleReleases() *PossibleReleases {
	return &f.generations
}

func (f *Flow) InPreviousSnapshot() *Flow {
	return f.earlier
}

// DefaultMaxDuplicates is the default of --max-duplicates: how many duplicates a failover may cause in a partition before that is reported.
// It deliberately does not scale with offset.lag.max, because a large offset.lag.max is what causes the duplicates.
const DefaultMaxDuplicates = 1000

// HasGivenDuplicatesLimit reports whether the operator has set --max-duplicates. It then also limits the duplicates that
// MirrorMaker 2 causes by design.
func (m *Model) HasGivenDuplicatesLimit() bool { return m.Snap.Scope.MaxDuplicates > 0 }

// MaxDuplicates returns the value of --max-duplicates with which the snapshot is judged.
func (m *Model) MaxDuplicates() int64 {
	return cmp.Or(m.Snap.Scope.MaxDuplicates, DefaultMaxDuplicates)
}
