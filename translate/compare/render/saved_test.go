package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/compare"
)

func exportedReport() *compare.Report {
	return &compare.Report{
		Source: "a", Target: "b", Verdict: compare.VerdictDifferent, Allowed: []compare.RecordStatus{compare.TargetOnly},
		Counts: compare.RecordCounts{compare.NotYetReplicated: 9, compare.Missing: 2, compare.Duplicated: 3, compare.TargetOnly: 50},
		Topics: []compare.TopicResult{
			{Topic: "alerts", Counts: compare.RecordCounts{compare.Missing: 2}},
			{Topic: "orders", Counts: compare.RecordCounts{compare.NotYetReplicated: 9}},
			{Topic: "payments", Counts: compare.RecordCounts{compare.Duplicated: 3, compare.TargetOnly: 50}},
		},
	}
}

func wordsOf(t *testing.T, r *compare.Report, o Options) string {
	t.Helper()
	var b strings.Builder
	if err := WriteText(&b, r, o); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestCompleteExportIsSaved(t *testing.T) {
	const want = "SAVED a->b: 11 records that b lacks topics orders 9, alerts 2 also 3 duplicates (-v) " +
		"missing The replicator has passed 2 of them, so do not wait for those. See its log. " +
		"caution They would arrive after newer records, and overwrite a newer value of their key. " +
		"next Do not replay lost.jsonl if the replicator will still deliver them. After a failover, run cutover status first."
	if got := wordsOf(t, exportedReport(), Options{CompleteExport: "lost.jsonl"}); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExportThatMayLackRecordsGetsTheWholeReport(t *testing.T) {
	for name, change := range map[string]func(*compare.Report, *Options){
		"incomplete export": func(_ *compare.Report, o *Options) { o.CompleteExport = "" },
		"modified records":  func(r *compare.Report, _ *Options) { r.Counts[compare.Modified] = 1 },
		"unread records":    func(r *compare.Report, _ *Options) { r.Topics[2].InconclusiveReasons = []string{"timeout"} },
		"no target topic":   func(r *compare.Report, _ *Options) { r.Topics[2].TargetTopicMissing = true },
	} {
		r, o := exportedReport(), Options{CompleteExport: "lost.jsonl"}
		change(r, &o)
		if got := wordsOf(t, r, o); !strings.HasPrefix(got, "BROKEN ") {
			t.Errorf("%s: %s", name, got)
		}
	}
}
