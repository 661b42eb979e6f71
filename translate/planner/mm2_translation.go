package planner

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// setMM2Translation records in x, one group's offset in one partition, the target offset that MirrorMaker 2 would give
// it, or why there is none. f is the flow that translates offsets in this direction, and may be nil.
func (p *drafter) setMM2Translation(x *rowDraft, f *flow.Flow) {
	switch row := x.row; {
	case x.owner.isShare:
		row.NoMM2OffsetReason = "MirrorMaker 2 does not see share groups"
	case x.owner.group.Type == string(kafka.TypeStreams):
		row.NoMM2OffsetReason = "MirrorMaker 2 does not see streams groups"
	case p.sel.pairsByContent():
		row.NoMM2OffsetReason = "no offset syncs are used"
	case x.isRemapped:
		row.NoMM2OffsetReason = "MirrorMaker 2 translates offsets for its own target topic, not for " + row.TargetTopic
	case x.isParallel:
		row.NoMM2OffsetReason = "no flow replicates " + row.Topic + " to " + row.TargetTopic
	case f == nil:
		row.NoMM2OffsetReason = "MirrorMaker 2 does not translate offsets from a target topic back to its source topic"
	case row.SourceCommit == nil:
		row.NoMM2OffsetReason = noSourceOffset
	case p.sel.SkipMM2Translation:
		row.NoMM2OffsetReason = "MirrorMaker 2's translation was not computed"
	default:
		p.simulateMM2(x, f)
	}
}

const noSourceOffset = "there is no source offset"

// simulateMM2 runs MirrorMaker 2's translation on x's source commit, which must not be nil. It records the result and
// the offset sync used, or why the result is unknown or does not exist.
func (p *drafter) simulateMM2(x *rowDraft, f *flow.Flow) {
	row := x.row
	switch simulated := f.SimulateTranslation(row.Topic, row.Partition, row.SourceCommit.Offset); {
	case !simulated.Known:
		row.MarkUnknown("mm2Expected", cmp.Or(simulated.Why, "it cannot be determined"))
		if !maps.Equal(row.Unknown, x.lastUnknown) { // the groups of a partition share equal maps, to save memory
			x.lastUnknown = row.Unknown
		}
		row.Unknown = x.lastUnknown
		row.NoMM2OffsetReason = x.lastUnknown["mm2Expected"]
	case simulated.Untranslatable:
		row.NoMM2OffsetReason = cmp.Or(simulated.Why, "it has no translation for this offset")
	default:
		row.MM2Offset = new(simulated.Offset)
		sync := simulated.Sync
		row.Sync = &plan.SyncRef{Upstream: sync.Upstream, Downstream: sync.Downstream, Offset: sync.Offset}
		x.isMM2Outdated = p.draft.isRecreatedSince(row, simulated.SyncTimeMs)
	}
}

// checkpointOf returns the checkpoint that group offset sync commits for a row. With --group-map, that may be the one of
// another source group.
func (p *drafter) checkpointOf(x *rowDraft) snapshot.Fact[*snapshot.Checkpoint] {
	if p.groupSyncFlow == nil {
		return snapshot.AbsentFact[*snapshot.Checkpoint]()
	}
	if c := p.groupSyncFlow.CheckpointFor(x.owner.group.TargetGroup, x.row.TargetTopic, x.row.Partition); c != nil {
		return snapshot.KnownFact(c)
	}
	if all := p.groupSyncFlow.CheckpointSummary; all.Unknown() {
		return snapshot.UnknownFact[*snapshot.Checkpoint](cmp.Or(all.Reason(), notAsked))
	}
	return snapshot.AbsentFact[*snapshot.Checkpoint]()
}
