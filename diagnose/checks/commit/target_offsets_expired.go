package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const keyOffsetsRetention = "offsets.retention.minutes"

const (
	kindExpiring = "goes soon"
	kindExpired  = "is gone"
)

var expired = check.Check{Code: codes.TargetOffsetsExpired, Granularity: finding.PerGroupPartition,
	RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.EffectiveSettings, OptionalFacts: finding.BrokerSettings,
	Applies: mayExpire, SkipReason: expiryUnknown, Run: findExpired, Fixes: keepOffsets}

// mayExpire reports whether an empty group's target offset has expired, or could expire without MirrorMaker 2 committing it again.
func mayExpire(model *flow.Model, s flow.CheckSubject) bool {
	row := s.Row
	if !flow.MayPassCheckpointFilters(model, s) || row.ActiveOnTarget() || row.TargetPartition().Absent() {
		return false
	}
	t, c := row.TargetOffset(), row.Checkpoint()
	if t.Absent() {
		_, _, went := removalTime(row)
		return went && c.Known()
	}
	return t.ValueOr(-1) >= 0 && !c.Unknown() && s.Flow.Settings().UnknownReason == nil && !wouldBeRecommitted(row)
}

func wouldBeRecommitted(row flow.GroupPartition) bool {
	return row.Checkpoint().Known() && row.Flow.IsGroupOffsetSyncOn() == flow.Yes
}

// removalTime returns when the group's target offset was removed. The time is exact if the tombstone was read from __consumer_offsets. If
// the offset merely vanished between two snapshots, it is the time of the second.
func removalTime(row flow.GroupPartition) (at int64, exact, removed bool) {
	if g := row.Flow.Dst.Group(row.Group); g != nil {
		for _, r := range g.RemovedOffsets.ValueOr(nil) {
			if r.Topic == row.TargetTopicName && r.Partition == row.Part {
				return r.Time, true, true
			}
		}
	}
	if e, ok := row.InPreviousSnapshot(); ok && e.TargetOffset().Known() && row.TargetOffset().Absent() {
		return row.Flow.Model.SnapshotEndMs, false, true
	}
	return 0, false, false
}

// retention returns the target's offsets.retention.minutes in milliseconds.
func retention(row flow.GroupPartition) (int64, *snapshot.UnknownReason) {
	r := row.Flow.Model.BrokerConfigInt(row.Flow.Dst, keyOffsetsRetention)
	if minutes, st := r.Get(); st == snapshot.Known {
		return minutes * 60_000, nil
	}
	return 0, orNotAsked(r.Reason())
}

// expiryTime returns when the broker expires the target offset. Retention normally counts from the commit. For a classic group that has had
// members, it counts from when the group became empty, even if an admin client commits later (KIP-211).
func expiryTime(row flow.GroupPartition, retention int64) (int64, *snapshot.UnknownReason) {
	unread := func(what string) *snapshot.UnknownReason {
		return &snapshot.UnknownReason{Code: "not-known", Cluster: row.Flow.Target, API: "Fetch __consumer_offsets", Why: what + " is only stored in __consumer_offsets, and was not read from there"}
	}
	o, _ := row.TargetCommit().Get()
	g, _ := row.TargetGroup().Get()
	switch {
	case o.Expires > 0:
		return o.Expires, nil
	case countsFromEmpty(row) && g.StateSince == 0:
		return 0, unread("the time when the group became empty")
	case countsFromEmpty(row):
		return g.StateSince + retention, nil
	case o.Time == 0:
		return 0, unread("the commit timestamp")
	}
	return o.Time + retention, nil
}

// countsFromEmpty reports whether retention counts from when the group became empty, as it does for a classic group that has had members.
func countsFromEmpty(row flow.GroupPartition) bool {
	g, st := row.TargetGroup().Get()
	kind, _ := g.EffectiveType()
	return st == snapshot.Known && kind == kafka.TypeClassic && g.ProtocolType != ""
}

func expiryUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	ms, reason := retention(s.Row)
	if reason == nil && !s.Row.TargetOffset().Absent() {
		_, reason = expiryTime(s.Row, ms)
	}
	return reason
}

func findExpired(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	kept, _ := retention(row)
	if row.TargetOffset().Absent() {
		return findRemovedOffset(row, kept)
	}
	at, reason := expiryTime(row, kept)
	left := at - model.SnapshotEndMs
	// Brokers remove expired offsets every 10 minutes by default. If the offset has survived longer, the estimated time is wrong.
	if reason != nil || left > kept/10 || left < -600_000 {
		return nil
	}
	t, _ := row.TargetOffset().Get()
	why := "it has no checkpoint"
	if f.IsGroupOffsetSyncOn() != flow.Yes {
		why = "group offset sync is disabled"
	}
	return &finding.Finding{Kind: kindExpiring, ConfirmCommands: retentionCommands(row),
		Observed:    finding.NamedValues{{Name: "T", Value: t}, {Name: "goes in", Value: finding.FormatAge(left)}, {Name: keyOffsetsRetention + " on " + f.Target, Value: kept / 60_000}},
		Cause:       fmt.Sprintf("%s will expire the group's offset %d in %s (offsets.retention.minutes = %d), and nothing will commit it again: %s", f.Target, t, finding.FormatAge(left), kept/60_000, why),
		Consequence: "After that, consumers of the group that start on " + f.Target + " fall back to auto.offset.reset."}
}

// findRemovedOffset reports a target offset that expired because its checkpoint did not change for offsets.retention.minutes. Since 3.4.1,
// an unchanged checkpoint is neither emitted nor committed again (KAFKA-12468). Older versions emit it every interval.
func findRemovedOffset(row flow.GroupPartition, kept int64) *finding.Finding {
	f, now := row.Flow, row.Flow.Model.SnapshotEndMs
	c, st := row.Checkpoint().Get()
	at, exact, went := removalTime(row)
	writtenEachRound := f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33)
	if st != snapshot.Known || !went || writtenEachRound || at-c.Time < kept {
		return nil
	}
	fd := &finding.Finding{Kind: kindExpired, ConfirmCommands: retentionCommands(row),
		Observed:    finding.NamedValues{{Name: "T", Value: nil}, {Name: "C", Value: f.Model.FormatCheckpoint(c)}, {Name: keyOffsetsRetention + " on " + f.Target, Value: kept / 60_000}},
		Cause:       fmt.Sprintf("the target offset has expired on %s: its checkpoint is %s old, MirrorMaker 2 does not commit an unchanged checkpoint again, and offsets.retention.minutes is %d", f.Target, finding.FormatAge(now-c.Time), kept/60_000),
		Consequence: "Until it is committed again, consumers of the group that start on " + f.Target + " fall back to auto.offset.reset."}
	if exact {
		fd.AddEvidence("removed", finding.FormatAge(now-at)+" ago")
	}
	start, known := f.LastCheckpointTaskStartTime()
	if !exact || now-at <= f.GroupSyncDeadlineMs() || known && now-start < repair.NextCommitWaitMs(f) {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause += "; the next group offset sync will commit it again"
		return fd
	}
	fd.Cause += fmt.Sprintf("; it has not been committed again for %s", finding.FormatAge(now-at))
	return fd
}

func retentionCommands(row flow.GroupPartition) []finding.SuggestedCommand {
	return []finding.SuggestedCommand{repair.DescribeGroupCommand(row.Flow.Dst, row.Group), repair.DescribeBrokerConfigsCommand(row.Flow.Dst, keyOffsetsRetention)}
}

func keepOffsets(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	if x.Finding.Kind == kindExpired {
		return repair.MM2Fix(fmt.Sprintf("Search for `Unable to sync offsets for consumer group` in %s and fix the reported problem. Then restart %s: since 3.7.1 it commits the checkpoints stored in its checkpoints topic.", words.LogLocation, words.WhatToRestart),
			repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
	}
	var steps []repair.Step
	longer := false
	for _, row := range x.GroupPartitions() {
		if countsFromEmpty(row) { // committing again would not extend the retention
			longer = true
			continue
		}
		steps = append(steps, repair.RecommitOffsetStep(row, row.TargetOffset().ValueOr(0)))
	}
	if kept, reason := retention(x.FirstGroupPartition()); longer && reason == nil {
		steps = append(steps, repair.SetBrokerConfigStep(f.Dst, keyOffsetsRetention, kept/60_000, 2*kept/60_000))
	}
	return repair.KafkaFix(fmt.Sprintf("Enable group offset sync if it is disabled, or raise offsets.retention.minutes on the brokers of %s (each broker must be restarted). For KIP-848 groups and groups that never had members there, committing the same offset again restarts the retention period.", f.Target), 0, steps...)
}
