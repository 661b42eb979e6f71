package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A stop of a flow shows only in the groups that wait for it, but concerns all that live on its source: the offset of a nightly
// job is right today, and nothing will renew it.

// Stop is what keeps a flow from renewing offsets, or may. The zero value is no stop.
type Stop struct {
	// Known is the finding that stops the flow, or nil.
	Known *finding.Finding
	// Suspected is nil if no group waits in vain.
	Suspected *Suspicion
	// AtHome has the groups that the stop covers.
	AtHome map[string]bool

	cause           *candidate // of Known
	isOfOtherGroups bool       // only the groups that --group leaves out show that cause
}

// Suspicion is the earliest of a flow's jobs for which groups wait in vain. Many groups that stop at once have one cause, which
// matters more than the duplicates that follow from it.
type Suspicion struct {
	Stage      finding.Stage // StageNone stands for the process
	Row        flow.GroupPartition
	CoversFlow bool // the job is seen at work nowhere
	// IsExplained is set if a connector that the job needs is known not to work.
	IsExplained bool
}

// stopOf also asks the groups that --group leaves out.
func (p *Problems) stopOf(f *flow.Flow, rows []Row, withAllGroups func() *Problems) Stop {
	stop := p.stopOfSelectedGroups(f, rows)
	isOtherAndRead := func(g snapshot.Group) bool { return !f.IsGroupSelected(g.ID) && len(g.Offsets.OrZero()) > 0 }
	if len(stop.AtHome) > 0 && standing.JobsOf(f).IsAnyIdle() && slices.ContainsFunc(f.Src.Groups().OrZero(), isOtherAndRead) {
		wider := withAllGroups().stopOfFlowAt(slices.Index(p.model.Flows, f))
		if stop.cause == nil && wider.cause != nil {
			stop.cause, stop.isOfOtherGroups = wider.cause, true
		}
		if wider.Suspected != nil && wider.Suspected.CoversFlow {
			stop.Suspected = wider.Suspected
		}
	}
	if stop.cause != nil {
		stop.Known = stop.cause.finding
	}
	if stop.cause != nil && stop.Suspected != nil {
		stop.Suspected.IsExplained = p.lacksConnector(f, stop.cause, stop.Suspected.Stage)
	}
	return stop
}

// stopOfFlowAt judges the rows of one of the model's flows, only to see whether it has stopped.
func (p *Problems) stopOfFlowAt(index int) Stop {
	f := p.model.Flows[index]
	j := p.newRowJudge(f, make([]finding.PartitionResult, len(f.GroupPartitions)))
	rows := j.replicatedRows()
	return p.amended(j.amendments()).stopOfSelectedGroups(f, rows)
}

func (p *Problems) stopOfSelectedGroups(f *flow.Flow, rows []Row) (stop Stop) {
	if standing.Of(f).Purpose.MayBeLeft() { // such a flow is meant to be stopped
		return stop
	}
	stop.Suspected = suspectStop(f, rows)
	if standing.ScopeOf(f.Model).IsForMove || !p.isWhole { // a move sets the offsets itself
		return stop
	}
	if stop.cause = p.knownStop(f); stop.cause != nil || standing.JobsOf(f).IsAnyIdle() {
		stop.AtHome = groupsAtHome(rows, stop.cause)
	}
	return stop
}

func suspectStop(f *flow.Flow, rows []Row) (first *Suspicion) {
	if standing.Of(f).Departure.HasEndedOffsetSync {
		return nil
	}
	coversFlow := false
	for _, row := range rows {
		stage, isStop := row.StoppedStage()
		if !isStop {
			continue
		}
		if first == nil || stage < first.Stage {
			first = &Suspicion{Stage: stage, Row: row.Partition}
		}
		coversFlow = coversFlow || standing.JobsOf(f).At(stage).IsIdle
		first.CoversFlow = coversFlow
	}
	return first
}

// lacksConnector reports whether a connector that a stage needs is known not to work. That finding may be listed under its own
// cause, such as a rejected record.
func (p *Problems) lacksConnector(f *flow.Flow, known *candidate, stage finding.Stage) bool {
	isOfNeededConnector := func(c *candidate) bool {
		return c.finding.Code == codes.SourceConnectorNotWorking || c.finding.Code == codes.CheckpointConnectorNotWorking && stage >= checkpoint
	}
	return isOfNeededConnector(known) ||
		slices.ContainsFunc(p.candidates, func(c *candidate) bool { return c.subject.Flow == f && isOfNeededConnector(c) && c.stopsFlow() })
}

// stopOfSymptom has the findings on a group that show a stop of the flow if the job does nothing for other groups either.
var stopOfSymptom = map[finding.Code]finding.Stage{
	codes.CheckpointBehind:       finding.StageCheckpoints,
	codes.TargetBehindCheckpoint: finding.StageCommit,
}

// knownStop returns the root cause of the gravest finding that stops the flow, or nil.
func (p *Problems) knownStop(f *flow.Flow) (gravest *candidate) {
	uncommitted := map[string]bool{}
	for _, c := range p.candidates {
		if c.subject.Flow != f || !c.stopsFlow() {
			continue
		}
		if c.finding.Code == codes.TargetBehindCheckpoint {
			if uncommitted[c.finding.Subject.Group] = true; len(uncommitted) == 1 {
				continue // the target may reject the commits of this group alone
			}
		}
		gravest = graverCause(gravest, c.rootCause())
	}
	return gravest
}

func (c *candidate) stopsFlow() bool {
	fd, root, f := c.finding, c.rootCause(), c.subject.Flow
	isOnlyInFile := c.problem == nil
	isOnlyOfClass := func(class string) bool {
		return len(f.PerConnector(class)) == 1 && f.ConnectorName(class) == fd.Subject.Connector
	}
	isOneOfSeveral := fd.Subject.Connector != "" && f.HasSeveralConnectors() && !slices.ContainsFunc(flow.SourceAndCheckpointConnectors, isOnlyOfClass)
	isMuted := root.acceptReason != "" || c.acceptReason != "" || min(fd.Severity, root.finding.Severity) == finding.Info
	if isOnlyInFile || isOneOfSeveral || isMuted || fd.IsLikely || fd.IsInconclusive() {
		return false
	}
	if job, isSymptom := stopOfSymptom[fd.Code]; isSymptom {
		hasOwnCause := root != c && root.finding.Subject.Group+root.finding.Subject.Topic != ""
		lacksTopic := c.subject.Row.IsSet() && c.subject.Row.TargetPartition().Absent()
		return !hasOwnCause && !lacksTopic && standing.JobsOf(f).At(job).IsIdle
	}
	if fd.Code == codes.PodNotRunning || fd.Code == codes.SameCluster { // the warning is about one pod of several, or is a guess
		return fd.Severity == finding.Error
	}
	stoppingKinds := []string{syncs.KindPolicyChanged, syncs.KindAliasReplaced, worker.KindFreezesAllGroups, replication.KindAllAwaitsReassignment}
	return breakageOf[fd.Code].reach == stops || slices.Contains(stoppingKinds, fd.Kind)
}

// groupsAtHome returns the groups that may consume on the source again, and rely on what has stopped for their offsets. known may be nil.
func groupsAtHome(rows []Row, known *candidate) map[string]bool {
	groups := map[string]bool{}
	for i := range rows {
		row, result := rows[i].Partition, rows[i].Result
		isUnused := result.Outcome == finding.OutcomeExcluded || result.Resume.IsBelowLogStart
		if known != nil && !concernsRow(known.finding, row) {
			continue
		}
		if !groups[row.Group] && !isUnused && !result.Resume.Moved && (row.Part < 0 || !offsetbounds.KeepsUp(row)) {
			groups[row.Group] = true
		}
	}
	return groups
}
