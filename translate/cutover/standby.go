package cutover

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Standbys returns the flows along which groups could fail over, sorted.
func Standbys(model *flow.Model) (flows []mm2.FlowID) {
	for _, f := range filter(model.Flows, residence.LeadsToStandby) {
		flows = append(flows, mm2.FlowID{Source: f.Source, Target: f.Target})
	}
	return flows
}

// FailoverWaveAlong returns a wave name for failovers along a flow.
func FailoverWaveAlong(id mm2.FlowID) string {
	return scriptName(history.FailoverWave, id.Source, id.Target)
}

// refuseFlowForRecords keeps a failover from a cluster that nobody has prepared for the groups. A move that was made between
// the two clusters shows that somebody has.
func (r *route) refuseFlowForRecords() error {
	if !r.isSourceLost() || r.Drill != NoDrill || len(r.history.Written) > 0 {
		return nil
	}
	model, id := r.Session.ConfiguredModel(), r.direction()
	isDeclared := r.isDeclaredForRecords(id)
	// With two clusters, such settings also fit a standby whose offsets follow or a state file supplies.
	if !isDeclared && !(model.HasThirdCluster() && slices.ContainsFunc(model.FlowsBetween(id.Source, id.Target), isForRecords)) {
		return nil
	}
	why := "its checkpoints and its group offset sync are switched off"
	if isDeclared {
		why = "so declared under purpose"
	}
	var advice string
	for _, f := range filter(model.FlowsFrom(id.Source), residence.LeadsToStandby) {
		standby := mm2.FlowID{Source: f.Source, Target: f.Target}
		command := r.RunCommand(&history.Wave{Name: r.wave.Name}, "--flow", standby.FlagValue(), "--source-lost")
		advice += fmt.Sprintf("\nTo fail over to the standby %q:\n  %s", f.Target, command)
	}
	return refusef("%s is for records only (%s); nothing was written.%s\nIf the groups must go to %q, declare `%[1]s: standby` "+
		"under purpose in .mm2doctor.yaml", id, why, advice, id.Target)
}

// standbysOfUnread returns history.PairState.Standbys. With a third cluster, the other one of the pair need not be the standby:
// after a migration it is the cluster that the groups have left.
func (r *route) standbysOfUnread(ctx context.Context, seen sightings) map[string][]string {
	if !r.Session.HasClusterBeside(r.direction()) {
		return nil
	}
	model, standbys := r.Session.ConfiguredModel(), map[string][]string{}
	for alias, here := range seen {
		if here.isRead() {
			continue
		}
		other, flows := r.history.OtherCluster(alias), filter(model.FlowsFrom(alias), residence.LeadsToStandby)
		toThird := filter(flows, func(f *flow.Flow) bool { return f.Target != other })
		switch {
		case slices.ContainsFunc(toThird, residence.HasRecordedFailover):
			standbys[alias] = nil
		case len(toThird) < len(flows) && seen[other].isRead():
		case len(flows) == 0 && len(r.flowsBetweenClusters()) > 0: // only the way back is left
		default:
			targets := lists.Map(toThird, func(f *flow.Flow) string { return f.Target })
			standbys[alias] = filter(sorted.Set(targets), func(target string) bool { return !r.Session.IsUnreachable(ctx, target) })
		}
	}
	return standbys
}
