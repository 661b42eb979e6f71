package engine

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

type question struct {
	text    string
	ask     func(flow.GroupPartition) tristate.Value
	yes, no any // *question or leaf
}

type leaf struct {
	text  string
	codes []finding.Code
}

// decisionTree is the first question of the troubleshooting decision tree. Each leaf lists the finding codes that match its answers.
var decisionTree = &question{"Does the group have an offset for this partition on the target?", hasTargetOffset, onTarget, notOnTarget}

var notCommitted = &question{"Is group offset sync enabled?", syncOn,
	&question{"Does the group have members on the target?", isActive,
		leaf{"consumers are running on the target: the broker returns UNKNOWN_MEMBER_ID", []finding.Code{codes.GroupActiveOnTarget}},
		leaf{"the next group offset sync is pending, or the sync job has stopped", []finding.Code{codes.TargetBehindCheckpoint}}},
	leaf{"group offset sync is disabled", []finding.Code{codes.GroupOffsetSyncDisabled}}}

var onTarget = &question{"Is the offset beyond the target's log end offset (negative lag)?", isBeyondLogEnd,
	leaf{"untranslated or extrapolated offsets from an old version, or a recreated target topic", []finding.Code{codes.NegativeLag, codes.OffsetCopiedUntranslated, codes.SyncTooOldToExtrapolate}},
	&question{"Do the filters include the group and the topic?", filtersAdmit,
		&question{"Is the offset stuck below the checkpoint?", isBelowCheckpoint,
			notCommitted,
			&question{"Is the offset above the checkpoint?", isAboveCheckpoint,
				leaf{"MirrorMaker 2 never lowers it: a rewind, an old test, or commits on the target", []finding.Code{codes.TargetAheadOfCheckpoint}},
				leaf{"every stage works", nil}}},
		leaf{"excluded by a filter or by default: the offset is left over from before, or was committed by something else", []finding.Code{codes.GroupFilteredOut, codes.GroupTopicFilteredOut}}}}

var notOnTarget = &question{"Is there a checkpoint for it?", hasCheckpoint,
	notCommitted,
	&question{"Do the filters include the group and the topic?", filtersAdmit,
		&question{"Does the target topic exist and have records?", hasTargetRecords,
			&question{"Are there offset syncs for the partition?", hasSyncs,
				&question{"Is the checkpoint connector running?", connectorRuns,
					&question{"Is the group assigned to a checkpoint task?", isAssignedToTask,
						&question{"Is the committed offset at or after the oldest usable offset sync?", isAfterOldestSync,
							leaf{"the first checkpoint is pending, or the task does not write it", []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint}},
							leaf{"the committed offset is older than every usable offset sync", []finding.Code{codes.OffsetBeforeOldestSync}}},
						leaf{"not discovered yet: wait for refresh.groups.interval", []finding.Code{codes.GroupNotYetDiscovered}}},
					leaf{"the checkpoint connector is missing, disabled, failed or has no tasks, or MirrorMaker 2 is not running", []finding.Code{codes.CheckpointConnectorNotWorking, codes.CheckpointsMissing, codes.SourceConnectorNotWorking}}},
				leaf{"no offset syncs: location set on only one connector, topic missing, or syncs lost", []finding.Code{codes.OffsetSyncsMissing, codes.LocationMismatch, codes.NoSyncForPartition}}},
			leaf{"not replicated, or nothing to translate yet", []finding.Code{codes.TopicNotReplicated, codes.PartitionCountDiffers}}},
		leaf{"excluded by a filter or by default", []finding.Code{codes.GroupFilteredOut, codes.GroupTopicFilteredOut}}}}

func hasTargetOffset(row flow.GroupPartition) tristate.Value {
	return tristateOfState(row.TargetOffset().State())
}

func hasCheckpoint(row flow.GroupPartition) tristate.Value {
	return tristateOfState(row.Checkpoint().State())
}

func hasSyncs(row flow.GroupPartition) tristate.Value {
	return tristateOfState(row.SyncSummary().State())
}

func tristateOfState(s snapshot.FactState) tristate.Value {
	switch s {
	case snapshot.Known:
		return tristate.Yes
	case snapshot.Absent:
		return tristate.No
	}
	return tristate.Unknown
}

func isBeyondLogEnd(row flow.GroupPartition) tristate.Value {
	t, st := row.TargetOffset().Get()
	end, ok := row.TargetLogEndOffset()
	if st != snapshot.Known || !ok {
		return tristate.Unknown
	}
	return tristate.Of(t > end)
}

func isBelowCheckpoint(row flow.GroupPartition) tristate.Value {
	return againstCheckpoint(row, func(t, down int64) bool { return t < down })
}

func isAboveCheckpoint(row flow.GroupPartition) tristate.Value {
	return againstCheckpoint(row, func(t, down int64) bool { return t > down })
}

// againstCheckpoint compares the committed target offset with the checkpoint's downstream offset. It returns No if there is no checkpoint.
func againstCheckpoint(row flow.GroupPartition, holds func(t, down int64) bool) tristate.Value {
	c, st := row.Checkpoint().Get()
	t, tst := row.TargetOffset().Get()
	if st == snapshot.Absent {
		return tristate.No
	}
	if st != snapshot.Known || tst != snapshot.Known {
		return tristate.Unknown
	}
	return tristate.Of(holds(t, c.Downstream))
}

func syncOn(row flow.GroupPartition) tristate.Value { return row.Flow.IsGroupOffsetSyncOn() }

func isActive(row flow.GroupPartition) tristate.Value {
	g, st := row.TargetGroup().Get()
	if st == snapshot.Unknown {
		return tristate.Unknown
	}
	return tristate.Of(st == snapshot.Known && g.State.ValueOr("").Active())
}

func filtersAdmit(row flow.GroupPartition) tristate.Value {
	return tristateOfFact(row.PassesCheckpointFilters())
}

func hasTargetRecords(row flow.GroupPartition) tristate.Value {
	p, st := row.TargetPartition().Get()
	if st != snapshot.Known {
		return tristateOfState(st)
	}
	return tristate.Of(p.End.ValueOr(0) > 0)
}

func connectorRuns(row flow.GroupPartition) tristate.Value {
	f := row.Flow
	if on, _, ok := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled); ok && !on || f.ConnectorDownReason(flow.CheckpointConnectorClass) != "" || f.CheckpointTopicSummary().Absent() {
		return tristate.No
	}
	switch p, _ := f.Liveness(); {
	case p == flow.LivenessDown:
		return tristate.No
	case p == flow.LivenessSuspect || !f.Tasks().Known():
		return tristate.Unknown
	}
	return tristate.Yes
}

func isAssignedToTask(row flow.GroupPartition) tristate.Value {
	return tristateOfFact(row.IsAssignedToCheckpointTask())
}

func tristateOfFact(fact snapshot.Fact[bool]) tristate.Value {
	a, st := fact.Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	return tristate.Of(a)
}

func isAfterOldestSync(row flow.GroupPartition) tristate.Value {
	sourceOffset, st := row.SourceOffset().Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	t, tst, _ := row.SimulateTranslation(sourceOffset)
	if tst != snapshot.Known || !t.Known {
		return tristate.Unknown
	}
	return tristate.Of(!t.Untranslatable)
}

// tree returns the decision tree, marking the path for the flow's worst group partition, if it has any.
func tree(f *flow.Flow, rows []assessedPartition) finding.DecisionTree {
	t := finding.DecisionTree{Flow: f.Name()}
	var worst *assessedPartition
	for i := range rows {
		if worst == nil || badness(&rows[i]) > badness(worst) {
			worst = &rows[i]
		}
	}
	var row *flow.GroupPartition
	if worst != nil && worst.partition.Part >= 0 {
		row = &worst.partition
		t.Group = fmt.Sprintf("%s, %s-%d", row.Group, row.Topic, row.Part)
	}
	t.Root = node(decisionTree, "", row)
	return t
}

func badness(j *assessedPartition) int {
	switch {
	case j.result.Disposition == finding.DispositionFaulty:
		return 4
	case j.result.Status != statusOK && j.result.Status != statusPending && j.result.Status != statusUnknown:
		return 3
	case j.result.Disposition == finding.DispositionUnknown:
		return 2
	case j.result.Status == statusPending:
		return 1
	}
	return 0
}

func node(x any, how string, row *flow.GroupPartition) *finding.DecisionNode {
	switch x := x.(type) {
	case leaf:
		n := &finding.DecisionNode{Text: x.text, Answer: how, Taken: row != nil}
		for _, c := range x.codes {
			n.Codes = append(n.Codes, c.String())
		}
		return n
	case *question:
		n := &finding.DecisionNode{Text: x.text, Answer: how, Taken: row != nil}
		a := tristate.Unknown
		if row != nil {
			a = x.ask(*row)
			if a == tristate.Unknown {
				n.Text += " (unknown)"
			}
		}
		pick := func(want tristate.Value) *flow.GroupPartition {
			if a == want {
				return row
			}
			return nil
		}
		n.Children = []*finding.DecisionNode{node(x.yes, "yes", pick(tristate.Yes)), node(x.no, "no", pick(tristate.No))}
		return n
	}
	return &finding.DecisionNode{}
}
