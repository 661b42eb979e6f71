package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// acceptingFor is an ignore entry with one code for each of the prefixes of a group.
func acceptingFor(code finding.Code, prefixes ...string) func(*finding.Finding) string {
	return func(f *finding.Finding) string {
		if f.Code != code {
			return ""
		}
		return ignoringGroups(prefixes...)(f.Flow, f.Subject.Group)
	}
}

func faultsWithCode(r *finding.Report, code finding.Code) []finding.Finding {
	return lists.Filter(r.Findings, func(f finding.Finding) bool { return f.Code == code && f.Severity > finding.Info })
}

// MM2D-106 is about partitions. It is a warning only because translate has set offsets for three stopped groups.
func TestEntryForGroupsCoversWhatIsReportedOnlyBecauseOfThem(t *testing.T) {
	run := func(prefixes ...string) *finding.Report {
		r, _ := Run(livedIn(t, "one-off-groups-set-by-translate"), Options{
			AcceptReason:        acceptingFor(codes.OffsetSyncRewound, prefixes...),
			ReasonToIgnoreGroup: ignoringGroups("workers", "order-stats-v2"),
		})
		return r
	}
	if r := run("billing"); len(faultsWithCode(r, codes.OffsetSyncRewound)) != 1 || r.Summary.Verdict != finding.VerdictDegraded {
		t.Errorf("with an entry for another group: %s: %s", r.Summary.Verdict, r.Summary.Text)
	}
	// Their offsets stay in doubt, since no entry is about that.
	if r := run("debug-", "ci-", "kcat-"); len(faultsWithCode(r, codes.OffsetSyncRewound)) > 0 || r.Summary.Verdict != finding.VerdictUnknown {
		t.Errorf("with entries for all three: %s: %s", r.Summary.Verdict, r.Summary.Text)
	}

	r := run("debug-", "ci-")
	left := faultsWithCode(r, codes.OffsetSyncRewound)
	if len(left) != 1 || !strings.HasSuffix(left[0].Cause, "affects 1 group: kcat-e76040a0") || r.Summary.Verdict != finding.VerdictDegraded {
		t.Errorf("with entries for two: %s: %+v", r.Summary.Verdict, left)
	}
}

// An entry for any code and one group leaves the faults that the other groups have too.
func TestEntryForOneGroupHidesNoFaultOfOthers(t *testing.T) {
	for _, name := range []string{"worker-replaced", "timestamp-limit-copied", "new-group-with-sync-off", "clean-restart"} {
		before, _ := Run(livedIn(t, name), Options{})
		accepted := before.Groups[0].Group
		acceptsAll := func(f *finding.Finding) string { return map[string]string{accepted: "retired"}[f.Subject.Group] }
		after, _ := Run(livedIn(t, name), Options{AcceptReason: acceptsAll})
		for _, g := range before.Groups[1:] {
			if got := outcomeOfGroup(t, after, g.Group); got.Outcome != g.Outcome || got.Code != g.Code {
				t.Errorf("%s: %s has %s (%s), and had %s (%s)", name, g.Group, got.Outcome, got.Code, g.Outcome, g.Code)
			}
		}
		isOfOthers := func(g finding.GroupOutcome) bool { return g.Code != 0 }
		if slices.ContainsFunc(before.Groups[1:], isOfOthers) && after.Summary.Verdict != before.Summary.Verdict {
			t.Errorf("%s: %s, and was %s", name, after.Summary.Verdict, before.Summary.Verdict)
		}
	}
}

// Only two groups show that the checkpoint task is idle.
func TestIgnoredGroupStillShowsAFaultOfTheTask(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-612/bundle.json")
	r, _ := Run(s, Options{ReasonToIgnoreGroup: ignoringGroups("app-00")})
	if len(faultsWithCode(r, codes.StoreLoadFailed)) != 1 || r.Summary.Verdict != finding.VerdictBroken {
		t.Errorf("%s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}

// "All groups would resume" must not cover one whose fault is merely ignored.
func TestGroupWithOnlyIgnoredFindingsIsCounted(t *testing.T) {
	r, _ := Run(livedIn(t, "one-off-group"), Options{
		AcceptReason:        acceptingFor(codes.OffsetBeforeOldestSync, "debug-"),
		ReasonToIgnoreGroup: ignoringGroups("workers", "ci-"),
	})
	isListed := func(s finding.SkippedGroups) bool {
		return s.Filter == finding.IgnoreEntryFilter && slices.Equal(s.Examples, []string{"debug-orders"})
	}
	if !slices.ContainsFunc(r.SkippedGroups, isListed) {
		t.Errorf("%s: %+v", r.Summary.Text, r.SkippedGroups)
	}
}

// The other task still replicates some partitions of each group.
func TestGroupWithIgnoredFindingsInSomePartitionsIsNamed(t *testing.T) {
	r, _ := Run(livedIn(t, "one-of-two-tasks-failed"), Options{AcceptReason: func(*finding.Finding) string { return "known" }})
	const want = "the result for audit, click-stats and 9 more leaves out ignored findings in clicks, inventory and 3 more"
	if !slices.Contains(r.Summary.Remarks, want) {
		t.Errorf("got %q", r.Summary.Remarks)
	}
}

func TestFixSaysWhyItLeavesOutAnIgnoredGroup(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/outcomes/target-recreated.json.gz")
	r, _ := Run(s, Options{ReasonToIgnoreGroup: ignoringGroups("driver-cache")})
	text := faultsWithCode(r, codes.OffsetSyncRewound)[0].Fixes[0].Text
	if !strings.HasSuffix(text, "This fix leaves out driver-cache, which .mm2doctor.yaml ignores.") || strings.Contains(text, "--group") {
		t.Error(text)
	}
}
