package follow

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// A busy group consumes more between two rounds than lies between two offset syncs, so an exact offset saves it little.
// Where the logs balance, it gets the nearest sync below its commit, which costs no reading.
const (
	// busyAdvance is how far a commit must have advanced in a partition: twice the default offset.lag.max.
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

func (t *translation) isBusy() bool {
	return t.isAtOffsetSync() && t.pace.advance > 0 && t.Repeats == 0
}

// notePace must be called before t takes the commit.
func (t *translation) notePace(commit int64, now time.Time) {
	if t.isCurrent && commit != t.Offset {
		t.pace = commitPace{advance: commit - t.Offset, movedAt: now}
	}
}

// noteRest decides whether the group is busy, and makes it due if a commit has come to rest at an offset sync.
func (g *group) noteRest(now time.Time) {
	isGroupAtRest := now.Sub(g.movedAt) >= groupRest
	g.isBusy = false
	for i := range g.translations {
		t := &g.translations[i]
		g.isBusy = g.isBusy || t.pace.advance >= busyAdvance && !isGroupAtRest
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
	if t == nil || !t.isCurrent || !f.hasSameTopics(t, x.To.Topic) {
		return nil
	}
	advance := x.Offset - t.Offset
	if advance == 0 && t.isAtOffsetSync() {
		advance = t.pace.advance
	}
	hasCaveat := t.Obstacle != "" || t.isSuspect || t.wasRewound
	// A round of watch spans several commits.
	isBusy := g.isBusy || f.config.IsStateOnly && advance >= 2*busyAdvance
	if !isBusy || advance < busyAdvance || hasCaveat {
		return nil
	}
	onTarget := g.targetOffsets(x.To.TopicPartition)
	return &planner.Tolerance{
		MaxDuplicates: min(2*advance, f.config.Selection.Options.DuplicatesLimit()),
		MinOffset:     max(t.Target, slices.Max(onTarget[:])),
	}
}

// countedCommit is where the commit lay on the target by counting, when it got its offset sync.
func (t *translation) countedCommit() int64 { return t.CountedTarget() + t.Unreplicated }

// staysAtOffsetSync reports whether a new translation of the same commit must not replace the one at an offset sync. A new
// source leader may have reused offsets (KIP-101), which a commit without a leader epoch cannot show. The offset may then only
// become exact up to the count, so that must not be lost to a result that the read budget has cut short either.
func (f *Follower) staysAtOffsetSync(earlier *translation, a *planner.TranslationResult, found search.Translation) bool {
	isRefuted := found.Obstacle != nil && found.Obstacle.Kind != proof.BeyondLogEnd
	isStillSafe := found.Offset >= earlier.Target || f.isStillValid(earlier) && !isRefuted
	if a.ResumeAt != nil || !isStillSafe || a.Target.Clamp(earlier.Target) != earlier.Target {
		return false
	}
	if hasNewLeader := earlier.sourceEpoch != f.source.leaders[earlier.from()].epoch; hasNewLeader {
		return !found.Verdict.IsAtFirstUnconsumed() || found.Offset > earlier.countedCommit()
	}
	isCutShort := a.OverBudget && !found.Verdict.IsAtFirstUnconsumed()
	return isCutShort && found.Obstacle == nil
}

// keepAtOffsetSync puts the earlier offset into a, with the duplicates that the new translation shows.
func keepAtOffsetSync(earlier *translation, a *planner.TranslationResult, found search.Translation) {
	counted, safe := earlier.countedCommit(), earlier.safe
	if found.Offset >= earlier.Target {
		safe = found.Safe.AtMost(earlier.Target)
	}
	high := max(counted, earlier.Target+earlier.MaxDuplicates)
	hasRepeats := found.Offset > counted || a.SyncBounds != nil && a.SyncBounds.IsReplicatedAgain
	if hasRepeats || !a.OverBudget {
		high = max(high, found.High, found.Offset+found.MaxDuplicates)
	}
	high = min(high, a.Target.End)
	a.SyncBounds, a.Impacts = nil, nil
	a.RecordMatch = &search.Translation{
		Offset:        earlier.Target,
		Verdict:       search.AtOffsetSync,
		Safe:          safe.AsLowerBound(),
		Low:           earlier.Target,
		High:          high,
		MaxDuplicates: high - earlier.Target,
		Unreplicated:  max(0, counted-high),
		Reason:        "not advanced, because the source log may have been truncated",
	}
	if a.OverBudget {
		a.RecordMatch.Reason = "the nearest offset sync, until --read-budget and --read-rate allow a search"
	}
}
