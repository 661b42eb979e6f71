package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshots are from the first start of a correct dedicated MirrorMaker 2 4.3.1, whose process was paused for each. The
// source's records are an hour old.

// seenAgainAfter returns the same state as a second snapshot, that much later.
func seenAgainAfter(t *testing.T, name string, ms int64) *snapshot.Snapshot {
	first, second := livedIn(t, name), livedIn(t, name)
	first.Previous, second.Previous = nil, first
	second.StartedAt, second.TakenAt = first.TakenAt+ms, first.TakenAt+ms+100
	return second
}

func TestWorkerWithoutConnectorsIsAnErrorOnlyIfThatLasts(t *testing.T) {
	for name, code := range map[string]string{
		"first-start-storage-topic": "MM2D-005",
		"first-start-two-addresses": "MM2D-005",
		"first-start-worker-joined": "MM2D-112",
	} {
		r, _ := Run(livedIn(t, name), Options{})
		if fd := flows.FindingOf(r, code); r.Summary.Verdict != finding.VerdictUnknown || fd.Title != finding.TitleOfUnstartedWorker {
			t.Errorf("%s: %s: %s", name, r.Summary.Verdict, r.Summary.Text)
		}
		if r, _ = Run(seenAgainAfter(t, name, 60_000), Options{}); r.Summary.Verdict != finding.VerdictBroken {
			t.Errorf("%s, a minute later: %s: %s", name, r.Summary.Verdict, r.Summary.Text)
		}
	}
}

func TestFirstStartIsNoStop(t *testing.T) {
	for _, name := range []string{"first-start-connectors-stored", "first-start-tasks-running"} {
		r, _ := Run(livedIn(t, name), Options{})
		if got := outcomeOfGroup(t, r, "billing").Outcome; got != finding.OutcomePending || r.SuspectedStop != nil || r.MaxSeverity() > finding.Info {
			t.Errorf("%s: billing is %s: %s", name, got, r.Summary.Text)
		}
		if r, _ = Run(seenAgainAfter(t, name, 5*flow.StartupGraceMs), Options{}); r.Summary.Verdict != finding.VerdictBroken {
			t.Errorf("%s, five minutes later: %s: %s", name, r.Summary.Verdict, r.Summary.Text)
		}
	}
}

// The snapshot is of two addresses, just after the process of MirrorMaker 2 4.4.0 was launched.
func TestTargetWithoutTopicsIsAnErrorOnlyIfThatLasts(t *testing.T) {
	read := func() *snapshot.Snapshot {
		return flows.ReadSnapshot(t, "diagnose/engine/testdata/first-start-no-topics.json.gz")
	}
	seenAgain := func(ms int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			s.Previous = read()
			s.StartedAt, s.TakenAt = s.TakenAt+ms, s.TakenAt+ms+100
		}
	}
	for _, c := range []struct {
		name   string
		change func(*snapshot.Snapshot)
		want   finding.Verdict
	}{
		{"one snapshot", func(*snapshot.Snapshot) {}, finding.VerdictUnknown},
		{"59 s later", seenAgain(59_000), finding.VerdictUnknown},
		{"a minute later", seenAgain(60_000), finding.VerdictBroken},
		{"checkpoints of another source", func(s *snapshot.Snapshot) { s.UnresolvedFlows[0].Observed[0].Value = "c" }, finding.VerdictBroken},
		{"swapped addresses", func(s *snapshot.Snapshot) { s.UnresolvedFlows[0].Slug = slugs.SourceTargetExchanged }, finding.VerdictBroken},
	} {
		s := read()
		c.change(s)
		if r, _ := Run(s, Options{}); r.Summary.Verdict != c.want || r.Findings[0].CodeText != "MM2D-005" {
			t.Errorf("%s: %s, want %s: %s", c.name, r.Summary.Verdict, c.want, r.Summary.Text)
		}
	}
}
