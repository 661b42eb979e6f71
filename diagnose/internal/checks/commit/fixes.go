package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// stopConsumersFix returns a fix that stops the group's consumers on the target, so that MirrorMaker 2 can commit its
// offsets. consumers lists them, and closing is the fix's last sentence.
func stopConsumersFix(f *flow.Flow, group, consumers, closing string) repair.Fix {
	return repair.Fix{
		Mode:   mm2.ModeKafka,
		WaitMs: repair.NextCommitWaitMs(f),
		Text:   fmt.Sprintf("Stop its consumers on %s: %s. %s", f.Target, consumers, closing),
		Steps:  []repair.Step{stopConsumersStep(f, group, ": "+consumers)},
	}
}

// stopOrExcludeFixes chooses by the group's home between stopping it on the target and excluding it from the flow.
func stopOrExcludeFixes(row flow.GroupPartition, stop, exclude repair.Fix) []repair.Fix {
	f := row.Flow
	switch r := standing.GroupOf(f, row.Group); {
	case r.Assigned.Home == standing.OnTarget:
		return []repair.Fix{exclude}
	case standing.Of(f).Purpose.MayBeLeft(): // the gate asks which side is production
	case r.MayBelongOnTarget():
		stop.If = gate.NotLivingOn(f.Target, row.Group)
		stop.Text = fmt.Sprintf("%s If it has moved there, %s instead.", stop.Text, r.HowToAssign())
	default:
		stop.Text = fmt.Sprintf("If %s is the active cluster: %s", f.Source, stop.Text)
	}
	return []repair.Fix{stop, exclude}
}

func stopConsumersStep(f *flow.Flow, group, textSuffix string) repair.Step {
	return repair.ManualStep{
		Text:       "stop the consumers of the group on " + f.Target + textSuffix,
		Interrupts: []string{"consumers of " + group + " on " + f.Target},
		Undo:       "start them again",
		Effects:    repair.OnGroups(gate.Stop, f.Target, group),
	}
}

func excludeGroupsFix(f *flow.Flow, rows []flow.GroupPartition, text string) repair.Fix {
	return repair.ExcludeGroupsFix(f, groupsOf(rows), text)
}

// groupsOf returns each group once, in the order of the rows.
func groupsOf(rows []flow.GroupPartition) []string {
	return sorted.ByFirstOccurrence(lists.Map(rows, func(row flow.GroupPartition) string { return row.Group }))
}

// failBackFix returns a fix that translates the groups' progress on the target back to the source.
func failBackFix(f *flow.Flow, rows []flow.GroupPartition) repair.Fix {
	fix := repair.Fix{
		Mode: mm2.ModeKafka,
		Text: fmt.Sprintf("Only if the group really processed the records on %s (a failover, not a drill): "+
			"use translate --reverse before it runs on %s again.", f.Target, f.Source),
	}
	for _, group := range groupsOf(rows) {
		fix.Steps = append(fix.Steps, repair.ManualStep{
			Text:    "review the plan; nothing is written",
			Command: repair.TranslateCommand(f, "--group", flow.QuotePattern(group), "--reverse", ""),
		})
	}
	return fix
}
