package engine

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A stop of a flow shows only in the groups that wait for it, but concerns all that live on its source: the offset of a nightly
// job is right today, and nothing will renew it.

// flowStop is what keeps a flow from renewing offsets.
type flowStop struct {
	known     *candidate // may be nil
	suspected *suspicion // may be nil
	// atHome is nil if nothing suggests a stop.
	atHome map[string]bool
}

// stopOfSymptom has the findings on a group that show a stop of the flow if the job does nothing for other groups either.
var stopOfSymptom = map[finding.Code]finding.Stage{
	codes.CheckpointBehind:       finding.StageCheckpoints,
	codes.TargetBehindCheckpoint: finding.StageCommit,
}

// findStop also asks the groups that --group leaves out. If only they show a finding that stops the flow, it adds that finding.
func (e *engine) findStop(f *flow.Flow, rows []assessedPartition) (stop flowStop) {
	if residence.MayBeLeft(f) { // such a flow is meant to be stopped
		return stop
	}
	stop.suspected = suspectStop(f, rows)
	if f.Model.IsForMove || !e.isWhole { // a move sets the offsets itself
		return stop
	}
	stop.known = e.knownStop(f)
	isIdle := links.HasIdleJob(f)
	if stop.known != nil || isIdle {
		stop.atHome = groupsAtHome(rows, stop.known)
	}
	isOtherAndRead := func(g snapshot.Group) bool { return !f.IsGroupSelected(g.ID) && len(g.Offsets.OrZero()) > 0 }
	if !isIdle || len(stop.atHome) == 0 || !slices.ContainsFunc(f.Src.Groups().OrZero(), isOtherAndRead) {
		return stop
	}
	all := e.withAllGroups()
	whole := all.model.Flows[slices.Index(e.model.Flows, f)]
	buildRows(whole, all, make([]finding.PartitionResult, len(whole.GroupPartitions)))
	wider := all.stops[f.Name()]
	if stop.known == nil && wider.known != nil {
		stop.known, e.candidates = wider.known, append(e.candidates, wider.known)
	}
	if wider.suspected != nil && wider.suspected.CoversFlow {
		stop.suspected = wider.suspected
	}
	return stop
}

// knownStop returns the root cause of the gravest finding that stops the flow, or nil.
func (e *engine) knownStop(f *flow.Flow) (gravest *candidate) {
	uncommitted := map[string]bool{}
	for _, c := range e.candidates {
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
	isOneOfSeveral := fd.Subject.Connector != "" && f.HasSeveralConnectors()
	isMuted := root.acceptReason != "" || c.acceptReason != "" || min(fd.Severity, root.finding.Severity) == finding.Info
	if isOnlyInFile || isOneOfSeveral || isMuted || fd.IsLikely || fd.IsInconclusive() {
		return false
	}
	if job, isSymptom := stopOfSymptom[fd.Code]; isSymptom {
		hasOwnCause := root != c && root.finding.Subject.Group+root.finding.Subject.Topic != ""
		lacksTopic := c.subject.Row.IsSet() && c.subject.Row.TargetPartition().Absent()
		return !hasOwnCause && !lacksTopic && links.IsIdle(f, job)
	}
	if fd.Code == codes.PodNotRunning || fd.Code == codes.SameCluster { // the warning is about one pod of several, or is a guess
		return fd.Severity == finding.Error
	}
	return breakageOf[fd.Code].reach == stops || fd.Kind == syncs.KindPolicyChanged
}

// groupsAtHome returns the groups that may consume on the source again, and rely on what has stopped for their offsets. known may be nil.
func groupsAtHome(rows []assessedPartition, known *candidate) map[string]bool {
	groups := map[string]bool{}
	for i := range rows {
		row, result := rows[i].partition, rows[i].result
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

// coverGroupsByStops leaves each outcome as it is, since that is about a failover now. A group keeps a finding of its own, unless
// that is only about duplicates.
func (e *engine) coverGroupsByStops(groups []finding.GroupOutcome) {
	for i := range groups {
		g, stop := &groups[i], e.stops[groups[i].Flow]
		if g.Moved || g.IsAbandoned() || !stop.atHome[g.Group] {
			continue
		}
		if stop.known != nil {
			if g.Code == codes.TooManyDuplicates.String() {
				g.Code = ""
			}
			g.IsStopped, g.IsOnlyStopped = true, g.Code == ""
			g.Code = cmp.Or(g.Code, stop.known.finding.CodeText)
		}
		if stop.suspected != nil && stop.suspected.CoversFlow {
			g.Holdup = stop.suspected.Holdup
		}
	}
}

// markStoppedLinks withdraws the good marks of the links that a stop keeps from being renewed.
func (e *engine) markStoppedLinks(chains []finding.Chain) {
	for i := range chains {
		c, stop := &chains[i], e.stops[chains[i].Flow]
		mark := func(from finding.Stage, state finding.LinkState) {
			byStage := map[finding.Stage]*finding.Link{
				finding.StageOffsetSyncs: &c.OffsetSync, finding.StageCheckpoints: &c.Checkpoint, finding.StageCommit: &c.TargetCommit,
			}
			for stage, link := range byStage {
				if stage >= from && link.State == finding.LinkOK && stop.atHome[c.Group] {
					link.State = state
				}
			}
		}
		if stop.known != nil {
			mark(stop.known.finding.Stage, finding.LinkIdle)
		}
		if stop.suspected != nil && stop.suspected.CoversFlow {
			mark(stageOfJob[stop.suspected.Holdup], finding.LinkUnknown)
		}
	}
}

// stageOfJob has no entry for the jobs on which every link depends.
var stageOfJob = map[finding.Holdup]finding.Stage{finding.HoldupCheckpoints: finding.StageCheckpoints, finding.HoldupCommits: finding.StageCommit}
