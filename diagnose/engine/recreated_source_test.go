package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// In workingFlow, billing is at offset 50 of 210. The offset syncs for 0 and 200 were written 50 and 40 minutes ago.
func TestSourceRecreatedWithoutATraceInTheOffsetSyncs(t *testing.T) {
	const resumes, isMissing, unknown = finding.OutcomeResumes, finding.OutcomeRecordsMissing, finding.OutcomeUnknown
	for _, tc := range []struct {
		name                 string
		sourceAge, targetAge int64 // of the first record, in minutes
		timestampType        string
		outcome              finding.FailoverOutcome
		alarms, missing      string
	}{
		{"recreated after the newest offset sync", 30, 50, "CreateTime", isMissing, "MM2D-113", "151 to 160"},
		{"recreated between two offset syncs", 45, 50, "CreateTime", unknown, "MM2D-113", ""},
		{"the producer's clock is ahead", 30, 30, "CreateTime", resumes, "", ""},
		{"the same, and the target sets the timestamps", 30, 50, "LogAppendTime", resumes, "", ""},
	} {
		s := workingFlow(t)
		s.Flows[0].LateFirstRecords = []snapshot.FirstRecordTimes{{
			Topic:    "orders",
			OnSource: s.TakenAt - tc.sourceAge*flows.Minute,
			OnTarget: s.TakenAt - tc.targetAge*flows.Minute,
		}}
		config := &s.Clusters[clusterB].Topics.OrZero()[0].Config
		timestampType := snapshot.ConfigEntry{Key: "message.timestamp.type", Value: tc.timestampType}
		*config = snapshot.KnownFact(append(config.OrZero(), timestampType))
		r, _ := Run(s, Options{})
		group := r.Groups[0]
		if group.Outcome != tc.outcome || alarmsOf(r) != tc.alarms || tc.missing != "" && group.Missing.String() != tc.missing {
			t.Errorf("%s: %s [%s], missing %s: %s", tc.name, group.Outcome, alarmsOf(r), group.Missing, r.Summary.Text)
		}
	}
}

// The snapshot is of Kafka 3.9.1. The old topic had 1,000 records, the new one has offsets 100 to 1499, and the group is at 700.
func TestRecreatedSourceIsFoundAfterRetention(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*snapshot.Snapshot)
		want   string
	}{
		"as recorded":                    {func(*snapshot.Snapshot) {}, "broken 300 to 502"},
		"the replica is dated ahead too": {func(s *snapshot.Snapshot) { s.Flows[0].LateFirstRecords[0].FirstAsNew = 100 }, "healthy"},
		"the first record is dated after the snapshot": {func(s *snapshot.Snapshot) {
			s.Flows[0].LateFirstRecords[0].OnSource = s.TakenAt + 50*flows.Minute
			topicOf(s, clusterB, "a.orders").Partitions[0].Start = snapshot.KnownFact[int64](200)
		}, "healthy"},
		"the target has deleted the replica": {func(s *snapshot.Snapshot) {
			topicOf(s, clusterB, "a.orders").Partitions[0].Start = snapshot.KnownFact[int64](200)
		}, "degraded"},
	} {
		s := readAlone(t, "fixtures/recorded/snapshots/skips/recreated-source-aged.json.gz")
		c.change(s)
		r, _ := Run(s, Options{})
		got := string(r.Summary.Verdict)
		if missing := r.Groups[0].Missing; missing.Min > 0 {
			got += " " + missing.String()
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q: %s", name, got, c.want, r.Summary.Text)
		}
	}
}

// The snapshot is of Kafka 3.9.1. The group had consumed 600 of 1,000 records when their topic was recreated.
func TestBacklogOfARecreatedSourceMayBeSkipped(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*snapshot.Flow)
		want   string
	}{
		"as recorded":             {func(*snapshot.Flow) {}, "MM2D-404 up to 400"},
		"the group had caught up": {func(f *snapshot.Flow) { f.CheckpointsBeforeRewind.OrZero()[0].Upstream = 1000 }, " 0"},
		"it was above the last offset sync": {func(f *snapshot.Flow) {
			last := &f.CheckpointsBeforeRewind.OrZero()[0]
			last.Upstream, last.Downstream = 920, 910
		}, "MM2D-404 up to 80"},
		"its checkpoints could not be read": {func(f *snapshot.Flow) {
			f.CheckpointsBeforeRewind = snapshot.UnknownFact[[]snapshot.Checkpoint](&snapshot.UnknownReason{Code: snapshot.ReasonDenied})
		}, "MM2D-404 up to 1,000"},
		"the group is new":         {func(f *snapshot.Flow) { f.CheckpointsBeforeRewind.OrZero()[0].Group = "other" }, " 0"},
		"the topic was read again": {func(f *snapshot.Flow) { f.LateFirstRecords = nil }, " 0"},
	} {
		s := readAlone(t, "fixtures/recorded/snapshots/skips/recreated-source-running.json.gz")
		c.change(&s.Flows[0])
		r, _ := Run(s, Options{})
		if got := alarmsOf(r) + " " + r.Groups[0].Skipped.String(); got != c.want {
			t.Errorf("%s: got %q, want %q: %s", name, got, c.want, r.Summary.Text)
		}
	}
}
