package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// unfinishedFeedChange is a topic that the first step of a change of feed has taken from the flow, while no other has taken it over.
// The step is meant, so the way out is the next one, and not its undo.
type unfinishedFeedChange struct {
	row  flow.GroupPartition
	next mm2.FlowID
}

func findUnfinishedFeedChange(row flow.GroupPartition) check.Problem {
	f := row.Flow
	isExcludedByName := f.SourceTopicFilterDecision(row.Topic).Pattern == repair.LiteralPattern(row.Topic)
	if !isExcludedByName || f.NextFeeder() == "" {
		return nil
	}
	return unfinishedFeedChange{row, mm2.FlowID{Source: f.NextFeeder(), Target: f.Target}}
}

func (p unfinishedFeedChange) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity:    finding.Warning,
		Kind:        "change of feed",
		Title:       "The change of feed to " + p.next.String() + " is not finished",
		Subject:     row.FindingSubject(),
		Cause:       fmt.Sprintf("%s has handed %s over to %s, which does not replicate it yet", f.Name(), row.Topic, p.next),
		Consequence: fmt.Sprintf("Until then, %s gets no new records, and is no standby.", f.Target),
	}
	if lastSync := row.SyncSummary().OrZero(); lastSync != nil && !standing.DeadlinesOf(f).FeedChange.Covers(lastSync.Newest.Time) {
		fd.Severity = finding.Error
	}
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset does not grow"))
	return fd
}

func (p unfinishedFeedChange) Fixes(m check.MergedFinding) []repair.Fix {
	command := repair.MM2DoctorCommand("cutover check", repair.MM2DoctorInputArgs(m.Flow), "--flow", finding.ShellQuote(p.next.FlagValue()))
	return repair.KafkaFix("Finish the change of feed.", 0, repair.ManualStep{Text: "see its remaining steps", Command: command})
}
