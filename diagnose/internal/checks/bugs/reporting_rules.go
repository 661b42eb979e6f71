package bugs

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// ReportingRule says when a known Kafka bug is reported as finding MM2D-601. Three kinds of bug have no rule: those with
// their own finding code, those that do not affect offsets, and those that would be reported for nearly every user of
// an affected version.
type ReportingRule struct {
	ID           string
	PerPartition bool // evaluate per group partition instead of per flow
	// triggeredBySettings marks a bug that the configuration triggers, so it is reported before it causes damage.
	triggeredBySettings bool
	// infoOnly marks a limitation that only causes duplicates. Its finding always has info severity.
	infoOnly bool
	// SymptomCodes lists the findings that are symptoms of the bug. If one of them is reported, the bug's ID is added
	// to it, and the bug gets no finding of its own (MM2D-601).
	SymptomCodes []finding.Code
	// ConsequenceCodes lists the findings that the bug causes. The report lists them under it.
	ConsequenceCodes []finding.Code
}

var (
	// noCheckpoints lists the findings that result when a checkpoint task does no work.
	noCheckpoints = []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint, codes.TargetBehindCheckpoint}
	// discardedSyncs are the symptoms of a task that holds only the newest offset sync.
	discardedSyncs = []finding.Code{codes.OffsetBeforeOldestSync, codes.GroupWithoutCheckpoint, codes.CheckpointTaskStorm}
)

var ReportingRules = []ReportingRule{
	{ID: "KAFKA-14545", ConsequenceCodes: noCheckpoints},
	{
		ID:               "KAFKA-15607",
		SymptomCodes:     []finding.Code{codes.TargetOffsetNegative},
		ConsequenceCodes: []finding.Code{codes.TargetBehindCheckpoint},
	},
	{
		ID:               "KAFKA-14401",
		SymptomCodes:     []finding.Code{codes.OffsetSyncsUnreadable},
		ConsequenceCodes: []finding.Code{codes.TargetBehindCheckpoint},
	},
	{
		ID:               "BEHAVIOUR-store-start-failure",
		SymptomCodes:     []finding.Code{codes.OffsetSyncsUnreadable, codes.StoreLoadFailed},
		ConsequenceCodes: noCheckpoints,
	},
	{ID: "KAFKA-14314"},
	{ID: "KAFKA-13856"},
	{ID: "KAFKA-17233"},
	{ID: "KAFKA-15086", ConsequenceCodes: []finding.Code{codes.GroupWithoutCheckpoint}},
	{ID: "KAFKA-15575"},
	{ID: "KAFKA-14079", triggeredBySettings: true},
	{ID: "KAFKA-15693", triggeredBySettings: true},
	{ID: "KAFKA-17529", triggeredBySettings: true},
	{ID: "KAFKA-17192", triggeredBySettings: true},
	{ID: "KAFKA-15053", triggeredBySettings: true},
	{ID: "KAFKA-15905", PerPartition: true, SymptomCodes: discardedSyncs},
	{ID: "KAFKA-14666", PerPartition: true, SymptomCodes: discardedSyncs},
	{
		ID:           "KAFKA-12468",
		PerPartition: true,
		SymptomCodes: []finding.Code{codes.SyncTooOldToExtrapolate, codes.NegativeLag},
	},
	{
		ID:           "KAFKA-12635",
		PerPartition: true,
		SymptomCodes: []finding.Code{codes.OffsetCopiedUntranslated, codes.NoSyncForPartition, codes.NegativeLag},
	},
	{
		ID:           "KAFKA-19794",
		PerPartition: true,
		SymptomCodes: []finding.Code{codes.TargetRewoundEveryPass, codes.GroupActiveOnBoth},
	},
	{ID: "KAFKA-10048", PerPartition: true, SymptomCodes: []finding.Code{codes.GroupWithoutCheckpoint}},
	{ID: "KAFKA-15906", PerPartition: true, infoOnly: true},
	{ID: "KAFKA-15144", PerPartition: true, infoOnly: true},
	{ID: "KAFKA-15202", PerPartition: true, infoOnly: true},
}
