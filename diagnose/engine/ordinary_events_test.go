package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ignoringGroups leaves the groups with one of the prefixes out of the verdict.
func ignoringGroups(prefixes ...string) func(flow, group string) string {
	return func(_, group string) string {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(group, prefix) }) {
			return "one-off"
		}
		return ""
	}
}

func sourceOf(s *snapshot.Snapshot) *snapshot.Cluster {
	return &s.Clusters[slices.IndexFunc(s.Clusters, func(c snapshot.Cluster) bool { return c.Alias == s.Flows[0].Source })]
}

// debug-orders has read ten records and left. The offset syncs below its offset were compacted.
func TestOneOffGroupIsAQuestion(t *testing.T) {
	r, _ := Run(livedIn(t, "one-off-group"), Options{ReasonToIgnoreGroup: ignoringGroups("workers")})
	fd := flows.FindingOf(r, "MM2D-206")
	if got := outcomeOfGroup(t, r, "debug-orders").Outcome; r.Summary.Verdict != finding.VerdictUnknown || got != finding.OutcomeUnknown {
		t.Errorf("verdict %s, outcome %s", r.Summary.Verdict, got)
	}
	answers := lists.Map(fd.Fixes, func(fix finding.Fix) string { return fix.Text })
	if len(answers) != 3 || !strings.Contains(answers[1], `{group: "debug-*", reason: one-off}`) || !fd.Fixes[2].Steps[0].Destructive {
		t.Errorf("the answers are %q", answers)
	}
}

func TestOneOffGroupThatIsAskedForIsAFault(t *testing.T) {
	expected := Options{Expect: lint.Expectations{Groups: []string{"debug-orders"}}, ReasonToIgnoreGroup: ignoringGroups("debug-")}
	ofExpected, _ := Run(livedIn(t, "one-off-group"), expected)
	ofNamed, _ := Run(livedIn(t, "one-off-group", "debug-orders"), Options{ReasonToIgnoreGroup: ignoringGroups("debug-")})
	for name, r := range map[string]*finding.Report{"expected": ofExpected, "named": ofNamed} {
		if got := outcomeOfGroup(t, r, "debug-orders").Outcome; r.Summary.Verdict != finding.VerdictBroken || got != finding.OutcomeNoOffset {
			t.Errorf("%s: verdict %s, outcome %s", name, r.Summary.Verdict, got)
		}
	}
}

func TestPatternForOneOffGroupsMatchesNoOtherGroup(t *testing.T) {
	s := livedIn(t, "one-off-group")
	flows.EditFact(&sourceOf(s).Groups, func(groups *[]snapshot.Group) {
		running := snapshot.Group{ID: "debug-service", State: snapshot.KnownFact(kafka.StateStable)}
		*groups = append(*groups, running)
		slices.SortFunc(*groups, func(a, b snapshot.Group) int { return strings.Compare(a.ID, b.ID) })
	})
	r, _ := Run(s, Options{})
	if got := flows.FindingOf(r, "MM2D-206").Fixes[1].Text; !strings.Contains(got, "{group: debug-orders, reason: one-off}") {
		t.Errorf("got %s", got)
	}
}

// translate has set exact offsets, and its journal is in another directory.
func TestOffsetsThatTranslateMayHaveSetPointToItsJournal(t *testing.T) {
	r, _ := Run(livedIn(t, "one-off-groups-set-by-translate"), Options{})
	fixes := faultsWithCode(r, codes.OffsetSyncRewound)[0].Fixes
	if len(fixes) != 2 || !strings.Contains(fixes[1].Text, "in the directory of its journal, or add --records") {
		t.Errorf("got %+v", fixes)
	}
}

// A restart of the target's broker has made MirrorMaker 2 send records again, which clears the offset syncs of its checkpoint task.
func TestIgnoredGroupsComeBackUnderNoOtherCode(t *testing.T) {
	for _, name := range []string{"one-off-group", "one-off-groups-after-resend"} {
		r, _ := Run(livedIn(t, name), Options{ReasonToIgnoreGroup: ignoringGroups("debug-", "ci-", "kcat-", "workers")})
		ignored := lists.FindOrZero(r.SkippedGroups, func(s finding.SkippedGroups) bool { return s.Filter == finding.IgnoreEntryFilter })
		if r.Summary.Verdict != finding.VerdictHealthy || !slices.Contains(ignored.Examples, "debug-orders") {
			t.Errorf("%s: %s, ignoring %q", name, r.Summary.Text, ignored.Examples)
		}
		if !strings.Contains(r.Summary.Headline, "; the filters and your settings leave out ") {
			t.Errorf("%s: %s", name, r.Summary.Headline)
		}
	}
}

func TestMoveJudgesIgnoredGroups(t *testing.T) {
	r, _ := Run(livedIn(t, "one-off-group"), Options{IsForMove: true, ReasonToIgnoreGroup: ignoringGroups("debug-")})
	if got := outcomeOfGroup(t, r, "debug-orders").Outcome; got != finding.OutcomeNoOffset {
		t.Errorf("got %s", got)
	}
}

// The topic is 25 s old, and has yesterday's events.
func TestTimestampsDoNotDateATopic(t *testing.T) {
	s := livedIn(t, "new-topic-with-old-timestamps")
	r, _ := Run(s, Options{MeasureLag: true, LagHistory: &lag.History{}})
	if fd := flows.FindingOf(r, "MM2D-109"); r.Summary.Verdict != finding.VerdictUnknown || !fd.IsInconclusive() {
		t.Errorf("%s: %s", r.Summary.Verdict, fd.Cause)
	}
	if watched := r.LagByFlow()[0]; watched.StalledPartitions > 0 || watched.AgeMs.OrZero() > 300_000 {
		t.Errorf("the alerts see %+v", watched)
	}

	s = livedIn(t, "new-topic-with-old-timestamps")
	changeTopic(sourceOf(s), "orders-backfill", func(topic *snapshot.Topic) {
		flows.EditFact(&topic.Config, func(all *[]snapshot.ConfigEntry) { flows.SetConfig(all, flow.KeyTimestampType, "LogAppendTime") })
	})
	if r, _ = Run(s, Options{}); r.Summary.Verdict != finding.VerdictBroken || flows.FindingOf(r, "MM2D-109").IsInconclusive() {
		t.Errorf("with the broker's timestamps: %s", r.Summary.Text)
	}
}

// MirrorMaker 2 shut down 108 s before, and was back 7 s later.
func TestCleanRestartKeepsItsName(t *testing.T) {
	r, _ := Run(livedIn(t, "clean-restart"), Options{})
	if r.Summary.Verdict != finding.VerdictUnknown || r.Summary.Errors > 0 || r.SuspectedStop == nil {
		t.Errorf("%s, with %d errors: %s", r.Summary.Verdict, r.Summary.Errors, r.Summary.Text)
	}
}

// Sync is off by default, and a move sets the offsets itself. A second snapshot would only delay it.
func TestMoveDoesNotConfirmThatSyncIsOff(t *testing.T) {
	for isForMove, want := range map[bool]int{false: 1, true: 0} {
		r, rechecks := Run(flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-301/bundle.json"), Options{IsForMove: isForMove})
		if severity := severityOfCode(r, codes.GroupOffsetSyncDisabled); severity != finding.Error || len(rechecks) != want {
			t.Errorf("for a move %t: %s, with the rechecks %+v", isForMove, severity, rechecks)
		}
	}
}

func TestNoWaitIsAdvisedWhileSyncIsOff(t *testing.T) {
	r, _ := Run(livedIn(t, "new-group-with-sync-off"), Options{})
	if g := outcomeOfGroup(t, r, "log-shipper"); g.Code != codes.GroupOffsetSyncDisabled || g.Outcome != finding.OutcomeNoOffset {
		t.Errorf("%s: %s", g.Code, g.Outcome)
	}
}

func TestRunningGroupThatIsFilteredOutIsNamed(t *testing.T) {
	r, _ := Run(livedIn(t, "running-group-filtered"), Options{})
	running := lists.FindOrZero(r.SkippedGroups, func(s finding.SkippedGroups) bool { return s.Filter == finding.GroupFilterOfRunning })
	if !slices.Equal(running.Examples, []string{"ota-rollout"}) {
		t.Errorf("got %+v", r.SkippedGroups)
	}
}

// Two source connectors had replicated one topic, until a minute before.
func TestMendedOverlapIsHistory(t *testing.T) {
	hasTwoWriters := func(s *snapshot.Snapshot) bool {
		r, _ := Run(s, Options{})
		return slices.ContainsFunc(r.Findings, func(fd finding.Finding) bool { return fd.Code == codes.OffsetSyncsShared })
	}
	s := livedIn(t, "overlap-mended")
	if hasTwoWriters(s) {
		t.Error("a second writer is reported")
	}
	for _, p := range s.Flows[0].Syncs.OrZero().Partitions {
		if p.LastRewind != nil {
			p.LastRewind.After.Time = p.Newest.Time - 1000
		}
	}
	if !hasTwoWriters(s) {
		t.Error("no second writer is reported a second after a rewind")
	}
}

// The log also has old errors of the checkpoint task, on another topic and group.
func TestReplacedWorkerIsWaitedFor(t *testing.T) {
	r, _ := Run(livedIn(t, "worker-replaced"), Options{})
	fd := flows.FindingOf(r, "MM2D-110")
	namesDelay := strings.Contains(fd.Cause, "UNASSIGNED") && strings.Contains(fd.Cause, "scheduled.rebalance.max.delay.ms")
	if !namesDelay || fd.Severity != finding.Warning || !strings.HasPrefix(fd.Fixes[0].Text, "Wait for up to 3 min") {
		t.Errorf("%s: %s; %s", fd.Severity, fd.Cause, fd.Fixes[0].Text)
	}
	if fd.Log != "" {
		t.Errorf("the stall quotes %s", fd.Log)
	}
}

// The source topic accepts only records that are younger than an hour, and its replica has refused older ones.
func TestCopiedTimestampLimitIsLiftedOnTheTopic(t *testing.T) {
	r, _ := Run(livedIn(t, "timestamp-limit-copied"), Options{})
	var steps []string
	for _, step := range flows.FindingOf(r, "MM2D-119").Fixes[0].Steps {
		steps = append(steps, step.Text+" "+strings.Join(step.Change(), " "))
	}
	all := strings.Join(steps, "\n")
	excluded, lifted := strings.Index(all, "config.properties.exclude"), strings.Index(all, "before.max.ms to 9223372036854775807 for east.orders")
	if excluded < 0 || lifted < excluded || strings.Contains(all, "raise the default") {
		t.Errorf("the steps are:\n%s", all)
	}
}

func TestSeveralSourcesAreAQuestion(t *testing.T) {
	s := livedIn(t, "healthy")
	s.Previous, s.Flows = nil, nil
	s.UnresolvedFlows = []snapshot.UnresolvedFlow{{
		Code: int(codes.FlowNotFound), Slug: slugs.FlowNotFound, Cause: "the target has topics from several sources",
		Observed: []snapshot.NameValue{{Name: snapshot.PossibleSources, Value: "field, hq"}},
	}}
	if r, _ := Run(s, Options{}); r.Summary.Verdict != finding.VerdictUnknown {
		t.Errorf("%s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}

// This snapshot does not list the possible sources.
func TestSeveralSourcesAreAQuestionInAnOlderSnapshot(t *testing.T) {
	r, _ := Run(livedIn(t, "two-flows-without-alias"), Options{})
	if fd := flows.FindingOf(r, "MM2D-005"); r.Summary.Verdict != finding.VerdictUnknown || fd.Kind != finding.KindQuestion {
		t.Errorf("%s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}

// slow-analytics has no offset in clicks-0, where it is 2,428 records below the oldest offset sync, and has just consumed 60.
func TestConsumingExcusesAGroupOnlyIfItIsAboutToPassTheOffsetSync(t *testing.T) {
	for apartMs, want := range map[int64]finding.Severity{1000: finding.Info, 30_000: finding.Error} {
		s := livedIn(t, "slow-group-below-syncs", "slow-analytics")
		editSourceGroup(flows.Small{Snapshot: s}.AddPrevious(apartMs).Snapshot, "slow-analytics", func(g *snapshot.Group) {
			g.Offsets.OrZero()[0].Offset -= 60
		})
		r, _ := Run(s, Options{})
		fd, got := flows.FindingOf(r, "MM2D-206"), outcomeOfGroup(t, r, "slow-analytics").Outcome
		if fd.Severity != want || want == finding.Error && got != finding.OutcomeNoOffset {
			t.Errorf("in %d ms: %s, outcome %s: %s", apartMs, fd.Severity, got, fd.Cause)
		}
	}
}

// Without the target's offsets, every lagging group may lack one.
func TestOutageOfTheTargetAddsNoWarningAboutOffsetSyncs(t *testing.T) {
	for _, c := range []struct {
		why  *snapshot.UnknownReason
		want finding.Severity
	}{
		{&snapshot.UnknownReason{Code: snapshot.ReasonUnreachable}, finding.Info},
		{&snapshot.UnknownReason{Code: snapshot.ReasonDenied}, finding.Warning},
		{nil, finding.Warning},
	} {
		s := livedIn(t, "slow-group-below-syncs", "slow-analytics")
		target := &s.Clusters[slices.IndexFunc(s.Clusters, func(c snapshot.Cluster) bool { return c.Alias == s.Flows[0].Target })]
		target.Groups = snapshot.UnknownFact[[]snapshot.Group](c.why)
		r, _ := Run(s, Options{})
		if fd := flows.FindingOf(r, "MM2D-206"); fd == nil || fd.Severity != c.want {
			t.Errorf("%s: want %s, got %+v", c.why, c.want, fd)
		}
	}
}

// A second checkpoint connector does not make up for the only source connector.
func TestOnlySourceConnectorStopsAllGroupsBesideTwoCheckpointConnectors(t *testing.T) {
	stopped := func(names ...string) (groups []string) {
		s := livedIn(t, "rejected-and-target-trimmed")
		flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
			for _, name := range names {
				c.Several = append(c.Several, snapshot.NamedConnector{Class: flow.CheckpointConnectorClass, Name: name, Settings: c.Checkpoint})
			}
		})
		r, _ := Run(s, Options{})
		for _, g := range r.Groups {
			if g.IsStopped {
				groups = append(groups, g.Group)
			}
		}
		return groups
	}
	if alone, beside := stopped(), stopped("cp1", "cp2"); len(alone) == 0 || !slices.Equal(alone, beside) {
		t.Errorf("%q are stopped, and with one checkpoint connector %q", beside, alone)
	}
}
