package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshots of lived-in are from real clusters with default intervals. The two that are named busy have MirrorMaker 2
// 4.3.1 and 3,000 records a second. Most others have twelve groups, among them a nightly job, two abandoned ones, and one
// with leftover offsets. They ran on Connect 4.1.1, or in dedicated mode on 3.6.2.
func livedIn(t *testing.T, name string, groups ...string) *snapshot.Snapshot {
	t.Helper()
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/"+name+".json.gz")
	s.Scope.Groups = groups
	return s
}

func outcomeOfGroup(t *testing.T, r *finding.Report, id string) finding.GroupOutcome {
	t.Helper()
	at := slices.IndexFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.Group == id })
	if at < 0 {
		t.Fatalf("%s has no outcome: %s", id, r.Summary.Text)
	}
	return r.Groups[at]
}

func editSourceGroup(s *snapshot.Snapshot, id string, change func(*snapshot.Group)) {
	groups := flow.NewModel(s).Flows[0].Src.Groups().OrZero()
	change(&groups[slices.IndexFunc(groups, func(g snapshot.Group) bool { return g.ID == id })])
}

func TestOrdinaryTrafficAndLeftoversAreHealthy(t *testing.T) {
	for name, groups := range map[string]int{"busy-after-round": 4, "busy-between-rounds": 4, "healthy": 12} {
		r := wantVerdict(t, name, livedIn(t, name), finding.VerdictHealthy)
		if s := r.Summary; s.ResumingGroups != groups || s.ExpectedGroups != groups || r.IsInconclusive() || r.IsInDoubt(r.Flows[0].Name) {
			t.Errorf("%s: %d of %d groups resume: %s", name, s.ResumingGroups, s.ExpectedGroups, s.Text)
		}
		if figure := flows.FindingOf(r, "MM2D-402"); figure == nil || figure.Severity != finding.Info || len(figure.Bugs) > 0 {
			t.Errorf("%s: the duplicates are %+v", name, figure)
		}
		if at := slices.IndexFunc(r.Stages, func(s finding.StageStatus) bool { return s.Status != "ok" }); at >= 0 {
			t.Errorf("%s: %s is %s", name, r.Stages[at].Name, r.Stages[at].Status)
		}
	}
}

func TestDuplicatesNameTheirLargestPart(t *testing.T) {
	r, _ := Run(livedIn(t, "busy-between-rounds"), Options{})
	for id, want := range map[string]struct {
		duplicates int64
		origin     finding.DuplicateOrigin
	}{
		"keeps-up": {273_601, finding.FromIntervals},
		"delayed":  {584_958, finding.FromIntervals},
		"batch":    {66_748, finding.FromRounding},
	} {
		if g := outcomeOfGroup(t, r, id); g.Duplicates.Min != want.duplicates || g.DuplicatesFrom != want.origin || g.IsIdle != (id == "batch") {
			t.Errorf("%s: %s duplicates from %q, idle %v; want %+v", id, g.Duplicates, g.DuplicatesFrom, g.IsIdle, want)
		}
	}
}

func TestGivenLimitWarnsWithTheFixOfTheLargestPart(t *testing.T) {
	for group, want := range map[string]string{
		"keeps-up": "a->b.emit.checkpoints.interval.seconds",
		"batch":    "mm2doctor translate",
	} {
		s := livedIn(t, "busy-between-rounds", group)
		s.Scope.MaxDuplicates = 1000
		r := wantVerdict(t, group, s, finding.VerdictDegraded)
		if r.Groups[0].Outcome != finding.OutcomeDuplicates || alarmsOf(r) != "MM2D-402" {
			t.Fatalf("%s: %s, %s", group, r.Groups[0].Outcome, alarmsOf(r))
		}
		step := r.Findings[0].Fixes[0].Steps[0]
		if !strings.Contains(fmt.Sprint(step.Properties, step.Command), want) {
			t.Errorf("%s: the fix begins with %+v, want %s", group, step, want)
		}
	}
}

// backfill reads slowly through what MirrorMaker 2 has replicated in one burst, 14 minutes earlier.
func TestFrozenOffsetIsAWarningWhileTheGroupRuns(t *testing.T) {
	s := livedIn(t, "backfill-and-excluded-topic", "backfill")
	r := wantVerdict(t, "running", s, finding.VerdictDegraded)
	if f := r.Findings[0]; f.Code != 402 || len(f.Bugs) > 0 || !strings.HasPrefix(f.Fixes[0].Steps[0].Command, "mm2doctor follow ") {
		t.Errorf("the finding is %+v", f)
	}
	editSourceGroup(s, "backfill", func(g *snapshot.Group) {
		g.State, g.Members, g.Subscriptions = snapshot.KnownFact(kafka.StateEmpty), snapshot.KnownFact([]snapshot.Member{}), nil
	})
	s.Previous = nil
	wantVerdict(t, "stopped", s, finding.VerdictHealthy)
}

// search-indexer reads inventory. Its offsets in clicks are from earlier, and a restart of 3.6.2 has left them untranslated.
func TestLeftoverOffsetsCountOnlyIfAskedFor(t *testing.T) {
	const group = "search-indexer"
	for name, tc := range map[string]struct {
		change  func(*snapshot.Snapshot, *Options)
		outcome finding.FailoverOutcome
	}{
		"as recorded":    {func(*snapshot.Snapshot, *Options) {}, finding.OutcomeResumes},
		"topic named":    {func(s *snapshot.Snapshot, _ *Options) { s.Scope.Topics = []string{"clicks"} }, finding.OutcomeNoOffset},
		"topic expected": {func(_ *snapshot.Snapshot, o *Options) { o.Expect.Topics = []string{"click*"} }, finding.OutcomeNoOffset},
		"for a move":     {func(_ *snapshot.Snapshot, o *Options) { o.IsForMove = true }, finding.OutcomeNoOffset},
		"subscription unknown": {func(s *snapshot.Snapshot, _ *Options) {
			editSourceGroup(s, group, func(g *snapshot.Group) { g.Subscriptions = nil })
		}, finding.OutcomeNoOffset},
	} {
		s, o := livedIn(t, "restarted-3.6.2", group), Options{}
		tc.change(s, &o)
		r, _ := Run(s, o)
		if got := outcomeOfGroup(t, r, group).Outcome; got != tc.outcome || (r.Summary.Errors > 0) != (got != finding.OutcomeResumes) {
			t.Errorf("%s: %s with %d errors, want %s", name, got, r.Summary.Errors, tc.outcome)
		}
	}
}

func TestLeftoverOffsetThatWouldSkipIsAFault(t *testing.T) {
	for group, topic := range map[string]string{"search-indexer": "prod.clicks", "old-reporting": "prod.orders"} {
		s := livedIn(t, "healthy", group)
		target := flow.NewModel(s).Flows[0].Dst
		end := target.Topic(topic).Partitions[0].End.OrZero()
		atEnd := snapshot.Group{
			ID: group, State: snapshot.KnownFact(kafka.StateEmpty), Type: snapshot.KnownFact(kafka.TypeClassic),
			Offsets: snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: topic, Offset: end, LeaderEpoch: -1}}),
		}
		at := slices.IndexFunc(s.Clusters, func(c snapshot.Cluster) bool { return c.Alias == target.Alias })
		flows.EditFact(&s.Clusters[at].Groups, func(groups *[]snapshot.Group) {
			*groups = append(slices.DeleteFunc(*groups, func(g snapshot.Group) bool { return g.ID == group }), atEnd)
		})
		r, _ := Run(s, Options{})
		if g := outcomeOfGroup(t, r, group); g.Outcome != finding.OutcomeSkipsRecords || r.Summary.Verdict == finding.VerdictHealthy {
			t.Errorf("%s is %s: %s", group, r.Summary.Verdict, g.Text)
		}
	}
}

func TestGroupThatLacksATopicDoesNotResume(t *testing.T) {
	all, _ := Run(livedIn(t, "backfill-and-excluded-topic"), Options{})
	g := outcomeOfGroup(t, all, "compliance")
	if g.Outcome != finding.OutcomeExcluded || !slices.Equal(g.ExcludedTopics, []string{"audit-log"}) || all.Summary.ResumingGroups != 12 {
		t.Errorf("%d groups resume, and compliance %s", all.Summary.ResumingGroups, g.Text)
	}
	if alarmsOf(all) != "MM2D-204 MM2D-402" { // the second is of backfill
		t.Errorf("unnamed, it has %s", alarmsOf(all))
	}
	named := wantVerdict(t, "named", livedIn(t, "backfill-and-excluded-topic", "compliance"), finding.VerdictBroken)
	if f := named.Findings[0]; f.Code != 204 || f.Subject.Topic != "audit-log" {
		t.Errorf("the finding is %+v", f)
	}
}

// The consumer of invoicing was stopped on the source, and a test read the target to its end. The counts are the records'.
func TestDepartedTestConsumerCountsInAllPartitions(t *testing.T) {
	for name, skipped := range map[string]int64{"test-consumer-left-dedicated": 196, "test-consumer-left-connect": 224} {
		r := wantVerdict(t, name, livedIn(t, name, "invoicing"), finding.VerdictUnknown)
		if g := r.Groups[0]; *g.Skipped.Max != skipped || r.Summary.ResumingGroups != 0 || alarmsOf(r) != "MM2D-318" {
			t.Errorf("%s: %s: %s", name, alarmsOf(r), g.Text)
		}
		if c := r.Chains[0]; !c.Checkpoint.Target.Known() {
			t.Errorf("%s: the chain is that of %s-%d, which is empty", name, c.Topic, c.Partition)
		}
	}
}

func TestSuspectedStopLeadsWithTheCommandThatDecides(t *testing.T) {
	for name, want := range map[string]struct {
		link finding.OpenLink
		flag string
	}{
		"paused-150s-addresses": {finding.StopAt(finding.StageCheckpoints), "--connect-url http://127.0.0.1:11050"},
		"paused-260s-files":     {finding.StopAt(finding.StageCheckpoints), "--connect-url http://127.0.0.1:11050"},
		"worker-dead-files":     {finding.StopAt(finding.StageNone), "--connect-url"},
		"link-cut":              {finding.StopAt(finding.StageReplication), "--observe"},
	} {
		r := wantVerdict(t, name, livedIn(t, name), finding.VerdictUnknown)
		if stop := r.SuspectedStop; stop == nil || stop.Link != want.link || answer.Of(r).Stop == nil || !r.IsInDoubt(stop.Flow) {
			t.Fatalf("%s: the stop is %+v", name, stop)
		}
		if !strings.Contains(r.OpenQuestion.Command, want.flag) || alarmsOf(r) != "" {
			t.Errorf("%s: %q decides, beside %q", name, r.OpenQuestion.Command, alarmsOf(r))
		}
	}
}

func TestSuspectedStopLeadsDuplicatesOverAGivenLimit(t *testing.T) {
	s := livedIn(t, "paused-260s-files")
	s.Scope.MaxDuplicates = 1000
	r := wantVerdict(t, "limit", s, finding.VerdictDegraded)
	if stop := r.SuspectedStop; stop == nil || answer.Of(r).Stop == nil || alarmsOf(r) != "MM2D-402" || len(r.Findings[0].Bugs) > 0 {
		t.Errorf("the stop is %+v, beside %s %v", stop, alarmsOf(r), r.Findings[0].Bugs)
	}
}

func TestEmptyPartitionQualifiesThatNothingIsSkipped(t *testing.T) {
	r := wantVerdict(t, "monthly", livedIn(t, "empty-partition", "monthly"), finding.VerdictHealthy)
	if r.Groups[0].EmptyWithoutOffset != 1 || !strings.Contains(r.Summary.Text, "auto.offset.reset=latest") {
		t.Errorf("%d empty partitions: %s", r.Groups[0].EmptyWithoutOffset, r.Summary.Text)
	}
}

func TestEmptyTargetCountsTheUnreplicatedRecords(t *testing.T) {
	r, _ := Run(livedIn(t, "nothing-replicated"), Options{})
	g := outcomeOfGroup(t, r, "billing")
	want := "has no usable offset on central, and " + g.Unreplicated.WithNoun("record") + " are not replicated"
	if g.Text != want || g.Unreplicated.IsUnknown() {
		t.Errorf("billing %s", g.Text)
	}
}

// ageCheckpoints makes the checkpoints of some groups, or of all, older.
func ageCheckpoints(s *snapshot.Snapshot, ms int64, groups ...string) {
	s.Previous = nil
	flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
		for i := range c.Newest {
			if len(groups) == 0 || slices.Contains(groups, c.Newest[i].Group) {
				c.Newest[i].Time -= ms
			}
		}
		if len(groups) == 0 {
			c.LastRecordTime -= ms
		}
	})
}

func TestOneOldCheckpointIsNoStopWhileItsTaskWorks(t *testing.T) {
	for name, tc := range map[string]struct {
		ageMs  int64
		tasks  int
		groups []string
		want   finding.Verdict
	}{
		"one group":                   {3 * flows.Minute, 1, []string{"order-service"}, finding.VerdictHealthy},
		"one group, for long":         {11 * flows.Minute, 1, []string{"order-service"}, finding.VerdictUnknown},
		"two groups that keep up":     {3 * flows.Minute, 1, []string{"order-service", "web-analytics"}, finding.VerdictUnknown},
		"two groups of several tasks": {3 * flows.Minute, 4, []string{"order-service", "web-analytics"}, finding.VerdictUnknown},
		"all groups":                  {3 * flows.Minute, 1, nil, finding.VerdictUnknown},
	} {
		s := livedIn(t, "healthy")
		ageCheckpoints(s, tc.ageMs, tc.groups...)
		flows.EditFact(&s.Flows[0].AssignedGroups, func(a *snapshot.AssignedGroups) { a.Tasks = tc.tasks })
		flows.EditFact(&s.Flows[0].Syncs, func(all *snapshot.OffsetSyncSummary) { ageSyncsButNewest(all, tc.ageMs) })
		r, _ := Run(s, Options{})
		if r.Summary.Verdict != tc.want {
			t.Errorf("%s: %s, want %s: %s", name, r.Summary.Verdict, tc.want, r.Summary.Text)
		}
		if got := outcomeOfGroup(t, r, "order-service").OpenLink; tc.want == finding.VerdictHealthy && got.String() != "own-checkpoint" {
			t.Errorf("%s: the group waits for %q", name, got)
		}
	}
}

func ageSyncsButNewest(all *snapshot.OffsetSyncSummary, ms int64) {
	for i := range all.Partitions {
		slots := all.Partitions[i].TwoPointerSlots
		for n := 1; n < len(slots); n++ {
			slots[n].Sync.Time -= min(ms, 3*flows.Minute)
		}
	}
}

// Only the abandoned group tmp-migration has offsets in legacy-events.
func TestLeftoverDoesNotHideThatRecordsAreHeldUp(t *testing.T) {
	s := livedIn(t, "healthy", "tmp-migration")
	f := flow.NewModel(s).Flows[0]
	editSourceGroup(s, "tmp-migration", func(g *snapshot.Group) {
		for i := range g.Offsets.OrZero() {
			g.Offsets.OrZero()[i].Offset = min(g.Offsets.OrZero()[i].Offset, 1)
		}
	})
	onTarget := f.Dst.Group("tmp-migration").Offsets.OrZero()
	for i := range onTarget {
		onTarget[i].Offset = 0
	}
	flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
		c.Newest = slices.DeleteFunc(c.Newest, func(c snapshot.Checkpoint) bool { return c.Group == "tmp-migration" })
	})
	wantVerdict(t, "all replicated", s, finding.VerdictHealthy)
	partitions := f.Src.Topic("legacy-events").Partitions
	for i := range partitions {
		flows.EditFact(&partitions[i].End, func(end *int64) { *end += 50_000 })
	}
	if r, _ := Run(s, Options{}); r.Summary.Verdict == finding.VerdictHealthy {
		t.Errorf("with 50,000 records held up: %s", r.Summary.Text)
	}
}

func TestLeftoverDoesNotHideALagOfHours(t *testing.T) {
	s := livedIn(t, "healthy", "search-indexer")
	partitions := flow.NewModel(s).Flows[0].Src.Topic("clicks").Partitions
	for i := range partitions {
		flows.EditFact(&partitions[i].End, func(end *int64) { *end += 500_000 })
	}
	if r, _ := Run(s, Options{}); r.Summary.Verdict == finding.VerdictHealthy {
		t.Error(r.Summary.Text)
	}
}

func TestGivenLimitAppliesToLeftovers(t *testing.T) {
	s := livedIn(t, "healthy", "search-indexer")
	s.Scope.MaxDuplicates = 1000
	if got := alarmsOf(wantVerdict(t, "limit 1000", s, finding.VerdictDegraded)); got != "MM2D-402" {
		t.Errorf("the alarms are %s", got)
	}
}

func TestWaitingGroupThatLacksATopicIsNotHealthy(t *testing.T) {
	s := livedIn(t, "backfill-and-excluded-topic", "compliance", "ledger")
	s.Scope.MaxDuplicates = 200
	onTarget := flow.NewModel(s).Flows[0].Dst.Group("compliance").Offsets.OrZero()
	for i := range onTarget {
		onTarget[i].Offset = max(1, onTarget[i].Offset-500)
	}
	r, _ := Run(s, Options{})
	if g := outcomeOfGroup(t, r, "compliance"); r.Summary.Verdict == finding.VerdictHealthy || !slices.Equal(g.ExcludedTopics, []string{"audit-log"}) {
		t.Errorf("%s: %+v", r.Summary.Verdict, g)
	}
}

// delayed trails by minutes, most of them from the intervals. With its offset syncs ten minutes older, it is frozen.
func TestFrozenOffsetIsNotBlamedOnTheIntervals(t *testing.T) {
	s := livedIn(t, "busy-between-rounds", "delayed")
	flows.EditFact(&s.Flows[0].Syncs, func(all *snapshot.OffsetSyncSummary) {
		for i := range all.Partitions {
			p := &all.Partitions[i]
			p.Oldest.Time -= 10 * flows.Minute
			for _, slots := range [][]snapshot.SyncStoreSlotSpan{p.GreedySlots, p.TwoPointerSlots, p.GreedySlotsSinceStart, p.TwoPointerSlotsSinceStart} {
				for n := range slots {
					if slots[n].Sync.Upstream < 340_000 {
						slots[n].Sync.Time -= 10 * flows.Minute
					}
				}
			}
		}
	})
	f := wantVerdict(t, "frozen", s, finding.VerdictDegraded).Findings[0]
	if f.Code != 402 || !strings.HasPrefix(f.Fixes[0].Steps[0].Command, "mm2doctor follow ") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestLateCheckpointsRaiseNoDoubtOfReplication(t *testing.T) {
	r, _ := Run(livedIn(t, "paused-260s-files"), Options{})
	if r.Stages[0].Status != "ok" || r.SuspectedStop == nil {
		t.Errorf("%s is %s: %s", r.Stages[0].Name, r.Stages[0].Status, r.Summary.Text)
	}
}

// MirrorMaker 2 4.1.1 was killed, and has replicated some records again. Only old-reporting, abandoned, is still before them.
func TestCrashLeavesNoWarningForAnAbandonedGroup(t *testing.T) {
	wantVerdict(t, "abandoned", livedIn(t, "after-crash", "old-reporting"), finding.VerdictHealthy)

	s := livedIn(t, "after-crash")
	editSourceGroup(s, "old-reporting", func(g *snapshot.Group) {
		for i, o := range g.Offsets.OrZero() {
			if o.Topic == "orders" && o.Partition == 0 {
				g.Offsets.OrZero()[i].Offset = 35_000
			}
		}
	})
	r, _ := Run(s, Options{})
	if r.Summary.Verdict == finding.VerdictHealthy || outcomeOfGroup(t, r, "old-reporting").Code == 0 {
		t.Errorf("within the log, the group is %+v", outcomeOfGroup(t, r, "old-reporting"))
	}
	for _, id := range []string{"email-sender", "fraud-scoring", "order-service", "shipping"} {
		if code := outcomeOfGroup(t, r, id).Code; code != 0 {
			t.Errorf("%s has passed the rewind, but has %s", id, code)
		}
	}
}

// A test consumer has left dispatch 3,720 records ahead on the target, and then MirrorMaker 2 3.9.1 was killed.
func TestCrashDoesNotVouchForAnOffsetThatMaySkip(t *testing.T) {
	r := wantVerdict(t, "dispatch", livedIn(t, "test-consumer-then-crash", "dispatch"), finding.VerdictDegraded)
	fixes := fmt.Sprint(r.Findings[0].Fixes)
	if r.Findings[0].Code != 106 || strings.Contains(fixes, "skip nothing") || !strings.Contains(fixes, "homes") {
		t.Errorf("%s has the fixes %s", r.Findings[0].CodeText, fixes)
	}
}

// The group is a nightly job that lags behind a crash of MirrorMaker 2 and a move of the offset-syncs topic, and has no checkpoint.
func TestOldTracesAreNotBlamedForALaggingJob(t *testing.T) {
	translated, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/job-translated-after-crash.json.gz"), Options{})
	if s := translated.Summary; s.Verdict != finding.VerdictHealthy {
		t.Errorf("after translate: %s: %s", s.Verdict, s.Text)
	}
	drilled, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/job-run-on-target-after-crash.json.gz"), Options{})
	if lead := drilled.Findings[0]; lead.Code != codes.TargetAheadOfCheckpoint || !strings.Contains(lead.Cause, "drill") {
		t.Errorf("after a run on the target: %s: %s", lead.Code, lead.Cause)
	}
}

func TestDeletedSourceConnectorIsNeverHealthy(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/source-connector-deleted.json.gz")
	r, _ := Run(s, Options{})
	if lead := r.Findings[0]; lead.Title != "The flow has no source connector" || len(lead.Fixes[0].Steps) > 0 {
		t.Errorf("%s: %s", lead.Code, lead.Cause)
	}
	s.Previous = nil
	if r, rechecks := Run(s, Options{}); !strings.Contains(r.Flows[0].SignOfStop, "no source connector") || len(rechecks) == 0 {
		t.Errorf("from one snapshot: %q, %v", r.Flows[0].SignOfStop, rechecks)
	}
}

func TestStoppedCheckpointConnectorBesideItsReplacement(t *testing.T) {
	r, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/checkpoint-connector-replaced.json.gz"), Options{})
	if r.Summary.Verdict != finding.VerdictHealthy {
		t.Errorf("%s: %+v", r.Summary.Verdict, r.Findings)
	}
}
