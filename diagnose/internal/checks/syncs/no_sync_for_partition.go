package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var noSync = check.Check{
	Code:          codes.NoSyncForPartition,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.PartitionSyncs | finding.TargetLogOffsets | finding.SourceOffset,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findMissingSync)

// missingSync is a partition that has replicated records, but no offset sync.
type missingSync struct {
	row        flow.GroupPartition
	isHarmless bool // the group has a target offset, which merely does not advance
}

func findMissingSync(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if !row.SyncSummary().Absent() || !f.Syncs.Known() {
		return nil // a missing offset-syncs topic has its own finding (MM2D-101)
	}
	if standing.ChainOf(row).OffsetSync.State != standing.Late || !row.SourceOffset().Known() {
		return nil
	}
	// A checkpoint proves that a sync existed, except before 3.3.0 (KAFKA-12635).
	hadSync := row.Checkpoint().Known() && !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24)
	if hadSync && !offsetbounds.HasConsumedPastTargetOffset(row) {
		return nil
	}
	return missingSync{row, hadSync || hasUsableTargetOffset(row)}
}

// hasUsableTargetOffset reports whether the group has a target offset with no evidence of skipped records, duplicates
// or an untranslated value.
func hasUsableTargetOffset(row flow.GroupPartition) bool {
	start := outcome.Predict(row).ResumePoint
	if start.TargetOffset == nil || start.Skipped == nil || start.Duplicates == nil {
		return false
	}
	c := row.Checkpoint().OrZero()
	equalsSourceOffset := !row.Checkpoint().Absent() && c.Downstream == *start.TargetOffset && c.Upstream == c.Downstream
	mayBeCopied := equalsSourceOffset && (row.Flow.IsReleaseBefore330() || !start.Skipped.IsZeroCount())
	return start.Skipped.Min == 0 && start.Duplicates.Min == 0 && !mayBeCopied
}

func (p missingSync) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	end := row.TargetPartition().OrZero().End.OrZero()
	noSync := fmt.Sprintf("%s has no offset sync for %s-%d", f.SyncsTopic, row.Topic, row.Part)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s-%d contains replicated records (log end offset %d), but %s",
			row.TargetTopicName, row.Part, end, noSync),
		Consequence: "The group's offset for this partition cannot be translated.",
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("mirrored records end at", end)
	fd.AddEvidence("offset syncs", 0)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	if back := f.ReverseFlow(); back != nil && back.PartitionSyncSummary(row.TargetTopicName, row.Part) != nil {
		// The reverse flow replicates from this target partition. Its records may therefore have been produced on the
		// target, and do not show that this flow ever wrote to it.
		fd.Cause = fmt.Sprintf("%s. The flow %s has replicated this partition, and %s may not have replicated any "+
			"record back yet",
			noSync, back.Name(), f.Name())
	}
	if f.IsReleaseBefore330() {
		fd.Bugs = []string{"KAFKA-12635"}
		fd.Consequence = "The group's offset for this partition cannot be translated; this MirrorMaker 2 version " +
			"passes it through untranslated (KAFKA-12635)."
	}
	if p.isHarmless {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Notice = "the offset on " + f.Target + " is frozen, because the partition has no offset sync"
		fd.Consequence = fmt.Sprintf("The group's offset on %s stays at %d until the group has consumed past the "+
			"next offset sync.", f.Target, row.TargetOffset().OrZero())
	}
	return fd
}

// Fixes sets exact offsets for every group on the affected partitions. That includes groups with an old checkpoint,
// which cannot advance without offset syncs.
func (p missingSync) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	fixes := repair.KafkaFix("Set the group offsets with mm2doctor translate. A restart does not restore lost offset "+
		"syncs. MirrorMaker 2 translates a group's offset again once a new offset sync is written and the group has "+
		"consumed past it.",
		0, repair.SetExactOffsetsSteps(f, repair.AllGroupsOnPartitions(f, m.GroupPartitions()))...)
	if !isKnownToBeBefore(f, 3, 4, 1) {
		return fixes
	}
	return append(fixes, repair.MM2Fix("Upgrade MirrorMaker 2: up to version 3.4.0, an offset sync can be lost in a "+
		"burst of records (KAFKA-12558), and another one may never be emitted.",
		repair.RestartToFirstCommitMs(f), repair.UpgradeStep(mm2.RecommendedRelease))...)
}

func isKnownToBeBefore(f *flow.Flow, major, minor, patch int) bool {
	v := f.PossibleReleases().Version
	return !v.IsZero() && v.Before(major, minor, patch)
}
