package accuracy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// duplicatesReason explains the largest part of a group's duplicates. Each has the fix that shrinks that part.
type duplicatesReason int

const (
	unknownReason duplicatesReason = iota
	intervals
	lateCheckpoint
	lateOffsetSync
	raisedLagMax
	unsyncedLastRecords // KAFKA-15906
	syncsLostInRestart  // KAFKA-15905
	syncsMayBeLost      // the same, if the release has it
	onlyNewestSync      // KAFKA-14666
	sparseSyncs         // the store keeps fewer for older records, and a burst leaves few
	heldOffset          // follow keeps the offset, and can show no higher one to be safe
)

func reasonForDuplicates(row flow.GroupPartition, parts finding.DuplicateParts, excess outcome.Excess) duplicatesReason {
	origin := parts.Largest()
	if excess == outcome.Frozen || excess == outcome.Coarse { // shorter intervals would not end the warning
		origin = finding.FromRounding
	}
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	switch {
	case offsetbounds.KeepsUp(row) && !offsetbounds.KeepsUpWithinLimit(row):
		return heldOffset
	case standing.ChainOf(row).Commit.IsLeftToRest:
		return reasonForLostSyncs(row)
	case origin == finding.FromIntervals:
		return intervals
	case lagMax >= flow.HugeOffsetLagMax:
		return raisedLagMax
	case origin == "" && standing.ChainOf(row).Checkpoint.IsOutrun:
		return lateCheckpoint
	case origin == "":
		return unknownReason
	case lacksSyncForLastRecords(row) && lagMax <= flow.DefaultOffsetLagMax:
		return unsyncedLastRecords
	case standing.ChainOf(row).OffsetSync.IsInDoubt():
		return lateOffsetSync
	case lagMax > flow.DefaultOffsetLagMax && parts.Rounding <= lagMax:
		return raisedLagMax
	}
	return cmp.Or(bugThatDropsSyncs(row), reasonForUnusedSync(row), sparseSyncs)
}

// reasonForUnusedSync rules out rounding if the next offset on the target lies further below an offset sync that the group has
// passed than the gaps in a task's store explain.
func reasonForUnusedSync(row flow.GroupPartition) duplicatesReason {
	f, commit := row.Flow, row.SourceOffset().OrZero()
	near, exists := nearestSyncBelow(row, commit)
	unused := near.Downstream - max(row.TargetOffset().OrZero(), row.PendingCommit(commit))
	widestGap := offsetbounds.MaxSyncSpacing * (row.SyncSummary().OrZero().Newest.Upstream - near.Upstream)
	if !exists || unused <= max(widestGap, f.Model.MaxDuplicates()) || !row.Checkpoint().Known() {
		return unknownReason
	}
	// The records in MirrorMaker 2's topics may show a newer release than the one that has run since the restart.
	releases := f.PossibleReleases()
	mayHaveBug := releases.Version.IsZero() || releases.MayLoseSyncsAtRestart()
	if start, isKnown := f.LastCheckpointTaskStartTime(); mayHaveBug && (!isKnown || start > row.CheckpointTime()) {
		return reasonForLostSyncs(row)
	}
	return lateCheckpoint
}

// reasonForLostSyncs takes a group whose task lacks an offset sync that the group has passed. It names the bug of a known release.
func reasonForLostSyncs(row flow.GroupPartition) duplicatesReason {
	switch releases := row.Flow.PossibleReleases(); {
	case releases.KeepOnlyNewestSync():
		return onlyNewestSync
	case releases.LoseSyncsAtRestart():
		return syncsLostInRestart
	}
	return cmp.Or(bugThatDropsSyncs(row), syncsMayBeLost)
}

// lacksSyncForLastRecords holds for a release that is known to have KAFKA-15906, if offset syncs come for other partitions.
func lacksSyncForLastRecords(row flow.GroupPartition) bool {
	f, newest := row.Flow, row.SyncSummary().OrZero().Newest
	hasBug := f.PossibleReleases().SyncEmissionRules == mm2.SyncEmissionRuleSetOf(mm2.Emission341)
	mayHaveStopped := standing.ChainOf(row).OffsetSync.IsInDoubt() && standing.JobsOf(f).OffsetSyncs.IsIdle
	return hasBug && row.SourceOffset().OrZero() > newest.Upstream && !mayHaveStopped
}

// bugThatDropsSyncs names a bug only if a release without it would translate the offset better.
func bugThatDropsSyncs(row flow.GroupPartition) duplicatesReason {
	f, commit := row.Flow, row.SourceOffset().OrZero()
	fixed := flow.TranslatorForGeneration(f, mm2.Gen371, row.SyncSummary().OrZero()).Translate(commit)
	if !fixed.Known || fixed.Untranslatable || fixed.TargetOffset <= row.PendingCommit(commit) {
		return unknownReason
	}
	switch {
	case f.PossibleReleases().KeepOnlyNewestSync():
		return onlyNewestSync
	case f.PossibleReleases().LoseSyncsAtRestart(), standing.ChainOf(row).Checkpoint.FrozenBelow != nil:
		return syncsLostInRestart
	}
	return unknownReason
}

func (r duplicatesReason) bugs() []string {
	switch r {
	case unsyncedLastRecords:
		return []string{"KAFKA-15906"}
	case syncsLostInRestart, syncsMayBeLost:
		return []string{"KAFKA-15905"}
	case onlyNewestSync:
		return []string{"KAFKA-14666"}
	}
	return nil
}

func (p manyDuplicates) describeReason() string {
	row, f := p.row, p.row.Flow
	newest := row.SyncSummary().OrZero().Newest
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	switch p.reason {
	case intervals:
		return fmt.Sprintf("Most were consumed in the last two intervals, by which the offset on %s trails: %s and %s",
			f.Target, describeInterval(f, mm2.KeyEmitCheckpointsInterval), describeInterval(f, mm2.KeySyncGroupOffsetsInterval))
	case lateCheckpoint:
		return "Its checkpoint is " + finding.FormatAge(f.Model.SnapshotEndMs-row.CheckpointTime()) + " old, which translation does not explain"
	case lateOffsetSync:
		return fmt.Sprintf("The newest offset sync is %s old, and %s records behind the committed offset",
			finding.FormatAge(f.Model.SnapshotEndMs-newest.Time), finding.FormatCount(row.SourceOffset().OrZero()-newest.Upstream))
	case raisedLagMax:
		if lagMax >= flow.HugeOffsetLagMax {
			return fmt.Sprintf("With %s = %d, a partition gets hardly any offset syncs after its first record. Every "+
				"offset is translated to that record, so groups start over", mm2.KeyOffsetLagMax, lagMax)
		}
		return fmt.Sprintf("MirrorMaker 2 rounds down to an offset sync, and %s = %d keeps those far apart", mm2.KeyOffsetLagMax, lagMax)
	case unsyncedLastRecords:
		return fmt.Sprintf("The newest offset sync is %s records behind the committed offset. Before version 3.7.0, "+
			"the last records of an idle partition get no offset sync (KAFKA-15906)", finding.FormatCount(row.SourceOffset().OrZero()-newest.Upstream))
	case syncsLostInRestart:
		return "Up to version 3.7.0, a checkpoint task that starts discards all but the newest offset sync (KAFKA-15905)"
	case syncsMayBeLost:
		return "MirrorMaker 2 does not use a nearer offset sync that the group has passed. If it is older than 3.7.1 (--mm2-version), " +
			"a restart has discarded that sync (KAFKA-15905)"
	case onlyNewestSync:
		return "Up to version 3.4.0, only an offset past the newest offset sync is translated (KAFKA-14666)"
	case heldOffset:
		return "It has the offset of the state file, the highest that is known to skip nothing"
	case sparseSyncs:
		return "MirrorMaker 2 rounds down to an offset sync, and has few of them for old records and for bursts"
	}
	return "The offset on " + f.Target + " does not follow the group's checkpoints"
}

func intervalSeconds(f *flow.Flow, key string) int64 {
	return f.SecondsSetting(flow.CheckpointConnectorClass, key, flow.DefaultCheckpointIntervalSeconds)
}

func describeInterval(f *flow.Flow, key string) string {
	if f.Settings().UnknownReason != nil {
		return key
	}
	return fmt.Sprintf("%s = %d", key, intervalSeconds(f, key))
}

func (p manyDuplicates) Fixes(m check.MergedFinding) []repair.Fix {
	f, words := m.Flow, repair.DeploymentPhrasesFor(m.Flow)
	wait := f.OffsetFlushDeadlineMs() + repair.NextCommitWaitMs(f)
	searchLog := func(connector string) []repair.Fix {
		text := "Run diagnose again with " + words.LogLocation + ", to see what holds up " + f.ConnectorName(connector) + "."
		return repair.SearchLogFix(connector, text, wait, repair.DiagnoseWithLogStep(f))
	}
	switch p.reason {
	case intervals:
		return append(shortenIntervalsFix(f), followFix(f))
	case heldOffset:
		return reviewHeldOffsetFix(f, p.row.Group)
	case lateCheckpoint:
		return searchLog(flow.CheckpointConnectorClass)
	case lateOffsetSync:
		return searchLog(flow.SourceConnectorClass)
	case raisedLagMax:
		text := fmt.Sprintf("Lower %s on the source connector to its default, %d. This only affects records "+
			"replicated from then on. A group benefits once it has passed the first of them.",
			mm2.KeyOffsetLagMax, flow.DefaultOffsetLagMax)
		lower := repair.SetSourceConnectorConfigStep(f, mm2.KeyOffsetLagMax, strconv.Itoa(flow.DefaultOffsetLagMax))
		return repair.MM2Fix(text, wait, lower)
	case unsyncedLastRecords, syncsLostInRestart, onlyNewestSync:
		text := fmt.Sprintf("Upgrade %s to %s or newer, which does not have %s.", words.WhatToUpgrade, mm2.RecommendedRelease, p.reason.bugs()[0])
		return repair.MM2Fix(text, wait, repair.UpgradeStep(mm2.RecommendedRelease))
	}
	rows := m.GroupPartitions()
	once := repair.KafkaFix("Set the exact offsets once with mm2doctor translate.", 0, repair.SetExactOffsetsSteps(f, rows)...)
	if slices.ContainsFunc(rows, flow.GroupPartition.IsRunningOnSource) { // its exact offsets would soon be outdated
		return append([]repair.Fix{followFix(f)}, once...)
	}
	return once
}

// reviewHeldOffsetFix leaves the choice to the plan of translate, which counts the records on both sides of the obstacle.
func reviewHeldOffsetFix(f *flow.Flow, group string) []repair.Fix {
	text := "See what holds the offset, and what a higher one may skip. If the consumers tolerate the duplicates, raise --max-duplicates."
	plan := repair.ManualStep{Text: "show the plan; nothing is written", Command: repair.TranslateCommand(f, "--group", group)}
	return repair.KafkaFix(text, 0, plan)
}

// shortIntervalSeconds leaves a task with hundreds of groups the time to go through them.
const shortIntervalSeconds = 10

// shortenIntervalsFix returns nothing if the intervals are short already.
func shortenIntervalsFix(f *flow.Flow) []repair.Fix {
	step := repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}}
	for _, key := range []string{mm2.KeyEmitCheckpointsInterval, mm2.KeySyncGroupOffsetsInterval} {
		if intervalSeconds(f, key) > shortIntervalSeconds {
			step.Values = append(step.Values, snapshot.NameValue{Name: key, Value: strconv.Itoa(shortIntervalSeconds)})
		}
	}
	if len(step.Values) == 0 {
		return nil
	}
	text := "Shorten the intervals" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	return repair.StepsFix(text, repair.RestartToFirstCommitMs(f), step)
}

func followFix(f *flow.Flow) repair.Fix {
	text := "Run mm2doctor follow, which keeps exact offsets on " + f.Target + " whatever a group's lag. " +
		"For one failover, mm2doctor translate is enough."
	return repair.KeepStateFix(f, "follow", text, "run this as a service")
}
