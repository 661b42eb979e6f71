package diagnose

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

// twoBrokersDead returns what mm2doctor capture read of Kafka 3.9.1 after two of prod's three nodes were killed, 40 s
// apart. They were controllers too, so broker 2 was never fenced.
func twoBrokersDead(t *testing.T) (s *snapshot.Snapshot, prod *snapshot.Cluster) {
	file, err := os.Open("testdata/two-brokers-dead.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if s, err = snapshotfile.ReadJSONOrArchive(file.Name(), file); err != nil {
		t.Fatal(err)
	}
	return s, &s.Clusters[1]
}

func TestPartlyDownSourceIsNamed(t *testing.T) {
	s, _ := twoBrokersDead(t)
	s.Flows[0].SavedGroups = snapshot.SavedGroups{
		IDs:         []string{"analytics", "billing", "fraud", "invoicer", "mailer", "nightly", "tracking"},
		ConfirmedAt: s.TakenAt - 6*60_000,
	}
	expected := lint.Expectations{Groups: []string{"billing", "unlisted", "unlisted-*"}, ActiveCluster: "prod"}
	r, rechecks := engine.Run(s, engine.Options{Expect: expected, StateFile: "s.json"})
	if sum := r.Summary; sum.Verdict != finding.VerdictUnknown || sum.Errors != 1 || sum.Warnings != 0 || len(rechecks) == 0 {
		t.Errorf("%+v, %d rechecks", sum, len(rechecks))
	}

	var out strings.Builder
	if err := errors.Join(render.WriteText(&out, r, render.Options{}), render.WriteMetrics(&out, r, nil)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"prod is partly down: 1 of its 3 brokers answers",
		"The committed offsets of billing, crm, fraud, nightly, tracking are unknown",
		"offsets for 7 groups, the oldest from 6 min ago. It has none for crm.",
		"--source-lost",
		`mm2doctor_up{flow="prod->dr"} 0`,
		`partly_down{flow="prod->dr",alias="prod"} 1`,
		`partly_down{flow="prod->dr",alias="dr"} 0`,
	} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}

func TestFencedBrokersAreAnOutageOnlyIfWritesFail(t *testing.T) {
	for name, c := range map[string]struct {
		offline      []int32
		inSync       int
		isPartlyDown bool
	}{
		"rolling restart":       {[]int32{1}, 2, false},
		"restart of a rack":     {[]int32{1, 4}, 2, false},
		"two replicas are gone": {[]int32{1, 4}, 1, true},
	} {
		s, prod := twoBrokersDead(t)
		s.FailedReads, prod.OfflineBrokers = nil, c.offline
		for _, topic := range prod.Topics.OrZero() {
			for i := range topic.Partitions {
				topic.Partitions[i].ISR = c.inSync
			}
		}
		r, _ := engine.Run(s, engine.Options{})
		leads := len(r.Findings) > 0 && r.Findings[0].Slug == slugs.ClusterPartlyDown
		if f := r.Flows[0]; f.IsPartlyDown["prod"] != c.isPartlyDown || leads != c.isPartlyDown || !f.IsReadable {
			t.Errorf("%s: %+v, leads the report: %t", name, f, leads)
		}
	}
}

func TestNoFailoverToAnUnreachableTarget(t *testing.T) {
	s, _ := twoBrokersDead(t)
	s.Clusters[0].ConnectionFailure = &snapshot.ConnectionFailure{Code: 1}
	r, _ := engine.Run(s, engine.Options{})
	if fd := &r.Findings[0]; fd.Slug != slugs.ClusterPartlyDown || render.FailoverAdviceIn(fd) != "" {
		t.Errorf("%+v", fd)
	}
}

func TestWorkaroundDoesNotHideTheFailover(t *testing.T) {
	s, _ := twoBrokersDead(t)
	r, _ := engine.Run(s, engine.Options{})
	r.Workaround = &finding.FixStep{Text: "Set the offsets.", Command: "mm2doctor translate"}
	var out strings.Builder
	err := render.WriteText(&out, r, render.Options{})
	if err != nil || !strings.Contains(out.String(), "--source-lost") || strings.Contains(out.String(), r.Workaround.Command) {
		t.Errorf("%v:\n%s", err, &out)
	}
}

func TestPartitionOfOneFencedBrokerHasItsOwnFinding(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-611/bundle.json")
	for i := range s.Clusters {
		s.Clusters[i].OfflineBrokers = []int32{9}
	}
	r, _ := engine.Run(s, engine.Options{})
	if fd := r.Findings[0]; fd.ID != "MM2D-611" || r.Summary.Verdict != finding.VerdictBroken || !strings.Contains(fd.Fixes[0].Text, "Start the brokers") {
		t.Errorf("%s: %+v", r.Summary.Verdict, fd)
	}
}
