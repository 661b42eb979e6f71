package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Selection specifies which groups and topics to translate. The zero value selects those that pass the filters of the
// snapshot's only flow.
type Selection struct {
	Flow    string   // "a->b" or "a:b"; empty: the snapshot's only one
	Reverse bool     // failback: from the flow's target to its source
	Groups  []string // --group, as given: a name, a glob, or a /Java regular expression/
	Topics  []string // --topic: source topic names, globs or /Java regular expressions/
	Options plan.Options
	// GroupMap and TopicMap map source names to different target names.
	GroupMap, TopicMap map[string]string
	// Overrides are target offsets supplied with --from-file. If set, the plan contains only these.
	Overrides []plan.OffsetOverride
	// GrouplessOffsets are source offsets given with --position, which are translated instead of committed offsets. If
	// Groups names a group, the plan commits them for it.
	GrouplessOffsets []plan.GrouplessOffset
	// If TargetCandidates is not nil, topics are paired by content, and the replication policy and offset syncs are
	// ignored. NoMirrorMaker is set if another replicator is used; Flow then only says which cluster is the source.
	TargetCandidates TargetCandidates
	NoMirrorMaker    bool
	// CountUnreplicated enables counting each partition's unreplicated records. That can mean one more offset to
	// translate per partition.
	CountUnreplicated bool
	// ExtraTopics are source topics whose unreplicated records are counted although no group consumes them, such
	// as changelogs.
	ExtraTopics []string
	// RefusePerPartition refuses only the affected partition, not the whole group, if an offset would rewind or fails
	// --require-proof. The follow command sets it, so that the group's other partitions do not fall behind.
	RefusePerPartition bool
	// AcceptsCostlySafeOffsets accepts an offset that was lowered so that no record is skipped, however many duplicates
	// that causes. The follow command sets it.
	AcceptsCostlySafeOffsets bool
	// SkipMM2Translation leaves Row.MM2Offset unset. The follow command sets it, because it takes its snapshot only at
	// startup, and the offset syncs in it become outdated.
	SkipMM2Translation bool
	// TranslatesReturnedTopics also translates the commits in topics that were replicated from the target, such as
	// b.orders on a, back to their origin. That needs records or a state file, so it is not set for a snapshot.
	TranslatesReturnedTopics bool
	// TranslatesChainedTopics also translates the commits in a topic from a third cluster, such as old.orders on new, if the
	// target has its records by another route. That needs records or a state file too.
	TranslatesChainedTopics bool
	// ReadsOnlyOwnSyncs is set by follow, which reads the offset syncs of no other flow.
	ReadsOnlyOwnSyncs bool
	// WaitsForTopics is set by a command that keeps running, and so may start before the flow has replicated anything.
	WaitsForTopics bool
	// LeavesOutResidents omits the groups that live on the target, unless Groups names them.
	LeavesOutResidents bool
	// LeavesOutUncommitted adds no row for a partition without a commit on the source, whatever the group has on the target.
	// The follow command sets it, because it plans those partitions separately.
	LeavesOutUncommitted bool
	// Move, if not nil, adds every partition that the groups will read on the target.
	Move *Move
	// Failovers is what the history knows of the cluster to which a failback leads. It covers all groups, selected or not.
	Failovers Failovers
	// Arrivals has, by group, the last move to a source that is now lost.
	Arrivals map[string]Arrival
	// ConsumedOnTarget, unless nil, returns what the groups have read on the target during earlier stays. It is a function
	// because follow keeps its Selection while groups move.
	ConsumedOnTarget func() ConsumedRanges
	// NeedsReplica says whether a group needs a topic on the target. Unless it is nil, the plan reports what its groups would
	// not get there (plan.Shortfall), apart from what Ignored covers.
	NeedsReplica func(flow.GroupPartition) bool
	Ignored      plan.IgnoreList
	// Optional has the groups that are only named if their offsets cannot be set, unless the selection asks for them.
	Optional plan.OptionalGroups
	// SourceLost declares the source cluster lost, so its missing data causes no refusals. Source offsets then come from
	// checkpoints, the state file or a saved snapshot of both clusters.
	SourceLost    bool
	State         *statefile.State
	SavedSnapshot *snapshot.Snapshot
	Now           string // RFC 3339 reference time for ages; defaults to the snapshot's time
	// EarlierState is a state file that was given while the source is reachable. Only its topic ids are used.
	EarlierState *statefile.State
	// EarlierStates has all flows of the file that EarlierState comes from, to say what the file is for.
	EarlierStates statefile.Flows
	// OtherStates has all flows of the file that State comes from. A move looks up there how far a group got on a third cluster.
	OtherStates statefile.Flows
}

// HasOffsetsWithoutGroup reports whether --position was given without --group. The translated offsets are then printed,
// not committed.
func (s Selection) HasOffsetsWithoutGroup() bool {
	return len(s.GrouplessOffsets) > 0 && len(s.Groups) == 0
}

// givesOffsets reports whether the operator supplies the offsets, so that no group's commits are selected.
func (s *Selection) givesOffsets() bool { return len(s.Overrides)+len(s.GrouplessOffsets) > 0 }

// selectsAll reports whether the operator has specified no groups, topics or offsets.
func (s *Selection) selectsAll() bool { return len(s.Groups)+len(s.Topics) == 0 && !s.givesOffsets() }

// pairsByContent reports whether target topics are found by comparing records, rather than by the replication policy.
func (s *Selection) pairsByContent() bool { return s.TargetCandidates != nil }

// namesTopic reports whether a topic is given by its very name, which overrides MirrorMaker 2's filters. A
// pattern does not.
func (s *Selection) namesTopic(topic string) bool { return slices.Contains(s.Topics, topic) }
