package plan

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// EvidenceCounts counts offsets by evidence level, that is, by how certain it is that they skip no record.
type EvidenceCounts struct {
	Proved     int `json:"proved"`
	Bounded    int `json:"bounded"`
	Assumed    int `json:"assumed"`
	Unverified int `json:"unverified"`
}

func (e *EvidenceCounts) Add(level proof.Level) {
	switch level {
	case proof.Proved:
		e.Proved++
	case proof.Bounded:
		e.Bounded++
	case proof.Assumed:
		e.Assumed++
	default:
		e.Unverified++
	}
}

func (e *EvidenceCounts) AddAll(other EvidenceCounts) {
	*e = EvidenceCounts{e.Proved + other.Proved, e.Bounded + other.Bounded, e.Assumed + other.Assumed, e.Unverified + other.Unverified}
}

// FormatAssumptions formats assumptions as a clause that can follow "if" in a message.
func FormatAssumptions(a proof.Assumptions) string { return strings.Join(a.Descriptions(), ", and ") }

// FormatAssumedRange says, in parentheses, which target offsets the grade's assumptions concern. It returns "" if the
// grade names none.
func FormatAssumedRange(g proof.Grade) string {
	if g.AssumedOffsets == 0 {
		return ""
	}
	return fmt.Sprintf(" (%s of the offsets %d to %d)", finding.FormatCount(g.AssumedOffsets), g.AssumedRange.Start, g.AssumedRange.End-1)
}

// SummarizeAssumptions is FormatAssumptions for a screen.
func SummarizeAssumptions(a proof.Assumptions) string { return FormatAssumptions(withoutCovered(a)) }

// SkipConditions says, in a short clause for each assumption, what would have to be true for a skip.
// The records that a failover has left behind are no such condition, since they are counted as skipped.
func SkipConditions(a proof.Assumptions) []string {
	return withoutCovered(a &^ proof.AssumeLeftBehindNotNeeded).SkipConditions()
}

// withoutCovered leaves out each assumption that another one covers.
func withoutCovered(a proof.Assumptions) proof.Assumptions {
	if a&proof.AssumeOnlyReplicas != 0 { // all of these are about records that were not compared
		a &^= proof.AssumeSurplusIsRepeat | proof.AssumeDeletedOriginsConsumed | proof.AssumeUnknownProducerIsLater
	}
	return a
}
