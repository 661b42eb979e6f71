package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// rowDraft is the working state of a row of the plan: one group's offset in one partition. Some fields apply only in a
// move, a plan that covers every partition that the groups will read on the target (see Move).
type rowDraft struct {
	// savedEntry is the state file's entry for this group and partition, or nil. wasDeleted is set if the source was seen
	// without the offset after it was recorded. Both are for a lost source.
	savedEntry *statefile.Entry
	wasDeleted bool

	*partitionMapping
	row           *plan.Row
	owner         *groupDraft
	lookupIndex   int // index in Draft.positions; -1 if there is no offset to translate
	problem       problem
	refusal       *statement                          // the problem in words, once all rows are resolved
	override      *int64                              // the target offset given with --from-file, or nil
	sourceBounds  *[2]int64                           // share groups: bounds of the source offset
	shareProgress *int64                              // share groups: how far it may have got on the target; may be nil
	counts        []plan.OffsetImpact                 // duplicates and skipped records at the current commit, the checkpoint, etc.
	topicOffsets  []int64                             // repartitioned topics: the source offsets of all partitions
	checkpoint    snapshot.Fact[*snapshot.Checkpoint] // the latest one for this group and target partition

	consumedOnTarget   int64 // in a move: the group has consumed the records below this offset on the target itself
	uncommittedRecords int64 // in a move: the offsets that the source holds, if the group has no commit there
	// isRaisedSinceStay is set in a move if the group has been on the target, and its offset there is not known to be a
	// consumer's. It may then be lowered to what the group is known to have consumed, at the cost of duplicates.
	isRaisedSinceStay bool

	// ownTranslation is the translation of the group's source offset, if an offset from --from-file replaces it. It may be nil.
	ownTranslation *choice

	isUncommitted     bool // outside a move: the group has no commit on the source, but an offset on the target
	isUnreplicated    bool // the row is from --from-file, and no source partition is replicated to its partition
	isOverBudget      bool // the read budget ran out before the offset was found
	isSuperseded      bool // the source is lost, and a later move may have set a lower offset there; see Arrival
	predatesRewind    bool // the source is lost, and the group was rewound there after this offset was saved
	mayHaveStaleEpoch bool // the row was translated at ResumeAt, although the source log may be intact
	hasDoubtfulSyncs  bool // the translation relies on offset syncs that may describe an earlier target topic
	mayBeRecreated    bool // the source is lost, and the target topic begins after the checkpoint, for an unknown reason
	// unsettledSurplus counts the target's extra records below the offset that may be repeats or another producer's.
	unsettledSurplus int64
	isMM2Outdated    bool // MirrorMaker 2's translation uses a sync from before the target topic was recreated
}

// answerIn returns the row's translation, or an empty one if it has none.
func (x *rowDraft) answerIn(answers []TranslationResult) *TranslationResult {
	if x.lookupIndex < 0 || x.lookupIndex >= len(answers) {
		return &TranslationResult{Reason: "no lookup was done"}
	}
	return &answers[x.lookupIndex]
}

// groupID returns the id of the row's group on the source.
func (x *rowDraft) groupID() string { return x.owner.group.Group }

// isRewind reports whether the row's offset, which must be set, lies below the group's commit on the target.
func (x *rowDraft) isRewind() bool {
	return x.row.CurrentCommit != nil && *x.row.TargetOffset < x.row.CurrentCommit.Offset
}

// doubtSkipped marks the number of skipped records as unknown, for the given reason, if the row has an accepted offset
// and the number is 0. Otherwise "0 skipped" would be shown beside a warning that records may be skipped.
func (x *rowDraft) doubtSkipped(why string) {
	if x.row.HasAcceptedOffset() && x.row.Skipped == 0 {
		x.row.MarkUnknown("skipped", why)
	}
}
