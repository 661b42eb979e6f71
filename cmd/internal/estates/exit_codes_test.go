package estates

import (
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// In each of these estates, a failover at the moment of the look would lose no record, but nothing renews the group's offset.
func TestOffsetThatIsNotRenewedIsNeverExitCode0(t *testing.T) {
	var (
		billing    = flows.App{Group: "billing", Kind: flows.Running, Topics: []string{"payments"}}
		moderation = flows.App{Group: "moderation", Kind: flows.Running, Topics: []string{"reviews"}}
		payouts    = flows.App{Group: "payouts", Kind: flows.Nightly, Topics: []string{"orders"}, StartsAt: 5 * time.Minute}
		rateCache  = flows.App{Group: "rate-cache", Kind: flows.Running, Topics: []string{"profiles"}}
		sessions   = flows.App{Group: "sessions", Kind: flows.Assigning, Topics: []string{"orders"}}
		bystander  = flows.App{Group: "booking", Kind: flows.Running, Topics: []string{"clicks"}}
	)
	for _, c := range []struct {
		cause        string
		app          flows.App
		input        flows.Input
		delay        time.Duration
		isRestarted  bool // a minute before the look
		wantExitCode int
		wantVerdict  string
	}{
		{"group offset sync is turned off", payouts, flows.File, 30 * time.Second, false, 1, "BROKEN MM2D-301"},
		{"group offset sync is turned off", billing, flows.ConnectURL, 30 * time.Second, false, 1, "BROKEN MM2D-301"},
		{"a test consumer runs on the target", moderation, flows.File, 30 * time.Second, false, 3, "DEGRADED MM2D-302"},
		{"an assign() job also runs on the target", sessions, flows.File, 3 * time.Minute, false, 3, "DEGRADED MM2D-308"},
		{"an ACL refuses a group's commits on the target", billing, flows.File, 10 * time.Minute, true, 1, "BROKEN MM2D-306"},
		{"an ACL refuses a group's commits on the target", moderation, flows.File, 5 * time.Minute, false, 1, "BROKEN MM2D-306"},
		{"an ACL hides a group on the source", billing, flows.File, 3 * time.Minute, false, 1, "BROKEN MM2D-003 MM2D-602"},
		{"topics loses a topic", rateCache, flows.File, 30 * time.Second, false, 1, "BROKEN MM2D-204"},
		{"groups.exclude gains a group", billing, flows.TwoAddresses, 10 * time.Minute, false, 3, "PENDING"},
	} {
		t.Run(c.cause, func(t *testing.T) {
			s := flows.DrawWith(nil, 1)
			s.Release, s.OnConnect, s.Apps = "3.9.1", c.input != flows.File, []flows.App{c.app, bystander}
			s.SyncsFirst = false // so that no commit is pending when the cause is planted, which would show it sooner
			s.HidesWorkerTopics = c.input == flows.TwoAddresses
			s.Plantings = []flows.Planting{{Cause: flows.CauseNamed(c.cause), At: s.WarmUp, App: c.app}}
			if c.isRestarted {
				s.Incidents = []flows.Incident{{At: s.PlantedAt() + c.delay - time.Minute}}
			}
			got := screenAt(t, s, s.PlantedAt()+c.delay, c.input)
			if got.exitCode != c.wantExitCode || got.verdict() != c.wantVerdict {
				t.Errorf("%s with exit code %d, want %s with %d:\n%s", got.verdict(), got.exitCode, c.wantVerdict, c.wantExitCode, got.text)
			}
		})
	}
}

func TestJobThatHasJustMovedDoesNotRunOnBothClusters(t *testing.T) {
	job := flows.App{Group: "sessions", Kind: flows.Assigning, Topics: []string{"orders"}}
	s := flows.DrawWith(nil, 1)
	s.Apps = []flows.App{job}
	got := screenAt(t, s, s.WarmUp+50*time.Second, s.OwnInput(), flows.Action{At: s.WarmUp, Do: func(o flows.Operator) {
		o.StopApp(flows.Source, job.Group)
		o.StartApp(flows.Target, job)
	}})
	if got.exitCode != 3 || got.hasCode(codes.GroupActiveOnBoth) {
		t.Errorf("want exit code 3 without %s:\n%s", codes.GroupActiveOnBoth, got.text)
	}
}

// jobOnBoth has a job that uses assign() on the source, and from the end of the warm-up also on the target.
func jobOnBoth() (*flows.Scenario, flows.App) {
	job := flows.App{Group: "sessions", Kind: flows.Assigning, Topics: []string{"orders"}}
	s := flows.DrawWith(nil, 1)
	s.Release, s.Apps = "3.9.1", []flows.App{job}
	s.Plantings = []flows.Planting{{Cause: flows.CauseNamed("an assign() job also runs on the target"), At: s.WarmUp, App: job}}
	return s, job
}

func TestJobOnBothClustersIsNamedWhoeverHasCommittedLast(t *testing.T) {
	for _, seed := range pace.Sample([]uint64{100015, 100218, 100224, 100526, 100630, 100641, 100665}, 3) {
		s := flows.Draw(seed)
		for _, delay := range flows.LookDelays {
			if got := screenAt(t, s, s.PlantedAt()+delay, s.OwnInput()); got.exitCode == 0 || !got.hasCode(codes.GroupActiveOnBoth) {
				t.Errorf("seed %d after %s: want %s, and no exit code 0:\n%s", seed, delay, codes.GroupActiveOnBoth, got.text)
			}
		}
	}
}

func TestJobThatNoLongerRunsOnBothClusters(t *testing.T) {
	for name, c := range map[string]struct {
		end   func(o flows.Operator, group string)
		after time.Duration
	}{
		"stopped on the target": {func(o flows.Operator, group string) { o.StopApp(flows.Target, group) }, 70 * time.Second},
		"stopped on the source": {func(o flows.Operator, group string) { o.StopApp(flows.Source, group) }, 70 * time.Second},
		"its offsets are deleted after a drill": {func(o flows.Operator, group string) {
			o.StopApp(flows.Target, group)
			o.DeleteTargetOffsets(group)
		}, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			s, job := jobOnBoth()
			end := flows.Action{At: s.PlantedAt() + 3*time.Minute, Do: func(o flows.Operator) { c.end(o, job.Group) }}
			if got := screenAt(t, s, end.At+c.after, s.OwnInput(), end); got.hasCode(codes.GroupActiveOnBoth) {
				t.Errorf("want no %s:\n%s", codes.GroupActiveOnBoth, got.text)
			}
		})
	}
}

func TestExcludedGroupWhoseLastCommitHasNoCheckpoint(t *testing.T) {
	app := flows.App{Group: "rate-cache", Kind: flows.Running, Topics: []string{"profiles"}}
	s := flows.DrawWith(nil, 1)
	s.Apps = []flows.App{app, {Group: "booking", Kind: flows.Running, Topics: []string{"orders"}}}
	s.Plantings = []flows.Planting{{Cause: flows.CauseNamed("groups.exclude gains a group"), At: s.WarmUp, App: app}}
	got := screenAt(t, s, s.WarmUp+5*time.Minute, s.OwnInput(), flows.Action{At: s.WarmUp, Do: func(o flows.Operator) {
		offsets := o.(*flows.Estate).Groups[app.Group].Target
		for partition := range offsets {
			offsets[partition] += 150
		}
	}})
	if want := "BROKEN MM2D-203"; got.verdict() != want {
		t.Errorf("want %s:\n%s", want, got.text)
	}
}

func TestRunningGroupIsLeftToPassTheGapOfARecreatedTopic(t *testing.T) {
	app := flows.App{Group: "warehouse", Kind: flows.Running, Topics: []string{"orders"}, Lag: 4 * time.Minute}
	s := flows.DrawWith(nil, 1)
	s.Release, s.Apps = "3.9.1", []flows.App{app}
	s.Plantings = []flows.Planting{{Cause: flows.CauseNamed("the source topic is recreated and refilled"), At: s.WarmUp, App: app}}
	got := screenAt(t, s, s.PlantedAt()+time.Minute, s.OwnInput())
	if got.verdict() != "BROKEN MM2D-113" || !shows(got.text, "Fix Let the group consume") {
		t.Errorf("want only MM2D-113, and no step that deletes:\n%s", got.text)
	}
}

// The target's records of the old topic match none on the source, but the groups have consumed them.
func TestRecordsOfARecreatedTopicAreNeitherDroppedNorSkipped(t *testing.T) {
	s := flows.DrawWithPast(500021)
	got := screenAt(t, s, s.PlantedAt()+35*time.Second, s.OwnInput())
	if !strings.HasPrefix(got.verdict(), "BROKEN MM2D-113") || got.hasCode(codes.RecordsDropped) || got.hasCode(codes.WouldSkipRecords) {
		t.Errorf("want MM2D-113 without MM2D-123 and MM2D-404:\n%s", got.text)
	}
}

// Nothing shows whether the groups have consumed the old topic's records, so --records may doubt their offsets, but no more.
func TestComparedRecordsOfARecreatedTopicProveNoSkip(t *testing.T) {
	s := flows.DrawWithPast(600378)
	site, err := serve(s, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer site.Close()
	site.RunUntil(s.PlantedAt() + 8*time.Minute + 50*time.Second)
	args, err := site.Arguments(s.OwnInput())
	if err != nil {
		t.Fatal(err)
	}
	if got := diagnose(site, append(args, "--records")); got.exitCode != 3 || !shows(got.text, "may be past target-only records") {
		t.Errorf("want exit code 3:\n%s", got.text)
	}
}

// knownFalseExit0 has seeds that have had a false exit code 0, and whether they still do.
var knownFalseExit0 = map[uint64]bool{
	100529: false, // records did not arrive, beside a warning of duplicates
	100539: false, // a topic was dropped, and its offset syncs were in a topic that is no longer used
	100399: false, // a refused commit that is not yet overdue
	100826: false,
	100673: false, // with two addresses, a lagging group's checkpoint that had been frozen for three minutes
	800388: false, // with --group, offset sync is off, and an offset that was copied by hand still skips nothing
}

func TestKnownFalseExitCodes0(t *testing.T) {
	expectFalseExitCodes0(t, flows.Draw, pace.SampleMap(knownFalseExit0, 4))
}

func expectFalseExitCodes0(t *testing.T, draw func(uint64) *flows.Scenario, known iter.Seq2[uint64, bool]) {
	t.Helper()
	for seed, want := range known {
		r, err := play(draw(seed), t.TempDir(), everyLook, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.ContainsFunc(r.looks, func(l look) bool { return l.grade == falseExit0 }); got != want {
			t.Errorf("seed %d has a false exit code 0: %t, want %t", seed, got, want)
		}
	}
}

// knownFalseExit0WithPast is the same for the second mix.
var knownFalseExit0WithPast = map[uint64]bool{
	500050:  false, // a streams group runs
	500079:  false, // the checkpoints topic was deleted just after a restart
	600304:  false, // errors.tolerance=all has dropped records, which a coarse checkpoint hides
	600375:  false, // with two addresses, the checkpoint connector has just lost its policy
	600957:  false, // the checkpoints topic is gone, beside a warning of duplicates
	600109:  false, // dropped records that a coarse checkpoint hides, and that may not be read
	600200:  false, // the same
	600381:  true,  // the same, and nothing shows two addresses that the connector tolerates errors
	600204:  true,  // another producer's records lie below the first offset sync of a new offset-syncs topic, and no offset shows them
	900198:  false, // with --group, dropped records that may not be read, and whose offset syncs are compacted
	900438:  false, // with --group, a quiet group while the only worker is replaced
	1100317: true,  // with two addresses and --group, a topic has just been dropped, and neither it nor the worker's topics may be read
	1400066: true,  // with two addresses, a lagging group has just been excluded, and the worker's topics may not be read
}

func TestKnownFalseExitCodes0WithPast(t *testing.T) {
	expectFalseExitCodes0(t, flows.DrawWithPast, pace.SampleMap(knownFalseExit0WithPast, 1))
}

func screenAt(t *testing.T, s *flows.Scenario, moment time.Duration, input flows.Input, actions ...flows.Action) screen {
	t.Helper()
	site, err := serve(s, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := site.Close(); err != nil {
			t.Error(err)
		}
	}()
	for _, a := range actions {
		site.With(func(e *flows.Estate) { e.At(a.At, a.Do) })
	}
	site.RunUntil(moment)
	args, err := site.Arguments(input)
	if err != nil {
		t.Fatal(err)
	}
	return diagnose(site, args)
}

// A known fault. Another producer's records lie among transactions, below the first offset sync of a new offset-syncs topic, so no
// offset shows them. The checkpoints pass them once the paused connector runs again.
func TestResumedCheckpointsPassRecordsThatNoOffsetShows(t *testing.T) {
	s := flows.DrawWithPast(1700065)
	begin, _ := healingStart(s, s.Outcome())
	h, err := heal(s, begin, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if h.newSkips != 4 {
		t.Errorf("%d groups have new skips, want 4:\n%s", h.newSkips, h.log.String())
	}
}
