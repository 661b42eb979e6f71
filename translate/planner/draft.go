package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// inputs are what a plan is made from. They do not change once the selection is resolved.
type inputs struct {
	sel           Selection
	flow          *flow.Flow // in the direction of replication, even in a failback
	reverseFlow   *flow.Flow // the flow in the opposite direction; nil if none
	groupSyncFlow *flow.Flow // the flow whose group offset sync commits to the target; nil if none
	snap          *snapshot.Snapshot
	from, to      *flow.Cluster
	now           int64 // ms
}

// Draft holds the groups and offsets selected for a plan, before they are translated.
type Draft struct {
	*inputs
	capturedTo        *flow.Cluster // the target cluster in the saved snapshot; filled on first use
	intactLogs        IntactLogs
	groups            []*groupDraft
	positions         []TranslationRequest
	rowPositions      int // positions[:rowPositions] are group offsets; the rest are log end offsets
	scope             plan.Scope
	findings          []finding.Finding
	caveats           []plan.Caveat
	excluded          []*snapshot.Group
	partitionEnds     []partitionEnd
	emptyTopics       []string
	problems          []problem                                   // they refuse all groups
	mostDuplicates    int64                                       // of the offsets that are refused for their duplicates
	storedByPartition map[kafka.TopicPartition][]*statefile.Entry // reliable translations from the state file, by source partition
	// checkpointsByPartition holds, by target partition, the checkpoints of the flow whose group offset sync commits to
	// the target.
	checkpointsByPartition map[kafka.TopicPartition][]*snapshot.Checkpoint
	unproved               []*rowDraft // accepted with --allow-skip although they may skip records
	overshoot              *overshoot  // cache for newestOvershoot

	topicPairs []plan.TopicPair
	unmatched  map[string]problem // the source topics that --fallback pairs with a topic whose records do not match

	// confirmedMaps holds the source topics for which a group's first unconsumed record was found in the topic that
	// --topic-map names.
	confirmedMaps map[string]bool
}

// groupDraft is a group of the plan while its offsets are being translated.
type groupDraft struct {
	group         plan.Group
	problems      []problem
	target        *snapshot.Group
	rows          []*rowDraft
	rowBuffer     []plan.Row
	isShare       bool
	isUnnamed     bool
	isStreams     bool
	repartitioned map[string]map[int32]*plan.CommittedOffset // source offsets by topic and partition, for addRepartitionedRows

	mayLiveOnTarget bool // the source is lost, and may have been only its standby
}

// remark adds a note that is shown with the group, once.
func (g *groupDraft) remark(text string) {
	if !slices.Contains(g.group.Remarks, text) {
		g.group.Remarks = append(g.group.Remarks, text)
	}
}

func (g *groupDraft) reserveRows(rows int) {
	g.rows, g.rowBuffer = make([]*rowDraft, 0, rows), make([]plan.Row, 0, rows)
}

func (g *groupDraft) storeRow(r plan.Row) *plan.Row {
	if len(g.rowBuffer) == cap(g.rowBuffer) {
		return new(r)
	}
	g.rowBuffer = append(g.rowBuffer, r)
	return &g.rowBuffer[len(g.rowBuffer)-1]
}

// finalRows returns the group's planned partitions in order. They take most of a large plan's memory, so rowBuffer is
// reused if possible.
func (g *groupDraft) finalRows() []plan.Row {
	inPlace := len(g.rows) > 0 && len(g.rows) == len(g.rowBuffer)
	for i, x := range g.rows {
		inPlace = inPlace && x.row == &g.rowBuffer[i]
	}
	if inPlace {
		return g.rowBuffer
	}
	rows := make([]plan.Row, len(g.rows))
	for i, x := range g.rows {
		rows[i] = *x.row
	}
	return rows
}

// rowDraft is one group's offset in one partition while it is being translated.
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
	refusal       *statement // the problem in words, once all rows are resolved
	override      *int64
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

	isOverBudget      bool // the read budget ran out before the offset was found
	predatesRewind    bool // the source is lost, and the group was rewound there after this offset was saved
	mayHaveStaleEpoch bool // the row was translated at ResumeAt, although the source log may be intact
	hasDoubtfulSyncs  bool // the translation relies on offset syncs that may describe an earlier target topic
	isMM2Outdated     bool // MirrorMaker 2's translation uses a sync from before the target topic was recreated
}

// OffsetsToTranslate returns the offsets to translate. Build expects the results in the same order.
func (d *Draft) OffsetsToTranslate() []TranslationRequest { return d.positions }

// rows yields the rows of all groups.
func (d *Draft) rows(yield func(*rowDraft) bool) {
	for _, g := range d.groups {
		for _, x := range g.rows {
			if !yield(x) {
				return
			}
		}
	}
}

// acceptedRows yields the rows whose offset is to be committed, or is already correct.
func (d *Draft) acceptedRows(yield func(*rowDraft) bool) {
	for x := range d.rows {
		if x.row.HasAcceptedOffset() && !yield(x) {
			return
		}
	}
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

// doubtSkipped keeps a count of 0 skipped records from being shown beside a warning that there may be some.
func (x *rowDraft) doubtSkipped(why string) {
	if x.row.HasAcceptedOffset() && x.row.Skipped == 0 {
		x.row.MarkUnknown("skipped", why)
	}
}
