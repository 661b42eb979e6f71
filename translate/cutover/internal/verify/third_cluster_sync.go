package verify

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The target may get a topic's records from a third cluster, as "old.orders" from old->dr. That flow's group offset sync goes
// on during a move from new, and raises the offsets of the groups that have no members yet.

// thirdClusterCommit is an offset that such a flow has raised to its checkpoint.
type thirdClusterCommit struct {
	flow    mm2.FlowID
	maySkip bool // the group is not known to have consumed all records below it
}

func verifiedAt(group string, partition apply.PartitionVerification) ofplan.GroupPartition {
	return ofplan.GroupPartition{Group: group, TopicPartition: kafka.TopicPartition{Topic: partition.Topic, Partition: partition.Partition}}
}

// findThirdClusterCommits returns those offsets, and corrects their verdicts, which would otherwise be taken
// for the progress of consumers. It reads checkpoints only if an awaited group has advanced in a third cluster's topic.
func findThirdClusterCommits(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, p *plan.Plan, v *apply.Verification,
) (_ map[ofplan.GroupPartition]thirdClusterCommit, err error) {
	commits := map[ofplan.GroupPartition]thirdClusterCommit{}
	var model *flow.Model
	for _, g := range v.Groups {
		if moved := rec.Move.Group(g.Group); moved == nil || !rec.Awaits(s, moved) || len(g.Members) > 0 {
			continue
		}
		for i := range g.Partitions {
			partition := &g.Partitions[i]
			if !mayBeSyncedByThirdCluster(s, *partition) {
				continue
			}
			if model == nil {
				if model, err = in.AllFlows(ctx, rec.Move.GroupIDs()); err != nil {
					return nil, err
				}
			}
			if commit, isFound := thirdClusterCommitOf(s, model, p, g.Group, *partition); isFound {
				commits[verifiedAt(g.Group, *partition)] = commit
				partition.Verdict, partition.Reason = apply.VerdictOverwrittenByMM2, commit.describe(*partition)
			}
		}
	}
	return commits, nil
}

// mayBeSyncedByThirdCluster relies on MirrorMaker 2 committing no leader epoch.
func mayBeSyncedByThirdCluster(s *situation.Situation, partition apply.PartitionVerification) bool {
	feeder := s.Third.Lineage.FeederOf(s.To.Alias, partition.Topic)
	return feeder != "" && feeder != s.From.Alias && isAbovePlan(partition) && partition.Found.LeaderEpoch < 0
}

func thirdClusterCommitOf(
	s *situation.Situation, model *flow.Model, p *plan.Plan, group string, partition apply.PartitionVerification,
) (_ thirdClusterCommit, isFound bool) {
	rows := p.Groups[slices.IndexFunc(p.Groups, func(g plan.Group) bool { return g.Group == group })].Rows
	at := slices.IndexFunc(rows, func(row plan.Row) bool {
		return row.TargetTopic == partition.Topic && row.Partition == partition.Partition
	})
	for _, f := range model.FlowsInto(s.To.Alias) {
		// The flow may have written a higher checkpoint since its last sync.
		if c := f.CheckpointFor(group, partition.Topic, partition.Partition); c != nil && c.Downstream >= partition.Found.Offset {
			isConsumed := s.Third.Parts.HaveConsumedUpTo(c, f, s.From.Alias, &rows[at])
			return thirdClusterCommit{mm2.FlowID{Source: f.Source, Target: f.Target}, !isConsumed}, true
		}
	}
	return thirdClusterCommit{}, false
}

func (c thirdClusterCommit) describe(partition apply.PartitionVerification) string {
	text := fmt.Sprintf("%s has raised its offset in %s-%d from %d to %d",
		c.flow, partition.Topic, partition.Partition, partition.Planned.Offset, partition.Found.Offset)
	if c.maySkip {
		text += ", which may skip records. It will do so again, so first add the group to that flow's groups.exclude, " +
			"or stop its checkpoint connector"
	}
	return text
}
