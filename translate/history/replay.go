package history

import (
	"slices"
	"strconv"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Replay records what the operator has said about producing the exported records again.
type Replay struct {
	Answer   snapshot.ReplayAnswer `json:"answer"`
	Operator string                `json:"operator"`
	Time     time.Time             `json:"time"`
}

// AnsweredReplay is the result of recording an answer.
type AnsweredReplay struct {
	Answer snapshot.ReplayAnswer `json:"answer"`
	// Replaced is the opposite answer, if that had been recorded before.
	Replaced   snapshot.ReplayAnswer `json:"replaced,omitempty"`
	LeftBehind *snapshot.LeftBehind  `json:"leftBehind"`
}

// RecordReplay records the operator's answer with a failover of a wave whose records a failback has passed. lost is the
// cluster that the failover must have left, or "" for either.
func (s Store) RecordReplay(w *Wave, waves []*Wave, lost string, replay Replay) (*AnsweredReplay, error) {
	h := New(s, waves, mm2.ParseFlowID(w.Flow))
	outages := slices.DeleteFunc(h.outages(), func(o *outage) bool {
		return !o.isOfWave(w) || lost != "" && o.last().From.Alias != lost
	})
	var known snapshot.Outages
	for _, o := range outages {
		known = append(known, h.leftBehindBy(o))
	}
	left := known.ToAnswer()
	if left == nil {
		where := ""
		if lost != "" {
			where = " on " + strconv.Quote(lost)
		}
		return nil, problem.Errorf(problem.WriteRefused, "no group of wave %s has passed records that a failover left behind%s, so "+
			"there is no replay to record; mm2doctor cutover status shows what is left to do", w.Name, where)
	}

	answered := &AnsweredReplay{Answer: replay.Answer, LeftBehind: left}
	if left.Replay != replay.Answer {
		answered.Replaced, left.Replay = left.Replay, replay.Answer
	}
	return answered, s.updateMove(outages[slices.Index(known, left)].last(), func(m *Move) { m.Replay = &replay })
}

// replayTasks returns a task for each of these clusters that has records which groups have passed, until the operator has
// replayed them or has declined that.
func replayTasks(pair PairState, aliases ...string) (tasks []Task) {
	for _, alias := range aliases {
		outages := pair.LeftBehind.Of(alias)
		if left := outages.AwaitingReplay(); left != nil {
			task := replayTask(left)
			task.IsOfLastOutage = left == outages.Last()
			tasks = append(tasks, task)
		}
	}
	return tasks
}

func replayTask(left *snapshot.LeftBehind) Task {
	t := Task{Kind: TaskReplayLost, From: left.From, To: left.To, Wave: left.Wave, LeftBehind: left}
	for _, g := range left.Passed {
		t.Groups = append(t.Groups, g.Group)
	}
	for _, r := range left.Ranges {
		t.Topics = append(t.Topics, r.Topic)
	}
	t.Topics = sorted.Set(t.Topics)
	return t
}
