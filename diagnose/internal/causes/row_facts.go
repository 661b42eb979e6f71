package causes

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file writes the result of a group partition.

const notCompared = "records were not compared"

func (j *rowJudge) resultOf(partition flow.GroupPartition, decision outcome.Decision, r ruling) finding.PartitionResult {
	row := factsOf(j.flow, partition, decision.Assessment, j.usualUnknown)
	row.Status, row.Disposition, row.Note, row.Accepted = r.status, r.disposition, r.note, r.isAccepted
	if r.settlesUnknown {
		delete(row.Unknown, decision.Assessment.UnknownKey) // a result with that key has a map of its own
	}
	row.Outcome, row.Resume, row.LacksNewRecords = decision.Outcome, decision.Resume, decision.LacksNewRecords()
	if r.isAccepted {
		row.Outcome, row.Resume = finding.OutcomeExcluded, &finding.ResumePoint{Why: r.note}
	}
	row.Duplicates = exactValue(row.Resume.Duplicates)
	row.SkippedRecords = exactValue(row.Resume.Skipped)
	row.Unreplicated = exactValue(row.Resume.Unreplicated)
	fillComparedOffset(partition, &row)
	return row
}

// factsOf returns the part of a result that follows from the snapshot alone. Its Unknown is usual, unless it lacks more.
func factsOf(f *flow.Flow, partition flow.GroupPartition, a outcome.Assessment, usual map[string]string) finding.PartitionResult {
	row := finding.PartitionResult{
		Flow:        f.Name(),
		Group:       partition.Group,
		Topic:       partition.Topic,
		TargetTopic: partition.TargetTopicName,
		TargetGroup: partition.Group,
		Partition:   partition.Part,
	}
	unknown := map[string]string{}
	row.Committed.Source = reportFact(partition.SourceOffset(), "committed.source", unknown)
	row.Committed.Target = reportFact(partition.TargetOffset(), "committed.target", unknown)
	c := partition.Checkpoint()
	if cv, st := c.Get(); st == snapshot.Known {
		row.Checkpoint = snapshot.KnownFact(finding.OffsetPair{Upstream: cv.Upstream, Downstream: cv.Downstream})
	} else {
		row.Checkpoint = reportFact(snapshot.ConvertMissingFact[finding.OffsetPair](c), "checkpoint", unknown)
	}
	if sourceOffset, st := partition.SourceOffset().Get(); st == snapshot.Known && sourceOffset >= 0 {
		fillTranslation(partition, sourceOffset, &row, unknown)
	}
	if g, st := partition.TargetGroup().Get(); st == snapshot.Known {
		row.TargetState = string(g.State.ValueOr(""))
	}
	if a.Status == finding.PartitionUnknown && a.UnknownKey != "" {
		unknown[a.UnknownKey] = a.UnknownReason.String()
	}
	row.Unknown = usual
	if len(unknown) > 0 {
		row.Unknown = maps.Clone(usual)
		maps.Copy(row.Unknown, unknown)
	}
	return row
}

func fillTranslation(partition flow.GroupPartition, sourceOffset int64, row *finding.PartitionResult, unknown map[string]string) {
	t, st, reason := partition.SimulateTranslation(sourceOffset)
	switch {
	case st == snapshot.Unknown:
		unknown["sync"], unknown["mm2Expected"] = reason.String(), reason.String()
	case st == snapshot.Absent:
		row.Sync, row.MM2Expected = snapshot.AbsentFact[finding.OffsetSyncRecord](), snapshot.AbsentFact[int64]()
	case !t.Known:
		unknown["mm2Expected"] = t.Why
	case t.Untranslatable:
		row.MM2Expected = snapshot.AbsentFact[int64]()
	default:
		row.MM2Expected, row.Basis = snapshot.KnownFact(t.TargetOffset), "mm2"
		row.Sync = snapshot.KnownFact(finding.OffsetSyncRecord{Upstream: t.Sync.Upstream, Downstream: t.Sync.Downstream, Offset: t.Sync.Offset})
	}
}

// reportFact returns f unchanged, unless it is unknown. Then it stores the reason in unknown[name] and returns the zero Fact, which the
// JSON report omits.
func reportFact[T any](f snapshot.Fact[T], name string, unknown map[string]string) snapshot.Fact[T] {
	if f.Unknown() {
		unknown[name] = f.Reason().String()
		return snapshot.Fact[T]{}
	}
	return f
}

// fillComparedOffset adds the exact target offset, if records were compared.
func fillComparedOffset(partition flow.GroupPartition, row *finding.PartitionResult) {
	c := offsetbounds.RecordComparison(partition)
	if c == nil {
		return
	}
	row.Unknown = maps.Clone(row.Unknown) // rows may share the map
	if c.TargetOffset != nil {
		row.EvidenceLevel, row.Assumptions, row.SampleSpacing = cmp.Or(c.EvidenceLevel, "unverified"), c.Assumptions, c.SampleSpacing
	}
	if c.Exact && c.TargetOffset != nil {
		row.ExactOffset, row.Basis = snapshot.KnownFact(*c.TargetOffset), "records"
		delete(row.Unknown, "exact")
	} else {
		row.Unknown["exact"] = c.InexactReason
	}
}

func exactValue(s *finding.CountRange) snapshot.Fact[int64] {
	if !s.IsExact() {
		return snapshot.Fact[int64]{}
	}
	return snapshot.KnownFact(s.Min)
}
