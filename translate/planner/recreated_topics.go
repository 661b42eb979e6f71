package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// mayRestOnOldTarget reports whether c, the target offset chosen for a group's partition x, relies on offset syncs that
// may date from before the target topic was recreated. The signs are records that contradict the offset syncs, or
// another partition of the topic that was once longer. No saved topic id is needed.
func (d *Draft) mayRestOnOldTarget(x *rowDraft, t *TranslationResult, c *choice) bool {
	switch {
	case c.offset.Value() <= x.row.TargetLogStart: // at the log start, nothing can be skipped
		return false
	case t.refutesSyncs():
		return c.offset.Grade().Assumptions&proof.AssumeSyncsCurrent != 0
	case t.hasRecordMatch(), c.basis == plan.ByState, c.basis == plan.ByJournal, d.sel.Reverse:
		return false
	}
	return d.flow.ResolveGroupPartition("", x.row.Topic, x.row.Partition).MayHaveOutgrownOldSyncs()
}

// recreatedTargets is the warning that offsets may be those of an earlier target topic.
type recreatedTargets struct{ topics []string }

// reportRecreatedTargets warns of accepted offsets that rely on offset syncs which may describe an earlier target
// topic.
func (d *Draft) reportRecreatedTargets() {
	var topics []string
	for x := range d.acceptedRows {
		if x.hasDoubtfulSyncs && x.row.Assumptions&proof.AssumeSyncsCurrent != 0 {
			x.doubtSkipped("the offset syncs may describe an earlier topic")
			topics = append(topics, x.row.TargetTopic)
		}
	}
	if len(topics) > 0 {
		d.warn(recreatedTargets{topics})
	}
}

// recreatedSources is the warning that MirrorMaker 2 has passed over unconsumed records in a recreated source topic. No
// offset on the target leads to them.
type recreatedSources struct {
	topics []string
	most   *finding.CountRange // the records that the worst row is certain to miss; nil if no row is
}

// reportRecreatedSources warns of recreated source topics whose unconsumed records may be missing on the target.
func (d *Draft) reportRecreatedSources() {
	var found recreatedSources
	for x := range d.rows {
		missing, why := d.missingOfRecreatedSource(x)
		if why == "" {
			continue
		}
		x.doubtSkipped("the source topic seems to have been recreated")
		found.topics = append(found.topics, x.row.Topic)
		if missing != nil && (found.most == nil || missing.Min > found.most.Min) {
			found.most = missing
		}
	}
	if len(found.topics) > 0 {
		d.warn(found)
	}
}

// missingOfRecreatedSource returns no reason unless x's group may miss records because the source topic was recreated.
// MirrorMaker 2 then continues at the offset that it had reached in the old topic, and skips the new records below it.
func (d *Draft) missingOfRecreatedSource(x *rowDraft) (missing *finding.CountRange, why string) {
	if d.sel.Reverse || !d.flow.MayHaveRecreatedSources() {
		return nil, ""
	}
	return d.flow.ResolveGroupPartition(x.groupID(), x.row.Topic, x.row.Partition).MissingAfterRecreation()
}

func (d *Draft) mayLackRecordsOfRecreatedSource(x *rowDraft) bool {
	_, why := d.missingOfRecreatedSource(x)
	return why != ""
}

// isRecreatedSince reports whether the target topic was recreated after the given time (ms), judging by its saved
// topic ids.
func (d *Draft) isRecreatedSince(r *plan.Row, at int64) bool {
	if s := d.sel.State; s != nil {
		for id, seen := range s.Index().Seen[r.TargetTopic] {
			if seen >= at && IDsDiffer(id, r.TargetTopicID) {
				return true
			}
		}
	}
	if b := d.sel.SavedSnapshot; b != nil && b.TakenAt >= at {
		return IDsDiffer(d.capturedTarget().TopicID(r.TargetTopic), r.TargetTopicID)
	}
	return false
}

// restsOnRecreatedTarget reports whether the target topic had another id in the state file Selection.EarlierState, and
// no matching records confirm the chosen offset c. Even an offset sync that is newer than the file is not trusted,
// since the old topic may have existed for some time after the file was saved.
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
		if IDsDiffer(id, r.TargetTopicID) {
			return true
		}
	}
	return false
}
