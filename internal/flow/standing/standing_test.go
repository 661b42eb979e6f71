package standing_test

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// situation is a healthy flow a->b, whose one group has stopped on a.
type situation struct {
	flows.Small
	ignoresHomes bool
}

func newSituation(t *testing.T) *situation {
	s := &situation{Small: flows.NewSmall(t, mm2.RecommendedRelease)}
	s.Group(0, func(g *snapshot.Group) {
		g.State, g.Members = snapshot.KnownFact(kafka.StateEmpty), snapshot.Fact[[]snapshot.Member]{}
	})
	return s
}

func (s *situation) group() string { return s.Clusters[0].Groups.OrZero()[0].ID }

func (s *situation) consumeOnTarget() *situation {
	s.Group(1, func(g *snapshot.Group) {
		g.State, g.ProtocolType = snapshot.KnownFact(kafka.StateStable), "consumer"
		g.Members = snapshot.KnownFact([]snapshot.Member{{ID: "m"}})
	})
	s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset, c.LeaderEpoch = 100, 0 })
	return s
}

func (s *situation) declareHome(alias string) *situation {
	s.Scope.Homes = snapshot.DeclaredHomes{{Pattern: "*", Matches: func(string) bool { return true }, Clusters: []string{alias}}}
	return s
}

func (s *situation) recordMove() *situation {
	s.Flows[0].Moves = &snapshot.RecordedMoves{OnTarget: []string{s.group()}}
	return s
}

func (s *situation) recordFailover() *situation {
	s.recordMove().Flows[0].Moves.FailedOver = []string{s.group()}
	return s
}

func (s *situation) loseCluster(index int) *situation {
	s.Clusters[index].ConnectionFailure = &snapshot.ConnectionFailure{Code: int(codes.ClusterUnreachable)}
	return s
}

func (s *situation) becomeReturnFlow() *situation {
	s.SyncOff()
	s.Flows[0].Moves = &snapshot.RecordedMoves{IsReturnFlow: true, Returned: []string{s.group()}}
	return s
}

func (s *situation) exclude() {
	f := &s.Flows[0]
	flows.EditFact(&f.FileConfig, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, "groups.exclude", s.group()) })
	f.RunningConfig = f.FileConfig
}

func (s *situation) flow() *flow.Flow {
	model := flow.NewModel(s.Snapshot)
	if s.ignoresHomes {
		model.IgnoreReason = func(finding.Slug, string, finding.Subject) string { return "accepted" }
	}
	standing.Prepare(model, standing.Scope{IsWholeDiagnosis: true})
	standing.Narrow(model)
	return model.Flows[0]
}

func TestMoveOfGroup(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*situation)
		want   standing.Move
	}{
		"it has stayed":                     {func(*situation) {}, standing.NotMoved},
		"it is only declared on the source": {func(s *situation) { s.declareHome("a") }, standing.NotMoved},
		"it consumes on the target":         {func(s *situation) { s.consumeOnTarget() }, standing.MoveInQuestion},
		"the question is ignored":           {func(s *situation) { s.consumeOnTarget().ignoresHomes = true }, standing.MoveInferred},
		"it is declared on the target":      {func(s *situation) { s.consumeOnTarget().declareHome("b") }, standing.MoveAccepted},
		"the history has its move":          {func(s *situation) { s.consumeOnTarget().recordMove() }, standing.MoveRecorded},
		"it is excluded":                    {func(s *situation) { s.consumeOnTarget().exclude() }, standing.AcceptedMoveFinished},
		"it is excluded after a recorded move": {
			func(s *situation) { s.consumeOnTarget().recordMove().exclude() }, standing.RecordedMoveFinished,
		},
		"it is excluded, and has stayed": {func(s *situation) { s.exclude() }, standing.NotMoved},
	} {
		s := newSituation(t)
		c.change(s)
		if got := standing.GroupOf(s.flow(), s.group()).Move; got != c.want {
			t.Errorf("%s: got move %d, want %d", name, got, c.want)
		}
	}
}

func TestPairOfFlow(t *testing.T) {
	type pair = standing.Pair
	for name, c := range map[string]struct {
		change func(*situation)
		want   pair
	}{
		"a plain flow":        {func(*situation) {}, pair{Return: tristate.No}},
		"a declared home":     {func(s *situation) { s.declareHome("a") }, pair{Return: tristate.No, Record: standing.SomeHomes}},
		"a planned move":      {func(s *situation) { s.recordMove() }, pair{Return: tristate.No, Record: standing.SomeHomes}},
		"a failover":          {func(s *situation) { s.recordFailover() }, pair{Return: tristate.No, Record: standing.FailedOver}},
		"the source is lost":  {func(s *situation) { s.loseCluster(0) }, pair{Return: tristate.No, Outage: standing.SourceLost}},
		"the standby is lost": {func(s *situation) { s.loseCluster(1) }, pair{Return: tristate.No}},
		"both are lost":       {func(s *situation) { s.loseCluster(0).loseCluster(1) }, pair{Return: tristate.No}},
		"a return flow to a lost cluster": {
			func(s *situation) { s.becomeReturnFlow().loseCluster(1) },
			pair{Return: tristate.Yes, Outage: standing.OppositeSourceLost, Record: standing.SomeHomes},
		},
	} {
		s := newSituation(t)
		c.change(s)
		if got := standing.PairOf(s.flow()); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestRoleOfFlow(t *testing.T) {
	forRecords := func(s *situation) { s.Scope.Purposes = mm2.DeclaredPurposes{"a->b": mm2.RecordsOnly} }
	for name, c := range map[string]struct {
		change func(*situation)
		role   standing.Role
		judged standing.Judged
	}{
		"a plain flow":         {func(*situation) {}, standing.ToStandby, standing.ByOffsets},
		"declared for records": {forRecords, standing.ForRecords, standing.ByRecordsAlone},
		"the same, with --group": {
			func(s *situation) { forRecords(s); s.Scope.Groups = []string{s.group()} }, standing.ForRecords, standing.ByOffsets,
		},
		"a return flow": {func(s *situation) { s.becomeReturnFlow() }, standing.ForFailback, standing.AsReturnFlow},
	} {
		s := newSituation(t)
		c.change(s)
		if got := standing.Of(s.flow()); got.Role != c.role || got.Judged != c.judged {
			t.Errorf("%s: got role %d, judged %d; want %d, %d", name, got.Role, got.Judged, c.role, c.judged)
		}
	}
}

func TestProgressInPartition(t *testing.T) {
	leaveUndatedCommit := func(s *situation) {
		s.Group(1, func(g *snapshot.Group) { g.ProtocolType = "consumer" })
		s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset, c.LeaderEpoch, c.Time = 100, 0, 0 })
	}
	for name, c := range map[string]struct {
		change func(*situation)
		want   standing.Progress
	}{
		"it has stayed":                     {func(*situation) {}, standing.Stayed},
		"it consumes on the target":         {func(s *situation) { s.consumeOnTarget() }, standing.Moved},
		"it does so in a drill":             {func(s *situation) { s.consumeOnTarget().declareHome("a") }, standing.Stayed},
		"it has done so at an unknown time": {leaveUndatedCommit, standing.MayHaveMoved},
	} {
		s := newSituation(t)
		c.change(s)
		if got := standing.RowOf(s.flow().GroupPartitions[0]).Progress; got != c.want {
			t.Errorf("%s: got progress %d, want %d", name, got, c.want)
		}
	}
}

// With the default interval of 60 s, a checkpoint may take two rounds and a margin.
func TestDeadlineAtItsLimit(t *testing.T) {
	f := newSituation(t).flow()
	deadline, now := standing.DeadlinesOf(f).Checkpoint, f.Model.SnapshotStartMs
	limit := deadline.Ms()
	got := []bool{deadline.FitsIn(limit - 1), deadline.FitsIn(limit), deadline.IsExceededBy(limit), deadline.IsExceededBy(limit + 1),
		deadline.Covers(now - limit), deadline.Covers(now - limit - 1)}
	if want := []bool{false, true, false, true, true, false}; limit != 125_000 || !slices.Equal(got, want) {
		t.Errorf("got %d ms and %v, want 125000 and %v", limit, got, want)
	}
}
