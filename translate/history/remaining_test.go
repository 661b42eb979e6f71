package history

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// scenario is a history of clusters a and b, and what was read from them. Topics keep their names.
type scenario struct {
	t     *testing.T
	waves []*Wave
	pair  PairState
	// state and problem, if set, replace what the history says of each group.
	state   GroupState
	problem GroupProblem
}

// newScenario begins with both clusters readable, no flow, and a finished move of billing from a to b.
func newScenario(t *testing.T) *scenario {
	s := &scenario{t: t, pair: PairState{Clusters: map[string]ClusterState{}, Flows: FlowsBySource{}}}
	s.setLogEnd("a", 10)
	s.setLogEnd("b", 10)
	s.addMove("a", "b")
	return s
}

func (s *scenario) setLogEnd(alias string, end int64) {
	ends := map[string][]int64{"orders": {end}}
	s.pair.Clusters[alias] = ClusterState{IsConnected: true, IsRead: true, Topics: words("orders"), LogEnds: ends}
}

func (s *scenario) addMove(from, to string) {
	number := len(s.waves) + 1
	at := time.Unix(int64(number), 0)
	m := &Move{
		From:   plan.Cluster{Alias: from},
		To:     plan.Cluster{Alias: to},
		Times:  Times{Checked: at, Written: at, Finished: at},
		Groups: []GroupMove{{ID: "billing", Topics: words("orders")}},
		Topics: []TopicMove{{Topic: "orders", TargetTopic: "orders", SourceEnds: []int64{10}}},
	}
	s.waves = append(s.waves, &Wave{Name: fmt.Sprint("w", number), Flow: "a->b", Moves: []*Move{m}})
}

func (s *scenario) firstMove() *Move { return s.waves[0].Moves[0] }

func (s *scenario) remainingTasks() []Task {
	h := New(Store{}, s.waves, mm2.ParseFlowID("a->b"))
	for _, g := range h.RecordedStatus() {
		g.State, g.Problem = cmp.Or(s.state, g.State), s.problem
		s.pair.Groups = append(s.pair.Groups, g)
	}
	return h.RemainingTasks(s.pair)
}

type change func(*scenario)

func scenarioWith(t *testing.T, changes []change) *scenario {
	s := newScenario(t)
	for _, change := range changes {
		change(s)
	}
	return s
}

func unwritten(s *scenario)      { s.firstMove().Times = Times{} }
func unfinished(s *scenario)     { s.firstMove().Times.Finished = time.Time{} }
func failover(s *scenario)       { s.firstMove().From.Lost = true }
func failback(s *scenario)       { s.addMove("b", "a") }
func twoWay(s *scenario)         { s.pair.IsTwoWay = true }
func loop(s *scenario)           { s.pair.HasLoop = true }
func sourceDown(s *scenario)     { s.pair.Clusters["a"] = ClusterState{} }
func targetDown(s *scenario)     { s.pair.Clusters["b"] = ClusterState{} }
func sourceGrown(s *scenario)    { s.setLogEnd("a", 11) }
func activeOnBoth(s *scenario)   { s.state = ActiveOnBoth }
func wrongCluster(s *scenario)   { s.state = WrongCluster }
func offsetsChanged(s *scenario) { s.problem = OffsetsChanged }
func commitLate(s *scenario)     { s.problem = CommittedOnBoth }

func rolledBack(s *scenario) {
	s.firstMove().AddIncident(RolledBackOffsets, time.Time{}, words("billing"), "")
}

func consumersOnly(s *scenario) {
	s.firstMove().IsConsumersOnly = true
	s.firstMove().Topics[0].Producers = ProducersStay
}

func idleOnTarget(s *scenario) {
	s.pair.Clusters["b"] = ClusterState{IsConnected: true, IsRead: true, IdleGroups: words("billing")}
}

func logEndsUnread(s *scenario) {
	s.pair.Clusters["a"] = ClusterState{IsConnected: true, IsRead: true, Topics: words("orders")}
}

// withFlow adds a flow on Kafka Connect that syncs group offsets. Its connectors have been in this state for long.
func withFlow(name, state, excludedGroups string) change {
	return func(s *scenario) {
		properties := fmt.Sprintf(`
clusters = a, b
a.bootstrap.servers = a:9092
b.bootstrap.servers = b:9092
replication.policy.class = %[1]s
%[2]s.enabled = true
%[2]s.sync.group.offsets.enabled = true
%[2]s.groups.exclude = %[3]s
`, mm2.IdentityPolicyClass, name, excludedGroups)
		setup, err := conf.ParseMM2Properties("mm2.properties", []byte(properties), mm2.Version{})
		must(s.t, err)
		configured, _ := setup.Flow(name)

		snap := flows.JustStarted(s.t, 60*flows.Minute)
		f := collect.FlowFromConfig(configured, "mm2.properties")
		f.Mode, f.RunningConfig, f.Tasks = mm2.ModeConnect, f.FileConfig, snap.Flows[0].Tasks
		for i := range f.Tasks.OrZero() {
			f.Tasks.OrZero()[i].State = snapshot.ConnectorState(state)
		}
		snap.Flows[0] = f
		s.pair.Flows[f.Source] = flow.NewModel(snap).Flows[0]
	}
}

var (
	syncing          = withFlow("a->b", "RUNNING", "other")
	excluding        = withFlow("a->b", "RUNNING", "billing")
	excludingAll     = withFlow("a->b", "RUNNING", ".*")
	stopped          = withFlow("a->b", "STOPPED", "other")
	stoppedExcluding = withFlow("a->b", "STOPPED", "billing")
	failed           = withFlow("a->b", "FAILED", "billing")
	returnFlow       = withFlow("b->a", "RUNNING", "billing")
)

func TestWhichTasksRemain(t *testing.T) {
	const optional = "keep-standby switch-off move-back"
	for name, c := range map[string]struct {
		changes []change
		want    string
	}{
		"not written":       {[]change{unwritten, syncing}, "continue-move"},
		"not resumed":       {[]change{unfinished}, "start-consumers keep-standby move-back"},
		"still synced":      {[]change{syncing}, "exclude-groups " + optional},
		"sync stopped":      {[]change{stopped}, "exclude-before-resume " + optional},
		"excluded":          {[]change{excluding}, optional},
		"unused flow fails": {[]change{failed}, "mind-old-task " + optional},
		"rolled back":       {[]change{rolledBack, syncing}, ""},
		"loop":              {[]change{syncing, loop}, "exclude-groups"},

		"active on both":  {[]change{activeOnBoth}, "stop-second-copy"},
		"wrong cluster":   {[]change{wrongCluster}, "move-again"},
		"offsets changed": {[]change{unfinished, offsetsChanged}, "set-offsets"},
		"late commits":    {[]change{commitLate}, "record-commits"},

		"producers left":  {[]change{consumersOnly, excluding}, "move-producers move-back"},
		"supply stopped":  {[]change{consumersOnly, stoppedExcluding}, "resume-flow move-producers move-back"},
		"exclusion first": {[]change{consumersOnly, stopped}, "exclude-groups move-producers move-back"},
		"supply fails":    {[]change{consumersOnly, failed}, "repair-flow move-producers mind-old-task move-back"},
		"two-way":         {[]change{consumersOnly, twoWay, returnFlow}, "include-groups move-back"},

		"source down":    {[]change{sourceDown}, "fail-over"},
		"target down":    {[]change{targetDown, syncing}, "fail-over"},
		"both down":      {[]change{sourceDown, targetDown}, ""},
		"failed over":    {[]change{failover, sourceDown, syncing}, "stop-flow"},
		"flow stopped":   {[]change{failover, sourceDown, stopped}, ""},
		"group idle":     {[]change{failover, sourceDown, idleOnTarget}, "start-others"},
		"source returns": {[]change{failover}, "keep-standby export-lost switch-off move-back"},

		"failed back":     {[]change{failback, excluding, returnFlow}, "include-groups remove-return-flow"},
		"standby stopped": {[]change{failback, stopped}, "resume-flow"},
		"wider exclusion": {[]change{failback, excludingAll}, ""},
	} {
		var got []string
		for _, task := range scenarioWith(t, c.changes).remainingTasks() {
			got = append(got, string(task.Kind))
		}
		if !slices.Equal(got, words(c.want)) {
			t.Errorf("%s: got %v, want [%s]", name, got, c.want)
		}
	}
}

func TestValuesOfTasks(t *testing.T) {
	billing, orders := words("billing"), words("orders")
	for name, c := range map[string]struct {
		changes []change
		want    Task
	}{
		"unused source": {nil, Task{Kind: TaskSwitchOff, From: "a", To: "b"}},
		"grown source":  {[]change{sourceGrown}, Task{Kind: TaskSwitchOff, From: "a", To: "b", Topics: orders}},
		"unread source": {[]change{logEndsUnread}, Task{Kind: TaskSwitchOff, From: "a", To: "b", Topics: orders}},
		"unfinished failover": {[]change{failover, unfinished}, Task{
			Kind: TaskStartConsumers, From: "a", To: "b", Wave: "w1", Groups: billing,
			Forward: &NextMove{To: "b", Wave: "w1", IsFailover: true},
			Back:    &NextMove{To: "a", Wave: "w1"},
		}},
		"consuming on the source": {[]change{wrongCluster}, Task{
			Kind: TaskMoveAgain, From: "a", To: "b", Wave: "w1", Groups: billing,
			Forward: &NextMove{To: "b", Wave: "w1"},
			Back:    &NextMove{To: "a", Groups: billing, KeepsOffsets: true},
		}},
		"started after a rollback": {[]change{rolledBack, wrongCluster}, Task{
			Kind: TaskContinueMove, From: "a", To: "b", Wave: "w1", Groups: billing,
			Forward: &NextMove{To: "b", Wave: "w1"},
		}},
		"target down": {[]change{targetDown}, Task{
			Kind: TaskFailOver, From: "b", To: "a", Groups: billing,
			Forward: &NextMove{To: "a", IsFailover: true},
		}},
		"producers left": {[]change{consumersOnly}, Task{
			Kind: TaskMoveProducers, From: "a", To: "b", Groups: billing, Topics: orders,
			Forward: &NextMove{To: "b", Topics: orders},
		}},
		"way back on a two-way pair": {[]change{consumersOnly, twoWay}, Task{
			Kind: TaskMoveBack, From: "b", To: "a", Groups: billing,
			Forward: &NextMove{To: "a", Groups: billing, IsConsumersOnly: true},
		}},
		"source returns": {[]change{failover, syncing}, Task{
			Kind: TaskExcludeGroups, From: "a", To: "b", Groups: billing,
			OldTaskSeconds: 125, ReplicatesLostRecords: true,
		}},
	} {
		tasks := scenarioWith(t, c.changes).remainingTasks()
		if !slices.ContainsFunc(tasks, func(got Task) bool { return reflect.DeepEqual(got, c.want) }) {
			t.Errorf("%s: %+v is not among %+v", name, c.want, tasks)
		}
	}
}

func TestLogEndsAreNeededOnlyOfAClusterThatCanGo(t *testing.T) {
	for name, c := range map[string]struct {
		changes []change
		want    map[string][]string
	}{
		"moved":          {nil, map[string][]string{"a": {"orders"}}},
		"failed back":    {[]change{failback, returnFlow}, map[string][]string{"b": {"orders"}}},
		"producers left": {[]change{consumersOnly}, nil},
		"source down":    {[]change{sourceDown}, nil},
	} {
		s := scenarioWith(t, c.changes)
		h := New(Store{}, s.waves, mm2.ParseFlowID("a->b"))
		s.pair.Groups = h.RecordedStatus()
		if got := h.TopicsToMeasure(s.pair); !maps.EqualFunc(got, c.want, slices.Equal) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
