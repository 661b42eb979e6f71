package planner

import (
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
	lineage       Lineage
	from, to      *flow.Cluster // the clusters that offsets are read from and committed to
	now           int64         // ms
}

// Draft holds the groups and offsets selected for a plan, before they are translated.
type Draft struct {
	*inputs
	capturedTo        *flow.Cluster // the target cluster in the saved snapshot; filled on first use
	intactLogs        IntactLogs    // how far the logs seen earlier are known not to have been truncated
	groups            []*groupDraft
	positions         []TranslationRequest
	rowPositions      int // positions[:rowPositions] are group offsets; the rest only serve for counting
	scope             plan.Scope
	findings          []finding.Finding
	caveats           []plan.Caveat
	excluded          []*snapshot.Group
	omitted           []plan.Group // see plan.Plan.OmittedGroups
	unsetGroups       plan.Shortfalls
	partitionEnds     []partitionEnd
	emptyTopics       []string
	problems          []problem                                   // each of these refuses all groups
	leftBehind        plan.LeftBehindTotals                       // of all rows, whether or not they are refused
	mostDuplicates    int64                                       // of the offsets that are refused for their duplicates
	storedByPartition map[kafka.TopicPartition][]*statefile.Entry // reliable translations from the state file, by source partition
	journaled         map[rowKey][]JournaledOffset                // newest first; nil unless the source is lost
	// checkpointsByPartition holds, by target partition, the checkpoints of the flow whose group offset sync commits to
	// the target.
	checkpointsByPartition map[kafka.TopicPartition][]*snapshot.Checkpoint
	unproved               []*rowDraft // accepted with --allow-skip although they may skip records
	overshoot              *overshoot  // cache for newestOvershoot

	fileOffsetLookups map[fileOffset]int // indexes in positions

	topicPairs []plan.TopicPair
	unmatched  map[string]problem // the source topics that --fallback pairs with a topic whose records do not match

	// confirmedMaps holds the source topics for which a group's first unconsumed record was found in the topic that
	// --topic-map names.
	confirmedMaps map[string]bool
}

// OffsetsToTranslate returns the offsets to translate. Build expects the results in the same order.
func (d *Draft) OffsetsToTranslate() []TranslationRequest { return d.positions }

// Flow returns the flow of the plan, in the direction of replication.
func (d *Draft) Flow() *flow.Flow { return d.flow }

// rows yields the rows of all groups. A row is one group's offset in one partition.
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
