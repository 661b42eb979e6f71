package history

import (
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Offsets summarizes the offsets that a cutover or failover has set on the target, for one group or for all: how many
// there are, and how many duplicates and skipped records they cause according to the plan.
type Offsets struct {
	Partitions    int                 `json:"partitions"`
	Written       int                 `json:"written"`             // the others were already correct
	Unchanged     int                 `json:"unchanged,omitempty"` // not translated (--fallback leave), and not counted in Partitions
	Duplicates    int64               `json:"duplicates"`
	MaxDuplicates int64               `json:"maxDuplicates"`
	Skipped       int64               `json:"skipped"`
	MaxSkipped    int64               `json:"maxSkipped"` // includes unconsumed records that the target has deleted
	Evidence      plan.EvidenceCounts `json:"evidenceLevels"`
	Assumptions   string              `json:"assumptions,omitempty"`
	// Missing counts the unconsumed records that the target lacks or has deleted, although the source had them.
	Missing loss.Count `json:"missing,omitzero"`
	// Initial counts those of Partitions in which the group has no source offset, as in the topics that producers move
	// to.
	Initial int `json:"-"`
	// SavedAt is the time of the oldest offset that came from a state file. It is zero without one, and is not stored.
	SavedAt time.Time `json:"-"`
	// These are for the screen before the write, and are not stored.
	Kept           plan.KeptOffsets     `json:"-"`
	DuplicateParts plan.DuplicateTotals `json:"-"`
	SkipConditions []string             `json:"-"`
	// Passed has the part of the skipped records that a failover has left behind. The stored plan keeps it.
	Passed plan.LeftBehindTotals `json:"-"`
	// DroppedTopics are read on the source, and have no counterpart on the target. Only IsSkippedUnknown is stored of them.
	DroppedTopics []string `json:"-"`
	// PossibleRepeats is the part of MaxDuplicates that exact offsets cause only if records were replicated twice. It is not stored.
	PossibleRepeats int64 `json:"-"`
	// IsSkippedUnknown is set if a warning of the plan says that more records than MaxSkipped may be skipped.
	IsSkippedUnknown bool `json:"skippedUnknown,omitempty"`
	// IsFromLostSource means that the group may have consumed further after its offsets were last recorded. Those are
	// duplicates too.
	IsFromLostSource bool `json:"sourceLost,omitempty"`
	// MaxUnrecordedDuplicates is the most that those add to MaxDuplicates: a group cannot get more records twice than
	// the target holds above its offsets. It is nil unless the source was lost and all partitions were translated, and
	// in waves of earlier releases.
	MaxUnrecordedDuplicates *int64 `json:"maxUnrecordedDuplicates,omitempty"`
	// Unreplicated counts the records at the ends of the source logs that the target lacked; nil if that is unknown,
	// and for a group.
	Unreplicated *int64 `json:"unreplicated,omitempty"`
}

// Add adds the counts of other. It leaves Assumptions, Initial and Unreplicated as they are.
func (o *Offsets) Add(other *Offsets) {
	o.Partitions += other.Partitions
	o.Written += other.Written
	o.Unchanged += other.Unchanged
	o.Duplicates += other.Duplicates
	o.MaxDuplicates += other.MaxDuplicates
	o.Skipped += other.Skipped
	o.MaxSkipped += other.MaxSkipped
	o.IsSkippedUnknown = o.IsSkippedUnknown || other.IsSkippedUnknown
	o.Missing = o.Missing.Plus(other.Missing)
	o.Evidence.AddAll(other.Evidence)

	// Only failovers contribute to MaxUnrecordedDuplicates.
	switch {
	case !other.IsFromLostSource:
	case !o.IsFromLostSource:
		o.IsFromLostSource, o.MaxUnrecordedDuplicates = true, other.MaxUnrecordedDuplicates
	case o.MaxUnrecordedDuplicates != nil && other.MaxUnrecordedDuplicates != nil:
		o.MaxUnrecordedDuplicates = new(*o.MaxUnrecordedDuplicates + *other.MaxUnrecordedDuplicates)
	default:
		o.MaxUnrecordedDuplicates = nil // one failover without a limit leaves the total without one
	}
}

// Total adds up the Offsets of the waves' moves that have written their offsets, and were neither drills nor rolled back.
// It counts those moves, and returns nil and 0 if there are none. One of the others may have called such a move a drill.
func Total(waves []*Wave, others ...*Wave) (sum *Offsets, moves int) {
	const separator = ", and " // as plan.FormatAssumptions joins them
	sum = &Offsets{}
	var assumptions []string
	drills := append(calledDrillsIn(waves), calledDrillsIn(others)...)
	for _, e := range entriesOf(waves) {
		if !e.IsWritten() || e.IsRolledBack() || drills.kindOf(e).IsDrill() {
			continue
		}
		moves++
		sum.Add(e.Offsets)
		if e.Offsets.Assumptions != "" {
			assumptions = append(assumptions, strings.Split(e.Offsets.Assumptions, separator)...)
		}
	}

	if moves == 0 {
		return nil, 0
	}
	sum.Assumptions = strings.Join(sorted.Set(assumptions), separator)
	return sum, moves
}

// LastKnownLag is the replication lag of a lost source as it was last measured, in offsets.
type LastKnownLag struct {
	Offsets         int64     `json:"offsets"`
	Time            time.Time `json:"time"`       // of the oldest measurement
	Partitions      int       `json:"partitions"` // those with a measurement
	TotalPartitions int       `json:"totalPartitions"`
}
