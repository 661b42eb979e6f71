package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var oppositeFlowCommits = check.Check{
	Code:        codes.BothFlowsSyncGroup,
	Granularity: finding.PerGroupPartition,
	Applies:     func(_ *flow.Model, s flow.CheckSubject) bool { return s.Flow.MayHaveReversals() },
}.OnRow(findCommitOfOppositeFlow)

func findCommitOfOppositeFlow(row flow.GroupPartition) check.Problem {
	if c := row.CheckpointOfOppositeFlow(); c != nil {
		return commitOfOppositeFlow{row, *c}
	}
	return nil
}

// commitOfOppositeFlow is a commit on the source that a checkpoint task has made after the direction of replication was reversed.
type commitOfOppositeFlow struct {
	row        flow.GroupPartition
	checkpoint snapshot.Checkpoint
}

func (p commitOfOppositeFlow) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Slug:     slugs.CommitOfOppositeFlow,
		Severity: finding.Error,
		Title:    "The opposite flow seems to have raised the group's offset on the source",
		Cause: fmt.Sprintf("%s has written checkpoints after the direction of replication was reversed. It has translated offset %d on %s, "+
			"which belongs to %s, to %d, and that is now the group's offset on %s",
			loops.OppositeName(f), p.checkpoint.Upstream, f.Target, f.Name(), p.checkpoint.Downstream, f.Source),
		Consequence: "Unless its consumers had reached that offset, the group skips records on both clusters.",
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	return fd
}

func (commitOfOppositeFlow) Fixes(m check.MergedFinding) []repair.Fix {
	f, opposite := m.Flow, loops.OppositeName(m.Flow)
	groups := lists.Map(m.GroupPartitions(), func(row flow.GroupPartition) string { return row.Group })
	fix := repair.Fix{
		Mode:    mm2.ModeKafka,
		Text:    "Stop the checkpoint connector of " + opposite + ".",
		Effects: []gate.Effect{{Action: gate.Stop, Object: gate.Connector(opposite, flow.CheckpointConnectorClass)}},
	}
	if activity.TasksOfDisabledFlow(f) != activity.NoDisabledTasks {
		fix = repair.SwitchOffDisabledFlowFixes(f)[0]
	}
	// The opposite flow may have raised an offset before this flow wrote its first checkpoint of it.
	fix.Text += fmt.Sprintf(" Then reset the groups on %s to the offsets that their consumers last committed, or lower. Take those "+
		"from the consumers' logs or your monitoring, and not from checkpoints: even the oldest may be too high.", f.Source)
	fix.Steps = append(fix.Steps, repair.ManualStep{
		Text: "reset each group on " + f.Source + ", while it has no members; if its offsets are unknown, replace --to-offset with " +
			"--to-datetime and a time up to which it had consumed everything, or with --to-earliest",
		Command: repair.ConsumerGroupsCommand(f.Src, "--reset-offsets --group GROUP --topic TOPIC:PARTITION --to-offset OFFSET --execute"),
		Undo:    "reset it to its present offset",
		Effects: repair.OnGroups(gate.Rewind, f.Source, sorted.Set(groups)...),
	})
	return []repair.Fix{fix}
}
