package scope

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// NotOnSourceError returns the error for selected groups that the history does not place on the source. It gives the
// reason for the first of them.
func NotOnSourceError(s *situation.Situation, groups []string) error {
	why := fmt.Sprintf("no wave has moved %s to %q", groups[0], s.From.Alias)
	if last, hasMoved := s.History.LastArrival(groups[0]); hasMoved {
		why = fmt.Sprintf("%s has moved to %q with wave %s", groups[0], last.To.Alias, last.Wave.Name)
	}
	return cutover.Refusef("%s; nothing was written. Leave out %s with --exclude-group; "+
		"mm2doctor cutover status shows where each group is, and how to move it", why, flow.JoinTruncated(groups, 5))
}

// isPendingElsewhere reports whether another wave has begun to move the group. It is always false in a failover, which
// does not wait for other waves.
func isPendingElsewhere(s *situation.Situation, group string) bool {
	e, isPending := s.History.PendingMove(group)
	return isPending && e.Wave.Name != s.Wave.Name && (!s.IsSourceLost() || s.Drill == cutover.StartDrill)
}

// RefusePending returns an error if another wave has begun to move one of the groups.
func RefusePending(s *situation.Situation, groups []string) error {
	taken := nameset.Filter(groups, func(group string) bool { return isPendingElsewhere(s, group) })
	if len(taken) == 0 {
		return nil
	}
	e, _ := s.History.PendingMove(taken[0])
	return cutover.Refusef("%s is being moved by wave %s; nothing was written. Leave out %s "+
		"with --exclude-group, or continue that wave. To abandon that wave instead: %s",
		taken[0], e.Wave.Name, flow.JoinTruncated(taken, 5),
		advice.CommandTo(s, e.Wave, e.From.Alias))
}

// RefuseDeparted returns an error if one of the groups has left the source for a third cluster.
func RefuseDeparted(s *situation.Situation, groups []string) error {
	departed := nameset.Filter(groups, func(id string) bool { return thirdcluster.HostOf(s, id) != "" })
	if len(departed) == 0 {
		return nil
	}
	host := thirdcluster.HostOf(s, departed[0])
	return cutover.Refusef("%s has moved from %q to %q, and would run twice; nothing was written. Move it on from %q, "+
		"or leave out %s with --exclude-group", departed[0], s.From.Alias, host, host, flow.JoinTruncated(departed, 5))
}

// RefuseFlowForRecords keeps a failover from a cluster that nobody has prepared for the groups. model has the flows of the
// whole input.
func RefuseFlowForRecords(s *situation.Situation, model *flow.Model) error {
	id := s.Direction()
	isDeclared := s.IsDeclaredForRecords(id)
	// With two clusters, such settings also fit a standby whose offsets follow or a state file supplies.
	if !isDeclared && !(model.HasThirdCluster() && slices.ContainsFunc(model.FlowsBetween(id.Source, id.Target), situation.IsForRecords)) {
		return nil
	}
	why := "its checkpoints and its group offset sync are switched off"
	if isDeclared {
		why = "so declared under purpose"
	}
	var advice string
	for _, f := range nameset.Filter(model.FlowsFrom(id.Source), leadsToStandby) {
		standby := mm2.FlowID{Source: f.Source, Target: f.Target}
		command := s.RunCommand(&history.Wave{Name: s.Wave.Name}, "--flow", standby.FlagValue(), "--source-lost")
		advice += fmt.Sprintf("\nTo fail over to the standby %q:\n  %s", f.Target, command)
	}
	return cutover.Refusef("%s is for records only (%s); nothing was written.%s\nIf the groups must go to %q, declare `%[1]s: standby` "+
		"under purpose in .mm2doctor.yaml", id, why, advice, id.Target)
}

func leadsToStandby(f *flow.Flow) bool { return standing.Of(f).Role == standing.ToStandby }
