package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshots of too-high are from busy clusters with default intervals, replicated from east to west by 3.9.1 or 4.1.1.
func tooHigh(t *testing.T, name string, groups ...string) *snapshot.Snapshot {
	t.Helper()
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/too-high/"+name+".json.gz")
	s.Scope.Groups = groups
	return s
}

func onlyAlarm(t *testing.T, r *finding.Report, code finding.Code, severity finding.Severity) finding.Finding {
	t.Helper()
	alarms := slices.DeleteFunc(slices.Clone(r.Findings), func(f finding.Finding) bool { return f.Severity == finding.Info })
	if len(alarms) != 1 || alarms[0].Code != code || alarms[0].Severity != severity {
		t.Fatalf("want only %v as %v: %d alarms, %s", code, severity, len(alarms), r.Summary.Headline)
	}
	return alarms[0]
}

func TestSkipWithKnownHomeIsOneErrorWithOneRewind(t *testing.T) {
	declared := tooHigh(t, "test-consumers", "nightly-payouts")
	declared.Scope.Homes = snapshot.DeclaredHomes{{Matches: func(group string) bool { return group == "nightly-payouts" }, Clusters: []string{"east"}}}
	for _, tc := range []struct {
		name string
		s    *snapshot.Snapshot
		code finding.Code
	}{
		{"members on the source", tooHigh(t, "rewound", "eta"), 303},
		{"declared", declared, 303},
		{"copied", tooHigh(t, "copied-and-assign-on-both", "nightly-payouts"), 403},
	} {
		r := wantVerdict(t, tc.name, tc.s, finding.VerdictBroken)
		fd, group := onlyAlarm(t, r, tc.code, finding.Error), tc.s.Scope.Groups[0]
		if got := outcomeOfGroup(t, r, group).Outcome; got != finding.OutcomeSkipsRecords {
			t.Errorf("%s: %s", tc.name, got)
		}
		if text := fd.Cause + fmt.Sprint(fd.Fixes); strings.Contains(text, "--observe") || strings.Contains(text, "failed over") || len(fd.Cause) > 200 {
			t.Errorf("%s: %s", tc.name, text)
		}
		steps := fd.Fixes[0].Steps
		want := " --group " + group + " --allow-rewind --apply"
		if len(steps) != 1 || !strings.HasSuffix(steps[0].Command, want) || strings.Contains(steps[0].Command, "--flow") {
			t.Errorf("%s: %+v", tc.name, steps)
		}
		if c := r.Chains[0]; !strings.Contains(fd.Cause, fmt.Sprintf(" %s-%d ", c.Topic, c.Partition)) {
			t.Errorf("%s: the chain of %s-%d for: %s", tc.name, c.Topic, c.Partition, fd.Cause)
		}
	}
}

func TestSkipWithUnknownHomeAsksForIt(t *testing.T) {
	r, _ := Run(tooHigh(t, "test-consumers", "nightly-payouts"), Options{})
	if fix := onlyAlarm(t, r, 303, finding.Warning).Fixes[0]; !strings.HasPrefix(fix.Text, "Declare the group's home") {
		t.Error(fix.Text)
	}
}

func TestRewindCoversAllGroupsOfAFinding(t *testing.T) {
	s := manyGroups(5, 2, false)
	for _, g := range s.Clusters[1].Groups.OrZero() {
		g.Offsets.OrZero()[0].Offset = 1 << 40
	}
	r, _ := Run(s, Options{})
	fd := flows.FindingOf(r, "MM2D-303")
	if fd == nil || strings.Count(fd.Fixes[0].Steps[0].Command, "--group") != 5 || strings.Contains(fd.Fixes[0].Text, "likewise") {
		t.Errorf("%+v", fd)
	}
}

func TestAssignJobOnBothClusters(t *testing.T) {
	const job = "flink-geofence"
	r := wantVerdict(t, "committed 29 s ago", tooHigh(t, "copied-and-assign-on-both", job), finding.VerdictDegraded)
	if fd := onlyAlarm(t, r, 308, finding.Warning); !strings.HasPrefix(fd.Cause, job+" also runs on west") {
		t.Error(fd.Cause)
	}

	atRest, proved := tooHigh(t, "copied-and-assign-on-both", job), tooHigh(t, "copied-and-assign-on-both", job)
	for _, g := range atRest.Clusters[1].Groups.OrZero() {
		for i, o := range g.Offsets.OrZero() {
			if g.ID == job {
				g.Offsets.OrZero()[i].Time -= 120_000
				proof := snapshot.StoredProof{Group: job, Topic: "gps", Partition: o.Partition, SafeOffset: o.Offset}
				proved.Flows[0].StoredProofs = append(proved.Flows[0].StoredProofs, proof)
			}
		}
	}
	wantVerdict(t, "at rest", atRest, finding.VerdictHealthy)
	wantVerdict(t, "set by translate", proved, finding.VerdictHealthy)
}

func TestChainShowsTheExcludedTopic(t *testing.T) {
	if r, _ := Run(tooHigh(t, "topic-excluded", "helpdesk"), Options{}); r.Chains[0].Topic != "kyc" {
		t.Error(r.Chains[0].Topic)
	}
}

func TestChainTextsAreShort(t *testing.T) {
	r, _ := Run(tooHigh(t, "test-consumers", "*"), Options{})
	for _, c := range r.Chains {
		for _, link := range []finding.Link{c.SourceCommit, c.OffsetSync, c.Checkpoint, c.TargetCommit} {
			if len(link.Note) > 42 || strings.Contains(link.Note, "lag -") {
				t.Errorf("%s: %s", c.Group, link.Note)
			}
		}
		for _, part := range c.Difference {
			if len(part.Text) > 45 {
				t.Errorf("%s: %s", c.Group, part.Text)
			}
		}
	}
}

func TestReportOmitsWhatDoesNotApply(t *testing.T) {
	for name, unwanted := range map[string][]string{
		"healthy-without-acls": {"ACLs deny"},
		"sync-off":             {"limit is exceeded", "Before 3.7.1"},
	} {
		r, _ := Run(tooHigh(t, name, "flink-geofence"), Options{})
		text, _ := json.Marshal(r)
		for _, words := range unwanted {
			if strings.Contains(string(text), words) {
				t.Errorf("%s: %q", name, words)
			}
		}
	}
}
