package accuracy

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

var wouldSkipRecordsCheck = check.Check{Code: codes.WouldSkipRecords, Granularity: finding.PerGroupPartition, RequiredFacts: finding.SourceOffset | finding.TargetOffset | finding.PartitionSyncs | finding.TargetLogOffsets | finding.TargetGroup | finding.PartitionCheckpoint,
	OptionalFacts: finding.OtherFlows | finding.TopicConfigs, Applies: flow.MayPassCheckpointFilters, Run: findSkips, Fixes: rewindOffsets}

// findSkips reports a target offset that, according to an offset sync, is past a record the group has not consumed. Other checks cover
// offsets above the checkpoint and rewound groups (MM2D-303), and offsets beyond the log end offset (MM2D-401).
func findSkips(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	sourceOffset, targetOffset, ps := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1), row.SyncSummary().ValueOr(nil)
	end, ok := row.TargetLogEndOffset()
	if sourceOffset < 0 || !ok || targetOffset > end || row.ActiveOnTarget() {
		return nil
	}
	if fd := findObstacle(row); fd != nil || ps == nil {
		return fd
	}
	c, cst := row.Checkpoint().Get()
	isOf303 := cst == snapshot.Known && (targetOffset > c.Downstream || sourceOffset < c.Upstream)
	proof, skips := syncProvingSkip(row, targetOffset, sourceOffset)
	if !skips || isOf303 || cst != snapshot.Known && row.MayHaveMoved() { // the group's outcome states that doubt
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "T", Value: targetOffset}, {Name: "sync", Value: flow.FormatOffsetSync(proof)}, {Name: "skipped at least", Value: targetOffset - proof.Downstream}},
		Cause:           fmt.Sprintf("the offset on %s (%d) is past a record that the group has not consumed: offset sync %d -> %d maps its committed offset %d on %s to at most %d", f.Target, targetOffset, proof.Upstream, proof.Downstream, sourceOffset, f.Source, proof.Downstream),
		Consequence:     fmt.Sprintf("A consumer that fails over skips at least %d offsets; they exist on %s but are never consumed.", targetOffset-proof.Downstream, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Dst, row.Group), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	before, consumes := row.PreviousSourceOffset()
	switch {
	case cst == snapshot.Known: // the checkpoint is too high as well, so the offset would be committed again
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
		fd.Cause += fmt.Sprintf("; checkpoint %d -> %d is also too high, so MirrorMaker 2 committed the offset", c.Upstream, c.Downstream)
		if mayExtrapolate(f) {
			fd.Bugs = []string{"KAFKA-12468"}
		}
	case consumes:
		fd.Kind = kindCommitOnly
		fd.AddEvidence("U before", before)
		fd.Cause += fmt.Sprintf("; the group is consuming on %s, so its offset there is the correct one", f.Source)
	default:
		fd.Severity, fd.Kind = finding.Warning, kindCommitOnly
		fd.Cause += fmt.Sprintf("; no checkpoint explains it. Either it was set manually, by another tool or in a drill (and skips records), or the group has failed over to %s (and it is correct). Use --observe to see whether the group is still consuming on %s", f.Target, f.Source)
	}
	return fd
}

func mayExtrapolate(f *flow.Flow) bool {
	return f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33)
}

func rewindOffsets(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	if hasObstacle(x) {
		return fixObstacle(f, x.GroupPartitions())
	}
	if x.Finding.Kind != kindCommitOnly {
		return []repair.Fix{repair.RebuildCheckpointsFix(f, x.GroupPartitions(), mayExtrapolate(f))}
	}
	var steps []repair.Step
	for _, row := range x.GroupPartitions() {
		to := "--to-earliest"
		if below, ok := nearestBelow(row, row.SourceOffset().ValueOr(-1)); ok {
			to = repair.ToOffsetFlag(below.Downstream)
		}
		steps = append(steps, repair.ManualStep{Text: "rewind the offset", Command: repair.ResetTargetOffsetCommand(row, to), Destructive: true, Undo: repair.ResetTargetOffsetCommand(row, repair.ToOffsetFlag(row.TargetOffset().ValueOr(0)))})
	}
	return repair.KafkaFix(fmt.Sprintf("If the committed offset on %s is correct: rewind the group on %s to an offset that skips nothing, while the group is empty there. This causes some duplicates.", f.Source, f.Target), 0, steps...)
}
