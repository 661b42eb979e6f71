package follow

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// loopCheckEvery is how often follow looks for a replication loop, which takes a snapshot of its own.
const loopCheckEvery = time.Minute

// replicationLoop is what the last snapshot has shown of a loop between the follower's clusters.
type replicationLoop struct {
	isPossible bool
	topics     []string
	status     GroupStatus // of a group that consumes one of them
	checkedAt  time.Time
	// next delivers the snapshot that is being taken. It is nil between two checks.
	next *task.Future[*snapshot.Snapshot]
}

func replicationLoopOf(view *flow.Flow, now time.Time) replicationLoop {
	found := replicationLoop{isPossible: loops.KeepsNamesBothWays(view), checkedAt: now}
	if loop := loops.Of(view); loop.Exists() && loop.Halted == nil {
		text := planner.DescribeLoop(view, loop.Topics)
		found.topics = loop.Topics
		found.status = GroupStatus{State: StateInexact, Code: text.Code, Reason: text.Reason, Fix: text.Fix}
	}
	return found
}

// recheckLoop takes its snapshot in the background, since reading two offset-syncs topics must not delay any commit.
func (f *Follower) recheckLoop(ctx context.Context, now time.Time) {
	if next := f.loop.next; next != nil && next.IsDone() {
		f.loop.next = nil
		f.updateLoop(next.Wait(), now)
	}
	isDue := f.loop.isPossible && f.loop.next == nil && now.Sub(f.loop.checkedAt) >= loopCheckEvery
	if readFlows := f.config.ReadFlows; readFlows != nil && isDue {
		f.loop.checkedAt = now
		f.loop.next = task.Start(func() *snapshot.Snapshot {
			snap, _ := readFlows(ctx) // it fails only if ctx has ended
			return snap
		})
	}
}

// updateLoop keeps the last result if the clusters could not be read.
func (f *Follower) updateLoop(snap *snapshot.Snapshot, now time.Time) {
	if view := findFlow(snap, f.config.Selection.Flow); view != nil && view.Src.Topics.Known() && view.Dst.Topics.Known() {
		f.loop = replicationLoopOf(view, now)
	}
}

func (l replicationLoop) affects(g *group) bool {
	return len(l.topics) > 0 && slices.ContainsFunc(g.translations, func(t translation) bool { return slices.Contains(l.topics, t.Topic) })
}
