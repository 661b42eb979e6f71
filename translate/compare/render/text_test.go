package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/compare"
)

func textLines(t *testing.T, r *compare.Report) []string {
	t.Helper()
	var b strings.Builder
	if err := WriteText(&b, r, Options{}); err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

func TestHeadlineIsOneLineInPlainWords(t *testing.T) {
	counts := compare.RecordCounts{compare.Same: 20, compare.Duplicated: 2, compare.TargetOnly: 3, compare.NotYetReplicated: 4}
	lines := textLines(t, &compare.Report{Source: "a", Target: "b", Verdict: compare.VerdictDifferent, Counts: counts,
		Topics: []compare.TopicResult{{Topic: "orders", Verdict: compare.VerdictDifferent, Counts: counts}}})
	if want := "BROKEN  a->b: 2 duplicates, 3 target-only, 4 not replicated yet; 20 records found on both clusters"; lines[0] != want || lines[1] != "" {
		t.Errorf("the headline is %q, want %q", lines[:2], want)
	}
	text := strings.Join(lines, "\n")
	for _, label := range []string{"duplicates", "target-only", "unreplicated"} {
		if got := strings.Count(text, "\n  "+label+" "); got != 2 {
			t.Errorf("%q labels %d lines, want one in the details and one in the advice:\n%s", label, got, text)
		}
	}
}

func TestLongOutputRepeatsTheVerdict(t *testing.T) {
	r := &compare.Report{Source: "a", Target: "b", Verdict: compare.VerdictComplete}
	for i := range 30 {
		r.Topics = append(r.Topics, compare.TopicResult{Topic: fmt.Sprint("topic-", i), Verdict: compare.VerdictComplete})
		lines := textLines(t, r)
		length := 4 + len(r.Topics) // the verdict, an empty line, two header lines and the rows
		if repeated := lines[len(lines)-1] == lines[0]; repeated != (length > 24) {
			t.Errorf("%d lines: verdict repeated = %v\n%s", length, repeated, strings.Join(lines, "\n"))
		}
	}
}

func TestReadCommittedIsAdvisedOnlyIfNotSet(t *testing.T) {
	const cause = "These records belong to transactions that were aborted on the source, but every consumer on the target receives them. "
	for isSet, want := range map[bool]string{
		false: "MirrorMaker 2 replicates them by default. To stop that, set a.consumer.isolation.level=read_committed in " +
			"mm2.properties (on Connect: source.consumer.isolation.level of the source connector; other replicators: " +
			"isolation.level) and restart the replicator. Records already replicated remain; to accept them: --accept aborted.",
		true: "MirrorMaker 2 already has isolation.level=read_committed, so the records were probably replicated before that " +
			"setting took effect. If their number grows, restart MirrorMaker 2. To accept them: --accept aborted.",
	} {
		p := &printer{Options: Options{UsesReadCommitted: isSet}, Report: &compare.Report{Source: "a"}}
		got := p.adviceFor(compare.ReplicatedDespiteAbort)
		if got != cause+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUndecidedRecordsDoNotMakeDuplicatesBroken(t *testing.T) {
	for status, want := range map[compare.RecordStatus]string{
		compare.Duplicated:        "DEGRADED  ->: 2 duplicates",
		compare.Missing:           "BROKEN  ->: 2 missing",
		compare.MissingFromSample: "BROKEN  ->: 2 absent from the expected offsets",
		compare.Modified:          "BROKEN  ->: 2 changed",
	} {
		counts := compare.RecordCounts{compare.Same: 20, compare.Undecided: 5, status: 2}
		topic := compare.TopicResult{Verdict: compare.VerdictDifferent, Counts: counts, InconclusiveReasons: []string{"identical"}}
		got := textLines(t, &compare.Report{Verdict: topic.Verdict, Counts: counts, Topics: []compare.TopicResult{topic}})[0]
		if got != want+", 5 undecided, 1 topic not fully checked; 20 records found on both clusters" {
			t.Errorf("%s: got %q, want %s with the doubt", status, got, want)
		}
	}
}
