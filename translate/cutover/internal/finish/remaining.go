package finish

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/fixscript"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// ReportRemaining reports the changes that MirrorMaker 2 still needs after the move, and writes scripts for them.
// Without these changes, it could overwrite the new offsets, or would not keep the other cluster ready for a failover.
func ReportRemaining(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) {
	// groups.exclude is one list, so its new value must also have the groups of waves that ran beside this one.
	waves, err := rec.Store.Waves()
	if err == nil {
		s.History = history.New(rec.Store, waves, s.Direction())
	}

	state := history.PairState{
		Clusters:   map[string]history.ClusterState{s.From.Alias: {IsRead: !s.IsSourceLost()}},
		Flows:      in.Flows(ctx, s),
		IsTwoWay:   rec.Move.IsTwoWay,
		LeftBehind: s.History.LeftBehind(),
	}
	tasks := advice.Tasks(s, s.History.TasksAfterMove(s.Direction(), state), state.Flows)
	ofOthers := advice.ThirdClusterTasks(s, history.CurrentMoves(rec.Store, waves), in.Deployment(s), in.DescribedFlow)
	if tasks = append(tasks, ofOthers...); len(tasks) > 0 {
		fixscript.WriteForTasks(rec.Store.Dir, rec.Session, tasks)
		rec.Report(cutover.Event{Kind: cutover.EventRemaining, Tasks: tasks})
	}
}
