package collect

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// targetOffsets holds the target cluster's groups by ID. It is nil if they could not be listed.
type targetOffsets map[string]*snapshot.Group

// SetTargetGroups sets the target groups whose committed offsets are used to compute Checkpoint.AheadOfTargetSince. Call it before Add.
func (s *CheckpointSummarizer) SetTargetGroups(groups snapshot.Fact[[]snapshot.Group]) {
	s.target = newTargetOffsets(groups)
	offsets := 0
	for _, g := range s.target {
		offsets += len(g.Offsets.ValueOr(nil))
	}
	s.byKey = make(map[string]*snapshot.Checkpoint, offsets) // expect about one checkpoint per committed target offset
}

func newTargetOffsets(groups snapshot.Fact[[]snapshot.Group]) targetOffsets {
	gs, st := groups.Get()
	if st != snapshot.Known {
		return nil
	}
	out := make(targetOffsets, len(gs))
	for i := range gs {
		out[gs[i].ID] = &gs[i]
	}
	return out
}

// offset returns the group's committed offset, -1 if there is none, or math.MaxInt64 if it is unknown.
func (t targetOffsets) offset(group, topic string, partition int32) int64 {
	g := t[group]
	switch {
	case t == nil, g != nil && g.Offsets.Unknown():
		return math.MaxInt64
	case g == nil:
		return -1
	}
	offsets := g.Offsets.ValueOr(nil)
	i, found := slices.BinarySearchFunc(offsets, topic, func(c snapshot.CommittedOffset, topic string) int {
		return cmp.Or(cmp.Compare(c.Topic, topic), cmp.Compare(c.Partition, partition))
	})
	if !found {
		return -1
	}
	return offsets[i].Offset
}

// aheadOfTargetSince returns since when (ms) a group's checkpoints have been ahead of target, its committed offset on
// the target. before is the previous checkpoint, and down is the downstream offset of the newest one. The result is 0
// unless both are ahead.
func aheadOfTargetSince(before *snapshot.Checkpoint, down, target int64) int64 {
	if min(before.Downstream, down) <= target {
		return 0
	}
	return cmp.Or(before.AheadOfTargetSince, before.Time)
}
