package logs

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func read(t *testing.T, text string) *FileSummary {
	t.Helper()
	s, err := ReadLog("mm2.log", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestRealLogs reads logs of MirrorMaker 2 3.9.1 with a group active on the target, and with a malformed offset sync. Every clean shutdown
// logs a rejected commit, which must be ignored.
func TestRealLogs(t *testing.T) {
	for file, want := range map[string]snapshot.LogMessage{
		"3.9.1-group-active.log": {Kind: mm2.LineTargetGroupActive, Group: "g-billing", Count: 13},
		"3.9.1-bad-sync.log":     {Kind: mm2.LineOffsetSyncLost, Count: 1},
	} {
		b, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		s := read(t, string(b))
		if !IsLog(b) || s.Version != "3.9.1" || !slices.Equal(s.Flows, []string{"a->b"}) || s.FirstTime == 0 || s.LastTime <= s.FirstTime {
			t.Errorf("%s: version %q, flows %v, from %d to %d", file, s.Version, s.Flows, s.FirstTime, s.LastTime)
		}
		if len(s.Problems) != 1 || s.Problems[0].Kind != want.Kind || s.Problems[0].Group != want.Group || s.Problems[0].Count != want.Count {
			t.Errorf("%s: %+v, want %+v", file, s.Problems, want)
		}
	}
}

// TestCapturedLogs: the only problem in the logs of eight versions is the group made active in the last phase, which is logged from 3.4.0.
func TestCapturedLogs(t *testing.T) {
	files, err := filepath.Glob("../../../fixtures/recorded/captures/*/mm2-?.log.gz")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, f := range files {
		r, err := os.Open(f)
		if err != nil {
			t.Fatal(err)
		}
		s, err := ReadLog(f, r)
		r.Close()
		if err != nil {
			t.Fatal(err)
		}
		silent := strings.Contains(f, "mm2-1") || strings.Contains(f, "/2.8.2/") || strings.Contains(f, "/3.3.1/")
		if others := slices.DeleteFunc(s.Errors, func(x FlowError) bool { return x.Kind != "" }); len(others) > 0 {
			t.Errorf("%s: %+v", f, others)
		}
		switch {
		case silent && len(s.Problems) > 0, !silent && (len(s.Problems) != 1 || s.Problems[0].Kind != mm2.LineTargetGroupActive || s.Problems[0].Group != "g-head"):
			t.Errorf("%s: %+v", f, s.Problems)
		case !slices.Equal(s.Flows, []string{"a->b"}):
			t.Errorf("%s: flows %v", f, s.Flows)
		}
	}
}

const active = "Unable to sync offsets for consumer group billing. This is likely caused by consumers currently using this group in the target cluster."

// TestLayouts parses the same line in the formats of different tools.
func TestLayouts(t *testing.T) {
	const at = 1714557600123 // 2024-05-01 10:00:00.123 UTC
	for name, line := range map[string]string{
		"log4j default of Kafka":        "[2024-05-01 10:00:00,123] WARN [a->b.MirrorCheckpointConnector|task-0] " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)",
		"Strimzi":                       "2024-05-01 10:00:00,123 WARN [a->b.MirrorCheckpointConnector|task-0] " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask) [task-thread-a->b.MirrorCheckpointConnector-0]",
		"ISO":                           "2024-05-01T12:00:00.123+02:00 WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)",
		"thread first":                  "2024-05-01 10:00:00.123 [Scheduler for MirrorCheckpointTask] WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask)",
		"kubectl --prefix":              "[pod/mm2-mirrormaker2-0/mm2-mirrormaker2] 2024-05-01 10:00:00,123 WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask) [t]",
		"kubectl --timestamps":          "2024-05-01T10:00:01.000000000Z 2024-05-01 10:00:00,123 WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask) [t]",
		"containerd":                    "2024-05-01T10:00:01.000000000Z stdout F [2024-05-01 10:00:00,123] WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)",
		"logback":                       "2024-05-01 10:00:00.123 [kafka-admin-client-thread | admin] WARN  o.a.k.c.m.MirrorCheckpointTask - " + active,
		"log4j2 of Strimzi":             "2024-05-01 10:00:00,123 WARN  [kafka-admin-client-thread] MirrorCheckpointTask:388 - " + active,
		"level first":                   "[WARN] 2024-05-01 10:00:00,123 [t] org.apache.kafka.connect.mirror.MirrorCheckpointTask - " + active,
		"CloudWatch event":              `{"timestamp":1714557601000,"message":"[Worker-0a1] [2024-05-01 10:00:00,123] WARN [cp|task-0] ` + active + `"}`,
		"aws logs":                      `            "message": "[Worker-0a1] [2024-05-01 10:00:00,123] WARN ` + active + `",`,
		"docker compose":                "mm2-1  | [2024-05-01 10:00:00,123] WARN " + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)\r",
		"docker json-file":              `{"log":"[2024-05-01 10:00:00,123] WARN ` + active + ` (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)\n","stream":"stdout","time":"2024-05-01T10:00:01Z"}`,
		"log4j2 JsonLayout":             `{"instant":{"epochSecond":1714557600,"nanoOfSecond":123000000},"level":"WARN","loggerName":"org.apache.kafka.connect.mirror.MirrorCheckpointTask","message":"` + active + `"}`,
		"JSON of Strimzi and logstash":  `{"@timestamp":"2024-05-01T10:00:00.123Z","level":"WARN","logger_name":"org.apache.kafka.connect.mirror.MirrorCheckpointTask","message":"` + active + `","mdc":{"connector.context":"[a->b.MirrorCheckpointConnector|task-0] "}}`,
		"JSON with milliseconds":        `{"timeMillis":1714557600123,"level":"warning","logger":"org.apache.kafka.connect.mirror.MirrorCheckpointTask","message":"` + active + `"}`,
		"JSON behind the name of a pod": `mm2-0 {"timestamp":"2024-05-01T10:00:00.123Z","level":"WARN","logger":"org.apache.kafka.connect.mirror.MirrorCheckpointTask","message":"` + active + `"}`,
	} {
		if !IsLog([]byte(line + "\n")) {
			t.Errorf("%s: not recognised", name)
			continue
		}
		s := read(t, line)
		if len(s.Problems) != 1 || s.Problems[0].Kind != mm2.LineTargetGroupActive || s.Problems[0].Group != "billing" || s.Problems[0].Text != active || s.LastTime != at {
			t.Errorf("%s: %+v at %d", name, s.Problems, s.LastTime)
		}
	}
}

const mm2Line = "[2024-05-01 09:00:00,000] INFO Kafka MirrorMaker started (org.apache.kafka.connect.mirror.MirrorMaker:200)\n"

// TestLineClassification includes lines that resemble a known problem but are harmless.
func TestLineClassification(t *testing.T) {
	for _, c := range []struct{ name, line, trace, kinds, group, topic string }{
		{"start of 3.4.1", "ERROR Scheduler for MirrorCheckpointTask caught exception in scheduled task: starting offset sync store", "java.lang.RuntimeException: x", "BEHAVIOUR-store-start-failure store-load-failed", "", ""},
		{"topic not found", "ERROR Could not look up partition metadata for topic 'mm2-offset-syncs.b.internal' in the allotted period. x", "", "BEHAVIOUR-store-start-failure store-load-failed", "", ""},
		{"lost sync", "ERROR Failure sending offset sync.", "org.apache.kafka.common.errors.TimeoutException: x", "sync-lost", "", ""},
		{"lost sync, denied", "ERROR Failure sending offset sync.", "org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [mm2-offset-syncs.b.internal]", "acl-denied sync-lost", "", "mm2-offset-syncs.b.internal"},
		{"reader thread", "ERROR Unexpected exception in Thread[KafkaBasedLog Work Thread - mm2-offset-syncs.b.internal,5,main]", "java.lang.NullPointerException", "KAFKA-14401 sync-lost", "", ""},
		{"task", "ERROR WorkerSourceTask{id=MirrorSourceConnector-0} Task threw an uncaught and unrecoverable exception. Task is being killed and will not recover until manually restarted", "org.apache.kafka.connect.errors.ConnectException: x\n\tat a.b", "task-failed", "", ""},
		{"null commit", "WARN Failure polling consumer state for checkpoints.", "java.lang.NullPointerException\n\tat a.b", "KAFKA-14072 KAFKA-14545", "", ""},
		{"another failure", "WARN Failure polling consumer state for checkpoints.", "java.util.concurrent.TimeoutException", "", "", ""},
		{"group right", "ERROR GroupAuthorizationException occurred while trying to alter offsets for consumer group billing on b cluster", "org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group: billing", "acl-denied", "billing", ""},
		{"commit, denied", "ERROR Unable to sync offsets for consumer group billing.", "java.util.concurrent.CompletionException: org.apache.kafka.common.errors.TopicAuthorizationException: Failed altering consumer group offsets for the following partitions: [a.orders-0, a.orders-1]", "acl-denied", "billing", "a.orders"},
		{"commit, no topic", "ERROR Unable to sync offsets for consumer group billing.", "java.util.concurrent.CompletionException: org.apache.kafka.common.errors.UnknownTopicOrPartitionException: x", "BEHAVIOUR-missing-target-topic KAFKA-19107 KAFKA-9726 commit-refused", "billing", ""},
		{"commit while stopping", "ERROR Unable to sync offsets for consumer group billing.", "java.util.concurrent.CompletionException: java.lang.IllegalStateException: Cannot accept new calls when AdminClient is closing.", "", "", ""},
		{"checkpoints not readable", "WARN Not authorized to access checkpoints topic a.checkpoints.internal - this may degrade offset translation as only checkpoints for offsets which were mirrored after the task started will be emitted", "", "acl-denied", "", "a.checkpoints.internal"},
		{"polling denied", "ERROR Error polling: org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [mm2-offset-syncs.b.internal]", "", "acl-denied", "", "mm2-offset-syncs.b.internal"},
		{"information", "INFO Failure sending offset sync.", "", "", "", ""},
		{"null offset on the target", "ERROR Scheduler for MirrorCheckpointTask caught exception in scheduled task: sync idle consumer group offset from source to target", "java.lang.NullPointerException: x", "KAFKA-15607", "", ""},
	} {
		l := read(t, mm2Line+"[2024-05-01 10:00:00,123] "+c.line+" (org.apache.kafka.connect.mirror.MirrorCheckpointTask:1)\n"+c.trace+"\n")
		var kinds []string
		group, topic := "", ""
		for _, s := range l.Problems {
			kinds = append(kinds, s.Kind)
			group, topic = max(group, s.Group), max(topic, s.Topic)
		}
		if got := strings.Join(kinds, " "); got != c.kinds || group != c.group || topic != c.topic {
			t.Errorf("%s: %q, group %q, topic %q, want %q, %q, %q", c.name, got, group, topic, c.kinds, c.group, c.topic)
		}
	}
}

func TestSettingsAndSecretsAreNotExtracted(t *testing.T) {
	l := read(t, mm2Line+`[2024-05-01 10:00:00,000] WARN MirrorCheckpointConfig values:
	sasl.jaas.config = org.apache.kafka.X required username="u" password="hunter2";
	Failure sending offset sync. hunter2
[2024-05-01 10:00:00,001] ERROR WorkerSourceTask{id=x-0} Task threw an uncaught and unrecoverable exception (org.apache.kafka.connect.runtime.WorkerTask:1)
org.apache.kafka.common.KafkaException: cannot reach https://admin:hunter2@host/ with password=hunter2, sasl.jaas.config="hunter2", token: hunter2, Authorization: Bearer hunter2hunter2, access.key=hunter2, Invalid value hunter2 for configuration ssl.key.password
`)
	if len(l.Problems) != 1 || l.Problems[0].Kind != mm2.LineTaskFailed {
		t.Fatalf("%+v", l.Problems)
	}
	if s := fmt.Sprint(l); strings.Contains(s, "hunter2") || !strings.Contains(l.Problems[0].Text, "cannot reach https://[removed]@host/") {
		t.Errorf("kept: %s", l.Problems[0].Text)
	}
}

// TestLinesAreAttributedToFlows: a line belongs to the flow that it or its connector names. Other lines count only if the log mentions a
// single flow.
func TestLinesAreAttributedToFlows(t *testing.T) {
	line := "[2024-05-01 10:00:00,000] WARN %s" + active + " (org.apache.kafka.connect.mirror.MirrorCheckpointTask:388)\n"
	two := "[2024-05-01 09:00:00,000] INFO creating herder for a->b (org.apache.kafka.connect.mirror.MirrorMaker:1)\n[2024-05-01 09:00:00,000] INFO creating herder for us-east->b (org.apache.kafka.connect.mirror.MirrorMaker:1)\n"
	one := read(t, mm2Line+fmt.Sprintf(line, ""))
	both := read(t, two+fmt.Sprintf(line, "")+fmt.Sprintf(line, "[us-east->b.MirrorCheckpointConnector|task-0] ")+fmt.Sprintf(line, "[cp|task-0] "))
	if !slices.Equal(both.Flows, []string{"a->b", "us-east->b"}) {
		t.Fatalf("flows %v", both.Flows)
	}
	for _, c := range []struct {
		name, flow, connector string
		log                   *FileSummary
		count                 int
	}{
		{"one flow", "a->b", "", one, 1},
		{"its own flow", "us-east->b", "", both, 1},
		{"another flow's line", "a->b", "", both, 0},
		{"by the connector", "a->b", "cp", both, 1},
	} {
		l, ok := SummarizeForFlow([]*FileSummary{c.log}, c.flow, c.connector)
		if !ok || len(l.Problems) != c.count || !slices.Equal(l.Files, []string{"mm2.log"}) {
			t.Errorf("%s: %v %+v", c.name, ok, l)
		}
	}
	if l, ok := SummarizeForFlow([]*FileSummary{both}, "x->y"); ok {
		t.Errorf("a log of other flows counts for x->y: %+v", l)
	}
	old, young := *one, *one
	old.Version, young.Version, young.LastTime = "3.6.2", "3.9.1", one.LastTime+1
	for _, order := range [][]*FileSummary{{&old, &young}, {&young, &old}} {
		if l, _ := SummarizeForFlow(order, "a->b"); l.Version != "3.9.1" || len(l.Files) != 2 {
			t.Errorf("%+v", l)
		}
	}
}

func TestCorruptAndUnrelatedFiles(t *testing.T) {
	var z bytes.Buffer
	w := gzip.NewWriter(&z)
	for i := range 5000 {
		fmt.Fprintf(w, "[2024-05-01 10:00:00,%03d] INFO %d %x (org.apache.kafka.connect.mirror.X:1)\n", i%1000, i*i*7919, i*104729)
	}
	w.Close()
	for name, c := range map[string]struct{ text, why string }{
		"empty":        {"", "it is empty"},
		"no log":       {"clusters = a, b\n", "no line has a log4j timestamp and level"},
		"web server":   {"[2024-05-01 10:00:00,000] INFO started (org.example.Server)\n", "nothing in it comes from Kafka Connect"},
		"cut gzip":     {z.String()[:z.Len()/2], "it is corrupt after"},
		"no real gzip": {"\x1f\x8bnonsense", "it starts like a gzip file"},
	} {
		_, err := ReadLog("x.log", strings.NewReader(c.text))
		var e *Error
		if !errors.As(err, &e) || !strings.Contains(err.Error(), c.why) || e.Advice == "" || !strings.HasPrefix(err.Error(), "x.log: cannot be read") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if s, err := ReadLog("x.log.gz", &z); err != nil || s.Lines != 5000 {
		t.Errorf("packed: %v %v", s, err)
	}
	for name, text := range map[string]string{"properties": "# [2024-05-01 10:00:00,000] INFO x\nclusters = a, b\n", "json": `{"name":"x","config":{"connector.class":"y"}}`, "yaml": "apiVersion: v1\nkind: x\n", "nothing": ""} {
		if IsLog([]byte(text)) {
			t.Errorf("%s is taken for a log", name)
		}
	}
}

// TestReadLogIsBounded covers many distinct problems, very long lines and very long stack traces.
func TestReadLogIsBounded(t *testing.T) {
	pr, pw := io.Pipe()
	go func() {
		io.WriteString(pw, mm2Line)
		for i := range 3000 {
			fmt.Fprintf(pw, "[2024-05-01 10:00:00,000] ERROR GroupAuthorizationException occurred while trying to x. Not authorized to access group: g%c%d (x.Y:1)\n", 'a'+i%26, i)
		}
		long := strings.Repeat("x", 1<<20)
		for range 8 {
			io.WriteString(pw, "\tat "+long+"\n")
		}
		pw.Close()
	}()
	s, err := ReadLog("x", pr)
	if err != nil || len(s.Problems) != maxDistinctMessages || s.Dropped != 2500 {
		t.Errorf("%v, %d signs, %d dropped", err, len(s.Problems), s.Dropped)
	}
}

func TestErrorsAreGroupedByRootCause(t *testing.T) {
	log := mm2Line
	for i := range 3 {
		log += fmt.Sprintf("[2024-05-01 10:0%d:00,000] WARN [Producer clientId=connector-producer-src-0] Got error produce response with correlation id %d on "+
			"topic-partition a.orders-%d, retrying (%d attempts left). Error: NOT_ENOUGH_REPLICAS (x.Sender:1)\n", i, i, i, 99-i)
	}
	log += "[2024-05-01 10:05:00,000] ERROR WorkerSourceTask{id=src-1} failed to send record to a.big: (x.Y:1)\norg.apache.kafka.common.KafkaException: outer\n\tat a.B.c(B.java:1)\n" +
		"Caused by: org.apache.kafka.common.errors.RecordTooLargeException: too large\n"
	const start = 1714557600000
	var got []string
	summary, _ := SummarizeForFlow([]*FileSummary{read(t, log)}, "a->b")
	for _, x := range summary.Errors {
		got = append(got, fmt.Sprint(x.Exception, " ", x.Level, " ", x.Topic, " ", x.Task, " ", x.Count, x.FirstSeen-start, x.LastSeen-start, x.LogEndTime-start))
	}
	if want := []string{"NOT_ENOUGH_REPLICAS WARN a.orders src-0 3 0 120000 300000", "RecordTooLargeException ERROR a.big src-1 1 300000 300000 300000"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOneErrorOnManyTopicsLeavesRoomForOthers(t *testing.T) {
	var log strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&log, "WARN [Producer clientId=p] Error while fetching metadata with correlation id 1 : {t%d=LEADER_NOT_AVAILABLE}\n", i)
	}
	errs := read(t, log.String()+"ERROR Failure during poll.\njava.lang.IllegalStateException: x\n").Errors
	if len(errs) != maxDistinctMessages/2+2 || errs[0].Count != 2750 || errs[0].Topic != "" || errs[1].Exception != "IllegalStateException" {
		t.Errorf("%d entries: %+v", len(errs), errs[:2])
	}
}

func FuzzReadLog(f *testing.F) {
	f.Add([]byte("\"trace\": \"org.apache.kafka.common.KafkaException: x\\n\\tat a.B.c(B.java:1)\\nCaused by: java.lang.OutOfMemoryError\"\n"))
	f.Add([]byte(mm2Line + "[2024-05-01 10:00:00,123] WARN " + active + " (x:1)\n\tat x\n"))
	f.Add([]byte(`{"instant":{"epochSecond":1,"nanoOfSecond":2},"level":"ERROR","message":"x","thrown":{"name":"a","cause":{"name":"b"}}}`))
	f.Add([]byte(`{"log":"{\"level\":\"WARN\",\"message\":\"x\"}"}`))
	f.Add([]byte("\x1f\x8b\x08"))
	f.Fuzz(func(t *testing.T, b []byte) {
		IsLog(b)
		l, err := ReadLog("x", bytes.NewReader(b))
		if err != nil {
			return
		}
		for _, s := range l.Problems {
			if s.Kind == "" || s.Count < 1 || len([]rune(s.Text)) > maxMessageLen || strings.ContainsAny(s.Text, "\n\r\x1b") {
				t.Errorf("%+v", s)
			}
		}
		for _, fl := range l.Flows {
			SummarizeForFlow([]*FileSummary{l}, fl)
		}
	})
}

// BenchmarkReadLog reads a real log repeated a hundred times.
func BenchmarkReadLog(b *testing.B) {
	one, err := os.ReadFile("testdata/3.9.1-group-active.log")
	if err != nil {
		b.Fatal(err)
	}
	var docker []byte
	for line := range strings.Lines(string(one)) {
		envelope, _ := json.Marshal(map[string]string{"log": line, "stream": "stdout", "time": "2026-03-02T09:00:01.123456789Z"})
		docker = append(append(docker, envelope...), '\n')
	}
	for name, text := range map[string][]byte{"log4j": bytes.Repeat(one, 100), "docker": bytes.Repeat(docker, 100)} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				if _, err := ReadLog("x", bytes.NewReader(text)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestNoBreakSpaceIsReadAsSpace(t *testing.T) {
	const start = "[2027-01-03 10:00:00,000] INFO Kafka version: 3.9.1 (org.apache.kafka.common.utils.AppInfoParser:125)\n"
	const failure = "[2027-01-03 10:00:05,100] ERROR [MirrorSourceConnector|task-0] WorkerSourceTask{id=MirrorSourceConnector-0} Task threw an " +
		"uncaught and unrecoverable exception (org.apache.kafka.connect.runtime.WorkerTask:234)\n" +
		"org.apache.kafka.common.errors.RecordTooLargeException: The message is 2000088 bytes when serialized\n"
	want := read(t, start+failure)
	if len(want.Errors) != 1 {
		t.Fatalf("%d errors in the plain log, want 1", len(want.Errors))
	}
	for i, c := range failure {
		if c != ' ' {
			continue
		}
		if got := read(t, start+failure[:i]+"\u00a0"+failure[i+1:]); !reflect.DeepEqual(got, want) {
			t.Errorf("with a no-break space after %q:\n got %+v\nwant %+v", failure[:i], got, want)
		}
	}
}
