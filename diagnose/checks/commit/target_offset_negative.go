package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var negativeOffset = check.Check{Code: codes.TargetOffsetNegative, Granularity: finding.PerGroupPartition, RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.EffectiveSettings,
	Applies: isNegative, Run: findNegative, Fixes: deleteNegative}

func isNegative(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && s.Row.TargetOffset().ValueOr(0) < 0 && !s.Row.ActiveOnTarget()
}

// abortsGroupOffsetSync reports whether a negative offset aborts this flow's group offset sync (KAFKA-15607, fixed in 3.5.2, 3.6.1 and 3.7.0).
func abortsGroupOffsetSync(f *flow.Flow) flow.Tristate {
	g := f.PossibleReleases()
	switch v := g.Version; {
	case f.IsGroupOffsetSyncOn() != flow.Yes:
		return flow.No
	case !v.IsZero():
		return flow.TristateOf(v.AtLeast(2, 7, 0) && v.Before(3, 5, 2) || v == mm2.V(3, 6, 0))
	case !g.TranslationGenerations.Has(mm2.Gen352) && !g.TranslationGenerations.Has(mm2.Gen371):
		return flow.Yes // group offset sync is enabled, so the version is at least 2.7.0
	case g.TranslationGenerations&^mm2.GenerationsOf(mm2.Gen371) != 0:
		return flow.Unknown
	}
	return flow.No
}

// findNegative reports a negative committed offset on the target, which clients treat as no offset. It reports nothing if MirrorMaker 2
// will overwrite the offset. Older versions cannot: such an offset aborts their group offset sync (KAFKA-15607).
func findNegative(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	stops := abortsGroupOffsetSync(f)
	if stops == flow.No && wouldBeRecommitted(row) {
		return nil
	}
	t, _ := row.TargetOffset().Get()
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "T", Value: t}},
		Cause:           fmt.Sprintf("an offset of %d is stored for the group on %s-%d: no Java client commits such an offset", t, row.TargetTopicName, row.Part),
		Consequence:     "Consumers that start there find no offset and fall back to auto.offset.reset.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	}
	switch stops {
	case flow.Yes:
		fd.Bugs = []string{"KAFKA-15607"}
		fd.Cause += "; it aborts every group offset sync with a NullPointerException (KAFKA-15607, fixed in 3.5.2, 3.6.1 and 3.7.0)"
		fd.Consequence += " Groups that come after it in the same checkpoint task are not committed at all."
	case flow.Unknown:
		fd.Cause += "; in MirrorMaker 2 up to 3.5.1, and in 3.6.0, it aborts every group offset sync with a NullPointerException (KAFKA-15607), and the running version is unknown"
	}
	return fd
}

func deleteNegative(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	fix := repair.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf("Delete the negative offset while the group is empty on %s.", f.Target), WaitMs: repair.NextCommitWaitMs(f), Steps: repair.DeleteTargetOffsetsSteps(f, x.GroupPartitions())}
	for i, s := range fix.Steps {
		if do, ok := s.(repair.ManualStep); ok && do.Destructive {
			do.Undo = "none needed: the offset was invalid"
			fix.Steps[i] = do
		}
	}
	if abortsGroupOffsetSync(f) != flow.No {
		fix.Text += " Then restart " + repair.DeploymentPhrasesFor(f).WhatToRestart + ": until then, the failed sync keeps the group offsets that it read. 3.7.1 or newer is not affected and overwrites a negative offset with its checkpoint."
		fix.Steps = append(fix.Steps, repair.RestartStep{flow.CheckpointConnectorClass})
		fix.WaitMs = repair.RestartToFirstCommitMs(f)
	}
	return []repair.Fix{fix}
}
