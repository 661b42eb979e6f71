package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Replay says how to give groups the records that they have passed in a failback. mm2doctor produces no records, so the
// operator does that, and then ticks the step off.
type Replay struct {
	*snapshot.LeftBehind
	// ExportCommand is set unless all those records are saved, or a later failover has taken place. The command would then
	// replace that failover's export.
	ExportCommand string `json:"exportCommand,omitempty"`
	// CompactedTopics are those in which a replayed record may replace a newer value of its key.
	CompactedTopics []string `json:"compactedTopics,omitempty"`
	DoneCommand     string   `json:"doneCommand"`
	DeclineCommand  string   `json:"declineCommand"`
}

func (r *route) replayOf(task history.Task, flows history.FlowsBySource) *Replay {
	left := task.LeftBehind
	wave := &history.Wave{Name: left.Wave, Flow: mm2.FlowID{Source: left.From, Target: left.To}.String()}
	replay := &Replay{
		LeftBehind:      left,
		CompactedTopics: compactedAmong(left, flows),
		DoneCommand:     r.RunCommand(wave, "--accept", AcceptReplayed),
		DeclineCommand:  r.RunCommand(wave, "--accept", AcceptNoReplay),
	}
	if !left.IsSaved() && task.IsOfLastOutage {
		replay.ExportCommand = r.CompareCommand(ExportFlags(r.history.ExportFileOf(left.From), left.From, left.To)...)
	}
	return replay
}

// compactedAmong returns the topics with records that were left behind, unless they are known not to be compacted.
func compactedAmong(left *snapshot.LeftBehind, flows history.FlowsBySource) (topics []string) {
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
