package operations

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MirrorCheckpointTask commits from a thread of its own, which sees a group's new checkpoints before the task has finished its
// round and written them. So a commit may precede its checkpoint by the length of a round.
const (
	checkpointPatience = 10 * time.Second // for a whole run
	checkpointPoll     = 500 * time.Millisecond
)

// mm2Commits recognizes the commits of MirrorMaker 2's group offset sync by their checkpoints. It stands in for the target, to
// learn when offsets were read that are newer than the checkpoints that it has.
type mm2Commits struct {
	apply.Target
	readCheckpoints func() []snapshot.Checkpoint // the newest ones, sorted; nil if they cannot be read
	pause           func() error                 // waits for checkpointPoll

	readings [][]snapshot.Checkpoint
	isStale  bool
	waited   time.Duration
}

// recognizeMM2Commits sets opts.ExplainMM2Commit, and returns the target that must be used with it.
func (e *Executor) recognizeMM2Commits(ctx context.Context, p *plan.Plan, t apply.Target, opts *apply.Options) apply.Target {
	if !e.Session.IsLive() || len(e.Session.Request.Flows) == 0 || p.Direction == "reverse" {
		return t
	}
	m := &mm2Commits{Target: t, isStale: true}
	m.pause = func() error {
		why := ""
		if m.waited == 0 {
			why = fmt.Sprintf("waiting up to %s for a checkpoint that explains a new commit", checkpointPatience)
		}
		return e.wait(ctx, checkpointPoll, why)
	}
	m.readCheckpoints = func() []snapshot.Checkpoint {
		snap, err := e.Session.TakeSnapshot(ctx)
		i := slices.IndexFunc(snap.Flows, func(f snapshot.Flow) bool { return f.Name() == p.Flow })
		if err != nil || i < 0 {
			return nil
		}
		return snap.Flows[i].CheckpointSummary.OrZero().Newest
	}
	opts.ExplainMM2Commit = m.explain
	return m
}

func (m *mm2Commits) Groups(ctx context.Context, ids []string) map[string]apply.LiveGroup {
	m.isStale = true
	return m.Target.Groups(ctx, ids)
}

func (m *mm2Commits) explain(group string, row plan.Row, now plan.CommittedOffset) string {
	wanted := snapshot.Checkpoint{Group: group, Topic: row.TargetTopic, Partition: row.Partition}
	hasOffset := func(checkpoints []snapshot.Checkpoint) bool {
		i, isFound := slices.BinarySearchFunc(checkpoints, wanted, snapshot.Checkpoint.Compare)
		return isFound && checkpoints[i].Downstream == now.Offset
	}
	// The checkpoint for the group's last commit on the source may still be on its way.
	mayCome := func(checkpoints []snapshot.Checkpoint) bool {
		if row.MM2Offset == nil || row.SourceCommit == nil || row.TargetOffset == nil || now.Offset > *row.TargetOffset {
			return false
		}
		i, isFound := slices.BinarySearchFunc(checkpoints, wanted, snapshot.Checkpoint.Compare)
		return !isFound || checkpoints[i].Upstream < row.SourceCommit.Offset && checkpoints[i].Downstream < now.Offset
	}

	for !slices.ContainsFunc(m.readings, hasOffset) {
		if !m.isStale {
			if m.waited >= checkpointPatience || !mayCome(m.readings[len(m.readings)-1]) || m.pause() != nil {
				return ""
			}
			m.waited += checkpointPoll
		}
		m.readings, m.isStale = append(m.readings, m.readCheckpoints()), false
	}
	return fmt.Sprintf("MirrorMaker 2 has since committed its checkpoint offset %d", now.Offset)
}
