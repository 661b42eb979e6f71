package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// outrunFlow replicates 10 records a second. The oldest of its waiting records is ageSeconds old, and produced more arrive each second.
func outrunFlow(t *testing.T, ageSeconds, produced int64, quotas ...snapshot.ClientQuota) *snapshot.Snapshot {
	const next = 10_000
	s := workingFlow(t)
	f, end := &s.Flows[0], next+100*ageSeconds
	syncs := f.Syncs.OrZero().Partitions[0]
	for _, ago := range []int64{280, 160, 80, 40, 20, 0} {
		offset := next - 1 - 10*ago
		syncs.Newest = snapshot.Sync{Upstream: offset, Downstream: offset, Offset: syncs.Count, Time: s.TakenAt - 1000*ago}
		syncs.Count++
		syncs.GreedySlotsSinceStart = append(syncs.GreedySlotsSinceStart, snapshot.SyncStoreSlotSpan{Sync: syncs.Newest})
	}
	setSyncs(s, syncs)
	setLogEnd(s, 0, end)
	setLogEnd(s, 1, next)
	f.FirstUnreplicated = []snapshot.RecordTime{{Topic: "orders", Offset: next, Time: s.TakenAt - 1000*ageSeconds}}
	f.RecentEnds = []snapshot.RecordTime{{Topic: "orders", Offset: end - 20*produced, Time: s.TakenAt - 20_000}}
	f.Principal.Target, s.Clusters[1].Quotas = "User:mm2", snapshot.KnownFact(quotas)
	setSourceKey(s, "source.consumer.isolation.level", "read_committed")
	return s
}

func TestGrowingLagGetsTheCommandForItsQuota(t *testing.T) {
	const client = "connector-producer-MirrorSourceConnector-"
	task0, task1 := snapshot.ClientQuota{ClientID: client + "0", ProducerByteRate: 2048}, snapshot.ClientQuota{ClientID: client + "1", ProducerByteRate: 2048}
	anyClient := snapshot.ClientQuota{IsDefaultClientID: true, ProducerByteRate: 1024}
	for name, c := range map[string]struct {
		quotas []snapshot.ClientQuota
		want   []string
	}{
		"of each task": {[]snapshot.ClientQuota{task0, task1}, []string{
			"--entity-type clients --entity-name " + client + "0 --delete-config producer_byte_rate",
			"--entity-type clients --entity-name " + client + "1 --delete-config producer_byte_rate",
		}},
		"above a default": {[]snapshot.ClientQuota{anyClient, task0}, []string{
			"--entity-type clients --entity-name " + client + "0 --add-config producer_byte_rate=204800",
		}},
		"of the user": {[]snapshot.ClientQuota{{Principal: "User:mm2", IsDefaultClientID: true, ProducerByteRate: 1024}}, []string{
			"--entity-type users --entity-name mm2 --entity-type clients --entity-default --add-config producer_byte_rate=102400",
		}},
	} {
		r := wantVerdict(t, name, outrunFlow(t, 90, 100, c.quotas...), finding.VerdictDegraded)
		fd := flows.FindingOf(r, "MM2D-114")
		if len(fd.Fixes) != 1 || len(fd.Fixes[0].Steps) != len(c.want) || r.Partitions[0].Status.Code != 114 || r.SuspectedStop != nil {
			t.Fatalf("%s: status %s, stop %+v, fixes %+v", name, r.Partitions[0].Status, r.SuspectedStop, fd.Fixes)
		}
		for i, step := range fd.Fixes[0].Steps {
			if _, got, _ := strings.Cut(step.Command, "--alter "); got != c.want[i] {
				t.Errorf("%s: %s, want %s", name, got, c.want[i])
			}
		}
	}
}

func TestGrowingLagHasNoFinishingTime(t *testing.T) {
	generous := snapshot.ClientQuota{IsDefaultUser: true, ProducerByteRate: 50_000_000}
	r, rechecks := Run(outrunFlow(t, 300, 100, generous), Options{MeasureLag: true})
	fd := flows.FindingOf(r, "MM2D-114")
	text := strings.ToLower(fd.Cause + fd.Fixes[0].Text)
	if strings.Contains(text, "quota") || strings.Contains(text, "wait") || strings.Contains(text, "needs") {
		t.Error(text)
	}
	if !r.Lag[0].IsGrowing || r.Lag[0].IsStalled || !r.IsInconclusive() || len(rechecks) > 0 {
		t.Errorf("%+v, inconclusive %v, rechecks %+v", r.Lag[0], r.IsInconclusive(), rechecks)
	}
	wantVerdict(t, "young, beside a generous quota", outrunFlow(t, 90, 100, generous), finding.VerdictHealthy)
	tight := snapshot.ClientQuota{IsDefaultUser: true, ProducerByteRate: 1024}
	wantVerdict(t, "a burst that has ended", outrunFlow(t, 90, 1, tight), finding.VerdictHealthy)
}

func TestGrowingLagFailsWithoutAGroupOnItsTopic(t *testing.T) {
	r := &finding.Report{Flows: []finding.FlowInfo{{}}, Summary: finding.Summary{Verdict: finding.VerdictDegraded}}
	whole, _ := Run(outrunFlow(t, 300, 100), Options{})
	r.Findings = []finding.Finding{*flows.FindingOf(whole, "MM2D-114")}
	if !r.IsInconclusive() {
		t.Error("the exit code would be 0")
	}
}

func TestRefusedTopicMarksItsGroups(t *testing.T) {
	for name, waiting := range map[string]int64{"idle": 0, "new records wait": 50} {
		s := workingFlow(t)
		setLogEnd(s, 0, 210+waiting)
		topic := &s.Clusters[1].Topics.OrZero()[0]
		topic.Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "min.insync.replicas", Value: "2"}})
		topic.Partitions[0].Replicas, topic.Partitions[0].ISR = 3, 1
		r := wantVerdict(t, name, s, finding.VerdictBroken)
		if g := r.Groups[0]; g.Code != 119 || r.SuspectedStop != nil {
			t.Errorf("%s: %s has the cause %q; stop %+v", name, g.Group, g.Code, r.SuspectedStop)
		}
	}
}
