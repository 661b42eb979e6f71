package status

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// commitPause is the time between two reads of the groups' offsets. It is a little longer than the default of
// auto.commit.interval.ms, so that a consumer that runs without group membership commits in between.
const commitPause = 6 * time.Second

// compareWithClusters completes a status that was built from the history, the stored record of the moves. It adds the
// groups that are in no wave (a set of groups that move together), corrects each group's state by what the clusters
// show, and lists what is left to do. It returns the unreachable clusters, whose errors are in status.ReadErrors.
func compareWithClusters(ctx context.Context, in *read.Reader, s *situation.Situation, status *cutover.Status) (unread []string, _ error) {
	errs, err := in.ConnectToReachable(ctx, s)
	if err != nil {
		return nil, err
	}
	in.Pair(ctx, s)
	addGroupsInNoWave(s, status, in.ListGroups(ctx, s, errs))

	groups := map[string]*history.GroupStatus{} // the directory may also have waves between other clusters
	for i, g := range status.Groups {
		if g.Flow == s.History.Home.String() {
			groups[g.Group] = &status.Groups[i]
		}
	}
	lookForLateCommits(ctx, in, s)
	seen := sighting.NewPair(s, s.Flows)
	maps.Copy(errs, in.LookAtClusters(ctx, s, seen, slices.Sorted(maps.Keys(groups)), commitPause))
	for _, g := range groups {
		correctStatus(s, g, seen)
	}
	dropDeparted(s, status)
	dropEarlierHops(status, s.History.Home)

	unread = slices.Sorted(maps.Keys(errs))
	for _, alias := range unread {
		status.ReadErrors = append(status.ReadErrors, secret.MaskLogins(errs[alias].Error()))
	}
	for _, err := range s.History.PlanErrors() {
		status.ReadErrors = append(status.ReadErrors, err.Error())
	}
	addLoops(ctx, in, s, status)

	state := in.PairState(ctx, s, status.Groups, status.HasLoop(), seen)
	remaining := s.History.RemainingTasks(state)
	status.Tasks = append(status.Tasks, advice.Tasks(s, remaining, s.Flows)...)
	addWayBack(ctx, in, s, status, state, remaining)
	addRequiredTasks(status, advice.ThirdClusterTasks(s, history.CurrentMoves(in.Store, s.Waves), in.Deployment(s), in.DescribedFlow))
	status.Notes = slices.Concat(status.Notes, progressNotes(s.History), resumingFlowNotesOfHistory(s, seen, status.WayBack))
	addDrillTasks(ctx, in, s, status)
	return unread, nil
}

// addRequiredTasks keeps the optional tasks last.
func addRequiredTasks(status *cutover.Status, tasks []cutover.Task) {
	at := slices.IndexFunc(status.Tasks, func(t cutover.Task) bool { return t.Kind.IsOptional() })
	if at < 0 {
		at = len(status.Tasks)
	}
	status.Tasks = slices.Insert(status.Tasks, at, tasks...)
}
