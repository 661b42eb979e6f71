package follow

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A busy group consumes more between two rounds than lies between two offset syncs, so an exact offset saves it little.
// Where the logs balance, it gets the nearest sync below its commit, which costs no reading.
const (
	// busyAdvance is how far two commits in a row must each have advanced in a partition: twice the default offset.lag.max.
	busyAdvance = 200
	// groupRest is how long a group must have committed nothing new to be at rest: twice the default auto.commit.interval.ms.
	groupRest = 10 * time.Second
	// partitionRest is the same for one partition of a busy group. Producers fill one partition after the other (KIP-480).
	partitionRest = 30 * time.Second
)

// commitPace is how a group's commit has last moved in one partition. It is zero at rest.
type commitPace struct {
	advance int64
	movedAt time.Time
}

func (t *translation) isAtOffsetSync() bool { return t.Verdict == exactness.AtOffsetSync }

func (t *translation) isAtOffsetSyncFor(commit int64) bool {
	return t.isAtOffsetSync() && t.Offset == commit
}

func (t *translation) isBusy() bool { return t.isAtOffsetSync() && t.pace.advance > 0 }

// notePace must be called before t takes the commit.
func (t *translation) notePace(commit int64, now time.Time) {
	if t.isCurrent && commit != t.Offset {
		t.pace = commitPace{advance: commit - t.Offset, movedAt: now}
	}
}

// noteRest makes the group due if a commit has come to rest at an offset sync.
func (g *group) noteRest(now time.Time) {
	isGroupAtRest := now.Sub(g.movedAt) >= groupRest
	for i := range g.translations {
		t := &g.translations[i]
		mayBeAtRest := isGroupAtRest || now.Sub(t.pace.movedAt) >= partitionRest
		if t.pace.advance == 0 || !mayBeAtRest {
			continue
		}
		if n, has := findCommitted(g.source, t.Topic, t.Partition); has && g.source[n].Offset == t.Offset {
			t.pace, g.isDue = commitPace{}, g.isDue || t.isAtOffsetSync()
		}
	}
}

// toleranceFor returns nil unless the group is busy in the request's partition.
func (f *Follower) toleranceFor(x *planner.TranslationRequest) *planner.Tolerance {
	g := f.groups[x.Group]
	t := g.translationFor(x.From.Topic, x.From.Partition)
	if t == nil || t.pace.advance < busyAdvance || !t.isCurrent || !f.hasSameTopics(t, x.To.Topic) {
		return nil
	}
	advance := x.Offset - t.Offset
	if advance == 0 && t.isAtOffsetSync() {
		advance = t.pace.advance
	}
	hasCaveat := t.Obstacle != "" || t.isSuspect || t.wasRewound
	if advance < busyAdvance || hasCaveat {
		return nil
	}
	onTarget := g.targetOffsets(x.To.TopicPartition)
	return &planner.Tolerance{
		MaxDuplicates: min(2*advance, f.config.Selection.Options.DuplicatesLimit()),
		MinOffset:     max(t.Target, slices.Max(onTarget[:])),
	}
}
