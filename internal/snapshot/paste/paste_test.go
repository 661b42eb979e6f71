package paste

import (
	"testing"
)

const (
	describe = "$ kafka-consumer-groups.sh --bootstrap-server a:9092 --describe --group g"
	heads    = "\nGROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID\n"
	consume  = "$ kafka-console-consumer.sh --bootstrap-server a:9092 --topic t --from-beginning"
	oneSync  = "\nOffsetSync{topicPartition=t-0, upstreamOffset=1, downstreamOffset=1}\n"
)

var parts = []struct {
	text, lacks string
	newestLost  bool
}{
	{describe + heads + "g t 0 5 7 2 - - -\n", "", false},
	{describe + " | grep t\ng t 0 5 7 2 - - -\n", "it was piped through a filter", false},
	{describe + heads + "g t 0 5 7 2 - - -\n[... 40 more]\n", "lines are omitted at line 4", false},
	{describe + heads + "g t 0 5 7 2 - - -\ng t 1 5", "line 4 is truncated or not recognized", false},
	{describe + heads + "g t 0 5 7 2 - - -\ng t 1 5 70 2 - - -\n", "line 4 is truncated or not recognized", false},
	{describe + heads + "g t 0 5 7 2 - - -\ng  t  n/a 5 7 2 - - -\n", "line 4 is truncated or not recognized", false},
	{"g t 0 5 7 2 - - -\n", "its table header is missing", false},
	{consume + oneSync + "^CProcessed a total of 1 messages\n", "", false},
	{consume + oneSync + "Processed a total of 9 messages\n", "1 of its 9 records are shown", true},
	{consume + " | tail -1" + oneSync, "it was piped through a filter", false},
	{consume + " --max-messages 1" + oneSync, "it stops after the first records (--max-messages, head)", true},
	{consume + oneSync + "OffsetSync{topicPartition=t-0, upstreamOffset=102, downstreamOffset=1", "the record on line 3 is truncated", true},
}

func TestIncompleteOutputIsDetected(t *testing.T) {
	for _, c := range parts {
		if o := ParseFile("x", []byte(c.text)).Outputs[0]; o.IncompleteReason != c.lacks || o.NewestMissing != c.newestLost {
			t.Errorf("%s\nlacks %q, newest lost %v", c.text, o.IncompleteReason, o.NewestMissing)
		}
	}
}

func TestPanesSideBySide(t *testing.T) {
	got := ParseFile("x", []byte(describe+"  │"+describe+"\ng t 0 5 7 2 - - -  │g a.t 0 1 7 6 - - -\n")).Outputs
	if len(got) != 2 || got[0].Topics["t"] == nil || got[1].Topics["a.t"] == nil {
		t.Errorf("%+v", got)
	}
}

// TestTruncatedCommandLine: if --time or --topic was cut off, the output must not be taken as log end offsets or as a list of all topics.
func TestTruncatedCommandLine(t *testing.T) {
	const starts = "$ bin/kafka-get-offsets.sh --bootstrap-server kafka-a.example:9092 --topic orders --time -2"
	for _, width := range []int{80, 86} {
		if got := ParseFile("x", []byte(starts[:width]+"\norders:0:0\n")); len(got.Outputs) != 0 || len(got.Notes) != 1 {
			t.Errorf("%d: %+v", width, got)
		}
	}
	const one = "$ kafka-topics.sh --bootstrap-server a:1 --describe --t\nTopic: t Partition: 3 Leader: none Replicas: 2 Isr: 2\n"
	if ParseFile("x", []byte(one)).Outputs[0].ListsAllGroupsOrTopics() {
		t.Error("one row is taken for all topics")
	}
}

// FuzzRead checks that each line is counted once.
func FuzzRead(f *testing.F) {
	for _, c := range parts {
		f.Add(c.text)
	}
	f.Add("{\"a\":\n1}$ curl x\napiVersion: v1\nclusters = a\nTopic: t\tPartition: 0\nERROR x\n\tat a(b)\nGROUP STATE\ng  Empty\n")
	f.Fuzz(func(t *testing.T, text string) {
		var lines int64
		for _, l := range splitAndCleanLines([]byte(text)) {
			lines += int64(l.count)
		}
		if got := ParseFile("x", []byte(text)); got.UsedLines+got.IgnoredLines+got.UnparsedLines != lines {
			t.Errorf("%d lines: %+v", lines, got.InputFile)
		}
	})
}
