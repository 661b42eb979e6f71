package planner

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// setMM2Translation notes the offset that MirrorMaker 2 would give a row, or why there is none. f is the flow that
// translates offsets in this direction, and may be nil.
func (p *drafter) setMM2Translation(x *rowDraft, f *flow.Flow) {
	switch r := x.row; {
	case x.owner.isShare:
		r.NoMM2OffsetReason = "MirrorMaker 2 does not see share groups"
	case x.owner.group.Type == string(kafka.TypeStreams):
		r.NoMM2OffsetReason = "MirrorMaker 2 does not see streams groups"
	case p.sel.pairsByContent():
		r.NoMM2OffsetReason = "no offset syncs are used"
	case x.isRemapped:
		r.NoMM2OffsetReason = "MirrorMaker 2 translates offsets for its own target topic, not for " + r.TargetTopic
	case f == nil:
		r.NoMM2OffsetReason = "MirrorMaker 2 does not translate offsets from a target topic back to its source topic"
	case r.SourceCommit == nil:
		r.NoMM2OffsetReason = noSourceOffset
	case p.sel.SkipMM2Translation:
		r.NoMM2OffsetReason = "MirrorMaker 2's translation was not computed"
	default:
		p.simulateMM2(x, f)
	}
}

const noSourceOffset = "there is no source offset"

func (p *drafter) simulateMM2(x *rowDraft, f *flow.Flow) {
	r := x.row
	switch t := f.SimulateTranslation(r.Topic, r.Partition, r.SourceCommit.Offset); {
	case !t.Known:
		r.MarkUnknown("mm2Expected", cmp.Or(t.Why, "it cannot be determined"))
		if !maps.Equal(r.Unknown, x.lastUnknown) { // the groups of a partition share equal maps, to save memory
			x.lastUnknown = r.Unknown
		}
		r.Unknown, r.NoMM2OffsetReason = x.lastUnknown, x.lastUnknown["mm2Expected"]
	case t.Untranslatable:
		r.NoMM2OffsetReason = cmp.Or(t.Why, "it has no translation for this offset")
	default:
		r.MM2Offset = new(t.Offset)
		r.Sync = &plan.SyncRef{Upstream: t.Sync.Upstream, Downstream: t.Sync.Downstream, Offset: t.Sync.Offset}
		x.isMM2Outdated = p.draft.isRecreatedSince(r, t.SyncTimeMs)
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
