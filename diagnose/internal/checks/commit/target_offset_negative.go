package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var negativeOffset = check.Check{
	Code:          codes.TargetOffsetNegative,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: commitFacts | finding.EffectiveSettings,
	Applies:       hasNegativeOffset,
}.OnRow(findNegativeOffset)

func hasNegativeOffset(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && s.Row.TargetOffset().OrZero() < 0 && !s.Row.ActiveOnTarget()
}

// findNegativeOffset reports a negative committed offset on the target, which clients treat as no offset. It reports
// nothing if MirrorMaker 2 will overwrite the offset.
func findNegativeOffset(row flow.GroupPartition) check.Problem {
	abortsSync := abortsGroupOffsetSync(row.Flow)
	if abortsSync == tristate.No && wouldBeRecommitted(row) {
		return nil
	}
	return negativeCommit{row: row, abortsSync: abortsSync}
}

// abortsGroupOffsetSync reports whether a negative offset aborts this flow's group offset sync (KAFKA-15607, fixed in
// 3.5.2, 3.6.1 and 3.7.0).
func abortsGroupOffsetSync(f *flow.Flow) tristate.Value {
	if f.IsGroupOffsetSyncOn() != tristate.Yes {
		return tristate.No
	}
	if v := f.PossibleReleases().Version; !v.IsZero() {
		isBeforeFix := v.Before(3, 5, 2) || v == mm2.V(3, 6, 0)
		return tristate.Of(v.Has(mm2.GroupOffsetSync) && isBeforeFix)
	}
	switch generations := f.PossibleReleases().TranslationGenerations; {
	case !generations.Has(mm2.Gen352) && !generations.Has(mm2.Gen371):
		return tristate.Yes // group offset sync is enabled, so the version is at least 2.7.0
	case generations == mm2.GenerationsOf(mm2.Gen371):
		return tristate.No
	}
	return tristate.Unknown
}

type negativeCommit struct {
	row        flow.GroupPartition
	abortsSync tristate.Value
}

func (p negativeCommit) Finding() *finding.Finding {
	row, offset := p.row, p.row.TargetOffset().OrZero()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group has offset %d in %s-%d, which no Java client would commit",
			offset, row.TargetTopicName, row.Part),
		Consequence: "Consumers that start on the target find no offset and fall back to auto.offset.reset.",
	}
	fd.AddEvidence("T", offset)
	addCheckpointEvidence(fd, row)
	fd.Confirm(repair.DescribeGroupCommand(row.Flow.Dst, row.Group))
	switch p.abortsSync {
	case tristate.Yes:
		fd.Bugs = []string{"KAFKA-15607"}
		fd.Cause += ". Because of this offset, MirrorMaker 2 hits a NullPointerException whenever it syncs group " +
			"offsets (KAFKA-15607, fixed in 3.5.2, 3.6.1 and 3.7.0)"
		fd.Consequence += " Groups that the same checkpoint task handles after this one get no offsets synced."
	case tristate.Unknown:
		fd.Cause += ". In versions up to 3.5.1 and in 3.6.0, this offset aborts every group offset sync with a " +
			"NullPointerException (KAFKA-15607). The running version is unknown"
	}
	return fd
}

func (p negativeCommit) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	text := fmt.Sprintf("Delete the negative offset while the group is empty on %s.", f.Target)
	steps := repair.DeleteTargetOffsetsSteps(m.GroupPartitions())
	if p.abortsSync == tristate.No {
		return repair.KafkaFix(text, repair.NextCommitWaitMs(f), steps...)
	}
	text += " Then restart " + repair.DeploymentPhrasesFor(f).WhatToRestart + " to clear the negative offset from " +
		"its memory. Version " + mm2.RecommendedRelease.String() + " or later needs no such restart."
	steps = append(steps, repair.RestartStep{flow.CheckpointConnectorClass})
	return repair.KafkaFix(text, repair.RestartToFirstCommitMs(f), steps...)
}
