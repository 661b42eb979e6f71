package checks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/recorded/captures"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func captureNamed(t *testing.T, name string) *captures.Capture {
	t.Helper()
	for _, c := range flows.Captured(t) {
		if c.Name == name {
			return c
		}
	}
	t.Fatal("no capture " + name)
	return nil
}

func findingOf(s *snapshot.Snapshot, id string) *finding.Finding {
	r, _ := engine.Run(s, engine.Options{})
	for i := range r.Findings {
		if r.Findings[i].ID == id {
			return &r.Findings[i]
		}
	}
	return nil
}

// A log message alone gives a warning (an error needs visible damage). It is ignored if it is a week old or the release does not have the
// bug.
func TestKnownBugFromLogMessage(t *testing.T) {
	const id = "MM2D-601/KAFKA-13856"
	for _, c := range []struct {
		name, claim string
		last        int64 // ms before the snapshot
		want        finding.Severity
	}{
		{"now", "3.9.1", 1000, finding.Warning},
		{"a time without zone", "3.9.1", 30 * 3_600_000, finding.Warning},
		{"last week", "3.9.1", 7 * flow.DayMs, 0},
		{"another release", "2.6.0", 1000, 0},
	} {
		s := flows.SnapshotAt(t, captureNamed(t, "3.9.1"), "p2", flows.WithVersionAndWorker)
		s.MM2Version = c.claim
		s.Flows[0].Log = snapshot.KnownFact(snapshot.LogSummary{Files: []string{"x"}, Problems: []snapshot.LogMessage{{Kind: "KAFKA-13856", Text: "x", Count: 3, FirstSeen: s.TakenAt - c.last, LastSeen: s.TakenAt - c.last}}})
		f := findingOf(s, id)
		if got := severityOf(f); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func severityOf(f *finding.Finding) finding.Severity {
	if f == nil {
		return 0
	}
	return f.Severity
}

// On 3.6.2, restarting the checkpoint task makes lagging offsets untranslatable. This is reported if restarts are frequent, not for the
// version alone.
func TestFrequentTaskRestartsWarnOfKnownBug(t *testing.T) {
	const id = "MM2D-601/KAFKA-15905"
	for _, c := range []struct {
		name, capture string
		taskStarts    []int64 // task starts, in hours before the snapshot
		want          finding.Severity
	}{
		{"no starts known", "3.6.2", nil, 0},
		{"two starts", "3.6.2", []int64{2, 1}, 0},
		{"old starts", "3.6.2", []int64{50, 40, 30, 1}, 0},
		{"three starts", "3.6.2", []int64{3, 2, 1}, finding.Warning},
		{"fixed", "3.9.1", []int64{3, 2, 1}, 0},
	} {
		s := flows.SnapshotAt(t, captureNamed(t, c.capture), "p2", flows.WithVersionAndWorker)
		var at []int64
		for _, h := range c.taskStarts {
			at = append(at, s.TakenAt-h*3_600_000)
		}
		if at != nil {
			s.Flows[0].CheckpointTaskStarts = snapshot.KnownFact(at)
		}
		f := findingOf(s, id)
		if got := severityOf(f); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
		if f != nil && (f.SubjectCount == 0 || !slices.ContainsFunc(f.Observed, func(n snapshot.NameValue) bool {
			return n.Name == "starts of the checkpoint task within a day" && n.Value == 3
		})) {
			t.Errorf("%s: %d subjects, %v", c.name, f.SubjectCount, f.Observed)
		}
	}
}

// A bug that the configuration triggers is reported before it causes damage.
func TestKnownBugTriggeredBySetting(t *testing.T) {
	s := flows.SnapshotAt(t, captureNamed(t, "4.1.1"), "p2", flows.WithVersionAndWorker)
	if f := findingOf(s, "MM2D-601/KAFKA-17529"); f != nil {
		t.Errorf("without the key: %s", f.Cause)
	}
	c, _ := s.Flows[0].FileConfig.Get()
	c.Checkpoint = append(slices.Clone(c.Checkpoint), snapshot.ConfigEntry{Key: "groups.blacklist", Value: "x"})
	s.Flows[0].FileConfig = snapshot.KnownFact(c)
	if f := findingOf(s, "MM2D-601/KAFKA-17529"); severityOf(f) != finding.Warning || !strings.Contains(f.Fixes[0].Text, "groups.exclude") {
		t.Errorf("with the key: %+v", f)
	}
}

// If a bug's symptom has its own code, that finding lists the bug and there is no separate MM2D-601.
func TestKnownBugIsListedOnItsSymptom(t *testing.T) {
	r, _ := engine.Run(flows.SnapshotAt(t, captureNamed(t, "3.3.1"), "p1", flows.WithVersionAndWorker), engine.Options{})
	for _, f := range r.Findings {
		if f.Code == 601 {
			t.Errorf("beside its effect: %s: %s", f.ID, f.Cause)
		}
		if f.Code == 206 && !slices.Contains(f.Bugs, "KAFKA-14666") {
			t.Errorf("206 names %v", f.Bugs)
		}
	}
}

// A stated version that the records contradict is reported. A correct one is not, nor is one contradicted only by records from before the
// last task start.
func TestContradictedVersion(t *testing.T) {
	for _, c := range []struct {
		capture, phase, claim string
		want                  bool
		taskStarts            int64 // if positive, the tasks start after the last record; 0 keeps the captured start times
	}{
		{"2.8.2", "p6", "3.9.1", true, 0}, {"2.8.2", "p6", "2.8.1", false, 0}, {"3.3.1", "p2", "3.6.2", true, 0}, {"3.3.1", "p2", "3.2.3", false, 0},
		{"3.9.1", "p2", "3.4.0", true, 0}, {"3.9.1", "p2", "3.6.2", true, 0}, {"3.9.1", "p2", "3.7.0", false, 0}, {"3.9.1", "p6", "3.7.0", true, 0},
		{"3.7.0", "p6", "3.6.2", true, 0}, {"3.7.0", "p6", "3.7.2", false, 0}, {"3.6.2", "p2", "3.4.0", true, 0}, {"3.6.2", "p2", "3.9.1", false, 0},
		{"3.9.1", "p2", "7.6.1-ccs", true, 0}, {"3.9.1", "p2", "7.7.1-ccs", false, 0}, {"3.9.1", "p2", "3.6.2", false, 1},
	} {
		s := flows.SnapshotAt(t, captureNamed(t, c.capture), c.phase, flows.WithVersionAndWorker)
		s.MM2Version = c.claim
		if c.taskStarts > 0 {
			ts, _ := s.Flows[0].Tasks.Get()
			ts = slices.Clone(ts)
			for i := range ts {
				ts[i].Time = s.TakenAt
			}
			s.Flows[0].Tasks = snapshot.KnownFact(ts)
		}
		f := findingOf(s, "MM2D-603")
		if got := severityOf(f) == finding.Warning; got != c.want {
			t.Errorf("%s %s taken for %s: %v, want %v (%+v)", c.capture, c.phase, c.claim, got, c.want, f)
		}
		s.Flows[0].Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](nil)
		onlySince := c.capture == "3.9.1" && c.claim == "3.7.0" // without the start time, state kept across a task restart cannot be detected
		if r, _ := engine.Run(s, engine.Options{}); c.want && !onlySince && !slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == "MM2D-603" }) {
			t.Errorf("%s taken for %s, starts not known: nothing is said to be open", c.capture, c.claim)
		}
	}
	s := flows.SnapshotAt(t, captureNamed(t, "3.9.1"), "p2", flows.WithVersionAndWorker)
	s.Flows[0].WorkerVersion, s.MM2Version = "3.9.1", "3.6.2"
	s.Flows[0].Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](nil)
	s.Flows[0].Syncs, s.Flows[0].CheckpointSummary = snapshot.AbsentFact[snapshot.OffsetSyncSummary](), snapshot.AbsentFact[snapshot.CheckpointSummary]()
	if f := findingOf(s, "MM2D-603"); severityOf(f) != finding.Warning || !strings.Contains(f.Cause, "the Connect worker") {
		t.Errorf("a worker that tells another version: %+v", f)
	}
}

// Extrapolated checkpoints followed by newer, non-extrapolated ones indicate an upgrade.
func TestUpgradeIsMentioned(t *testing.T) {
	s := flows.SnapshotAt(t, captureNamed(t, "3.9.1"), "p2", flows.WithVersionAndWorker)
	sy, _ := s.Flows[0].Syncs.Get()
	sy.Extrapolated, sy.ExtrapolatedLast = 2, sy.SyncPlusOneLast-1000
	sy.ExtrapolatedExample = &snapshot.CheckpointWithSync{Checkpoint: snapshot.Checkpoint{Upstream: 300, Downstream: 290, Time: sy.ExtrapolatedLast}, Sync: snapshot.Sync{Upstream: 100, Downstream: 90}}
	s.Flows[0].Syncs = snapshot.KnownFact(sy)
	if f := findingOf(s, "MM2D-603"); severityOf(f) != finding.Info {
		t.Errorf("%+v", f)
	}
	sy.Records-- // in a compacted topic, two checkpoints may look extrapolated by chance
	s.Flows[0].Syncs = snapshot.KnownFact(sy)
	if f := findingOf(s, "MM2D-603"); f != nil {
		t.Errorf("by chance: %+v", f)
	}
}
