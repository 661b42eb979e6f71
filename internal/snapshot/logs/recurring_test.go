package logs

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

const slowFetch = `[2026-01-05 02:%[1]d:33,566] INFO %[2]s Disconnecting from node 1 due to request timeout. (org.apache.kafka.clients.NetworkClient:871)
[2026-01-05 02:%[1]d:33,566] INFO %[2]s Error sending fetch request (sessionId=%[1]d) to node 1: (org.apache.kafka.clients.FetchSessionHandler:618)
org.apache.kafka.common.errors.DisconnectException
[2026-01-05 02:%[1]d:34,000] INFO refreshing topics took 9 ms (org.apache.kafka.connect.mirror.Scheduler:99)
[2026-01-05 02:%[1]d:35,000] INFO Masking a field of customer (hunter2)
`

func slowFetchAt(minute int) string {
	return fmt.Sprintf(slowFetch, minute, "[Consumer clientId=a->b|mirror-source-0|replication-consumer, groupId=null]")
}

func TestRecurringMessagesAreStoredWithoutUnknownText(t *testing.T) {
	summary, _ := SummarizeForFlow([]*FileSummary{read(t, slowFetchAt(10)+slowFetchAt(36)+slowFetchAt(37)+slowFetchAt(38))}, "a->b")
	var got []string
	for _, m := range summary.Recurring {
		got = append(got, fmt.Sprint(m.Count, m.Line, strings.Fields(strings.Join([]string{m.Logger, m.Task, m.Client, m.Exception, m.Cause}, " "))))
	}
	const want = `3 11 [org.apache.kafka.clients.NetworkClient:871 mirror-source-0 replication-consumer request-timeout]
3 12 [org.apache.kafka.clients.FetchSessionHandler:618 mirror-source-0 replication-consumer DisconnectException]
3 15 []`
	if strings.Join(got, "\n") != want || !strings.Contains(summary.Recurring[1].LocalText, "Error sending fetch request") {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), want)
	}
	stored, err := json.Marshal(summary)
	for _, word := range []string{"sending", "customer", "hunter2"} {
		if err != nil || strings.Contains(string(stored), word) {
			t.Errorf("%q is stored (%v): %s", word, err, stored)
		}
	}
}

func TestFloodOfPatternsKeepsTheRecurringOnes(t *testing.T) {
	var log strings.Builder
	log.WriteString(slowFetchAt(36) + slowFetchAt(37))
	for i := range 10 * maxDistinctMessages {
		fmt.Fprintf(&log, "[2026-01-05 02:38:00,000] INFO value %c%c%c (com.example.Noisy:1)\n", 'a'+i%26, 'a'+i/26%26, 'a'+i/676)
	}
	a := newAggregator()
	if _, err := eachEvent(strings.NewReader(log.String()), a.add); err != nil {
		t.Fatal(err)
	}
	if kept := len(a.currentRecurring("mm2.log")); kept != 3 || len(a.recurring) > maxDistinctMessages {
		t.Errorf("%d recurring messages among %d patterns", kept, len(a.recurring))
	}
}
