package cutover

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

var (
	pending = history.Times{Checked: time.Unix(1000, 0)}
	written = history.Times{Checked: pending.Checked, Written: time.Unix(1001, 0)}
)

// waveOf returns a wave with one move of one group from a to b.
func waveOf(name string, times history.Times, group string) *history.Wave {
	m := &history.Move{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}, Times: times, Groups: []history.GroupMove{{ID: group}}}
	return &history.Wave{
		Command:   "cutover",
		Name:      name,
		Flow:      "a->b",
		Selection: history.Selection{Groups: words(group)},
		Moves:     []*history.Move{m},
	}
}

// runnerOf returns a runner of w from a to b that has no connections.
func runnerOf(w *history.Wave, others ...*history.Wave) *runner {
	run := &Run{Name: w.Name}
	run.Now, run.RunCommand = func() time.Time { return written.Written }, func(*history.Wave, ...string) string { return "" }
	r := &route{Request: &run.Request, wave: w, fromInfo: plan.Cluster{Alias: "a"}, toInfo: plan.Cluster{Alias: "b"}}
	r.history = history.New(history.Store{}, append(others, w), r.direction())
	return &runner{Request: r.Request, Run: run, route: r}
}

func isRefusal(err error) bool { return problem.KindOf(err) == problem.WriteRefused }

func TestRunMustAgreeWithItsWave(t *testing.T) {
	for name, c := range map[string]struct {
		times                history.Times
		wave, groups         string
		isReverse, isRefused bool
	}{
		"same groups":              {written, "w", "billing", false, false},
		"no selection":             {written, "w", "", false, false},
		"other groups, written":    {written, "w", "audit", false, true},
		"other groups, pending":    {pending, "w", "audit", false, true},
		"other groups, given up":   {history.Times{GivenUp: pending.Checked}, "w", "audit", false, false},
		"name in another case":     {written, "W", "billing", false, true},
		"failback after a move":    {written, "back", "", true, false},
		"failback before any move": {pending, "back", "", true, true},
	} {
		run := Run{Name: c.wave}
		run.Selection.Groups, run.Planning.Reverse = words(c.groups), c.isReverse
		if _, err := run.findWave([]*history.Wave{waveOf("w", c.times, "billing")}); isRefusal(err) != c.isRefused {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWaveTakesOnlyFreeGroupsOnItsSource(t *testing.T) {
	for name, c := range map[string]struct {
		named             string
		isLost, isReverse bool
		want              string // empty if refused
	}{
		"all":                     {want: "free"},
		"moved already":           {named: "free moved"},
		"in another wave":         {named: "free moving"},
		"failover":                {isLost: true, want: "free moving"},
		"failover, moved already": {named: "free moved", isLost: true, want: "free"},
		"failback":                {isReverse: true, want: "moved"},
		"failback, never moved":   {named: "free", isReverse: true},
	} {
		w := &history.Wave{Name: "w", Selection: history.Selection{Groups: words(c.named)}}
		r := runnerOf(w, waveOf("first", written, "moved"), waveOf("second", pending, "moving"))
		if r.Planning.SourceLost, r.Planning.Reverse = c.isLost, c.isReverse; c.isReverse {
			r.fromInfo, r.toInfo = r.toInfo, r.fromInfo
		}
		set, err := r.selectSet(&sourceView{topicsOf: map[string][]string{"free": {}, "moved": {}, "moving": {}}})
		if !slices.Equal(set.Groups, words(c.want)) || isRefusal(err) != (c.want == "") {
			t.Errorf("%s: %v, %v", name, set.Groups, err)
		}
	}
}

func TestMoveYieldsToAWaveThatTookItsGroupDuringTheCheck(t *testing.T) {
	r := runnerOf(waveOf("w", pending, "billing"))
	r.Store.Dir, r.Session, r.Planning.Ledgers = t.TempDir(), &session.Session{}, &fetch.Ledgers{}
	must(t, r.Store.Save(waveOf("faster", pending, "billing")))
	err := r.storeNewMove(t.Context(), r.wave.LastMove(), &checkResult{plan: &plan.Plan{}})
	if !isRefusal(err) || !r.wave.LastMove().IsGivenUp() {
		t.Error(err)
	}
}

func TestInterruptedMoveIsCheckedAgainAfterAChange(t *testing.T) {
	for name, change := range map[string]func(*runner){
		"unchanged":      func(*runner) {},
		"old check":      func(r *runner) { r.move.Times.Checked = r.Now().Add(-61 * time.Minute) },
		"source lost":    (*runner).forgetSource,
		"fewer groups":   func(r *runner) { r.ownGroups = nil },
		"new selection":  func(r *runner) { r.hasNewSelection = true },
		"producers stay": func(r *runner) { r.wave.IsConsumersOnly = true },
	} {
		r := runnerOf(waveOf("w", pending, "billing"))
		r.move, r.ownGroups = r.wave.LastMove(), words("billing")
		if change(r); r.needsCheck() == (name == "unchanged") {
			t.Error(name)
		}
	}
}

func TestInterruptedMoveLosesTheGroupsOfALaterFailover(t *testing.T) {
	r := runnerOf(waveOf("w", pending, "billing"), waveOf("failover", written, "billing"))
	r.move = r.wave.LastMove()
	if _, err := r.findNextMove(t.Context()); err != nil || len(r.ownGroups) > 0 || r.history.IsUnderWay(r.move) {
		t.Error(r.ownGroups, err)
	}
}

func TestFinalPlanIsChecked(t *testing.T) {
	finds := func(f finding.Finding) func(*plan.Plan) {
		return func(p *plan.Plan) {
			row := &p.Groups[0].Rows[0]
			p.Findings, row.Missing, row.Action, row.TargetOffset = []finding.Finding{f}, 1, plan.ActionAlreadyCorrect, new(int64(0))
		}
	}
	for name, c := range map[string]struct {
		change           func(*plan.Plan)
		id               string
		want, ifAccepted error
	}{
		"sound":               {func(*plan.Plan) {}, "", nil, nil},
		"unknown lag":         {func(p *plan.Plan) { p.LogEnds[0].IsKnown = false }, UnknownReplication, ErrUnknown, nil},
		"expired offset":      {func(p *plan.Plan) { p.Groups = nil }, LostOffsets, ErrNotReady, nil},
		"missing records":     {finds(finding.Finding{Slug: slugs.RecordsMissing}), MissingRecords, ErrNotReady, nil},
		"target-only records": {finds(finding.Finding{Slug: slugs.ForeignRecords}), MissingRecords, ErrNotReady, nil},
		"rewind": {
			finds(finding.Finding{Code: codes.PlanWouldRewind, Severity: finding.Error}),
			"MM2D-704",
			ErrNotReady,
			ErrNotReady,
		},
		"active group": {
			finds(finding.Finding{Code: codes.RefusedActiveGroup, Severity: finding.Error}),
			"MM2D-701",
			ErrNotReady,
			ErrNotReady,
		},
	} {
		r := runnerOf(waveOf("w", pending, "billing"))
		r.move, r.from, r.Store.Dir, r.Report = r.wave.LastMove(), &cluster{}, t.TempDir(), func(Event) {}
		saved := &statefile.State{Flow: "a->b", Positions: []statefile.Entry{{Group: "billing", Topic: "orders", TargetTopic: "a.orders"}}}
		must(t, r.Store.SaveState(r.wave, saved))
		p := &plan.Plan{
			Groups:  []plan.Group{{Group: "billing", Rows: []plan.Row{{Topic: "orders", SourceOrigin: plan.FromCommit}}}},
			LogEnds: []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, IsKnown: true}},
		}
		c.change(p)
		for _, want := range []error{c.want, c.ifAccepted} {
			err := r.checkFinalPlan(t.Context(), p, &observation{from: clusterActivity{ends: map[string][]int64{"orders": {7}}}})
			if err != want {
				t.Errorf("%s, accepting %v: got %v, want %v", name, r.Accept, err, want)
			}
			r.Accept = words(c.id)
		}
	}
}

func TestWarningsThatStopAMove(t *testing.T) {
	if obstacles, _ := planObstacles(&plan.Plan{Findings: []finding.Finding{{Code: codes.WillBeOverwritten}}}); len(obstacles) != 1 {
		t.Error("MirrorMaker 2 may overwrite the offsets")
	}
	for _, f := range []finding.Finding{
		{Stage: finding.StageReplication},
		{Stage: finding.StageNone, Severity: finding.Error},
		{Stage: finding.StageNone, Code: codes.GroupFilteredOut},
		{Stage: finding.StageNone, Code: codes.TargetKeepsLess},
	} {
		f.Severity = max(f.Severity, finding.Warning)
		if obstacles, _ := diagnosisObstacles(&finding.Report{Findings: []finding.Finding{f}}, true); len(obstacles) != 1 {
			t.Errorf("%+v", f)
		}
	}
}

func TestWarningStopsAMoveIfItCausesOneAboutRecords(t *testing.T) {
	for effect, want := range map[finding.Code]int{120: 1, 301: 0} {
		f := finding.Finding{Code: codes.ConfigNotInForce, Stage: finding.StageNone, Severity: finding.Warning}
		f.Consequences = []finding.RelatedFinding{{Code: effect.String(), Slug: finding.LookupCode(effect).Slug, Severity: finding.Warning}}
		if obstacles, _ := diagnosisObstacles(&finding.Report{Findings: []finding.Finding{f}}, true); len(obstacles) != want {
			t.Errorf("as the cause of %s: %d obstacles, want %d", effect, len(obstacles), want)
		}
	}
}

func TestOpenTransactionIsObserved(t *testing.T) {
	k, c := startCluster(t)
	producer, err := kgo.NewClient(kgo.SeedBrokers(k.ListenAddrs()...), kgo.TransactionalID("billing"))
	must(t, err)
	defer producer.Close()
	must(t, producer.BeginTransaction())
	must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
	if _, open, err := c.logEnds(t.Context(), words("enriched orders")); err != nil || !slices.Equal(open, words("orders")) {
		t.Error(open, err)
	}
}

// The runner has no session, so an attempt to write would panic.
func TestLoweredOffsetIsNotAlwaysWrittenAgain(t *testing.T) {
	for name, change := range map[string]func(*runner, *apply.PartitionVerification){
		"an earlier run had the consent": func(r *runner, _ *apply.PartitionVerification) { r.isWriter = false },
		"tried before":                   func(r *runner, _ *apply.PartitionVerification) { r.rewritten = words("billing") },
		"the group has resumed":          func(r *runner, _ *apply.PartitionVerification) { r.markResumed(&r.move.Groups[0]) },
		"by another client": func(_ *runner, partition *apply.PartitionVerification) {
			partition.Verdict = apply.VerdictChangedByOtherClient
		},
		"raised": func(_ *runner, partition *apply.PartitionVerification) { partition.Found.Offset = 9 },
	} {
		r := runnerOf(waveOf("w", written, "billing"))
		r.move, r.isWriter = r.wave.LastMove(), true
		partition := apply.PartitionVerification{
			Verdict: apply.VerdictOverwrittenByMM2,
			Planned: &plan.CommittedOffset{Offset: 5},
			Found:   &plan.CommittedOffset{},
		}
		change(r, &partition)
		v := &apply.Verification{Groups: []apply.GroupVerification{{
			Group:      "billing",
			Partitions: []apply.PartitionVerification{partition},
		}}}
		if r.rewriteLowered(t.Context(), &plan.Plan{}, verification{Verification: v}, nil) {
			t.Error(name)
		}
	}
}
