package advice

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func replayOf(s *situation.Situation, task history.Task, flows history.FlowsBySource) *cutover.Replay {
	left := task.LeftBehind
	wave := &history.Wave{Name: left.Wave, Flow: mm2.FlowID{Source: left.From, Target: left.To}.String()}
	replay := &cutover.Replay{
		LeftBehind:      left,
		CompactedTopics: CompactedAmong(left, flows),
		DoneCommand:     s.RunCommand(wave, "--accept", cutover.AcceptReplayed),
		DeclineCommand:  s.RunCommand(wave, "--accept", cutover.AcceptNoReplay),
	}
	if !left.IsSaved() && task.IsOfLastOutage {
		replay.ExportCommand = s.CompareCommand(cutover.ExportFlags(s.History.ExportFileOf(left.From), left.From, left.To)...)
	}
	return replay
}

// CompactedAmong returns the topics with records that were left behind, unless they are known not to be compacted.
func CompactedAmong(left *snapshot.LeftBehind, flows history.FlowsBySource) (topics []string) {
	var home *flow.Cluster
	if f := flows[left.From]; f != nil {
		home = f.Src
	} else if f := flows[left.To]; f != nil {
		home = f.Dst
	}
	for _, r := range left.Ranges {
		if home == nil || home.IsCompacted(r.Topic) != tristate.No {
			topics = append(topics, r.Topic)
		}
	}
	return sorted.Set(topics)
}
