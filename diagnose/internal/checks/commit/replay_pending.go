package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var replayPending = check.Check{
	Code: codes.ReplayPending,
}.OnFlow(findPendingReplay)

// findPendingReplay reports groups that a failback has moved past the records of a failover, until the operator has
// replayed those or has declined that. The offsets of such a group look right on both clusters.
func findPendingReplay(f *flow.Flow) check.Problem {
	for _, alias := range []string{f.Source, f.Target} {
		left := f.Moves.AwaitingReplayOn(alias)
		if left == nil || !reportsMovesTo(f, left.To) {
			continue
		}
		passed := slices.DeleteFunc(slices.Clone(left.Passed), func(p snapshot.PassedRecords) bool { return !f.IsGroupSelected(p.Group) })
		if len(passed) > 0 {
			return pendingReplay{flow: f, left: left, passed: passed}
		}
	}
	return nil
}

type pendingReplay struct {
	flow   *flow.Flow
	left   *snapshot.LeftBehind
	passed []snapshot.PassedRecords
}

func (p pendingReplay) Finding() *finding.Finding {
	fd := &finding.Finding{
		Cause: fmt.Sprintf("groups were moved back to %s past records that %s left behind: %s. %s", p.left.From,
			finding.NameFailover(p.left), finding.ListPassed(p.passed, finding.MaxListedPassed), finding.DescribeExport(p.left)),
		Consequence: "These groups never process those records, unless you produce them again.",
	}
	fd.AddEvidence("groups that have skipped records", len(p.passed))
	fd.Confirm(repair.CompareTopicCommand(p.flow, p.left.Ranges[0].Topic, "the records that were left behind"))
	return fd
}

func (p pendingReplay) Fixes(check.MergedFinding) []repair.Fix {
	text := fmt.Sprintf("Replay the records to %s, or decline that, and record which you did.", p.left.From)
	return repair.KafkaFix(text, 0, repair.ManualStep{
		Text:    "show the step and its commands",
		Command: repair.StatusCommand(p.flow),
		Undo:    finding.UndoNotNeeded,
	})
}
