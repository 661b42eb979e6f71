package worker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// flowBeingLeft is a stopped flow whose groups, or some of them, consume on the target, although no move is recorded.
type flowBeingLeft struct {
	flow     *flow.Flow
	move     *standing.UnrecordedMove
	stranded []string // see strandedGroups
}

func (p flowBeingLeft) Finding() *finding.Finding {
	f, move := p.flow, p.move
	fd := &finding.Finding{Cause: p.describeStop() + ". " + p.describeMove(), Consequence: p.describeLeftBehind()}
	if activity.PausedOrStoppedState(f, flow.SourceConnectorClass) == "" {
		fd.Slug = slugs.MM2NotRunning
	}
	fd.AddEvidence("groups on "+f.Target, len(move.Groups))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, move.Groups[0]), repair.DescribeGroupCommand(f.Src, move.Groups[0]))
	switch {
	case p.isPartOfQuestion():
		fd.Title, fd.Severity, fd.Kind = "The flow is stopped, and production appears to have moved to "+f.Target, finding.Info, kindExpectedStop
	case move.IsOrderly && len(p.stranded) > 0:
		fd.Title, fd.Severity = "The flow is stopped, and has left groups without a current offset", finding.Warning
		if move.IsConfirmed() && slices.ContainsFunc(p.stranded, p.lacksOffset) {
			fd.Severity = finding.Error
		}
	case move.IsConfirmed() && p.leavesNothingBehind():
		fd.Title, fd.Severity = "The flow is stopped, and some groups have yet to move to "+f.Target, finding.Warning
	case activity.StatusOf(f).IsCertainlyStopped():
		fd.Title = "Replication has stopped, and production may have moved to " + f.Target
	default:
		fd.Title = "MirrorMaker 2 may be stopped, and production may have moved to " + f.Target
		fd.Severity, fd.Kind = finding.Warning, finding.KindTransient
	}
	return fd
}

func (p flowBeingLeft) leavesNothingBehind() bool {
	return p.move.Unreplicated.IsZeroCount() && len(p.stranded) == 0
}

// isPartOfQuestion reports whether the stop harms nobody yet, so that MM2D-318 asks first whether the groups have moved.
func (p flowBeingLeft) isPartOfQuestion() bool {
	isAsked := func(group string) bool { return !p.flow.Ignores(slugs.GroupHomeUnknown, group, "") }
	return p.leavesNothingBehind() && slices.ContainsFunc(p.move.InferredGroups, isAsked)
}

func (p flowBeingLeft) lacksOffset(group string) bool {
	return slices.ContainsFunc(p.flow.PartitionsOfGroup(group), needsFirstOffset)
}

func needsFirstOffset(row flow.GroupPartition) bool {
	isNeeded := !row.SourcePartition().OrZero().IsEmpty() && outcome.LeftoverOf(row) == outcome.NoLeftover
	return isNeeded && outcome.Predict(row).Outcome == finding.OutcomeNoOffset
}

func (p flowBeingLeft) describeStop() string {
	silence := activity.StatusOf(p.flow).Evidence
	return cmp.Or(activity.SourceConnectorDownReason(p.flow), silence, activity.StatusOf(p.flow).SignOfStop(), "the flow is disabled")
}

func (p flowBeingLeft) describeMove() string {
	f, move := p.flow, p.move
	text := fmt.Sprintf("Consumers of %s have run on %s", flow.JoinTruncated(move.Groups, 3), f.Target)
	if move.HasOwnRecords {
		text += ", which has new records of its own"
	}
	if ms := f.MsSincePreviousSnapshot(); ms > 0 && !move.IsOrderly {
		text += fmt.Sprintf(". In %s, %s got no new record or commit", finding.FormatAge(ms), f.Source)
	}
	return text
}

func (p flowBeingLeft) describeLeftBehind() string {
	f, count := p.flow, p.move.Unreplicated
	left := count.WithNoun("unreplicated record")
	if count.IsZeroCount() {
		left = "no unreplicated record"
	}
	if len(p.stranded) > 0 {
		left += fmt.Sprintf(", and %s without a current offset on %s", flow.JoinTruncated(p.stranded, 3), f.Target)
	}
	text := fmt.Sprintf("Left on %s: %s.", f.Source, left)
	if p.move.HasNewerRecords {
		text += " " + describeNewerRecords(f)
	}
	return text
}

func describeNewerRecords(f *flow.Flow) string {
	return "These records were produced after MirrorMaker 2 had stopped, so producers still run on " + f.Source + "."
}

func (p flowBeingLeft) Fixes(check.MergedFinding) []repair.Fix {
	f, stranded := p.flow, p.stranded
	switch {
	case p.isPartOfQuestion():
		return nil
	case !p.move.IsOrderly:
		return answersOnProduction(f, stranded)
	case len(stranded) == 0:
		return []repair.Fix{{
			Mode:    mm2.ModeKafka,
			Text:    "Keep the flow stopped, and start the remaining consumers on " + f.Target + " once they have stopped on " + f.Source + ".",
			Effects: repair.OnGroups(gate.Start, f.Target, p.remainingGroups()...),
		}}
	}
	return repair.KafkaFix("Keep the flow stopped. "+adviceForStrandedGroups(f), 0, translateSteps(f, stranded)...)
}

// remainingGroups returns the groups that have yet to move.
func (p flowBeingLeft) remainingGroups() (groups []string) {
	for _, row := range p.flow.GroupPartitions {
		if !sorted.Contains(p.move.Groups, row.Group) {
			groups = append(groups, row.Group)
		}
	}
	return sorted.Set(groups)
}

func adviceForStrandedGroups(f *flow.Flow) string {
	return fmt.Sprintf("Before such a group starts on %s, stop it on %s and set its offsets. An abandoned group needs nothing: "+
		"this finding ends when it is deleted on %[2]s, or its offsets expire.", f.Target, f.Source)
}

// strandedGroups returns the groups that have not moved and lack a safe and recent offset on the target, if MirrorMaker 2 will not
// give them one.
func strandedGroups(f *flow.Flow, move *standing.UnrecordedMove) []string {
	if !activity.StatusOf(f).AreCheckpointsAtRest() || standing.Of(f).Judged != standing.ByOffsets {
		return nil
	}
	rows := lists.Filter(f.GroupPartitions, func(row flow.GroupPartition) bool {
		if row.Part < 0 || slices.Contains(move.Groups, row.Group) || !row.KnownToPassCheckpointFilters() || outcome.LeftoverOf(row) != outcome.NoLeftover {
			return false
		}
		return needsFirstOffset(row) || outcome.Predict(row).Outcome == finding.OutcomeResumes && outcome.ExceedsDuplicatesLimit(row)
	})
	return sorted.Set(lists.Map(rows, func(row flow.GroupPartition) string { return row.Group }))
}

// translateSteps covers all offsets of the groups, which are about to move.
func translateSteps(f *flow.Flow, groups []string) []repair.Step {
	var args []string
	for _, group := range groups {
		args = append(args, "--group", flow.QuotePattern(group))
	}
	if len(args) == 0 {
		return nil
	}
	return []repair.Step{repair.ManualStep{
		Text:             "set the offsets of the groups that have yet to move; the command shows its plan and asks before it writes",
		Command:          repair.TranslateCommand(f, append(args, "--apply", "")...),
		Undo:             "run mm2doctor translate rollback with the journal named in the output",
		SetsExactOffsets: true,
		Effects:          repair.OnGroups(gate.Set, f.Target, groups...),
	}}
}

// answersOnProduction gives a fix to each answer, since only the operator knows whether the consumers on the target are the real
// ones. The likelier answer comes first: producers on the target speak for a move.
func answersOnProduction(f *flow.Flow, stranded []string) []repair.Fix {
	d := standing.Of(f).Departure
	if d.IsSettled() && !d.Move.HasNewerRecords {
		stay := stayOnTargetFix(f, stranded)
		stay.If = gate.Condition{}
		return []repair.Fix{stay}
	}
	start := repair.Fix{
		If:     gate.ProductionStillOn(f.Source),
		Text:   "Start the flow again, and check its log for why it stopped.",
		WaitMs: resumeWaitMs(f),
		Steps:  []repair.Step{repair.RestartStep{flow.SourceConnectorClass}},
	}
	switch {
	case activity.PausedOrStoppedState(f, flow.SourceConnectorClass) != "":
		start.Text, start.Steps = "Resume the flow.", []repair.Step{repair.ResumeStep(flow.SourceConnectorClass)}
	case activity.IsStoredAsDisabled(f):
		start.Text, start.Steps, start.Effects = "Enable the flow again, and restart MirrorMaker 2.", nil, repair.OnFlow(gate.Start, f)
	case activity.HaveWorkersLeft(f), activity.IsWorkerSilent(f): // no REST API would answer a restart
		start.Text, start.Steps, start.Effects = "Start MirrorMaker 2's workers again.", nil, repair.OnFlow(gate.Start, f)
	}
	if d.Move != nil && (!d.Move.HasOwnRecords || d.Move.HasNewerRecords) {
		return []repair.Fix{start, stayOnTargetFix(f, stranded)}
	}
	return []repair.Fix{stayOnTargetFix(f, stranded), start}
}

func keepStoppedAdvice(f *flow.Flow) string {
	return "Keep " + f.Name() + " stopped, or old records would arrive after newer ones."
}

// stayOnTargetFix ends with the record of the failover, since cutover status then has the export of the lost records and the way back.
func stayOnTargetFix(f *flow.Flow, stranded []string) repair.Fix {
	fix := repair.Fix{Mode: mm2.ModeKafka, If: gate.ProductionMovedTo(f.Target), Text: keepStoppedAdvice(f), Steps: translateSteps(f, stranded)}
	switch d := standing.Of(f).Departure; {
	case d.Stop != standing.Retired:
		fix.Text += fmt.Sprintf(" If production will never move back, put `homes: {\"*\": %s}` in .mm2doctor.yaml instead of recording the failover.", f.Target)
	case d.IsSettled():
		fix.Text += " " + acceptanceAdvice(f) + " To move back, see mm2doctor explain way-back."
		fix.Steps = append(fix.Steps, exportStep(f))
		return fix
	}
	fix.Steps = append(fix.Steps, repair.RecordFailoverStep(f))
	return fix
}

func acceptanceAdvice(f *flow.Flow) string {
	entry := finding.IgnoreEntry{Rule: string(slugs.RecordsLeftOnSource), Flow: f.Name(), Reason: "accepted-loss"}
	return "To accept that " + f.Target + " lacks these records, put this in .mm2doctor.yaml: " + finding.IgnoreLine(entry) + "."
}

// exportStep dates the file, because an export replaces it, and it may be all that is left of an earlier failover's records.
func exportStep(f *flow.Flow) repair.Step {
	file := "lost-" + time.UnixMilli(f.Model.Snap.TakenAt).UTC().Format("20060102T150405Z") + ".jsonl"
	return repair.ManualStep{
		Text: "save the records that never reached " + f.Target + ", unless you have done so",
		Command: repair.MM2DoctorCommand("compare", repair.MM2DoctorInputArgs(f), "--flow", finding.ShellQuote(f.Source+":"+f.Target),
			"--accept target-only --export", file),
	}
}
