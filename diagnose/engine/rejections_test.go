package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The texts are those of MirrorMaker 2 3.9.1 and 4.1.1 brokers.
const (
	invalidBatchText = "Caused by: org.apache.kafka.common.KafkaException: Failed to append record because it was part of a batch which had one more more invalid records"
	keyMissingText   = "org.apache.kafka.common.InvalidRecordException: Compacted topic cannot accept message without key in topic partition a.orders-0"
	collisionText    = "org.apache.kafka.common.errors.InvalidTopicException: Topic 'a.orders' collides with existing topic: a_orders"
)

func addLogErrors(s *snapshot.Snapshot, errors ...snapshot.LogError) {
	for i := range errors {
		errors[i].Topic, errors[i].Count, errors[i].LastSeen, errors[i].LogEndTime = "a.orders", 5, s.TakenAt, s.TakenAt
	}
	s.Flows[0].Log = snapshot.KnownFact(snapshot.LogSummary{LastTime: s.TakenAt, Errors: errors})
}

func TestInvalidRecordInBatch(t *testing.T) {
	s := steadyFlow(t, "3.9.1", 0)
	s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: "MirrorSourceConnector", State: "FAILED", Trace: invalidBatchText}})
	if r, _ := Run(s, Options{}); r.Findings[0].Code != 119 || r.Findings[0].Slug != "records-rejected" {
		t.Errorf("without the log: %+v", r.Findings[0])
	}
	addLogErrors(s, snapshot.LogError{Text: invalidBatchText}, snapshot.LogError{Text: keyMissingText})
	r, _ := Run(s, Options{})
	if r.Findings[0].Slug != "key-missing" {
		t.Fatalf("with the log: %+v", r.Findings[0])
	}
	var steps string
	for _, step := range r.Findings[0].Fixes[0].Steps {
		steps += step.Text + " " + step.Command + "\n"
	}
	_, afterRestart, _ := strings.Cut(steps, "restart MirrorMaker 2")
	if !strings.Contains(afterRestart, "--entity-name a.orders --add-config cleanup.policy=delete") || !strings.Contains(afterRestart, "restart MirrorMaker 2") {
		t.Errorf("the topic is not changed between two restarts:\n%s", steps)
	}
}

func TestTargetTopicNameCollides(t *testing.T) {
	refused := []snapshot.LogError{{Exception: "InvalidTopicException", Text: collisionText}, {Text: "UNKNOWN_TOPIC_OR_PARTITION", Cause: mm2.CauseMissingTopic}}
	s := steadyFlow(t, "3.9.1", 0)
	addLogErrors(s, refused...)
	if r, _ := Run(s, Options{}); severityOfCode(r, 119) != 0 {
		t.Errorf("the topic exists by now: %+v", r.Findings)
	}
	s = steadyFlow(t, "3.9.1", 0)
	flows.EditFact(&s.Clusters[1].Topics, func(topics *[]snapshot.Topic) { *topics = []snapshot.Topic{{Name: "a_orders"}} })
	r, _ := Run(s, Options{})
	if f := r.Findings[0]; f.Code != 109 || f.Severity != finding.Error || !strings.Contains(f.Cause, "it has the topic a_orders") {
		t.Errorf("without the log: %+v", f)
	}
	addLogErrors(s, refused...)
	if r, _ := Run(s, Options{}); r.Findings[0].Slug != "topic-refused" || severityOfCode(r, 613) != 0 {
		t.Errorf("with the log: %+v", r.Findings)
	}
}

// The source accepted a compressed record. MirrorMaker 2 sent it uncompressed, and a later record got through.
func TestRecordTooLargeWithoutCompression(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-120/bundle.json")
	withTopicSettings("", "")(s)
	changeTopic(&s.Clusters[0], "orders", func(t *snapshot.Topic) {
		t.Partitions[1].End = snapshot.KnownFact(t.Partitions[1].End.OrZero() + 500)
	})
	if r, _ := Run(s, Options{}); severityOfCode(r, 120) != finding.Warning {
		t.Fatalf("without a rejection: %+v", r.Findings)
	}
	const trace = "org.apache.kafka.common.errors.RecordTooLargeException: The request included a message larger " +
		"than the max message size the server will accept."
	s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
		{Connector: "MirrorSourceConnector", State: "FAILED", Trace: trace},
	})
	r, _ := Run(s, Options{})
	f := flows.FindingOf(r, "MM2D-119")
	if severityOfCode(r, 120) != 0 || !strings.Contains(f.Cause, "compressed there") {
		t.Errorf("%+v", r.Findings)
	}
	if got := f.Fixes[0].Steps[0].Command; !strings.Contains(got, "max.bytes=33554432;") {
		t.Errorf("the producer's limit is hidden: %s", got)
	}

	withTopicSettings("max.message.bytes=5000000", "max.message.bytes=5000")(s)
	r, _ = Run(s, Options{})
	f = flows.FindingOf(r, "MM2D-119")
	got := f.Fixes[0].Steps[0].Command
	if strings.Contains(f.Cause, "compressed") || !strings.Contains(got, "max.bytes=5000000;") {
		t.Errorf("the target's limit is lower: %s: %s", f.Cause, got)
	}
}

func TestTargetLimitIsLeftAloneIfItAdmitsTheRecord(t *testing.T) {
	const trace = "org.apache.kafka.common.errors.RecordTooLargeException: The message is 2000094 bytes when serialized which " +
		"is larger than 1048576, which is the value of the max.request.size configuration."
	const fiveMB = "max.message.bytes=5000000"
	for name, c := range map[string]struct {
		source, target   string
		isSourcesDefault bool
		changesTarget    bool
	}{
		"both topics admit it":                   {source: fiveMB, target: fiveMB},
		"the target's limit is lower":            {source: fiveMB, changesTarget: true},
		"it would reject a later record":         {source: fiveMB, target: "max.message.bytes=3000000", changesTarget: true},
		"a restart copies the source's limit":    {target: fiveMB, changesTarget: true},
		"a restart removes the target's setting": {source: fiveMB, target: fiveMB, isSourcesDefault: true, changesTarget: true},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-120/bundle.json")
		withTopicSettings(c.source, c.target)(s)
		changeTopic(&s.Clusters[0], "orders", func(t *snapshot.Topic) {
			t.Partitions[1].End = snapshot.KnownFact(t.Partitions[1].End.OrZero() + 500)
			for i := range t.Config.OrZero() {
				t.Config.OrZero()[i].Default = c.isSourcesDefault
			}
		})
		s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: "MirrorSourceConnector", State: "FAILED", Trace: trace}})
		r, _ := Run(s, Options{})
		fix := flows.FindingOf(r, "MM2D-119").Fixes[0]
		if strings.Contains(fix.Steps[0].Command, "kafka-configs.sh") != c.changesTarget || proposedValue(fix, "max.request.size") != "5000000" {
			t.Errorf("%s: %+v", name, fix)
		}
	}
}
