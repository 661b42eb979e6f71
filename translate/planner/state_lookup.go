package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedTranslation returns the state file's entry for the committed source offset of x, one group's row for one
// partition. Failing that, it returns any group's entry for the nearest lower offset, a safe lower bound. It ignores
// entries saved after x's offset was read: the topic may have been recreated in between.
func (d *Draft) storedTranslation(x *rowDraft) *statefile.Entry {
	r := x.row
	if d.sel.State == nil || d.sel.Reverse || r.SourceCommit == nil {
		return nil
	}
	l := d.storedOffsetsOf(x)
	if d.hasNoUsableEntry(l, r) {
		return nil
	}
	// Prefer the group's own entry. If the source log was truncated, two groups at the same source offset can need different target
	// offsets.
	for _, s := range l.byGroup[x.owner.group.Group] {
		if s.Offset == r.SourceOffset() && !d.isNewerThanRow(s, r) {
			return s
		}
	}
	var best *statefile.Entry
	for _, s := range slices.Backward(l.stored[:l.firstAbove(r.SourceOffset())]) {
		if !d.isNewerThanRow(s, r) {
			best = s
			break
		}
	}
	if best != nil && best.Offset == r.SourceOffset() {
		return best
	}
	for _, s := range l.highWater {
		if s.Offset <= r.SourceOffset() && (best == nil || s.Target > best.Target) && !d.isNewerThanRow(s, r) {
			best = s
		}
	}
	return best
}

// isNewerThanRow reports whether the state file entry s was saved after r's source offset was read.
func (d *Draft) isNewerThanRow(s *statefile.Entry, r *plan.Row) bool {
	// Age 0 means that the offset was just read, so no entry is newer. d.now is too coarse (seconds) to show that.
	return s.Time > d.now-r.SourceOffsetAgeMs && r.SourceOffsetAgeMs > 0
}

// matchesLogs reports whether a state file entry still applies: no topic was recreated, and the target log still reaches it.
func matchesLogs(r *plan.Row, s *statefile.Entry) bool {
	return s.TargetTopic == r.TargetTopic && s.Target <= r.TargetLogEnd && !idsDiffer(s.TargetTopicID, r.TargetTopicID) && !idsDiffer(s.TopicID, r.TopicID)
}

// idsDiffer reports whether two topic ids are both known and differ, which means that the topic was recreated.
func idsDiffer(a, b string) bool { return a != "" && b != "" && a != b }

// isRecreatedSince reports whether the target topic was recreated after the given time (ms), judging by its saved topic ids.
func (d *Draft) isRecreatedSince(r *plan.Row, at int64) bool {
	if s := d.sel.State; s != nil {
		for id, seen := range s.Index().Seen[r.TargetTopic] {
			if seen >= at && idsDiffer(id, r.TargetTopicID) {
				return true
			}
		}
	}
	if b := d.sel.SavedSnapshot; b != nil && b.TakenAt >= at {
		return idsDiffer(d.capturedTarget().TopicID(r.TargetTopic), r.TargetTopicID)
	}
	return false
}

// restsOnRecreatedTarget reports whether an offset lacks the support of matching records, although the target topic
// had another id in EarlierState. The time of an offset sync does not help, since the old topic may have outlasted the file.
func (d *Draft) restsOnRecreatedTarget(r *plan.Row, c *choice) bool {
	s := d.sel.EarlierState
	isOfThisFlow := s != nil && d.isStateOfFlow(s) && !d.sel.Reverse
	grade := c.offset.Grade()
	isMatched := c.verdict == exactness.Exact && grade.Assumptions&proof.AssumeSyncsCurrent == 0
	isSupported := c.basis == plan.ByRecords && (isMatched || grade.Level == proof.Proved)
	if !isOfThisFlow || isSupported || c.offset.Value() <= r.TargetLogStart {
		return false
	}
	for id := range s.Index().Seen[r.TargetTopic] {
		if idsDiffer(id, r.TargetTopicID) {
			return true
		}
	}
	return false
}

// isStateOfFlow reports whether a state file has the flow's name, or its clusters under other aliases.
func (d *Draft) isStateOfFlow(s *statefile.State) bool {
	return s.Flow == d.flow.Name() || s.IsBetween(d.flow.Src.ID.OrZero(), d.flow.Dst.ID.OrZero())
}

// reportUnusedState says if EarlierState is of no help. That is no reason to refuse, since the source can still be read.
func (d *Draft) reportUnusedState() {
	const advice = "pass this flow's file with --state"
	switch s := d.sel.EarlierState; {
	case s == nil:
	case !d.isStateOfFlow(s):
		d.addCaveat(plan.CaveatUnusedState, nil, "the state file is not used: it is for flow %s, not %s; %s", s.Flow, d.flow.Name(), advice)
	case idsDiffer(s.SourceID, d.flow.Src.ID.OrZero()), idsDiffer(s.TargetID, d.flow.Dst.ID.OrZero()):
		d.addCaveat(plan.CaveatUnusedState, nil, "the state file proves nothing: it is for the clusters %s and %s; %s", s.SourceID, s.TargetID, advice)
	}
}

// capturedTarget returns the target cluster as the saved snapshot recorded it. The result is cached.
func (d *Draft) capturedTarget() *flow.Cluster {
	if d.capturedTo == nil {
		d.capturedTo = flow.ClusterByAlias(d.sel.SavedSnapshot, d.to.Alias)
	}
	return d.capturedTo
}

// isAtLeastSyncBound reports whether the target offset at is no lower than the lower bound that the offset syncs give,
// or they give none.
func isAtLeastSyncBound(t *TranslationResult, at int64) bool {
	return t.SyncBounds == nil || t.SyncBounds.Low <= at
}

// NewSyncBounds converts b, which was derived from the given number of offset syncs. end is the target's log end offset, and caps High.
func NewSyncBounds(b ranges.TargetOffsetBounds, syncs int, snapshotTime, end int64) *SyncBounds {
	s := &SyncBounds{
		Low:               b.Low,
		High:              max(b.Low, min(b.High, end)),
		IsOpenEnded:       b.IsOpenEnded,
		IsReplicatedAgain: b.IsReplicatedAgain,
		SyncBelow:         b.SyncBelow,
		SyncCount:         syncs,
		SnapshotTime:      snapshotTime,
	}
	if s.IsOpenEnded {
		s.High = end
	}
	return s
}
