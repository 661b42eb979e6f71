package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// This file has the texts that say where the target offset of a row (one group in one partition) comes from, or why the
// row has none.

const (
	rewindAfterSaving = "a newer checkpoint shows that the group was rewound after this offset was saved"
	nothingBetter     = ": nothing better is available"
)

// describeNoTranslation says why x has no translated offset. The result is advice, because it may recommend an option.
func (d *Draft) describeNoTranslation(x *rowDraft, why noTranslation) advice {
	switch why.cause {
	case noSourceCommit:
		return advise("the group has no committed offset in this partition")
	case rewoundSinceSaved:
		return advise("%s (if this topic was not rewound, %s uses the saved offset)", rewindAfterSaving, option.AllowSkip)
	case recreatedSinceSaved:
		return advise("%s was recreated since the state file was saved, and the offset syncs may describe the previous topic",
			x.row.TargetTopic)
	case lackOfProof:
		return advise("offset %d is %s, and --require-proof was given", why.unproved.Value(), why.unproved.Grade().Level)
	}
	return advice{text: cmp.Or(d.describeFailedLookup(x, why), "no offset sync, no checkpoint and no matching records")}
}

// describeFailedLookup says why neither the records nor the offset syncs gave a translation, or returns "" if no reason
// was recorded. why.lookup must be set.
func (d *Draft) describeFailedLookup(x *rowDraft, why noTranslation) string {
	t, unmatched := why.lookup, d.unmatched[x.row.Topic]
	switch {
	case why.cause == refutedSyncs:
		const refuted = "records contradict this partition's offset syncs, on which MirrorMaker 2's own translation is also based: "
		return cmp.Or(t.Reason, refuted+t.RecordMatch.Reason)
	case why.cause == staleSyncs:
		return t.Reason + ", and MirrorMaker 2's own offset may come from offset syncs of a log that was truncated or recreated"
	case why.cause == unmatchedRecords && t.RecordMatch != nil:
		return t.RecordMatch.Reason
	case why.cause == unmatchedRecords && unmatched != nil:
		return unmatched.describe(d).reason
	}
	return t.Reason
}

// describeSyncsOfOtherTopic says why there is no translation to a topic that --topic-map names: no records matched, and
// the offset syncs describe another topic. found is the unsuccessful comparison, or nil if none was made.
func describeSyncsOfOtherTopic(r *plan.Row, found *search.Translation) string {
	records := "no records were compared"
	if found != nil {
		records = found.Reason
	}
	return records + ", and MirrorMaker 2's offset syncs describe its own target topic, not " + r.TargetTopic
}

func describeSyncsOfOldTopic(r *plan.Row) string {
	return r.TargetTopic + " was recreated, and the offset syncs may describe the previous topic"
}

// describeSyncBounds returns the evidence for an offset from offset syncs, such as "bounded by 12 offset syncs".
func (d *Draft) describeSyncBounds(b *SyncBounds) string {
	text := "bounded by " + count(b.SyncCount, "offset sync")
	if b.SnapshotTime > 0 {
		text += fmt.Sprintf(" from the snapshot, %s old", d.ageOf(b.SnapshotTime))
	}
	if b.IsNarrowedByCount {
		text += " and the target's records between them"
	}
	return text
}

// describeSimulated returns the evidence for an offset that was computed the way MirrorMaker 2 would translate it.
func describeSimulated(t *TranslationResult) string {
	return "MirrorMaker 2's own translation: " + cmp.Or(t.Reason, "nothing better was found")
}

func (d *Draft) describeCheckpoint(c *snapshot.Checkpoint) string {
	return fmt.Sprintf("MirrorMaker 2's checkpoint %d -> %d of group %s, %s old", c.Upstream, c.Downstream, c.Group, d.ageOf(c.Time))
}

// describeOwnCheckpoint returns the evidence for an offset that was taken from the checkpoint of the row's own group.
func (d *Draft) describeOwnCheckpoint(r *plan.Row, c *snapshot.Checkpoint) string {
	if c.Upstream < r.SourceCommit.Offset {
		return fmt.Sprintf("MirrorMaker 2's last checkpoint, %s old, for an earlier source offset (%d)", d.ageOf(c.Time), c.Upstream)
	}
	return fmt.Sprintf("equal to MirrorMaker 2's last checkpoint, %s old", d.ageOf(c.Time))
}

// noteWhyCommittedAgain sets the row's Reason if the group already has the correct offset on the target, but needs a
// new commit because of the stream time or leader epoch that was committed with it.
func (x *rowDraft) noteWhyCommittedAgain(standing commitStanding) {
	switch standing {
	case wrongStreamTime:
		x.row.Reason = "the offset is correct, but the stream time committed with it is not"
	case unprovedEpoch:
		x.row.Reason = fmt.Sprintf("the offset is correct, but it is not proved that consumers resume there "+
			"with the committed leader epoch %d", x.row.CurrentCommit.LeaderEpoch)
	}
}

const supersededByMove = "the last known source offset is older than the group's last move or drill, and may have been rewound"

// describeClamp says why a row's offset is not the proposed one, or is at the log start. It returns "" otherwise.
func describeClamp(r *plan.Row, proposed int64) string {
	switch start := r.TargetLogStart; {
	case proposed < start:
		return fmt.Sprintf("raised from %d to the log start offset %d: earlier records were deleted (at most %s)",
			proposed, start, finding.FormatCount(start-proposed))
	case proposed > r.TargetLogEnd:
		return fmt.Sprintf("lowered from %d to the log end offset %d", proposed, r.TargetLogEnd)
	case r.DeletedOnTarget > 0:
		return fmt.Sprintf("at the log start offset %d: earlier records were deleted", start)
	}
	return ""
}

// whyUnbounded says why the offset syncs of a snapshot give no bounds for an offset.
func whyUnbounded(syncs *snapshot.PartitionSyncs) string {
	switch {
	case syncs.Rewinds > 1 && syncs.SyncRuns == nil:
		return fmt.Sprintf("the offset syncs went backwards %s times, and the snapshot describes only the last time: "+
			"an earlier replication run may have reached further than the latest", finding.FormatCount(syncs.Rewinds))
	case syncs.Evicted != nil:
		return fmt.Sprintf("the snapshot lacks the %s oldest offset ranges, and this offset may need one of them", finding.FormatCount(syncs.Evicted.Count))
	}
	return "the current topics have no offset sync at or below the source offset"
}
