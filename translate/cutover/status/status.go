package status

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Read reads the waves' files and, if q has a session, compares them with the clusters.
func Read(ctx context.Context, q request.Request) (*cutover.Status, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}

	if len(waves) == 0 && q.Session != nil && q.Planning.Flow == "" && q.Session.IsLive() {
		if model := q.Session.ConfiguredModel(); model.HasThirdCluster() {
			return readAllPairs(ctx, q, model)
		}
	}
	return readPair(ctx, q, waves)
}

func readPair(ctx context.Context, q request.Request, waves []*history.Wave) (*cutover.Status, error) {
	status := &cutover.Status{
		SchemaVersion: cutover.SchemaVersion,
		Tool:          q.Planning.Tool,
		Command:       "cutover status",
		Groups:        []history.GroupStatus{},
		Tasks:         []cutover.Task{},
		IsLive:        q.Session != nil,
		Dir:           q.Store.Dir,
		Waves:         len(waves),
	}
	in := read.New(&q)
	s, live, err := in.SituationOfStatus(ctx, &q, waves)
	if err != nil {
		return nil, err
	}
	addRecordedGroups(status, q.Store, waves, live)

	if !in.IsLive() {
		status.Tasks = append(status.Tasks, advice.Tasks(s, s.History.UnfinishedMoveTasks(status.Groups), nil)...)
		addDrillTasks(ctx, in, s, status)
		return status, nil
	}

	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	if err := cmp.Or(compareWithClusters(reading, in, s, status), ctx.Err()); err != nil {
		return nil, err
	}
	return status, nil
}

// addRecordedGroups adds the recorded status of the groups of all waves, one pair of clusters after the other. live is
// the flow whose clusters are compared.
func addRecordedGroups(status *cutover.Status, store history.Store, waves []*history.Wave, live mm2.FlowID) {
	for _, h := range history.OfEachPair(store, waves, live) {
		status.Groups = append(status.Groups, h.RecordedStatus()...)
	}
	status.Groups = withoutPastMoves(status.Groups, live)
}

// withoutPastMoves leaves out what a group's later move to a third cluster has outdated, unless it is of the pair that is asked about.
func withoutPastMoves(groups []history.GroupStatus, live mm2.FlowID) []history.GroupStatus {
	type stay struct{ group, cluster string }
	leftAt := map[stay]time.Time{}
	for _, g := range groups {
		if id := mm2.ParseFlowID(g.Flow); g.Cluster == id.Target {
			leftAt[stay{g.Group, id.Source}] = g.Since
		}
	}
	return slices.DeleteFunc(groups, func(g history.GroupStatus) bool {
		id := mm2.ParseFlowID(g.Flow)
		return id != live && id != live.Reversed() && leftAt[stay{g.Group, g.Cluster}].After(g.Since)
	})
}
