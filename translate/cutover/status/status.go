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
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Read reads the waves' files and, if q has a session, compares them with the clusters.
func Read(ctx context.Context, q request.Request) (*cutover.Status, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}

	retired, err := retiredClusters(q)
	if err != nil {
		return nil, err
	}
	pairs, err := readPairs(ctx, q, waves, retired)
	if err != nil {
		return nil, err
	}
	if pairs.Retired = retired; pairs.IsLive {
		err = addDeployment(ctx, q, pairs)
	}
	return pairs.Status, err
}

// pairStatus is the status of one or more pairs of clusters, with what else was found while they were read.
type pairStatus struct {
	*cutover.Status
	situation *situation.Situation // of the first pair
	unread    []string             // the aliases of the clusters that could not be read
}

// readPairs reads the pair that --flow or the last wave names. If there is none, or a cluster of it is retired, the flows name the pairs.
func readPairs(ctx context.Context, q request.Request, waves []*history.Wave, retired []history.Retirement) (*pairStatus, error) {
	if q.Session == nil || !q.Session.IsLive() {
		return readPair(ctx, q, waves)
	}
	named, model := q.Planning.Flow, q.Session.ConfiguredModel()
	if named == "" && len(waves) > 0 {
		named = waves[len(waves)-1].Flow
	}
	isRetired := hasRetiredEnd(mm2.ParseFlowID(planner.NormalizeFlowName(named)), retired)
	switch {
	case isRetired && len(model.Flows) == 0:
		q.Session = nil
		recorded, err := readPair(ctx, q, waves)
		if err == nil {
			recorded.HasEnded = true
		}
		return recorded, err
	case isRetired, named == "" && model.HasThirdCluster():
		return readAllPairs(ctx, q, model, waves)
	}
	return readPair(ctx, q, waves)
}

func readPair(ctx context.Context, q request.Request, waves []*history.Wave) (*pairStatus, error) {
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
		return &pairStatus{Status: status, situation: s}, nil
	}

	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	unread, err := compareWithClusters(reading, in, s, status)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	return &pairStatus{status, s, unread}, nil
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
