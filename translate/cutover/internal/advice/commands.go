package advice

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// TaskCommand returns the command line for a task (something left to do after a move), or "" if no mm2doctor command
// does that task.
func TaskCommand(s *situation.Situation, t history.Task) string {
	switch t.Kind {
	case history.TaskRepairFlow:
		return s.DiagnoseCommand("--flow", mm2.FlowID{Source: t.From, Target: t.To}.FlagValue())
	case history.TaskChangeFeed:
		return s.CheckCommand(mm2.FlowID{Source: t.From, Target: t.To})
	case history.TaskFailOver:
		return FailoverCommand(s, t.From, t.To)
	case history.TaskExportLost:
		return s.CompareCommand(cutover.ExportFlags(t.ExportFile, t.From, t.To)...)
	}
	return moveCommand(s, t.Forward)
}

// moveCommand returns the command line of a move, or "" for nil.
func moveCommand(s *situation.Situation, m *history.NextMove) string {
	switch {
	case m == nil:
		return ""
	case m.Wave != "":
		return CommandTo(s, WaveNamed(s, m.Wave), m.To, moveFlags(m)...)
	case m.IsFailover:
		return FailoverCommand(s, s.History.OtherCluster(m.To), m.To)
	case len(m.Topics) > 0:
		return CommandTo(s, suggestedWave(s, "producers"), m.To, moveFlags(m)...)
	case len(m.Groups) == 0 && !m.IsConsumersOnly && hasOnlyOnePlannedMove(s.History): // its own summary has printed this command
		return CommandTo(s, s.History.Waves[0], m.To, moveFlags(m)...)
	}
	return CommandTo(s, suggestedWave(s, "back"), m.To, moveFlags(m)...)
}

func hasOnlyOnePlannedMove(h *history.History) bool {
	return len(h.Waves) == 1 && len(h.Waves[0].Moves) == 1 && len(h.Written) == 1 && !h.Written[0].IsFailover()
}

// moveFlags returns the flags of cutover run for a suggested move, except those that give its direction.
func moveFlags(m *history.NextMove) (flags []string) {
	if m.IsFailover {
		flags = append(flags, "--source-lost")
	}
	if m.IsDryRun {
		flags = append(flags, "--dry-run")
	}
	if m.IsConsumersOnly {
		flags = append(flags, "--consumers-only")
	}
	if m.KeepsOffsets {
		flags = append(flags, "--accept", cutover.AcceptKeepOffsets)
	}
	for _, topic := range m.Topics {
		flags = append(flags, "--topic", topic)
	}
	for _, pattern := range nameset.QuotePatterns(m.Groups) {
		flags = append(flags, "--group", pattern)
	}
	return flags
}

// suggestedWave returns a placeholder for a new wave (groups that move together), to be named in a command line. It has
// an unused name such as "back-1", and the flow that the command would select.
func suggestedWave(s *situation.Situation, prefix string) *history.Wave {
	id := s.History.Home
	if s.NamedFlow != "" {
		id = mm2.ParseFlowID(planner.NormalizeFlowName(s.NamedFlow))
	}
	return &history.Wave{Name: s.FreeName(prefix), Flow: id.String()}
}

// CommandTo returns the command line that moves a wave to the cluster with the given alias. It adds --reverse if that
// cluster is the source of the wave's flow.
func CommandTo(s *situation.Situation, w *history.Wave, alias string, flags ...string) string {
	if mm2.ParseFlowID(w.Flow).Source == alias {
		flags = append([]string{"--reverse"}, flags...)
	}
	return s.RunCommand(w, flags...)
}

// WaveNamed returns the recorded wave with the given name, which must exist.
func WaveNamed(s *situation.Situation, name string) *history.Wave {
	return s.Waves[slices.IndexFunc(s.Waves, func(w *history.Wave) bool { return w.Name == name })]
}

// FailoverCommand returns the command line of a failover of all groups to a cluster. It is the one that diagnose
// offers.
func FailoverCommand(s *situation.Situation, from, to string, flags ...string) string {
	id := mm2.FlowID{Source: from, Target: to}
	return s.RunCommand(&history.Wave{Name: history.FailoverWave}, append([]string{"--flow", id.FlagValue(), "--source-lost"}, flags...)...)
}

// EndAsDrillCommand returns the command line that declares the wave's last move a drill, and ends it.
func EndAsDrillCommand(s *situation.Situation, w *history.Wave) string {
	return s.RunCommand(w, "--drill", "--reverse", "--accept", cutover.AcceptWasDrill)
}
