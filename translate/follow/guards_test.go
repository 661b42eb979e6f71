package follow

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// round is a follower without connections. An earlier round translated its group's offset 100 exactly to 90, and this
// round does so again. The group is at 50 on the target.
type round struct {
	*Follower
	now     time.Time
	g       *group
	earlier *translation
	planned plan.Group
	row     *plan.Row
	request planner.TranslationRequest
	result  planner.TranslationResult
}

func newRound() *round {
	with := func(topic, id string) *cluster {
		c := newCluster(nil, &snapshot.Snapshot{}, "")
		c.base.ID, c.topics[topic], c.leaders = snapshot.KnownFact(id), snapshot.Topic{Name: topic, ID: id}, map[kafka.TopicPartition]leader{}
		return c
	}
	entry := statefile.Entry{Topic: "orders", TargetTopic: "a.orders", TopicID: "a", TargetTopicID: "b", Offset: 100, Target: 90, Verdict: exactness.Exact}
	entry.IsCertified = true
	g := &group{id: "billing", targetID: "billing", translations: []translation{{Entry: entry, isCurrent: true}}}
	r := &round{now: time.Unix(1e9, 0), g: g, earlier: &g.translations[0]}
	r.Follower = &Follower{source: with("orders", "a"), target: with("a.orders", "b"), groups: map[string]*group{g.id: g}, sourceTopics: map[string]string{}}
	r.planned.Rows = []plan.Row{{
		Topic: "orders", TargetTopic: "a.orders", Action: plan.ActionCommit, Verdict: exactness.Exact, TargetLogEnd: 300,
		SourceCommit: &plan.CommittedOffset{Offset: 100}, CurrentCommit: &plan.CommittedOffset{Offset: 50},
		TargetOffset: new(int64(90)), Bound: &[2]int64{90, 90},
	}}
	r.row, r.request = &r.planned.Rows[0], planner.TranslationRequest{Group: g.id, Offset: 100, PartitionPair: &planner.PartitionPair{}}
	r.request.From.TopicPartition, r.request.To.TopicPartition = r.earlier.from(), r.earlier.to()
	r.result = planner.TranslationResult{Target: &search.Bounds{End: 300, LastStable: 300}, RecordMatch: r.earlier.asSearchTranslation()}
	return r
}

func (r *round) writes() bool {
	r.evaluate(r.g, &r.planned, lookupResults{[]planner.TranslationRequest{r.request}, []planner.TranslationResult{r.result}}, r.now)
	return len(r.planned.Rows) > 0
}

func (r *round) setCheckpoint(offset int64) {
	r.g.checkpoints = map[kafka.TopicPartition]int64{r.earlier.to(): offset}
}

func (r *round) addForeignCommit() {
	r.g.foreign = map[kafka.TopicPartition]foreignCommit{r.earlier.to(): {offset: r.row.CurrentCommit.Offset}}
}

func (r *round) makeInexact() { r.row.Verdict, r.row.Bound[1] = "", 200 }

type changes map[string]func(*round)

// eachPrevents checks that something happens in an unchanged round, and after none of the changes.
func (cs changes) eachPrevents(t *testing.T, happens func(*round) bool) {
	t.Helper()
	if !happens(newRound()) {
		t.Fatal("it does not happen in an unchanged round")
	}
	for name, change := range cs {
		r := newRound()
		if change(r); happens(r) {
			t.Errorf("%s does not prevent it", name)
		}
	}
}

func offsetIn(topic string, offset int64, epoch int32) []wire.CommittedOffset {
	return []wire.CommittedOffset{{Topic: topic, Offset: offset, Epoch: epoch}}
}

var blockers = changes{
	"a share group":          func(r *round) { r.g.kind = kafka.TypeShare },
	"members on the target":  func(r *round) { r.planned.RefusalCode = codes.RefusedActiveGroup },
	"a refused group":        func(r *round) { r.planned.Action = plan.ActionRefused },
	"a refused partition":    func(r *round) { r.row.Action = plan.ActionRefused },
	"a standalone consumer":  func(r *round) { r.g.consumedAt = r.now.Add(-time.Second) },
	"a failover":             func(r *round) { r.g.hasFailedOver, r.g.target = true, offsetIn("a.orders", 50, 0) },
	"a higher target offset": func(r *round) { r.row.CurrentCommit.Offset = 91 },
}

func TestWhatPreventsAnAdvance(t *testing.T) {
	blockers.eachPrevents(t, (*round).writes)
	changes{
		"a home on the target":    func(r *round) { r.g.residence.Target = standing.OnlyHome },
		"an unread target log":    func(r *round) { r.result.Target = nil },
		"a failed read":           func(r *round) { r.result.Failure = &planner.ReadFailure{} },
		"an unexplained commit":   (*round).addForeignCommit,
		"no translation":          func(r *round) { r.result.RecordMatch = nil },
		"a checkpoint that skips": func(r *round) { r.setCheckpoint(91) },
		"an unproved checkpoint":  func(r *round) { r.setCheckpoint(91); r.makeInexact() },
	}.eachPrevents(t, (*round).writes)
}

func TestLossKeepsTheReasonOfARefusal(t *testing.T) {
	got := GroupStatus{State: StateRefused, Reason: "held", Fix: "raise it"}.withLoss(GroupStatus{State: StateRecordsMissing, Reason: "lost", Fix: "wait"})
	if want := (GroupStatus{State: StateRecordsMissing, Reason: "lost. Also: held", Fix: "wait. Also: raise it"}); got != want {
		t.Errorf("got %+v", got)
	}
}

func TestWhatPreventsWritingTheLogStart(t *testing.T) {
	blockers.eachPrevents(t, func(r *round) bool {
		r.g.onSource.subscriptions = []string{"orders"}
		r.evaluateLogStarts(r.g, &r.planned, r.now)
		return len(r.planned.Rows) > 0
	})
}

func TestWhatPreventsAnAllowedRewind(t *testing.T) {
	changes{
		"use on the target":           func(r *round) { r.g.usedOnTarget = true },
		"an unexplained commit":       (*round).addForeignCommit,
		"a recent start":              func(r *round) { r.g.firstSeen = r.now.Add(-time.Second) },
		"a checkpoint that undoes it": func(r *round) { r.setCheckpoint(120) },
		"an offset that may be right": (*round).makeInexact,
	}.eachPrevents(t, func(r *round) bool {
		r.config.Selection.Options.AllowRewind, r.row.CurrentCommit.Offset = true, 120
		return r.writes()
	})
}

func TestWhatInvalidatesAnEarlierTranslation(t *testing.T) {
	isCached := func(r *round) bool { return r.cachedTranslation(&r.request, r.now) != nil }
	otherRecords := changes{
		"a recreated source topic": func(r *round) { r.earlier.TopicID = "old" },
		"a recreated target topic": func(r *round) { r.earlier.TargetTopicID = "old" },
		"another target topic":     func(r *round) { r.earlier.TargetTopic = "old" },
		"a rewind":                 func(r *round) { r.request.Offset, r.row.SourceCommit.Offset = 99, 99 },
	}
	otherRecords.eachPrevents(t, isCached)
	otherRecords.eachPrevents(t, func(r *round) bool { return r.consumedOnTarget(&r.request) > 0 })
	otherRecords.eachPrevents(t, func(r *round) bool { // it stands in for a translation that failed
		return r.translationOf(r.g, r.row, &planner.TranslationResult{}, r.now).Target == 90
	})
	changes{
		"a restart":           func(r *round) { r.earlier.isCurrent = false },
		"a new target leader": func(r *round) { r.target.leaders[r.earlier.to()] = leader{epoch: 1} },
		"an unchecked source": func(r *round) { r.earlier.Assumptions = proof.AssumeSourceNotTruncated },
		"newer evidence":      func(r *round) { r.earlier.isOutdated = true },
		"an inexact result":   func(r *round) { r.earlier.Verdict = exactness.Unreplicated },
		"the hourly recheck":  func(r *round) { r.g.recheckAt = r.now },
		"no id on the source": func(r *round) { r.earlier.TopicID, r.source.topics = "", nil },
		"no id on the target": func(r *round) { r.earlier.TargetTopicID, r.target.topics = "", nil },
	}.eachPrevents(t, isCached)
}

func TestPossibleSourceTruncationHoldsTheOffset(t *testing.T) {
	changes{
		"a truncation":        func(r *round) { r.result.ResumeAt = new(int64(95)) },
		"an unchecked epoch":  func(r *round) { r.result.EpochUnchecked = true },
		"a new source leader": func(r *round) { r.source.leaders[r.earlier.from()] = leader{epoch: 1} },
	}.eachPrevents(t, func(r *round) bool {
		r.result.RecordMatch.Offset = 150
		r.keepEarlierTranslation(&r.request, &r.result)
		return r.result.RecordMatch.Offset > 90
	})
}

// Only consumers commit a leader epoch (KIP-320), and only members give a group a protocol type.
func TestTracesOfConsumersOnTheTarget(t *testing.T) {
	for name, c := range map[string]struct {
		offset                        int64
		epoch                         int32
		protocol                      string
		isRestart, isUsed, isFailover bool
	}{
		"a tool":                     {offset: 95, epoch: -1},
		"assign()":                   {offset: 95, isUsed: true, isFailover: true},
		"assign(), before a restart": {offset: 95, isRestart: true, isUsed: true, isFailover: true},
		"members that committed":     {offset: 95, protocol: "consumer", isUsed: true, isFailover: true},
		"members came and went":      {offset: 90, epoch: -1, protocol: "consumer", isUsed: true},
		"members, before a restart":  {offset: 90, epoch: -1, protocol: "consumer", isRestart: true, isUsed: true},
	} {
		r, source := newRound(), offsetIn("orders", 100, 0)
		if !c.isRestart {
			r.g.observe(source, offsetIn("a.orders", 90, -1), wire.GroupDescription{}, r.now)
		}
		for _, source := range [][]wire.CommittedOffset{source, offsetIn("orders", 100, 1)} { // the same offset again is no return
			r.g.observe(source, offsetIn("a.orders", c.offset, c.epoch), describeActivity(c.protocol, false), r.now)
		}
		if r.g.usedOnTarget != c.isUsed || r.g.hasFailedOver != c.isFailover {
			t.Errorf("%s: used %t, failed over %t", name, r.g.usedOnTarget, r.g.hasFailedOver)
		}
	}
}

func TestGroupThatWasNotReadInThisRoundIsNotPlanned(t *testing.T) {
	r := newRound()
	r.g.observe(offsetIn("orders", 100, 0), nil, wire.GroupDescription{}, r.now)
	if r.g.isDue = true; len(r.dueGroups(r.now)) != 1 || len(r.dueGroups(r.now.Add(time.Second))) != 0 {
		t.Error("only the round of the read may plan it")
	}
	if r.g.markReadFailed(errors.New("timeout")); len(r.dueGroups(r.now)) != 0 {
		t.Error("planned after a failed read")
	}
}

func TestStateFileKeepsHoldsAndMustBeOfTheSameClusters(t *testing.T) {
	changes{
		"another flow":   func(r *round) { r.config.Selection.Flow = "b->a" },
		"another source": func(r *round) { r.source = r.target },
		"another target": func(r *round) { r.target = r.source },
	}.eachPrevents(t, func(r *round) bool {
		var saved *statefile.State
		before := newRound()
		before.ledgers = fetch.LedgersOf(nil)
		before.config.SaveState = func(s *statefile.State) error { saved = s; return nil }
		before.g.usedOnTarget, before.g.hasFailedOver, before.g.isExcluded = true, true, true
		must(t, before.saveState(t.Context(), r.now, true))
		return r.restore(saved) == nil && r.g.usedOnTarget && r.g.hasFailedOver && r.g.isExcluded
	})
}

func TestWrongClusterIsRefused(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 100)
		expectRefusal := func(err error) {
			t.Helper()
			if no, ok := errors.AsType[*plan.Refusal](err); !ok || no.Code != codes.WrongCluster || w.b.offsets("billing") != nil {
				t.Errorf("%v; offsets %v", err, w.b.offsets("billing"))
			}
		}
		f := w.follow(plan.Options{})
		for _, c := range []*cluster{f.source, f.target} { // as if a proxy had changed clusters under an open connection
			id := c.base.ID
			c.base.ID = snapshot.KnownFact("earlier")
			expectRefusal(f.SyncOnce(t.Context()).Err)
			c.base.ID = id
		}
		config := w.config(plan.Options{})
		config.InitialSnapshot.Clusters[1].ID = config.InitialSnapshot.Clusters[0].ID
		_, err := New(config)
		expectRefusal(err)
	})
}

func TestRolesInATwoWayPair(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		p := newTestPair(t)
		p.follow("")
		f := p.followers[0]
		never, ran, runs := describeActivity("", false), describeActivity("consumer", false), describeActivity("consumer", true)
		for name, c := range map[string]struct {
			onA, onB wire.GroupDescription
			declared string
			want     standing.TargetRole
		}{
			"lives on a":                 {runs, never, "", standing.Standby},
			"lives on b":                 {never, runs, "", standing.OnlyHome},
			"lives on both":              {runs, runs, "", standing.SecondHome},
			"drill or move":              {runs, ran, "", standing.PossibleHome},
			"declared move":              {runs, ran, "a", standing.Standby},
			"drill":                      {runs, ran, "b", standing.OnlyHome},
			"after a drill":              {ran, ran, "b", standing.OnlyHome},
			"never ran at its home":      {never, ran, "a", standing.DisputedHome},
			"drill from a third cluster": {runs, never, "c", standing.DisputedHome},
			"never had members":          {never, never, "", standing.PresumedStandby},
		} {
			g := &group{id: "billing", source: offsetIn("orders", 100, -1), target: offsetIn("a.orders", 90, -1), targetInfo: c.onB}
			g.observeSource(g.source, c.onA, p.now)
			f.base.Scope.Homes = snapshot.DeclaredHomes{{Matches: func(string) bool { return c.declared != "" }, Clusters: []string{c.declared}}}
			f.pair = f.viewOfPair([]*group{g}, p.now)
			g.residence = f.residenceOf(g)
			if g.residence.IsAway() != (name == "drill") {
				t.Errorf("%s: away from home: %t", name, g.residence.IsAway())
			}
			got := g.residence.Target
			if got != c.want || g.isWritten() != (c.want == standing.Standby || c.want == standing.PresumedStandby) {
				t.Errorf("%s: role %d, want %d", name, got, c.want)
			}
		}
	})
}

// Only the round's first request of a kind is denied, so that the reads just before the commit cannot refuse it instead.
func TestNothingIsWrittenAfterAFailedRead(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 100)
		w.b.commit("billing", 50)
		w.checkpoint("billing", 60, 50)
		for name, fault := range map[string]kfake.Fault{
			"members":     {Keys: []kmsg.Key{kmsg.DescribeGroups}, Group: "billing", Err: kerr.GroupAuthorizationFailed, Count: 1},
			"offsets":     {Keys: []kmsg.Key{kmsg.OffsetFetch}, Group: "billing", Err: kerr.GroupAuthorizationFailed, Count: 1},
			"checkpoints": {Keys: []kmsg.Key{kmsg.Fetch}, Topic: checkpointsTopic, Err: kerr.TopicAuthorizationFailed, Count: 2}, // a read tries twice
		} {
			f := w.follow(plan.Options{})
			w.b.Fault(fault)
			if report := f.SyncOnce(t.Context()); len(report.Changes) > 0 {
				t.Fatalf("%s: %+v", name, report.Changes)
			}
		}
		w.follow(plan.Options{}).expect(1, "billing", StateExact, 90)
	})
}

func TestRefusedCommitIsReportedAndRetried(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 100)
		w.checkpoint("billing", 60, 50)
		w.b.commit("billing", 50)
		f := w.follow(plan.Options{})
		w.b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Err: kerr.GroupAuthorizationFailed, Count: 1})
		f.expect(0, "billing", StateReadOrCommitFailed, 50)
		f.expect(idlePeriod/time.Second, "billing", StateExact, 90)
	})
}

func TestRefusedCommitNeverLeavesAGroupExact(t *testing.T) {
	for code, want := range map[finding.Code]struct {
		state State
		isDue bool
	}{
		codes.PartlyApplied:      {StateCommitPending, false},
		codes.PlanStale:          {StateWaitingForReplication, true},
		codes.RefusedActiveGroup: {StateInUseOnTarget, true},
		codes.EvidenceDenied:     {StateReadOrCommitFailed, false},
	} {
		g, now := &group{planned: 1, status: GroupStatus{State: StateExact}}, time.Unix(1e9, 0)
		g.markCommitRefused(&apply.Refusal{Code: code}, now)
		if g.status.State != want.state || g.isDue != want.isDue || g.isPending() || g.retryAt.Sub(now) != idlePeriod {
			t.Errorf("%s: %s, due %t, pending %t, retry at %s", code, g.status.State, g.isDue, g.isPending(), g.retryAt)
		}
	}
}

func TestFlowWithoutProofOfItsDirectionIsRefused(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := &testFlow{t: t, now: time.Unix(1e9, 0)}
		w.a, w.b = newTestCluster(t, "a", "b.orders", "b.checkpoints.internal", 1), newTestCluster(t, "b", "orders", "mm2-offset-syncs.a.internal", 1)
		_, err := New(w.config(plan.Options{}))
		if no, ok := errors.AsType[*plan.Refusal](err); !ok || no.Code != codes.WrongDirection {
			t.Errorf("got %v, want %s", err, codes.WrongDirection)
		}
	})
}

func TestOneUnreadablePartitionFailsTheReadOfItsGroup(t *testing.T) {
	denied := errors.New("denied")
	offsets := append(offsetIn("orders", 100, 0), wire.CommittedOffset{Topic: "orders", Partition: 1, Err: denied})
	if err := firstError(wire.GroupOffsetsResult{Offsets: offsets}); err != denied {
		t.Errorf("got %v, want %v", err, denied)
	}
}
