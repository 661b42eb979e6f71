package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

const (
	keyOffsetsRetention = "offsets.retention.minutes"
	minuteMs            = 60_000
	// expiryCheckIntervalMs is the default of offsets.retention.check.interval.ms.
	expiryCheckIntervalMs = 10 * minuteMs
)

var expired = check.Check{
	Code:          codes.TargetOffsetsExpired,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: commitFacts | finding.EffectiveSettings,
	Applies:       mayExpire,
	SkipReason:    expiryUnknownReason,
}.OnRow(findExpiry)

// findExpiry reports a target offset that has expired, or that has less than a tenth of offsets.retention.minutes left.
func findExpiry(row flow.GroupPartition) check.Problem {
	retentionMs, _ := offsetsRetentionMs(row.Flow)
	if row.TargetOffset().Absent() {
		return findExpiredOffset(row, retentionMs)
	}
	expiresAt, reason := expiryTime(row, retentionMs)
	remainingMs := expiresAt - row.Flow.Model.SnapshotEndMs
	isEstimateWrong := remainingMs < -expiryCheckIntervalMs // the broker would have removed the offset by now
	if reason != nil || isEstimateWrong || remainingMs > retentionMs/10 {
		return nil
	}
	return expiringOffset{row: row, retentionMs: retentionMs, remainingMs: remainingMs}
}

// findExpiredOffset reports a target offset that expired because its checkpoint did not change for
// offsets.retention.minutes. Since 3.4.1, an unchanged checkpoint is neither emitted nor committed again (KAFKA-12468).
func findExpiredOffset(row flow.GroupPartition, retentionMs int64) check.Problem {
	f := row.Flow
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	removed, wasRemoved := findRemoval(row)
	if !hasCheckpoint || !wasRemoved || removed.at-checkpoint.Time < retentionMs {
		return nil
	}
	if f.MayExtrapolate() {
		return nil // these versions emit and commit every checkpoint at each interval
	}
	isOverdue := removed.isExact && standing.JobsOf(f).IsCommitDueSince(removed.at)
	return expiredOffset{row: row, retentionMs: retentionMs, removed: removed, isRecommitOverdue: isOverdue}
}

// mayExpire reports whether a group without members on the target has lost its offset there, or has an offset that
// MirrorMaker 2 would not commit again after it expires.
func mayExpire(model *flow.Model, s flow.CheckSubject) bool {
	row := s.Row
	if !flow.MayPassCheckpointFilters(model, s) || row.ActiveOnTarget() || row.TargetPartition().Absent() {
		return false
	}
	if row.TargetOffset().Absent() {
		_, wasRemoved := findRemoval(row)
		return wasRemoved && row.Checkpoint().Known()
	}
	isSyncKnown := !row.Checkpoint().Unknown() && s.Flow.Settings().UnknownReason == nil
	return row.TargetOffset().ValueOr(-1) >= 0 && isSyncKnown && !wouldBeRecommitted(row)
}

// offsetRemoval is the time at which a target offset was removed.
type offsetRemoval struct {
	at      int64 // Unix ms
	isExact bool  // read from the tombstone in __consumer_offsets; otherwise the first snapshot without the offset
}

func findRemoval(row flow.GroupPartition) (offsetRemoval, bool) {
	if at, wasRemoved := standing.ChainOf(row).Commit.RemovedAt.Value(); wasRemoved {
		return offsetRemoval{at: at, isExact: true}, true
	}
	if previous, ok := row.InPreviousSnapshot(); ok && previous.TargetOffset().Known() && row.TargetOffset().Absent() {
		return offsetRemoval{at: row.Flow.Model.SnapshotEndMs}, true
	}
	return offsetRemoval{}, false
}

// offsetsRetentionMs returns the target's offsets.retention.minutes in milliseconds.
func offsetsRetentionMs(f *flow.Flow) (int64, *snapshot.UnknownReason) {
	setting := f.Model.BrokerConfigInt(f.Dst, keyOffsetsRetention)
	if minutes, ok := setting.Value(); ok {
		return minutes * minuteMs, nil
	}
	return 0, snapshot.OrNotRequested(setting.Reason())
}

// expiryTime returns when the broker expires the target offset.
func expiryTime(row flow.GroupPartition, retentionMs int64) (int64, *snapshot.UnknownReason) {
	commit := row.TargetCommit().OrZero()
	if commit.Expires > 0 {
		return commit.Expires, nil // clients before 2.1 commit with a retention time of their own
	}
	since, what := commit.Time, "the commit timestamp"
	if retentionCountsFromEmpty(row) {
		since, what = row.TargetGroup().OrZero().StateSince, "the time when the group became empty"
	}
	if since == 0 {
		return 0, &snapshot.UnknownReason{
			Code:    snapshot.ReasonDependsOnUnknown,
			Cluster: row.Flow.Target,
			API:     "Fetch __consumer_offsets",
			Why:     what + " is only stored in __consumer_offsets, and was not read from there",
		}
	}
	return since + retentionMs, nil
}

// retentionCountsFromEmpty reports whether the broker counts offsets.retention.minutes from the time when the group
// became empty, even if an admin client commits later. The broker does so for a classic group that has had members
// (KIP-211).
func retentionCountsFromEmpty(row flow.GroupPartition) bool {
	g, exists := row.TargetGroup().Value()
	groupType, _ := g.EffectiveType()
	return exists && groupType == kafka.TypeClassic && g.ProtocolType != ""
}

func expiryUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	retentionMs, reason := offsetsRetentionMs(s.Flow)
	if reason == nil && !s.Row.TargetOffset().Absent() {
		_, reason = expiryTime(s.Row, retentionMs)
	}
	return reason
}

// Kinds of the finding about a target offset that expires.
const (
	kindExpiring = "goes soon"
	kindExpired  = "is gone"
)

func addRetentionEvidence(fd *finding.Finding, row flow.GroupPartition, retentionMs int64) {
	target := row.Flow.Dst
	fd.AddEvidence(keyOffsetsRetention+" on "+row.Flow.Target, retentionMs/minuteMs)
	fd.Confirm(repair.DescribeGroupCommand(target, row.Group), repair.DescribeBrokerConfigsCommand(target, keyOffsetsRetention))
}

type expiringOffset struct {
	row                      flow.GroupPartition
	retentionMs, remainingMs int64
}

func (p expiringOffset) Finding() *finding.Finding {
	f, offset, remaining := p.row.Flow, p.row.TargetOffset().OrZero(), finding.FormatAge(p.remainingMs)
	why := "the group has no checkpoint"
	if f.IsGroupOffsetSyncOn() != tristate.Yes {
		why = "group offset sync is disabled"
	}
	fd := &finding.Finding{
		Kind: kindExpiring,
		Cause: fmt.Sprintf("%s will expire the group's offset %d in %s (offsets.retention.minutes = %d). Nothing "+
			"will commit the offset again, because %s", f.Target, offset, remaining, p.retentionMs/minuteMs, why),
		Consequence: "Once the offset has expired, consumers of the group " +
			"that start on " + f.Target + " fall back to auto.offset.reset.",
	}
	fd.AddEvidence("T", offset)
	fd.AddEvidence("goes in", remaining)
	addRetentionEvidence(fd, p.row, p.retentionMs)
	return fd
}

func (p expiringOffset) Fixes(m check.MergedFinding) []repair.Fix {
	var steps []repair.Step
	needsLongerRetention := false
	for _, row := range m.GroupPartitions() {
		if retentionCountsFromEmpty(row) {
			needsLongerRetention = true // committing again would not extend it
		} else {
			steps = append(steps, repair.RecommitOffsetStep(row, row.TargetOffset().OrZero()))
		}
	}
	if minutes := p.retentionMs / minuteMs; needsLongerRetention {
		steps = append(steps, repair.SetBrokerConfigStep(m.Flow.Dst, keyOffsetsRetention, minutes, 2*minutes))
	}
	text := "Enable group offset sync if it is disabled, or raise offsets.retention.minutes on the brokers of " +
		m.Flow.Target + " (each broker must be restarted). For KIP-848 groups and groups that never had members " +
		"there, committing the same offset again restarts the retention period."
	return repair.KafkaFix(text, 0, steps...)
}

type expiredOffset struct {
	row               flow.GroupPartition
	retentionMs       int64
	removed           offsetRemoval
	isRecommitOverdue bool
}

func (p expiredOffset) Finding() *finding.Finding {
	f, now, checkpoint := p.row.Flow, p.row.Flow.Model.SnapshotEndMs, p.row.Checkpoint().OrZero()
	fd := &finding.Finding{
		Kind: kindExpired,
		Cause: fmt.Sprintf("the group's offset has expired on %s. Its checkpoint has not changed for %s, and "+
			"offsets.retention.minutes is %d. MirrorMaker 2 does not commit an unchanged checkpoint again",
			f.Target, finding.FormatAge(now-checkpoint.Time), p.retentionMs/minuteMs),
		Consequence: "Until the expired offset is committed again, consumers of the group " +
			"that start on " + f.Target + " fall back " +
			"to auto.offset.reset.",
	}
	fd.AddEvidence("T", nil)
	fd.AddEvidence("C", f.Model.FormatCheckpoint(checkpoint))
	addRetentionEvidence(fd, p.row, p.retentionMs)
	if p.removed.isExact {
		fd.AddEvidence("removed", finding.FormatAge(now-p.removed.at)+" ago")
	}
	if p.isRecommitOverdue {
		fd.Cause += ". The offset has been missing for " + finding.FormatAge(now-p.removed.at)
	} else {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause += ". The next group offset sync will restore the offset"
	}
	return fd
}

func (expiredOffset) Fixes(m check.MergedFinding) []repair.Fix {
	words := repair.DeploymentPhrasesFor(m.Flow)
	text := fmt.Sprintf("Search for `Unable to sync offsets for consumer group` in %s and fix the logged error. Then "+
		"restart %s. Since version 3.7.1, a restart commits the stored checkpoints again.",
		words.LogLocation, words.WhatToRestart)
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(m.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}
