package planner

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// unknownWhenLost is the reason that a plan gives for not knowing the number of unreplicated records.
const unknownWhenLost = "the source is lost"

// markUnreplicatedUnknown marks every partition's count of unreplicated records as unknown, so that 0 is not misread as
// "none". Equal Row.Unknown maps are shared, to save memory.
func (d *Draft) markUnreplicatedUnknown() {
	// before and after are the most recently marked map, without and with the mark.
	var before, after map[string]string
	for x := range d.rows {
		if after == nil || !maps.Equal(x.row.Unknown, before) {
			before = x.row.Unknown
			x.row.MarkUnknown("notMirrored", unknownWhenLost)
			after = x.row.Unknown
		}
		x.row.Unknown = after
	}
}

// reportLastKnownLag adds the caveat that a lost source may hold unreplicated records. It takes each partition's lag
// from the state file or the saved snapshot, whichever is newer.
func (d *Draft) reportLastKnownLag() {
	var subjects []plan.CaveatSubject
	oldest := d.now
	stored := d.sel.State.Lags()
	captured := cmp.Or(d.sel.SavedSnapshot, &snapshot.Snapshot{})
	source := flow.ClusterByAlias(captured, d.from.Alias)

	for _, partition := range d.partitionEnds {
		last, isKnown := stored[partition.From.TopicPartition]
		if d.sel.SavedSnapshot != nil && captured.TakenAt > last.MeasuredAt {
			sourceEnd := logEndOffset(source, partition.From.Topic, partition.From.Partition)
			targetEnd := logEndOffset(d.capturedTarget(), partition.To.Topic, partition.To.Partition)
			if behind, ok := estimateReplicationLag(captured, partition.Syncs, sourceEnd, targetEnd); ok {
				last, isKnown = statefile.Lag{Offsets: behind, MeasuredAt: captured.TakenAt}, true
			}
		}

		if behind := max(0, last.Offsets); isKnown {
			subjects = append(subjects, plan.CaveatSubject{
				Topic:      partition.From.Topic,
				Partitions: []int32{partition.From.Partition},
				Records:    &behind,
				Estimated:  true,
				MeasuredAt: formatTime(last.MeasuredAt),
			})
			oldest = min(oldest, last.MeasuredAt)
		}
	}

	d.addCaveat(d.unknownLossCaveat(subjects, oldest))
}
