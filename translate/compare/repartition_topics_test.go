package compare

import "testing"

func TestOnlyPurgedRepartitionTopicsAreLeftOut(t *testing.T) {
	for _, c := range []struct {
		topic       string
		targetStart int64
		status      RecordStatus
		want        Verdict
		wantPurged  int
	}{
		{"app-counts-repartition", 40, Undecided, VerdictLagging, 1},
		{"app-counts-repartition", 0, Undecided, VerdictUnknown, 0},
		{"app-counts-repartition", 40, NotYetReplicated, VerdictLagging, 0},
		{"payments", 40, Undecided, VerdictUnknown, 0},
	} {
		partition := PartitionResult{Target: &ScannedRange{From: c.targetStart}, Counts: RecordCounts{c.status: 20}}
		topic := TopicResult{Topic: c.topic, Counts: RecordCounts{}, Partitions: []PartitionResult{partition}}
		topic.computeVerdict(nil)
		report := emptyReport()
		report.addTopic(topic)
		if _, purged := report.WithoutPurgedRepartitionTopics(); len(purged) > 0 {
			t.Errorf("%+v: the only topic was left out", c)
		}
		report.addTopic(TopicResult{Topic: "orders", Verdict: VerdictLagging, Counts: RecordCounts{NotYetReplicated: 3}})
		if rest, purged := report.WithoutPurgedRepartitionTopics(); rest.Verdict != c.want || len(purged) != c.wantPurged {
			t.Errorf("%+v: %s without %v", c, rest.Verdict, purged)
		}
	}
}
