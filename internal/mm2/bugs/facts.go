package bugs

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

type OffsetPair struct{ Upstream, Downstream int64 }

// FlowFacts is the input for assessing a bug: the state of one flow and, optionally, of one group and source partition. Zero-valued fields are
// unknown. Committed and checkpointed offsets refer to the next record to consume.
type FlowFacts struct {
	// MM2 is the range of possible MirrorMaker 2 versions. The zero value means unknown.
	MM2 mm2.VersionRange

	Dedicated         tristate.Value // runs as connect-mirror-maker, not on a Connect cluster
	ExactlyOnce       tristate.Value // exactly.once.source.support=enabled
	SyncGroupOffsets  tristate.Value // sync.group.offsets.enabled of this flow
	ToleratesErrors   tristate.Value // errors.tolerance=all
	ConfigProviders   tristate.Value
	LowerCaseProtocol tristate.Value
	NoRebalanceDelay  tristate.Value // scheduled.rebalance.max.delay.ms=0
	ConfigKeys        Fact[[]string]
	PolicyClass       Fact[string]
	OffsetLagMax      Fact[int64]
	// FlushInterval is for source offsets, EmitInterval for checkpoints and SyncInterval for group offsets. UnchangedFor is how long the
	// partition's committed, checkpointed and end offsets have not changed.
	FlushInterval, EmitInterval, SyncInterval, UnchangedFor Fact[time.Duration]

	// The worst task state of each connector (RUNNING, FAILED, UNASSIGNED, ...), and the first line of its stack trace.
	SourceTask, CheckpointTask   Fact[string]
	SourceTrace, CheckpointTrace Fact[string]

	BadSyncRecord tristate.Value // offset-syncs holds a null or malformed record

	Topic         Fact[string]
	Compacted     tristate.Value
	PassesFilters tristate.Value // group and topic pass the filters, and the group has committed on the topic

	// The state of one partition. A Fact is absent if the commit, checkpoint or offset sync does not exist.
	Committed, TargetCommitted               Fact[int64] // committed offsets on the source and the target
	Checkpoint                               Fact[OffsetPair]
	NewestSync                               Fact[OffsetPair]
	SyncCount                                Fact[int64]
	SyncsRewound                             tristate.Value // an offset sync has a lower upstream offset than the one before it
	GreedyTranslation, TwoPointerTranslation Fact[int64]    // the source offset as translated by 3.4.1 - 3.5.1, and by 3.5.2+
	SourceEnd                                Fact[int64]
	TargetEnd                                Fact[int64]
	SourceNullOffset                         tristate.Value // a group assigned to a checkpoint task has a negative committed offset on the source
	TargetNullOffset                         tristate.Value // a group assigned to a checkpoint task has a negative offset on the target
	TargetRewound                            tristate.Value // the group's target offset fell between two snapshots, without a manual reset

	RanOnTarget tristate.Value // the group has, or recently had, members on the target
	Logs        []LogMatch     // log messages that match known bugs; an empty list rules out no bug
}
