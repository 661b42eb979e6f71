package causes

import (
	"maps"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file copies the facts of a group partition into its result.

const notCompared = "records were not compared"

// baseRow builds a PartitionResult from the snapshot, ignoring findings. To save memory, many results share one map as their Unknown field,
// so clone that field before modifying it.
func baseRow(f *flow.Flow, partition flow.GroupPartition, a outcome.Assessment, usual map[string]string) finding.PartitionResult {
	row := finding.PartitionResult{
		Flow:        f.Name(),
		Group:       partition.Group,
		Topic:       partition.Topic,
		TargetTopic: partition.TargetTopicName,
		TargetGroup: partition.Group,
		Partition:   partition.Part,
		Disposition: a.Disposition,
		Status:      finding.PartitionStatus{State: a.Status},
		Note:        a.Note,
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

// notCheckedCodeByStage gives the finding code to list under "not checked" when a group partition's status is unknown at a stage.
var notCheckedCodeByStage = map[finding.Stage]finding.Code{
	finding.StageReplication: codes.TopicNotReplicated,
	finding.StageOffsetSyncs: codes.NoSyncForPartition,
	finding.StageCheckpoints: codes.GroupWithoutCheckpoint,
	finding.StageCommit:      codes.TargetBehindCheckpoint,
	finding.StageAccuracy:    codes.NegativeLag,
}

func (e *Explainer) recordUnknownRow(f *flow.Flow, row flow.GroupPartition, a outcome.Assessment) {
	s := finding.Subject{Group: row.Group, Topic: row.Topic}
	n := finding.NotChecked{
		Check:   notCheckedCodeByStage[max(a.Stage, 0)].String(),
		Flow:    f.Name(),
		Subject: &s,
		Count:   1,
		Why:     a.UnknownReason.String(),
		Needs:   neededToDecideText(f, a),
		// The overview says that MirrorMaker 2 may be stopped, or that its worker was not asked.
		IsDetail: a.UnknownKey == outcome.FactRunning || f.LacksConnectURL() && !a.UnknownReason.IsRequestFailure(),
	}
	if o := e.notChecked.Count(n); o.Subject == nil {
		o.Subject, o.Needs = n.Subject, n.Needs
	}
}

// neededToDecideText returns what the user must supply or check so that the unknown status of a group partition can be
// determined, or "".
func neededToDecideText(f *flow.Flow, a outcome.Assessment) string {
	switch {
	case a.UnknownReason != nil && a.UnknownReason.Code == snapshot.ReasonDenied:
		return "the ACL named in MM2D-003"
	case a.UnknownKey == outcome.FactRunning:
		return "checking MirrorMaker 2's process and its log (MM2D-112)"
	case a.UnknownReason != nil && a.UnknownReason.Code == snapshot.ReasonNeedsSecondSnapshot:
		return "two snapshots: --observe " + (time.Duration(f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs()) * time.Millisecond).String()
	case a.UnknownKey == "filters" || a.UnknownKey == "settings":
		return "the configuration: mm2doctor diagnose mm2.properties"
	case a.UnknownKey == "mm2Expected":
		return "--mm2-version"
	case a.UnknownKey == "checkpoint":
		return repair.ShowAssignedGroupsCommand(f).Command
	}
	return ""
}
