package engine

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file looks for an explanation when a stage is stuck and no check has found the cause. An error in the log or in
// the configuration that would be an aside on a working flow is then the best evidence there is.

// searchLog does the search in MirrorMaker 2's log that a fix asks for, if the log was given. It adds the gravest
// current error to the finding, and returns the fix that follows from it.
func (e *engine) searchLog(f *flow.Flow, fd *finding.Finding, fix repair.Fix) repair.Fix {
	if fix.LogToSearch == "" || !f.Log.Known() {
		return fix
	}
	words := repair.DeploymentPhrasesFor(f)
	restart := " Then restart " + words.WhatToRestartShort + "."
	fix.Steps = slices.DeleteFunc(slices.Clone(fix.Steps), repair.IsDiagnoseWithLogStep)
	switch g := e.gravestCurrentError(f, fix.LogToSearch, fd); {
	case fd.Log != "":
		fix.Text = "Correct what the quoted log message names." + restart
	case g == nil:
		fix.Text = "The given log has no current error of " + f.ConnectorName(fix.LogToSearch) + ". If another " +
			"worker runs the task, add that worker's log. Otherwise restart " + words.WhatToRestartShort + "."
	case g.cause == nil:
		fd.Log = g.quote(f)
		fix.Text = "Correct what the quoted error names; its first occurrence has the stack trace." + restart
	default:
		fd.Log, fd.Cause = g.quote(f), "the log shows that "+g.cause.Meaning+"; "+fd.Cause
		fix.Text = g.cause.Fix + restart
		addRelevantSettings(f, fd, g.cause)
	}
	return fix
}

// quoteLogInSymptom adds the gravest current error of the log to a finding that says only what has stopped.
func (e *engine) quoteLogInSymptom(f *flow.Flow, fd *finding.Finding) {
	isOpen := fd.Log == "" && fd.Severity > finding.Info && len(fd.CausedBy) == 0
	if !isOpen || f == nil || !f.Log.Known() || !slices.Contains(symptomCodes, fd.Code) {
		return
	}
	connector := flow.SourceConnectorClass
	if fd.Stage >= finding.StageCheckpoints {
		connector = flow.CheckpointConnectorClass
	}
	if g := e.gravestCurrentError(f, connector, fd); g != nil && (g.cause != nil || g.Level != "WARN") {
		fd.Log = g.quote(f)
		if g.cause != nil {
			addRelevantSettings(f, fd, g.cause)
		}
	}
}

// gravestCurrentError returns the most severe logged error that is not over, and may concern the connector and what the
// finding is about. Among equally severe errors, one that names the finding's topic or group comes first.
func (e *engine) gravestCurrentError(f *flow.Flow, connector string, fd *finding.Finding) (gravest *errorGroup) {
	subjects := append([]finding.Subject{fd.Subject}, fd.Subjects...)
	namesSubject := func(x snapshot.LogError) bool {
		return slices.ContainsFunc(subjects, func(s finding.Subject) bool {
			namesTopic := x.Topic != "" && (x.Topic == s.Topic || x.Topic == f.TargetTopicName(s.Topic))
			return namesTopic || x.Group != "" && x.Group == s.Group
		})
	}
	mayConcern := func(x snapshot.LogError) bool {
		loggedBy := clues.ConnectorOfTask(f, x.Task)
		namesOther := x.Group != "" || x.Topic != "" && !f.IsKafkaOrMM2InternalTopic(x.Topic)
		return namesSubject(x) || (loggedBy == "" || loggedBy == connector) && !namesOther
	}
	best := -1
	for _, g := range e.groupLogErrors(f) {
		isSideTask := g.cause != nil && g.cause.SideTask
		if g.isOver || isSideTask || !slices.ContainsFunc(g.entries, mayConcern) {
			continue
		}
		rank := 2 * logErrorRank(g.LogError)
		if slices.ContainsFunc(g.entries, namesSubject) {
			rank++
		}
		if rank > best {
			best, gravest = rank, g
		}
	}
	return gravest
}

// withoutRepeatedQuotes drops each finding that only reports a logged error which another finding quotes as its cause.
func withoutRepeatedQuotes(all []finding.Finding) []finding.Finding {
	quoted := map[[2]string]finding.Severity{}
	for i := range all {
		if fd := &all[i]; fd.Log != "" && fd.Code != codes.TroubleInLog {
			key := [2]string{fd.Flow, fd.Log}
			quoted[key] = max(quoted[key], fd.Severity)
		}
	}
	return slices.DeleteFunc(all, func(fd finding.Finding) bool {
		return fd.Code == codes.TroubleInLog && quoted[[2]string{fd.Flow, fd.Log}] >= fd.Severity
	})
}

// raiseSuspects raises the possible causes to warnings if a group partition of the flow shows no progress and no
// finding explains that: the gravest current error in the log, and the errors in the configuration.
func (e *engine) raiseSuspects(f *flow.Flow, rows []assessedPartition) {
	isStuck := func(row assessedPartition) bool {
		resume := row.result.Resume
		return resume != nil && resume.Stalled && row.result.Disposition != finding.DispositionFaulty
	}
	stuck := slices.IndexFunc(rows, isStuck)
	if stuck < 0 {
		return
	}
	hasLogError := false
	for _, c := range e.candidates {
		fd := c.finding
		if fd.Flow != "" && fd.Flow != f.Name() || c.severityOverridden {
			continue
		}
		if slices.Contains(symptomCodes, fd.Code) && !c.isUnmetNeed {
			fd.Suspect = cmp.Or(fd.Suspect, walk.Needs(rows[stuck].partition, steps.Fetch, steps.Produce).Suspects())
		}
		isCurrentLogError := fd.Slug == slugs.UnknownErrorInLog && fd.Kind == kindCauseKnown
		if isCurrentLogError && !hasLogError || c.isLintError {
			fd.Severity = max(fd.Severity, finding.Warning)
		}
		hasLogError = hasLogError || isCurrentLogError // the gravest was added first
	}
}
