package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var syncDisabled = check.Check{
	Code:          codes.GroupOffsetSyncDisabled,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.EffectiveSettings,
	Applies:       flow.MayPassCheckpointFilters,
	SkipReason:    neededCheckpointUnknownReason,
}.OnRow(findUnsyncedOffset)

// findUnsyncedOffset reports a group that needs group offset sync, which is off by default (KIP-545).
func findUnsyncedOffset(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if f.IsGroupOffsetSyncOn() != tristate.No && !predatesGroupOffsetSync(f) {
		return nil
	}
	_, setting, _ := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	if standing.Of(f).Purpose.NoOffsetsBy == mm2.BySettings || standing.Of(f).Role == standing.ForFailback {
		return nil // MM2D-208 reports once that checkpoints are off too, and findUnconfirmedReturnFlow asks about a return flow
	}
	if offsetbounds.KeepsUp(row) {
		return nil
	}
	_, _, _, isBehind := row.CompareTargetWithCheckpoint()
	dependsOnSync := isBehind || awaitsFirstCheckpoint(row) || willFallBehind(row) && standing.UpkeepOf(row.Flow, row.Group).HasNoWriter
	// If a tool has set offsets, and false is written into the setting, the operator may well keep them current in that way.
	if dependsOnSync || setting.Default && willFallBehind(row) {
		return unsyncedOffset{row: row, setting: setting, dependsOnSync: dependsOnSync}
	}
	return nil
}

// neededCheckpointUnknownReason returns why the group partition's checkpoint is unknown, or nil if it is known or not
// needed. It is always needed if the group has a target offset, because only the checkpoint shows whether that offset
// is up to date.
func neededCheckpointUnknownReason(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if reason := s.Row.Checkpoint().Reason(); reason != nil && s.Row.TargetOffset().Known() {
		return reason
	}
	return flow.CheckpointUnknownReason(model, s)
}

// awaitsFirstCheckpoint reports whether a group is or will be assigned to a checkpoint task, but has no known checkpoint and no
// target offset yet. While group offset sync is disabled, no wait gives such a group a target offset.
func awaitsFirstCheckpoint(row flow.GroupPartition) bool {
	if row.Checkpoint().Known() || !row.TargetOffset().Absent() || row.SourceOffset().ValueOr(-1) < 0 {
		return false
	}
	isAssigned := row.IsAssignedToCheckpointTask().ValueOr(row.Flow.Model.IsFromPaste())
	return isAssigned || standing.DiscoveryOf(row.Flow, row.Group) != standing.NotAwaited
}

// willFallBehind reports whether the group has a target offset, and may go on consuming on the source. A group without members
// may be a nightly job, or use assign(). Before a move, it has been stopped for good.
func willFallBehind(row flow.GroupPartition) bool {
	if !row.TargetOffset().Known() || row.ActiveOnTarget() {
		return false
	}
	if row.Flow.Src.GroupHasMembers(row.Group) {
		return true
	}
	mayHaveMoved := standing.RowOf(row).Progress != standing.Stayed
	hasLeft := standing.RowOf(row).HasLeftSource || mayHaveMoved || standing.Of(row.Flow).Purpose.MayBeLeft()
	return !standing.ScopeOf(row.Flow.Model).IsForMove && !hasLeft && outcome.LeftoverOf(row) == outcome.NoLeftover
}

func predatesGroupOffsetSync(f *flow.Flow) bool {
	return f.PossibleReleases().Version.Lacks(mm2.GroupOffsetSync)
}

type unsyncedOffset struct {
	row           flow.GroupPartition
	setting       snapshot.ConfigEntry // sync.group.offsets.enabled
	dependsOnSync bool                 // otherwise its target offset is current, and a tool may keep it so
}

func (p unsyncedOffset) Finding() *finding.Finding {
	row, f, origin := p.row, p.row.Flow, flow.ConfigOrigin(p.setting)
	checkpoint := "none"
	if c, ok := row.Checkpoint().Value(); ok {
		checkpoint = f.Model.FormatCheckpoint(c)
	} else if row.Checkpoint().Unknown() {
		checkpoint = "not shown"
	}
	fd := &finding.Finding{
		Subject: row.FindingSubject(),
		Cause:   fmt.Sprintf("sync.group.offsets.enabled is false (%s), so no group offsets are committed on %s", origin, f.Target),
		Consequence: "After a failover, consumers of these groups start according to auto.offset.reset, or from an " +
			"older committed offset.",
	}
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = p.setting.File, p.setting.Line, mm2.KeySyncGroupOffsetsEnabled
	fd.AddEvidence(mm2.KeySyncGroupOffsetsEnabled, p.setting.Value)
	fd.AddEvidence("set in", origin)
	fd.AddEvidence("C", checkpoint)
	addTargetOffset(fd, row)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))

	switch reverse := f.ReverseFlow(); {
	case predatesGroupOffsetSync(f):
		fd.Cause = "MirrorMaker 2 before 2.7.0 has no group offset sync (KIP-545)"
	case reverse != nil && !standing.GroupOf(f, row.Group).MayLiveOnSource:
		// Group offset sync in one direction only is the usual active/standby setup.
		fd.Severity = finding.Info
		fd.Cause += ". The group does not live on " + f.Source
	case offsetbounds.MayCatchUp(row):
		fd.Severity = finding.Warning
	case !p.dependsOnSync, mayBeServedByAnother(row):
		fd.Severity = finding.Warning
		if p.setting.Default { // nobody has chosen that, so whoever has set the offset may have done so only once
			fd.Kind = finding.KindUnconfirmed
		}
	case standing.ScopeOf(f.Model).IsForMove && !p.setting.Default: // the operator has turned it off, and the move sets the offsets itself
		fd.Severity = finding.Warning
	}
	return fd
}

func (p unsyncedOffset) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows, words := m.Flow, m.GroupPartitions(), repair.DeploymentPhrasesFor(m.Flow)
	const keepDisabled = "Keep group offset sync disabled for now: it would commit %s that skip records (MM2D-404). " +
		"Set the offsets, and keep them current with mm2doctor follow."
	// The setting is for all groups, also for those that follow keeps below their checkpoints, and that have no finding.
	wouldSkip := func(row flow.GroupPartition) bool {
		return row.PassesCheckpointFilters().ValueOr(true) && offsetbounds.CheckpointSkipsRecords(row)
	}
	if slices.ContainsFunc(f.GroupPartitions, wouldSkip) {
		return []repair.Fix{repair.FollowAfterFix(f, fmt.Sprintf(keepDisabled, "checkpoints"), repair.SetExactOffsetsSteps(f, rows)...)}
	}
	switch others := judgeUnselectedCheckpoints(f); {
	case len(others.skipping) > 0:
		text := fmt.Sprintf(keepDisabled, "checkpoints of "+flow.JoinTruncated(others.skipping, 3))
		return []repair.Fix{repair.FollowAfterFix(f, text, repair.SetExactOffsetsSteps(f, rows)...)}
	case others.hasUnreadGroup:
		text := "Group offset sync would also commit the checkpoints of the groups that --group leaves out. Their offsets were " +
			"not read, and they may skip records. Run mm2doctor diagnose on the clusters without --group for the fix."
		return repair.KafkaFix(text, 0)
	}
	enable, wait := repair.SetConfigStep(f, mm2.KeySyncGroupOffsetsEnabled, "true"), repair.RestartToFirstCommitMs(f)
	if predatesGroupOffsetSync(f) {
		text := "Upgrade " + words.WhatToUpgrade + " to " + mm2.RecommendedRelease.String() +
			" or newer and set sync.group.offsets.enabled = true."
		return repair.MM2Fix(text, wait, repair.UpgradeStep(mm2.RecommendedRelease), enable)
	}
	if oppositeFlowSyncs(f) && !mayHaveReturnedPartitions(f) {
		return declareOrSyncFixes(f)
	}
	if !p.setting.Default && mayHaveReturnedPartitions(f) {
		// Group offset sync would cover only half of what these groups read, and was probably disabled for follow.
		text := "Keep the offsets on " + f.Target + " current with mm2doctor follow. If it runs, its output says why it leaves these groups out."
		return []repair.Fix{repair.KeepStateFix(f, "follow", text, "run this as a service")}
	}
	if reverse := f.ReverseFlow(); reverse != nil {
		text := fmt.Sprintf("If these groups run on %s: enable group offset sync%s. Keep it disabled for them in %s.",
			f.Source, words.ApplyConfigHint, reverse.Name())
		return repair.MM2Fix(text, wait, enable)
	}
	fixes := enableOrDeclareFix(f)
	if _, _, _, isBehind := p.row.CompareTargetWithCheckpoint(); !p.setting.Default && !isBehind && p.row.TargetOffset().Known() {
		// In a quiet partition, an offset that follow has set equals the checkpoint.
		const ifFollowed = " If mm2doctor follow serves these groups, pass its state file to diagnose."
		fixes[0].Text, fixes[0].Parts.Alternative = fixes[0].Text+ifFollowed, fixes[0].Parts.Alternative+ifFollowed
	}
	return fixes
}

// mayBeServedByAnother reports whether a writer that has left no state file may advance the offset in MirrorMaker 2's place.
func mayBeServedByAnother(row flow.GroupPartition) bool {
	return standing.ChainOf(row).Commit.IsCurrent && !standing.UpkeepOf(row.Flow, row.Group).HasNoWriter
}

func oppositeFlowSyncs(f *flow.Flow) bool {
	reverse := f.ReverseFlow()
	return reverse != nil && reverse.IsGroupOffsetSyncOn() == tristate.Yes
}

// declareOrSyncFixes never syncs a group in both directions (MM2D-310).
func declareOrSyncFixes(f *flow.Flow) []repair.Fix {
	declare := repair.DeclareRecordsOnlyFix(f)
	if f.SelectedByFlag.Groups || f.SelectedByFlag.Topics { // a filter for these groups alone would leave the others out
		return []repair.Fix{declare, {Mode: mm2.ModeKafka, Text: "If groups must fail over, diagnose all groups for the settings."}}
	}
	isAtHome := func(row flow.GroupPartition) bool {
		return row.KnownToPassCheckpointFilters() && standing.GroupOf(f, row.Group).MayLiveOnSource
	}
	residents := groupsOf(lists.Filter(f.GroupPartitions, isAtHome))
	if len(residents) == 0 {
		return []repair.Fix{declare}
	}
	sync := repair.SyncOnlyFix(f, residents)
	return []repair.Fix{sync, declare}
}

// enableOrDeclareFix allows for both intents: nothing shows whether group offset sync was forgotten or is unwanted.
func enableOrDeclareFix(f *flow.Flow) []repair.Fix {
	enable, wait := repair.SetConfigStep(f, mm2.KeySyncGroupOffsetsEnabled, "true"), repair.RestartToFirstCommitMs(f)
	parts := finding.FixTextParts{
		Paraphrase: "Enable group offset sync" + repair.DeploymentPhrasesFor(f).ApplyConfigHint +
			". A group is not synced while it has members on " + f.Target + ".",
		Alternative: finding.RecordsOnlyAdvice(f.Name()),
	}
	steps := append([]repair.Step{enable}, repair.StrandedOffsetsSteps(f)...)
	return []repair.Fix{{Text: parts.Paraphrase + " " + parts.Alternative, Parts: parts, WaitMs: wait, Steps: steps}}
}

// mayHaveReturnedPartitions reports whether any group, selected or not, may consume a topic that came from the target.
func mayHaveReturnedPartitions(f *flow.Flow) bool {
	isNarrowed := f.SelectedByFlag.Groups || f.SelectedByFlag.Topics
	return len(f.ReturnedPartitions) > 0 || isNarrowed && standing.PairOf(f).Return == tristate.No && f.HasRecordsFromTarget()
}
