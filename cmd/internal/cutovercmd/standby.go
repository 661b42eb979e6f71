package cutovercmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// requestFailover is request for a failover without --flow. With a third cluster, the state file does not say where the groups
// should go: it also has flows for records only, and flows that have been replaced.
func (o *cutoverRunOptions) requestFailover(ctx context.Context, name string) (request.Request, error) {
	waves, _ := o.History.Store.Waves() // the run reports an error
	given := *o.cutoverOptions
	q, err := o.request(ctx)
	several, hasSeveral := errors.AsType[*planning.SeveralFlowsError](err)
	if err != nil && !hasSeveral {
		return q, err
	}
	s, saved := q.Session, statefile.Flows{q.State}
	if hasSeveral {
		var openErr error
		if s, openErr = o.openForWave(ctx, q); openErr != nil {
			return q, err
		}
		saved = several.Flows
	} else if q.State == nil {
		saved = nil
	}
	model := s.ConfiguredModel()
	isOnlyFlow := hasSeveral && len(model.Flows) == 1 && hasThirdCluster(saved)
	if !model.HasThirdCluster() && !isOnlyFlow {
		if hasSeveral {
			s.Close()
		}
		return q, err
	}
	standbys := cutover.Standbys(model)
	if i := slices.IndexFunc(waves, func(w *history.Wave) bool { return w.Name == name && isBoundToFlow(w) }); i >= 0 {
		standbys = []mm2.FlowID{mm2.ParseFlowID(waves[i].Flow)}
	}
	if len(standbys) != 1 {
		defer s.Close()
		return q, o.askForStandby(ctx, s, name, standbys, saved)
	}
	s.Close()
	*o.cutoverOptions = given
	o.Flows = []string{standbys[0].FlagValue()}
	return o.request(ctx)
}

// isBoundToFlow is false for the wave that each new failover uses again, once its last move is finished.
func isBoundToFlow(w *history.Wave) bool { return !w.IsReusable() || !w.LastMove().IsFinished() }

func hasThirdCluster(saved statefile.Flows) bool {
	var aliases []string
	for _, state := range saved {
		id := mm2.ParseFlowID(state.Flow)
		aliases = append(aliases, id.Source, id.Target)
	}
	return len(sorted.Set(aliases)) > 2
}

// askForStandby returns the error that names each standby with its state and its command.
func (o *cutoverRunOptions) askForStandby(ctx context.Context, s *session.Session, name string, standbys []mm2.FlowID, saved statefile.Flows) error {
	if len(standbys) == 0 {
		return problem.Errorf(problem.WriteRefused, "no flow leads to a standby; nothing was written. If the groups must go along "+
			"a flow for records only, declare it as standby under purpose in .mm2doctor.yaml")
	}
	states := make([]string, len(standbys))
	var probes task.Group // a cluster that is gone may answer only with a timeout
	for i, id := range standbys {
		probes.Go(func() { states[i] = o.describeStandby(ctx, s, id, saved.Find(id.String())) })
	}
	probes.Wait()
	text := fmt.Sprintf("%d flows lead to a standby; nothing was written. Choose one:", len(standbys))
	for i, id := range standbys {
		command := o.runCommandLine(name, append([]string{"--flow", id.FlagValue()}, o.runArgs()...)...)
		text += fmt.Sprintf("\nIf %q is lost, to %q (%s):\n  %s", id.Source, id.Target, states[i], command)
	}
	return problem.Usagef("%s", text)
}

// describeStandby takes the flow's state, or nil.
func (o *cutoverRunOptions) describeStandby(ctx context.Context, s *session.Session, id mm2.FlowID, state *statefile.State) string {
	if s.IsUnreachable(ctx, id.Target) {
		return "unreachable"
	}
	if state == nil {
		return "no saved offsets"
	}
	groups := state.SavedGroups()
	age := finding.FormatAge(max(0, o.Now().UnixMilli()-groups.ConfirmedAt))
	return fmt.Sprintf("offsets of %s saved %s ago", finding.CountWithNoun(len(groups.IDs), "group"), age)
}

// waveAlong returns the name under which a failover along --flow is recorded. A wave keeps its two clusters, so the name that all
// printed failovers have gets the flow as a suffix if it is taken by others.
func (o *cutoverRunOptions) waveAlong(name string) (string, error) {
	waves, _ := o.History.Store.Waves() // the run reports an error
	i := slices.IndexFunc(waves, func(w *history.Wave) bool { return w.Name == name })
	if i < 0 || len(o.Flows) != 1 {
		return name, nil
	}
	named, err := input.ParseFlowFlag(o.Flows[0])
	id, own := mm2.ParseFlowID(named), mm2.ParseFlowID(waves[i].Flow)
	switch {
	case err != nil, id == own, id == own.Reversed(): // opening the session reports an invalid flag
		return name, nil
	case waves[i].IsReusable() && o.SourceLost:
		return cutover.FailoverWaveAlong(id), nil
	}
	return "", problem.Errorf(problem.WriteRefused, "wave %s moves between %q and %q; nothing was written. Use a new wave name for %s",
		name, own.Source, own.Target, id)
}
