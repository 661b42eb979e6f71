package flow

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// CheckpointRound is the pace of a checkpoint task. In every release, it sleeps for one interval, then asks the source for
// each group's offsets in turn, and writes all checkpoints at the end. Each has the time at which its group was asked.
type CheckpointRound struct {
	IntervalMs int64
	// WorkMs is how long a recent round took to go through Groups groups. Both are 0 unless that delays the checkpoints.
	WorkMs int64
	Groups int
}

func (r CheckpointRound) Ms() int64 { return r.IntervalMs + r.WorkMs }

// IsSlow reports whether the work takes longer than the interval.
func (r CheckpointRound) IsSlow() bool { return r.WorkMs > r.IntervalMs }

// minGroupsInRound keeps a few checkpoints that happen to be close together from passing for one round.
const minGroupsInRound = 10

var checkpointRoundCache Cache[CheckpointRound]

// CheckpointRound measures the slowest of the latest rounds. It is a lower bound, because a group that has not advanced
// gets no checkpoint.
func (f *Flow) CheckpointRound() CheckpointRound {
	return checkpointRoundCache.PerFlow(f, measureCheckpointRound)
}

func measureCheckpointRound(f *Flow) CheckpointRound {
	intervalMs := 1000 * f.SecondsSetting(CheckpointConnectorClass, mm2.KeyEmitCheckpointsInterval, DefaultCheckpointIntervalSeconds)
	slowest := CheckpointRound{IntervalMs: intervalMs}
	if f.Settings().UnknownReason != nil {
		return slowest // without the interval, a task's sleep cannot be told from its work
	}
	// However n quick tasks are staggered, they leave a gap of about interval/n in each interval.
	tasks := cmp.Or(int64(f.AssignedGroups.OrZero().Tasks), f.nonNegativeSetting(CheckpointConnectorClass, mm2.KeyTasksMax, 1))
	maxGapMs := intervalMs / 2 / max(1, tasks)
	times, first := f.checkpointTimesInLogOrder(), 0
	for i := 1; i < len(times); i++ {
		if gap := times[i] - times[i-1]; gap < 0 || gap > maxGapMs {
			first = i
		}
		round := CheckpointRound{IntervalMs: intervalMs, WorkMs: times[i] - times[first], Groups: i - first + 1}
		isRecent := f.LastCheckpointTime()-times[i] <= 2*round.Ms()
		if isRecent && round.Groups >= minGroupsInRound && round.WorkMs > max(slowest.WorkMs, DeadlineMarginMs) {
			slowest = round
		}
	}
	return slowest
}

// checkpointTimesInLogOrder returns the time of each group's last checkpoint.
func (f *Flow) checkpointTimesInLogOrder() []int64 {
	byOffset := func(a, b snapshot.Checkpoint) int {
		return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Time, b.Time))
	}
	var last []snapshot.Checkpoint
	for _, checkpoints := range f.checkpointsByGroup {
		last = append(last, slices.MaxFunc(checkpoints, byOffset))
	}
	slices.SortFunc(last, byOffset)
	return lists.Map(last, func(c snapshot.Checkpoint) int64 { return c.Time })
}
