package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// An earlier run of translate may have given a group its exact offset, which lies above MirrorMaker 2's checkpoint. Once
// the source is lost, only the journal of that run shows that the offset skips nothing.

// JournaledOffset is a translation in a journal that was not rolled back, for a target log that is unchanged since.
type JournaledOffset struct {
	snapshot.StoredProof
	Grade                  proof.Grade
	TopicID, TargetTopicID string
	ReadAt                 int64  // when the source offset was read, in Unix ms
	Journal                string // its path
}

// NeedsJournals reports whether the source is lost, and some commit on the target lies above what MirrorMaker 2 has
// translated. Other plans need not wait for journals to be read.
func (d *Draft) NeedsJournals() bool {
	if !d.sel.SourceLost || d.sel.Reverse || d.sel.Move != nil {
		return false
	}
	for x := range d.rows {
		if current := x.row.CurrentCommit; current != nil {
			if c, hasCheckpoint := x.checkpoint.Value(); !hasCheckpoint || current.Offset > c.Downstream {
				return true
			}
		}
	}
	return false
}

// SetJournaledOffsets takes the translations of earlier runs, newest first, if NeedsJournals asks for them.
func (d *Draft) SetJournaledOffsets(offsets []JournaledOffset) {
	d.journaled = map[rowKey][]JournaledOffset{}
	for _, o := range offsets {
		key := rowKey{o.Group, o.Topic, o.Partition}
		d.journaled[key] = append(d.journaled[key], o)
	}
}

// keptByJournal returns the group's commit on the target instead of the lower translation c, if a journal proves that
// commit. Otherwise it returns c. So a journal can prevent a rewind, but never advances a group.
func (d *Draft) keptByJournal(x *rowDraft, t *TranslationResult, c *choice) *choice {
	row := x.row
	journaled := d.journalOfCurrentCommit(x)
	if journaled == nil || !c.mayBeRaisedTo(journaled.SafeOffset) || d.mayHaveGoneBackSince(x, journaled) {
		return c
	}

	earlier := proof.Stored{Commit: journaled.SourceOffset, Offset: journaled.SafeOffset, Grade: journaled.Grade}
	newestCommit := max(row.SourceOffset(), journaled.SourceOffset)
	safe, isSafe := t.accountOr(row.TargetLog()).Check(newestCommit, journaled.SafeOffset, earlier)
	safe = safe.Assuming(proof.AssumeSourceNotTruncated) // the source cannot be asked
	if !isSafe || d.sel.Options.LacksRequiredProof(safe.Grade()) {
		return c
	}

	kept := d.belowStoredObstacle(x, t, &choice{
		offset:        safe,
		proposed:      journaled.SafeOffset,
		basis:         plan.ByJournal,
		verdict:       exactness.LowerBound,
		sync:          row.Sync,
		evidence:      fmt.Sprintf("translated %s ago, while both clusters were reachable (%s)", d.ageOf(journaled.ReadAt), journaled.Journal),
		bound:         &[2]int64{journaled.SafeOffset, row.TargetLogEnd},
		maxDuplicates: row.TargetLogEnd - journaled.SafeOffset,
	})
	if kept.obstacle != nil {
		return c
	}
	return kept
}

// journalOfCurrentCommit returns the newest translation that equals the group's commit on the target, or nil. It is also
// nil if a later journal has found the group at a lower source offset.
func (d *Draft) journalOfCurrentCommit(x *rowDraft) *JournaledOffset {
	row, g := x.row, x.owner
	if row.CurrentCommit == nil || row.SourceCommit == nil || g.isShare || g.group.TargetGroup != g.group.Group {
		return nil
	}
	all := d.journaled[rowKey{x.groupID(), row.Topic, row.Partition}]
	for i, o := range all {
		if o.SafeOffset != row.CurrentCommit.Offset || o.TargetTopicID != row.TargetTopicID {
			continue
		}
		for _, later := range all[:i] {
			if later.SourceOffset < o.SourceOffset {
				return nil
			}
		}
		return &all[i]
	}
	return nil
}

// mayHaveGoneBackSince reports whether anything suggests that the group's source offset no longer stands for all the
// records that it stood for in the journal: a rewind, a deleted commit, or a truncated or recreated topic.
func (d *Draft) mayHaveGoneBackSince(x *rowDraft, o *JournaledOffset) bool {
	row := x.row
	isLastKnownOlder := d.now-row.SourceOffsetAgeMs+checkpointDelayMs < o.ReadAt
	isRewound := row.SourceOffset() < o.SourceOffset && !isLastKnownOlder
	isRecreated := IDsDiffer(o.TopicID, row.TopicID) || x.savedEntry != nil && IDsDiffer(o.TopicID, x.savedEntry.TopicID)
	inJournal := lastKnownOffset{at: o.ReadAt, from: *plan.OffsetOnly(o.SourceOffset)}
	hasMovedSince := d.sel.Arrivals[x.groupID()].supersedes(row.SourcePartition(), inJournal)
	return isRewound || isRecreated || hasMovedSince || x.wasDeleted || row.ResumeAt != nil
}
