package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// taskCommand returns the command line for a task (something left to do after a move), or "" if no mm2doctor command
// does that task.
func (r *route) taskCommand(t history.Task) string {
	switch t.Kind {
	case history.TaskRepairFlow:
		return r.DiagnoseCommand("--flow", mm2.FlowID{Source: t.From, Target: t.To}.FlagValue())
	case history.TaskChangeFeed:
		return r.CheckCommand(mm2.FlowID{Source: t.From, Target: t.To})
	case history.TaskFailOver:
		return r.failoverCommand(t.From, t.To)
	case history.TaskExportLost:
		return r.CompareCommand(ExportFlags(t.ExportFile, t.From, t.To)...)
	}
	return r.moveCommand(t.Forward)
}

// moveCommand returns the command line of a move, or "" for nil.
func (r *route) moveCommand(m *history.NextMove) string {
	switch {
	case m == nil:
		return ""
	case m.Wave != "":
		return r.commandTo(r.waveNamed(m.Wave), m.To, moveFlags(m)...)
	case m.IsFailover:
		return r.failoverCommand(r.history.OtherCluster(m.To), m.To)
	case len(m.Topics) > 0:
		return r.commandTo(r.suggestedWave("producers"), m.To, moveFlags(m)...)
	}
	return r.commandTo(r.suggestedWave("back"), m.To, moveFlags(m)...)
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
		flags = append(flags, "--accept", AcceptKeepOffsets)
	}
	for _, topic := range m.Topics {
		flags = append(flags, "--topic", topic)
	}
	for _, pattern := range quotePatterns(m.Groups) {
		flags = append(flags, "--group", pattern)
	}
	return flags
}

// suggestedWave returns a placeholder for a new wave (groups that move together), to be named in a command line. It has
// an unused name such as "back-1", and the flow that the command would select.
func (r *route) suggestedWave(prefix string) *history.Wave {
	id := r.history.Home
	if r.Planning.Flow != "" {
		id = mm2.ParseFlowID(planner.NormalizeFlowName(r.Planning.Flow))
	}
	return &history.Wave{Name: r.freeName(prefix), Flow: id.String()}
}

// commandTo returns the command line that moves a wave to the cluster with the given alias. It adds --reverse if that
// cluster is the source of the wave's flow.
func (r *route) commandTo(w *history.Wave, alias string, flags ...string) string {
	if mm2.ParseFlowID(w.Flow).Source == alias {
		flags = append([]string{"--reverse"}, flags...)
	}
	return r.RunCommand(w, flags...)
}

// waveNamed returns the recorded wave with the given name, which must exist.
func (r *route) waveNamed(name string) *history.Wave {
	return r.waves[slices.IndexFunc(r.waves, func(w *history.Wave) bool { return w.Name == name })]
}

// failoverCommand returns the command line of a failover of all groups to a cluster. It is the one that diagnose
// offers.
func (r *route) failoverCommand(from, to string) string {
	id := mm2.FlowID{Source: from, Target: to}
	return r.RunCommand(&history.Wave{Name: history.FailoverWave}, "--flow", id.FlagValue(), "--source-lost")
}

// failoverAfter returns the command line of a failover if err says that the source could not be read, or else "". It
// also returns "" if the source's Kafka version is too old, because such a cluster is still reachable.
func (r *route) failoverAfter(err error) string {
	if unreadableCluster(err) != r.fromInfo.Alias || operations.ToCodedError(err).Code == codes.APIUnsupported {
		return ""
	}
	return r.failoverCommand(r.fromInfo.Alias, r.toInfo.Alias)
}

// withFailoverAdvice adds the command line of a failover to an error that says that the source could not be read.
func (r *route) withFailoverAdvice(err error) error {
	if r.failoverAfter(err) != "" && slices.Contains(r.Accept, AcceptAlreadyMoved) {
		return problem.Errorf(problem.Incomplete, "%w; record the failover once that cluster is back", err)
	}
	if command := r.failoverAfter(err); command != "" {
		return problem.Errorf(problem.Incomplete, "%w; if it is lost for good, fail over: %s", err, command)
	}
	return err
}

// ExportFlags returns the flags of `compare --export` that save the records which a lost source did not replicate. They
// allow target-only records, because producers have written to the target since.
func ExportFlags(file, source, target string) []string {
	return []string{"--flow", source + ":" + target, "--accept", "target-only", "--export", file}
}
