package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Turnaround is all that MirrorMaker 2 needs after applications have changed clusters, as one fix with as few restarts
// as is safe. A dedicated process needs one if replicated topics get a prefix. If they keep their names it needs two,
// for the reason given at ReturnFlow.Fix.
type Turnaround struct {
	// Topics is the change that lets the flow from the applications' cluster replicate their topics. It may be empty.
	Topics *ReturnFlow
	// Flow and Opposite are the flows of Topics with their running state. Each is nil unless it is enabled.
	Flow, Opposite *flow.Flow

	ExcludedGroups []string // to add to groups.exclude of Opposite
	IncludedGroups []string // to remove from groups.exclude of Flow
	EndsOpposite   bool
	// OppositeConnectors are the classes of the connectors that EndsOpposite stops on Connect.
	OppositeConnectors []string
	// NeedsFollow is set if Flow protects its groups with the help of a follow that is running.
	NeedsFollow bool
	// LeftBehind has the log end offsets on the cluster that a failover has left.
	LeftBehind map[kafka.TopicPartition]int64
}

// Fix returns the steps. Its text has only warnings and notes or, if it has no steps, the reason.
func (t Turnaround) Fix() finding.Fix {
	fix := t.change()
	if len(fix.Steps) == 0 {
		return fix
	}
	// The exclusion may have been made with the files as the input, and then it has asked for an edit of them.
	namesFile := slices.ContainsFunc(fix.Steps, func(step finding.FixStep) bool { return step.Unedited != "" })
	if fix.Mode == mm2.ModeConnect && len(t.IncludedGroups) > 0 && !namesFile {
		fix.Reminders = append(fix.Reminders, fmt.Sprintf("If you deploy the connectors of %s from files, make these changes there too. "+
			"Otherwise the next deployment excludes %s again.", t.Flow.Name(), flow.JoinTruncated(t.IncludedGroups, 3)))
	}
	if t.NeedsFollow { // it keeps the filters with which it has started
		fix.Reminders = append(fix.Reminders, "If follow has been restarted since the failover, restart it again once its input has "+
			"this change. Otherwise it needs no restart.")
	}
	if t.EndsOpposite {
		fix.Reminders = append(fix.Reminders, LeftoverReminders(t.Opposite)...)
	}
	return fix
}

func (t Turnaround) change() finding.Fix {
	const inOrder = "Keep the order of the steps."
	r, edits := t.Topics, t.groupEdits()
	switch {
	case r.Flow.RunsOnConnect():
		steps := append(r.steps(), t.connectorSteps()...)
		if len(steps)+len(edits) == 0 {
			return finding.Fix{}
		}
		return r.render(inOrder, steps, edits...)
	case r.needsOrderedRestarts():
		return r.render(inOrder, t.orderedSteps(), append(t.skipLeftBehind(), edits...)...)
	}

	var steps []Step
	if len(r.Missing) > 0 {
		steps = append(steps, r.propertiesStep())
	}
	if t.EndsOpposite {
		edits = append(edits, stepOnFlow{t.Opposite, DisableFlowStep()})
	}
	return r.render("", append(steps, RestartStep(flow.SourceAndCheckpointConnectors)), edits...)
}

// needsOrderedRestarts reports whether a dedicated process could loop or repeat records if it got all changes at once.
func (r *ReturnFlow) needsOrderedRestarts() bool {
	reliesOnExclusion := len(r.Missing) > 0 && len(r.FilteredOut) > 0
	return len(r.Looping) > 0 || reliesOnExclusion || len(r.startOffsets()) > 0
}

// skipLeftBehind leaves the old tasks of the opposite flow nothing to replicate while a dedicated process starts. They
// would append old records after the new ones, and the return flow would take those back to a log that has them already.
func (t Turnaround) skipLeftBehind() []Step {
	r := t.Topics
	offsets := offsetsToResumeAt(r.Opposite, slices.Concat(r.Looping, r.FilteredOut), t.LeftBehind)
	if len(offsets) == 0 {
		return nil
	}
	records := offsetRecords(r.Opposite, offsets)
	records.Name = "log-ends.txt"
	return []Step{ManualStep{
		Text:    fmt.Sprintf("store the log end offsets for %s, so that it appends no old records", r.Opposite.Name()),
		Program: raiseStoredOffsets(r.Opposite, records),
		Undo:    "none: the records stay on " + r.Opposite.Source,
	}}
}

// orderedSteps lets the end of the opposite flow share the last start of a dedicated process.
// Until then that flow must run, to store its exclusion.
func (t Turnaround) orderedSteps() []Step {
	steps := t.Topics.steps()
	if start := slices.IndexFunc(steps, isStep[StartStep]); t.EndsOpposite && start >= 0 {
		steps = slices.Insert(steps, start, Step(stepOnFlow{t.Opposite, DisableFlowStep()}))
	}
	return steps
}

// groupEdits returns the changes of groups.exclude, without a restart.
func (t Turnaround) groupEdits() (steps []Step) {
	add := func(fix Fix) {
		for _, step := range fix.Steps {
			steps = append(steps, stepOnFlow{fix.Flow, step})
		}
	}
	if len(t.ExcludedGroups) > 0 {
		add(ExcludeGroupsFix(t.Opposite, t.ExcludedGroups, ""))
	}
	if len(t.IncludedGroups) > 0 {
		add(UndoGroupExclusionFix(t.Flow, t.IncludedGroups, ""))
	}
	return steps
}

// connectorSteps resume the flow and stop the opposite one. They come last, when the filters of both are in effect.
func (t Turnaround) connectorSteps() (steps []Step) {
	startsSource := slices.ContainsFunc(t.Topics.steps(), func(step Step) bool {
		guarded, isGuarded := step.(guardedStep)
		return isGuarded && isStep[StartStep](guarded.step)
	})
	for _, connector := range flow.SourceAndCheckpointConnectors {
		isHalted := t.Flow != nil && activity.PausedOrStoppedState(t.Flow, connector) != ""
		isStarted := startsSource && connector == flow.SourceConnectorClass
		if isHalted && !isStarted {
			steps = append(steps, guardedStep{step: stepOnFlow{t.Flow, ResumeStep(connector)}, requires: t.Topics.loopGuards()})
		}
	}
	if t.EndsOpposite {
		steps = append(steps, stepOnFlow{t.Opposite, StopStep(t.OppositeConnectors)})
	}
	return steps
}

// EditsBeforeRestart returns the steps of a fix that edit mm2.properties. ok is false unless one restart after them is
// all the rest. There are no edits if the file has them already.
func EditsBeforeRestart(fix finding.Fix) (edits []finding.FixStep, ok bool) {
	last := len(fix.Steps) - 1
	if fix.Mode != mm2.ModeDedicated || last < 0 || !slices.Contains(fix.Steps[last].Interrupts, allFlowsDuringRestart) {
		return nil, false
	}
	edits = fix.Steps[:last]
	return edits, !slices.ContainsFunc(edits, func(s finding.FixStep) bool { return len(s.Properties) == 0 || s.Warning != "" })
}
