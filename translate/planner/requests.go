package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// indexLookups creates the translation request of each row that has something to look up, and stores its index in
// rowDraft.lookupIndex. The other rows keep -1 there.
func (p *drafter) indexLookups() {
	d, rows := p.draft, 0
	for _, g := range d.groups {
		rows += len(g.rows)
	}
	d.positions = slices.Grow(d.positions, rows)
	var consumed ConsumedRanges
	if p.sel.ConsumedOnTarget != nil {
		consumed = p.sel.ConsumedOnTarget()
	}
	for x := range d.rows {
		if x.lookupIndex >= 0 {
			x.lookupIndex = len(d.positions)
			d.positions = append(d.positions, p.translationRequestFor(x, consumed))
		}
	}
	d.rowPositions = len(d.positions)
}

// translationRequestFor builds the request to translate x, one group's offset in one partition. The request's Offset is
// -1 if the group has no commit, or if no single source partition corresponds to the target partition.
func (p *drafter) translationRequestFor(x *rowDraft, consumed ConsumedRanges) TranslationRequest {
	row := x.row
	request := TranslationRequest{
		PartitionPair:       &x.PartitionPair,
		Group:               x.groupID(),
		Offset:              kafka.NoOffset,
		AllPartitionOffsets: x.topicOffsets,
		CompareOffsets:      x.offsetsToCompare(),
	}

	if row.SourceCommit != nil && p.draft.hasOwnSourcePartition(x) {
		request.Offset = row.SourceOffset()
		request.Checkpoint = p.checkpointOfDeletedCommit(x)
		request.PartitionPair = p.pairAt(x.partitionMapping, request.Offset)
		request.EarlierConsumption = consumed.For(GroupInPartition{x.groupID(), row.TargetPartition()}, row.Topic, request.Offset)
		if row.SourceCommit.LeaderEpoch >= 0 && row.ResumeAt == nil {
			request.LeaderEpoch = &row.SourceCommit.LeaderEpoch
			request.HasStaleEpoch = p.isEpochKnownToBeStale(x.groupID(), row)
			request.IsGroupActive = x.owner.group.IsActiveOnSource
		}
	}

	if p.sel.Reverse || p.sel.Move != nil {
		request.ConsumedOnTarget = p.noteEarlierConsumption(x.owner, x)
	}
	if p.sel.SourceLost {
		request.LastCheckpoint = x.lastCheckpoint()
	}
	request.FallbackTimestamp, _ = p.sel.Options.Fallback.Timestamp()
	return request
}

// hasOwnSourcePartition reports whether x's target partition is replicated from the source partition with the same
// number. That is not so if the topic is repartitioned, or if its records do not match those of its target topic.
func (d *Draft) hasOwnSourcePartition(x *rowDraft) bool {
	return x.topicOffsets == nil && d.unmatched[x.row.Topic] == nil
}

// offsetsToCompare returns the other target offsets at which the group might start: its current commit, MirrorMaker 2's
// translation, the offset from --from-file and the checkpoint. Duplicates and skipped records are counted for each.
func (x *rowDraft) offsetsToCompare() (offsets []int64) {
	add := func(offset int64) {
		if offset >= 0 && !slices.Contains(offsets, offset) {
			offsets = append(offsets, offset)
		}
	}
	if x.row.CurrentCommit != nil {
		add(x.row.CurrentCommit.Offset)
	}
	if x.row.MM2Offset != nil {
		add(*x.row.MM2Offset)
	}
	if x.override != nil {
		add(*x.override)
	}
	if checkpoint, isKnown := x.checkpoint.Value(); isKnown {
		add(checkpoint.Downstream)
	}
	return offsets
}
