// Package rechecks decides whether to take a further snapshot, and when, to confirm an error or to settle a doubt.
package rechecks

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/commit"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// For returns the requests that follow from a report. If waits is set, they include those that take a while or read further groups.
func For(d *causes.Diagnosis, r *finding.Report, waits bool) []flow.RecheckRequest {
	model := d.Model
	requests := slices.Concat(errorRechecks(model, r), activity.RechecksForLateHeartbeats(model), rechecksForProducers(model),
		progressRechecks(model, r), arrivalRechecks(model, r), lagRechecks(model), followRechecks(model), outageRechecks(r),
		sourceConnectorRechecks(model))
	if !waits {
		return requests
	}
	return slices.Concat(requests, checkpointRechecks(model, r), otherGroupRechecks(model, r), stopRechecks(d), syncFixRechecks(model, r),
		rejectedCommitRechecks(model, r), leftoverMemberRechecks(model))
}

// leftoverMemberRechecks requests a snapshot for when the members that the model disregards have expired.
func leftoverMemberRechecks(model *flow.Model) []flow.RecheckRequest {
	// Waiting for members to expire would not answer which cluster is production, and would delay the report of a crash.
	isInQuestion := slices.ContainsFunc(model.Flows, func(f *flow.Flow) bool { return standing.Of(f).Departure.IsStopInQuestion() })
	scope := standing.ScopeOf(model)
	if isPolling := model.LagHistory != nil; !scope.DisregardsMembers || !scope.IsWholeDiagnosis || isPolling || isInQuestion {
		return nil
	}
	return []flow.RecheckRequest{{AfterMs: standing.LeftoverMembersMs}}
}

// errorRechecks requests a snapshot that confirms an error on the clusters.
func errorRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	mayBeTransient := func(f finding.Finding) bool {
		isMendedByMove := f.Code == codes.GroupOffsetSyncDisabled && standing.ScopeOf(model).IsForMove // it sets the offsets itself
		return f.Severity == finding.Error && f.Code >= 100 && f.Code != codes.GroupNotOnSource && !isMendedByMove
	}
	if !slices.ContainsFunc(r.Findings, mayBeTransient) {
		return nil
	}
	return []flow.RecheckRequest{{}}
}

// progressRechecks requests a second snapshot if work is pending and one snapshot cannot show whether MirrorMaker 2 is making progress.
func progressRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	for _, f := range model.Flows {
		stands := slices.ContainsFunc(r.Partitions, func(row finding.PartitionResult) bool {
			return row.Flow == f.Name() && row.Resume != nil && row.Resume.Stalled
		})
		if !stands || f.InPreviousSnapshot() != nil {
			continue
		}
		hasLag := slices.ContainsFunc(f.GroupPartitions, outcome.HasReplicationLag)
		if activity.IsMM2Active(f, hasLag) == tristate.Yes && !slices.ContainsFunc(f.GroupPartitions, mayHaveStopped) {
			continue // replication is progressing, and waiting for the next checkpoint and commit would take too long
		}
		if after, ok := activity.LivenessRecheckDelayMs(f); ok {
			return []flow.RecheckRequest{{AfterMs: after}}
		}
	}
	return nil
}

// mayHaveStopped is false for a lag that grows, which one snapshot has settled.
func mayHaveStopped(row flow.GroupPartition) bool {
	return outcome.IsReplicationStalled(row) && activity.Progress(row).State != lag.Growing
}

// arrivalRechecks requests a second snapshot if only records that arrive could show that a flow runs.
func arrivalRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	for i, f := range model.Flows {
		if records := r.Flows[i].Records; records != nil && records.Why.Reason == finding.DoubtNoSignOfLife && f.InPreviousSnapshot() == nil {
			return []flow.RecheckRequest{{AfterMs: lag.PickupMs}}
		}
	}
	return nil
}

// sourceConnectorRechecks requests a second snapshot if only records that arrive could show a source connector on other workers.
func sourceConnectorRechecks(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if activity.LacksSourceConnector(f) && f.InPreviousSnapshot() == nil {
			return []flow.RecheckRequest{{AfterMs: lag.PickupMs}}
		}
	}
	return nil
}

// lagRechecks requests another snapshot if the waiting records may have arrived, or the source task may have started, just
// before this one. After a standstill, that snapshot is compared with the first, so that the time of the standstill still counts.
func lagRechecks(model *flow.Model) []flow.RecheckRequest {
	var mayBeStalled, isStalled, needsSecondSnapshot bool
	waitMs := int64(lag.PickupMs)
	for _, s := range model.CheckSubjects(finding.PerPartition) {
		if flow.MayBeReplicatedPartition(model, s) {
			p := activity.Progress(s.Row)
			mayBeStalled = mayBeStalled || p.Standstill.IsUnconfirmed()
			isStalled = isStalled || p.Standstill.HadBacklog
			if s.Flow.InPreviousSnapshot() == nil {
				needsSecondSnapshot = needsSecondSnapshot || p.CatchUp.Length == lag.MayBeLong || replication.HasUnreportedStall(s.Row)
				if replication.AwaitsProofOfStall(s.Row) {
					needsSecondSnapshot, waitMs = true, max(waitMs, activity.ReplicationDeadlines(s.Flow).StandstillMs)
				}
			}
		}
	}
	if isStalled || !mayBeStalled && !needsSecondSnapshot {
		return nil
	}
	return []flow.RecheckRequest{{AfterMs: waitMs, CompareWithFirstSnapshot: mayBeStalled}}
}

// followRoundMs is the time in which follow, at its default interval, commits what a group has consumed.
const followRoundMs = 5000

// followRechecks requests a second snapshot if follow may be about to commit an offset that the state file has.
func followRechecks(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if slices.ContainsFunc(f.GroupPartitions, offsetbounds.MayCatchUp) {
			return []flow.RecheckRequest{{AfterMs: followRoundMs}}
		}
	}
	return nil
}

// maxCheckpointWaitMs is how long a diagnosis waits for a late checkpoint or commit without being asked to.
const maxCheckpointWaitMs = 30_000

// checkpointRechecks requests a second snapshot if a late checkpoint or commit is due soon enough to wait for it.
func checkpointRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	if hasNoDoubt(r) || r.MaxSeverity() == finding.Error {
		return nil
	}
	var waitMs int64
	for _, f := range model.Flows {
		if f.InPreviousSnapshot() != nil {
			continue
		}
		for _, row := range f.GroupPartitions {
			if ms := outcome.MsUntilDecided(row); ms <= maxCheckpointWaitMs {
				waitMs = max(waitMs, ms)
			}
		}
	}
	if waitMs == 0 {
		return nil
	}
	return []flow.RecheckRequest{{AfterMs: waitMs}}
}

// maxCommitWaitMs allows for one group offset sync at its default interval.
const maxCommitWaitMs = 90_000

// rejectedCommitRechecks waits for the next group offset sync if that passes a group over, and nothing explains it. Kafka does not
// date an ACL, so the one that denied the commits may have been corrected a moment ago.
func rejectedCommitRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	for _, f := range model.Flows {
		isUnexplained := func(fd finding.Finding) bool {
			return fd.Code == codes.TargetBehindCheckpoint && fd.Flow == f.Name() && fd.Log == ""
		}
		if f.InPreviousSnapshot() != nil || !f.Dst.MayDenyByACL() || !slices.ContainsFunc(r.Findings, isUnexplained) {
			continue
		}
		if ms := standing.JobsOf(f).NextCommitInMs; 0 < ms && ms <= maxCommitWaitMs {
			return []flow.RecheckRequest{{AfterMs: ms}}
		}
	}
	return nil
}

// hasNoDoubt reports whether a further snapshot has nothing to decide. To wait for pending work is up to the operator.
func hasNoDoubt(r *finding.Report) bool {
	return r.Summary.Verdict == finding.VerdictHealthy || r.Summary.IsOnlyPending
}

// otherGroupRechecks requests the groups that --group leaves out, if a selected group is held up. One of them
// may be the cause, and only their offsets can show that group offset sync works for a new group.
func otherGroupRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if !f.SelectedByFlag.Groups || hasNoDoubt(r) {
			continue
		}
		lacksSignOfSync := r.Summary.Verdict == finding.VerdictUnknown && !f.HasSyncedAnyGroup()
		if !lacksSignOfSync && !bugs.MayBeHarmedByOtherGroup(f) {
			continue
		}
		isLeftOut := func(g snapshot.Group) bool { return g.UsesConsumerProtocol() && !f.IsGroupSelected(g.ID) }
		if slices.ContainsFunc(f.GroupPartitions, isHeldUp) && slices.ContainsFunc(f.Src.Groups().OrZero(), isLeftOut) {
			return []flow.RecheckRequest{{NeedsAllGroups: true}}
		}
	}
	return nil
}

// stopRechecks requests the groups that --group leaves out, unless the selected ones show MirrorMaker 2 at work. A group with
// nothing outstanding looks the same whether or not the flow has stopped.
func stopRechecks(d *causes.Diagnosis) []flow.RecheckRequest {
	for _, f := range d.Flows {
		isOfOtherGroup := func(c snapshot.Checkpoint) bool {
			return !f.IsGroupSelected(c.Group) && !flow.LookupGroup(f.Src, c.Group).Absent()
		}
		if f.Stop.Known == nil && len(f.Stop.AtHome) > 0 && slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, isOfOtherGroup) {
			return []flow.RecheckRequest{{NeedsAllGroups: true}}
		}
	}
	return nil
}

// syncFixRechecks requests the groups that --group leaves out, if their checkpoints decide whether group offset sync may be enabled.
func syncFixRechecks(model *flow.Model, r *finding.Report) []flow.RecheckRequest {
	for _, f := range model.Flows {
		isDisabledSync := func(fd finding.Finding) bool { return fd.Code == codes.GroupOffsetSyncDisabled && fd.Flow == f.Name() }
		if f.SelectedByFlag.Groups && slices.ContainsFunc(r.Findings, isDisabledSync) && commit.SyncFixNeedsAllGroups(f) {
			return []flow.RecheckRequest{{NeedsAllGroups: true}}
		}
	}
	return nil
}

func isHeldUp(row flow.GroupPartition) bool {
	if row.Part < 0 || !row.KnownToPassCheckpointFilters() {
		return false
	}
	awaitsCommit := flow.AwaitsGroupOffsetSync(row.Flow.Model, flow.CheckSubject{Flow: row.Flow, Row: row})
	return awaitsCommit || row.Checkpoint().Absent() || standing.ChainOf(row).Checkpoint.IsOutrun
}

// outageRechecks requests a second snapshot of a partly down cluster, which may be about to replace a dead broker.
func outageRechecks(r *finding.Report) []flow.RecheckRequest {
	if slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Slug == slugs.ClusterPartlyDown }) {
		return []flow.RecheckRequest{{}}
	}
	return nil
}

// producerRecheckMs is how long to wait before looking again for producers on the source of a flow that appears to be left.
const producerRecheckMs = 5000

// rechecksForProducers requests a second snapshot if a stopped flow appears to be left, and has unreplicated records. One
// snapshot does not show whether more are arriving.
func rechecksForProducers(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if standing.Of(f).Departure.MaySourceBeInUse() && f.Src.IsListed() && f.InPreviousSnapshot() == nil {
			return []flow.RecheckRequest{{AfterMs: producerRecheckMs}}
		}
	}
	return nil
}
