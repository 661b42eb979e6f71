package engine

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connectSnapshot returns a recording of MirrorMaker 2 3.5.1 on Connect, with running applications.
func connectSnapshot(t *testing.T, name string) *snapshot.Snapshot {
	t.Helper()
	return flows.ReadSnapshot(t, "fixtures/recorded/snapshots/connect/"+name+".json.gz")
}

func TestLaggingGroupAfterItsOffsetWasTranslated(t *testing.T) {
	r := wantVerdict(t, "at the exact offset", connectSnapshot(t, "lagging-group-translated"), finding.VerdictHealthy)
	if chain := fmt.Sprint(r.Chains); !strings.Contains(chain, "probably stuck (KAFKA-15905)") {
		t.Errorf("no reason for the missing checkpoint in %s", chain)
	}

	s := connectSnapshot(t, "lagging-group-translated")
	groupIn(s, clusterB, "batch").Offsets.OrZero()[0].Offset = 1000
	wantVerdict(t, "far above it", s, finding.VerdictBroken)
}

func TestRequestForTheWorkerKeepsTheGroup(t *testing.T) {
	r, _ := Run(everydaySnapshot(t, "connect-no-checkpoint-connector-addresses", "billing"), Options{})
	if command, want := r.Findings[0].Fixes[0].Steps[0].Command, " --group billing --connect-url "; !strings.Contains(command, want) {
		t.Errorf("%q lacks %q", command, want)
	}
}

func TestFixLeadsToTheHarmfulGroup(t *testing.T) {
	s := connectSnapshot(t, "harmed-by-another-group")
	r := wantVerdict(t, "the task may have just started", s, finding.VerdictUnknown)
	if cause := r.OpenQuestion.LikelyCauses[0]; !strings.Contains(cause, "the negative offset of group shipping") {
		t.Errorf("the likely cause is %q", cause)
	}

	for i, tasks := 0, s.Flows[0].Tasks.OrZero(); i < len(tasks); i++ {
		tasks[i].Time = s.TakenAt - flows.Hour
	}
	r = wantVerdict(t, "shipping has -1 on b", s, finding.VerdictBroken)
	if command := r.Findings[0].Fixes[0].Steps[0].Command; !strings.HasSuffix(command, " --group shipping") {
		t.Errorf("the fix for web is %q", command)
	}
}

func TestLikelyCausesFitWhatTheClustersShow(t *testing.T) {
	wantVerdict(t, "other offsets were committed just now", connectSnapshot(t, "healthy-addresses"), finding.VerdictHealthy)
	for name, want := range map[string][]string{
		"harmed-addresses":  {"group shipping", "waits for the next group offset sync"},
		"lagging-addresses": {"does not match", "KAFKA-15905", "the group is new"},
	} {
		r := wantVerdict(t, name, connectSnapshot(t, name), finding.VerdictUnknown)
		if got := r.OpenQuestion.LikelyCauses; !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestRoundingOnABusyTopicIsNoBug(t *testing.T) {
	r, _ := Run(connectSnapshot(t, "harmed-addresses"), Options{})
	if chain := fmt.Sprint(r.Chains); !strings.Contains(chain, "(offset.lag.max)") || strings.Contains(chain, "KAFKA-15906") {
		t.Errorf("with an offset sync of 9 s ago: %s", chain)
	}
}

func TestUnprefixedTestIsStoppedFirst(t *testing.T) {
	r, _ := Run(connectSnapshot(t, "unprefixed-test"), Options{})
	if fd := r.Findings[0]; fd.CodeText != "MM2D-317" || !strings.HasPrefix(fd.Fixes[0].Text, "If the consumers on b are a test, stop them") {
		t.Errorf("%s: %s", fd.CodeText, fd.Fixes[0].Text)
	}
}

func TestNewCheckpointConnectorSuitsOneBroker(t *testing.T) {
	r, _ := Run(everydaySnapshot(t, "connect-no-checkpoint-connector-configuration"), Options{})
	if fix := fmt.Sprint(r.Findings[0].Fixes[0]); !regexp.MustCompile(`checkpoints.topic.replication.factor\W+1\b`).MatchString(fix) {
		t.Errorf("no replication factor in %s", fix)
	}
}
