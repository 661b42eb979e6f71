package detect

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// unmetRequirementReason returns why a check cannot run because of its RequiredPreviousFacts or SkipReason, or nil if it can run.
func unmetRequirementReason(c *check.Check, model *flow.Model, s *flow.CheckSubject) *snapshot.UnknownReason {
	if c.RequiredPreviousFacts != 0 && s.Flow.InPreviousSnapshot() != nil {
		before := *s
		before.Flow = s.Flow.InPreviousSnapshot()
		if s.Row.IsSet() {
			before.Row, _ = s.Row.InPreviousSnapshot()
		}
		if reason, unknown := firstUnknownFact(&before, c.RequiredPreviousFacts); unknown {
			return &snapshot.UnknownReason{Code: snapshot.ReasonUnknownEarlier, Why: "in the previous snapshot: " + reason.String()}
		}
	}
	if c.SkipReason == nil {
		return nil
	}
	return c.SkipReason(model, *s)
}

func firstUnknownFact(s *flow.CheckSubject, needs finding.FactKindSet) (*snapshot.UnknownReason, bool) {
	for ; needs != 0; needs &= needs - 1 {
		k := needs & -needs // lowest set bit
		if st, reason := factState(s, k); st == snapshot.Unknown {
			return reason, true
		}
	}
	return nil, false
}

func factState(s *flow.CheckSubject, k finding.FactKindSet) (snapshot.FactState, *snapshot.UnknownReason) {
	f := s.Flow
	switch k {
	case finding.SourceOffset:
		return stateOf(s.Row.SourceOffset())
	case finding.TargetOffset:
		return stateOf(s.Row.TargetOffset())
	case finding.PartitionCheckpoint:
		return stateOf(s.Row.Checkpoint())
	case finding.PartitionSyncs:
		return stateOf(s.Row.SyncSummary())
	case finding.SourceTopic:
		return stateOf(s.Row.SourceTopic())
	case finding.TargetTopic:
		return stateOf(s.Row.TargetTopic())
	case finding.SourceLogOffsets:
		return logEndState(s.Row.SourcePartition())
	case finding.TargetLogOffsets:
		return logEndState(s.Row.TargetPartition())
	case finding.TargetGroup:
		return stateOf(s.Row.TargetGroup())
	case finding.SourceGroup:
		return stateOf(flow.LookupGroup(f.Src, s.Group))
	case finding.SourceGroups:
		return stateOf(f.Src.Groups())
	case finding.AssignedGroups:
		return stateOf(f.AssignedGroups)
	case finding.TaskStates:
		return stateOf(f.Tasks)
	case finding.RunningConfig:
		return stateOf(f.RunningConfig)
	case finding.FileConfig:
		return stateOf(f.FileConfig)
	case finding.SyncsTopic:
		return stateOf(f.Syncs)
	case finding.MisplacedSyncsTopic:
		return stateOf(f.MisplacedSyncsTopic)
	case finding.CheckpointsTopic:
		return stateOf(f.CheckpointSummary)
	case finding.OtherSyncsTopics:
		return stateOf(f.OtherSyncsTopics)
	case finding.MisplacedCheckpointsTopic:
		return stateOf(f.MisplacedCheckpointsTopic)
	case finding.CheckpointTaskStartTimes:
		return stateOf(f.CheckpointTaskStarts)
	case finding.ConnectorOffsets:
		return stateOf(f.LastReplicatedOffset(s.Row.Topic, s.Row.Part))
	case finding.LogMessages:
		return stateOf(f.Log)
	case finding.Heartbeats:
		return stateOf(f.LastHeartbeat)
	case finding.EffectiveSettings:
		if f.Settings().UnknownReason != nil {
			return snapshot.Unknown, f.Settings().UnknownReason
		}
	case finding.PreviousSnapshot:
		if f.InPreviousSnapshot() == nil {
			return snapshot.Unknown, &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "one snapshot is not enough; --observe 1m takes two"}
		}
	}
	return snapshot.Known, nil
}

func stateOf[T any](f snapshot.Fact[T]) (snapshot.FactState, *snapshot.UnknownReason) {
	return f.State(), f.Reason()
}

// logEndState returns whether a partition's log end offset is known, absent or unknown, and the reason if it is
// unknown.
func logEndState(f snapshot.Fact[snapshot.Partition]) (snapshot.FactState, *snapshot.UnknownReason) {
	p, st := f.Get()
	if st != snapshot.Known {
		return st, f.Reason()
	}
	return p.End.State(), p.End.Reason()
}
