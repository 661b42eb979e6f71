package engine

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// treeQuestion is an inner node of the troubleshooting decision tree: a yes/no question about a group partition.
type treeQuestion struct {
	text    string
	ask     func(flow.GroupPartition) tristate.Value
	yes, no any // *treeQuestion or treeLeaf
}

type treeLeaf struct {
	text  string
	codes []finding.Code
}

// decisionTree is the first question of the troubleshooting decision tree. Each leaf lists the finding codes that match its answers.
var decisionTree = &treeQuestion{"Does the group have an offset for this partition on the target?", hasTargetOffset, onTarget, notOnTarget}

var notCommitted = &treeQuestion{"Is group offset sync enabled?", isGroupOffsetSyncOn,
	&treeQuestion{"Does the group have members on the target?", hasMembersOnTarget,
		treeLeaf{"consumers are running on the target: the broker returns UNKNOWN_MEMBER_ID", []finding.Code{codes.GroupActiveOnTarget}},
		treeLeaf{"the next group offset sync is pending, or the sync job has stopped", []finding.Code{codes.TargetBehindCheckpoint}}},
	treeLeaf{"group offset sync is disabled", []finding.Code{codes.GroupOffsetSyncDisabled}}}

var onTarget = &treeQuestion{"Is the offset beyond the target's log end offset (negative lag)?", isBeyondLogEnd,
	treeLeaf{"untranslated or extrapolated offsets from an old version, or a recreated target topic", []finding.Code{codes.NegativeLag, codes.OffsetCopiedUntranslated, codes.SyncTooOldToExtrapolate}},
	&treeQuestion{"Do the filters include the group and the topic?", passesFilters,
		&treeQuestion{"Is the offset stuck below the checkpoint?", isBelowCheckpoint,
			notCommitted,
			&treeQuestion{"Is the offset above the checkpoint?", isAboveCheckpoint,
				treeLeaf{"MirrorMaker 2 never lowers it: a rewind, an old test, or commits on the target", []finding.Code{codes.TargetAheadOfCheckpoint}},
				treeLeaf{"every stage works", nil}}},
		treeLeaf{"excluded by a filter or by default: the offset is left over from before, or was committed by something else", []finding.Code{codes.GroupFilteredOut, codes.GroupTopicFilteredOut}}}}

var notOnTarget = &treeQuestion{"Is there a checkpoint for it?", hasCheckpoint,
	notCommitted,
	&treeQuestion{"Do the filters include the group and the topic?", passesFilters,
		&treeQuestion{"Does the target topic exist and have records?", hasTargetRecords,
			&treeQuestion{"Are there offset syncs for the partition?", hasSyncs,
				&treeQuestion{"Is the checkpoint connector running?", isCheckpointConnectorRunning,
					&treeQuestion{"Is the group assigned to a checkpoint task?", isAssignedToTask,
						&treeQuestion{"Is the committed offset at or after the oldest usable offset sync?", isAfterOldestSync,
							treeLeaf{"the first checkpoint is pending, or the task does not write it", []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint}},
							treeLeaf{"the committed offset is older than every usable offset sync", []finding.Code{codes.OffsetBeforeOldestSync}}},
						treeLeaf{"not discovered yet: wait for refresh.groups.interval", []finding.Code{codes.GroupNotYetDiscovered}}},
					treeLeaf{"the checkpoint connector is missing, disabled, failed or has no tasks, or MirrorMaker 2 is not running", []finding.Code{codes.CheckpointConnectorNotWorking, codes.CheckpointsMissing, codes.SourceConnectorNotWorking}}},
				treeLeaf{"no offset syncs: location set on only one connector, topic missing, or syncs lost", []finding.Code{codes.OffsetSyncsMissing, codes.LocationMismatch, codes.NoSyncForPartition}}},
			treeLeaf{"not replicated, or nothing to translate yet", []finding.Code{codes.TopicNotReplicated, codes.PartitionCountDiffers}}},
		treeLeaf{"excluded by a filter or by default", []finding.Code{codes.GroupFilteredOut, codes.GroupTopicFilteredOut}}}}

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
	return compareWithCheckpoint(row, func(t, down int64) bool { return t < down })
}

func isAboveCheckpoint(row flow.GroupPartition) tristate.Value {
	return compareWithCheckpoint(row, func(t, down int64) bool { return t > down })
}

// compareWithCheckpoint compares the committed target offset with the checkpoint's downstream offset. It returns No if there is no checkpoint.
func compareWithCheckpoint(row flow.GroupPartition, holds func(t, down int64) bool) tristate.Value {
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

func isGroupOffsetSyncOn(row flow.GroupPartition) tristate.Value {
	return row.Flow.IsGroupOffsetSyncOn()
}

func hasMembersOnTarget(row flow.GroupPartition) tristate.Value {
	g, st := row.TargetGroup().Get()
	if st == snapshot.Unknown {
		return tristate.Unknown
	}
	return tristate.Of(st == snapshot.Known && g.State.ValueOr("").Active())
}

func passesFilters(row flow.GroupPartition) tristate.Value {
	return tristateOfFact(row.PassesCheckpointFilters())
}

func hasTargetRecords(row flow.GroupPartition) tristate.Value {
	p, st := row.TargetPartition().Get()
	if st != snapshot.Known {
		return tristateOfState(st)
	}
	return tristate.Of(p.End.ValueOr(0) > 0)
}

func isCheckpointConnectorRunning(row flow.GroupPartition) tristate.Value {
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

// buildDecisionTree returns the decision tree, marking the path for the flow's worst group partition, if it has any.
func buildDecisionTree(f *flow.Flow, rows []assessedPartition) finding.DecisionTree {
	t := finding.DecisionTree{Flow: f.Name()}
	var worst *assessedPartition
	for i := range rows {
		if worst == nil || problemRank(&rows[i]) > problemRank(worst) {
			worst = &rows[i]
		}
	}
	var row *flow.GroupPartition
	if worst != nil && worst.partition.Part >= 0 {
		row = &worst.partition
		t.Group = fmt.Sprintf("%s, %s-%d", row.Group, row.Topic, row.Part)
	}
	t.Root = buildDecisionNode(decisionTree, "", row)
	return t
}

// problemRank ranks group partitions by how serious their status is; higher is worse.
func problemRank(j *assessedPartition) int {
	switch {
	case j.result.Disposition == finding.DispositionFaulty:
		return 4
	case j.result.Status != outcome.StatusOK && j.result.Status != outcome.StatusPending && j.result.Status != outcome.StatusUnknown:
		return 3
	case j.result.Disposition == finding.DispositionUnknown:
		return 2
	case j.result.Status == outcome.StatusPending:
		return 1
	}
	return 0
}

// buildDecisionNode converts x, a *treeQuestion or treeLeaf, and its subtree to the form used in the report. how is the
// answer that leads to x. row is the group partition whose path is marked, or nil if x is not on that path.
func buildDecisionNode(x any, how string, row *flow.GroupPartition) *finding.DecisionNode {
	switch x := x.(type) {
	case treeLeaf:
		n := &finding.DecisionNode{Text: x.text, Answer: how, Taken: row != nil}
		for _, c := range x.codes {
			n.Codes = append(n.Codes, c.String())
		}
		return n
	case *treeQuestion:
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
		n.Children = []*finding.DecisionNode{buildDecisionNode(x.yes, "yes", pick(tristate.Yes)), buildDecisionNode(x.no, "no", pick(tristate.No))}
		return n
	}
	return &finding.DecisionNode{}
}
