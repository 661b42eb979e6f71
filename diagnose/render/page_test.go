package render

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func pageOf(t *testing.T, r *finding.Report, o PageOptions) string {
	t.Helper()
	var b strings.Builder
	if err := WritePage(&b, r, o); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

var htmlTag = regexp.MustCompile(`<[^>]*>`)

// wantPageTexts checks that the body of a page shows the texts in this order.
func wantPageTexts(t *testing.T, page string, texts ...string) {
	t.Helper()
	_, body, _ := strings.Cut(page, "<body>")
	rest := oneLine(html.UnescapeString(htmlTag.ReplaceAllString(body, " ")))
	for _, text := range texts {
		_, after, found := strings.Cut(rest, text)
		if !found {
			t.Fatalf("no %q in the rest of the page: %s", text, truncate(rest, 3000))
		}
		rest = after
	}
}

// minuteSamples returns a sample for each minute from 14:00. A negative value is unknown.
func minuteSamples(values ...int64) (samples []finding.LagSample) {
	for i, n := range values {
		s := finding.LagSample{TimeMs: time.Date(2026, 3, 2, 14, i, 0, 0, time.UTC).UnixMilli()}
		if n >= 0 {
			s.Records, s.AgeMs = snapshot.KnownFact(n), snapshot.KnownFact(n*100)
		}
		samples = append(samples, s)
	}
	return samples
}

func TestPageOrder(t *testing.T) {
	r := broken()
	r.Summary.Text, r.Summary.ExpectedGroups, r.Summary.ResumingGroups = "audit would skip 12 records", 3, 2
	none := finding.CountBetween(0, 0)
	r.Groups = []finding.GroupOutcome{
		{Flow: "a->b", Group: "audit", Outcome: finding.OutcomeSkipsRecords, Partitions: 3, Duplicates: none,
			Loss: finding.Loss{Skipped: finding.CountAtLeast(12)}},
		{Flow: "a->b", Group: "app", Outcome: finding.OutcomeResumes}, {Flow: "a->b", Group: "billing", Outcome: finding.OutcomeResumes},
	}
	r.Lag = []finding.PartitionLag{
		{Flow: "a->b", Topic: "calm", IsKnown: true, AgeMs: snapshot.KnownFact[int64](0)}, {Flow: "a->b", Topic: "hidden"},
		{Flow: "a->b", Topic: "stuck", IsKnown: true, IsStalled: true, Records: 70, AgeMs: snapshot.KnownFact[int64](45_000)},
	}
	r.NotChecked = []finding.NotChecked{{Check: "MM2D-402", Why: "records were not compared"}}
	samples := map[string][]finding.LagSample{"a->b": minuteSamples(0, 70)}
	page := pageOf(t, r, PageOptions{Samples: samples, RerunCommand: "mm2doctor diagnose x"})
	wantPageTexts(t, page, "BROKEN a->b: a consumer on b blocks the offset sync of group billing (MM2D-302)", "2026-03-02 14:02:19 UTC",
		"after a failover", "audit may skip at least 12 records",
		"replication lag at least 70 records, at least 45 s", "checkpoints ok", "group offsets broken see MM2D-302 below",
		"accuracy unknown",
		"Cause billing has 2 members", "The offset on b", "Fix", "Verify mm2doctor diagnose x",
		"skips records: 1 resumes correctly: 2", "audit skips records 3 unknown 0 12+", "billing resumes correctly (MM2D-302)", "app resumes",
		"a->b in records highest 70", "2026-03-02 14:00 to 14:01 UTC", "a->b in seconds highest 7",
		"stuck 1 partition stalled 1 70 45 s", "hidden 1 partition unknown 1 unknown unknown", "calm caught up 1 0 0 s",
		"Not checked MM2D-402 — records were not compared")
	if strings.Contains(page, `"refresh"`) {
		t.Error("a file reloads itself")
	}
}

func TestPageShowsTheWorstFlowFirst(t *testing.T) {
	r := many()
	slices.Reverse(r.Flows)
	wantPageTexts(t, pageOf(t, r, PageOptions{}), "a->b source a", "checkpoints broken", "b->a source b", "group offsets degraded",
		"# mm2.properties a->b.offset.lag.max = 0", "Restart. (destroys data)", "undo: take the two lines out", "excluded: a->b: 9 groups")
}

func TestPageWithoutClusters(t *testing.T) {
	o := PageOptions{LastSuccess: map[string]time.Time{"a->b": time.Date(2026, 3, 2, 15, 0, 0, 0, time.FixedZone("", 3600))}}
	wantPageTexts(t, pageOf(t, unknown(), o), "UNKNOWN", "Both clusters were last read at 2026-03-02 14:00:00 UTC.", "accuracy pending")
	wantPageTexts(t, pageOf(t, unknown(), PageOptions{LastSuccess: map[string]time.Time{}}), "No diagnosis has read both clusters yet.")
	r := healthy()
	r.Flows[0].IsReadable = true
	if strings.Contains(pageOf(t, r, o), "Both clusters") {
		t.Error("a readable flow is shown as unreadable")
	}
	o.Problem, o.Refresh = "mm2.properties: no such file", 1500*time.Millisecond
	page := pageOf(t, &finding.Report{}, o)
	wantPageTexts(t, page, "UNKNOWN nothing could be checked mm2.properties: no such file a->b Both clusters were last read")
	if !strings.Contains(page, `<meta http-equiv="refresh" content="2">`) {
		t.Error("the page does not reload after 2 seconds")
	}
}

func TestPageKeepsNamesAsTextAndLoadsNothing(t *testing.T) {
	const name = "</title></pre><script>x()</script><img src=\"x\" onerror='x()'>\u202e\x00\x1b\xff"
	const shown = `</title></pre><script>x()</script><img src="x" onerror='x()'>\u202e\x00\x1b\xff`
	r := hostile()
	r.Flows[0].Name, r.Flows[0].Source.Alias, r.Stages[0].Flow, r.Stages[0].Text, r.Summary.Text = name, name, name, name, name
	f := &r.Findings[0]
	f.Flow, f.Cause, f.Consequence, f.Log = name, name, name, name
	f.Fixes = []finding.Fix{{Text: name, Steps: []finding.FixStep{
		{Text: name, Command: name, File: name, Undo: name, Interrupts: []string{name},
			Properties: finding.NamedValues{{Name: name, Value: name}}},
	}}}
	r.Groups, r.Lag = []finding.GroupOutcome{{Group: name, Text: name}}, []finding.PartitionLag{{Flow: name, Topic: name}}
	r.NotChecked = []finding.NotChecked{{Check: name, Why: name, Needs: name}}
	page := pageOf(t, r, PageOptions{Problem: name, RerunCommand: name, Samples: map[string][]finding.LagSample{name: minuteSamples(1, 2)}})
	wantPageTexts(t, page, "BROKEN "+shown, "Cause", shown, "-o json has the exact command "+shown, "skipped "+shown, "lag in time "+shown)
	if !utf8.ValidString(page) || stripInvisible(page) != page {
		t.Error("the page has invalid or invisible characters")
	}
	active := regexp.MustCompile(`<(script|img|link|a|iframe|object|embed|use|image)\b|<[^>]*\s(src|href|style|on\w+)=|url\(|@import`)
	if found := active.FindString(page); found != "" {
		t.Errorf("the page has %q", found)
	}
	if !strings.Contains(page, `content="default-src 'none'; style-src 'sha256-`) {
		t.Error("the page has no content security policy")
	}
}

func TestPageIsBounded(t *testing.T) {
	r, long := broken(), strings.Repeat("<", 3000)
	f := r.Findings[0]
	f.Cause, f.Fixes = strings.Repeat(long, 10), []finding.Fix{{Steps: []finding.FixStep{{Command: strings.Repeat(long, 10)}}}}
	r.Findings = slices.Repeat([]finding.Finding{f}, 10_000)
	for i := range 10_000 {
		name := fmt.Sprint("first", long, i)
		r.Groups = append(r.Groups, finding.GroupOutcome{Group: name, Text: long, Outcome: finding.OutcomeNoOffset})
		r.Lag = append(r.Lag, finding.PartitionLag{Flow: "a->b", Topic: name})
		r.Findings[i].Fixes = []finding.Fix{{Text: fmt.Sprint(i), Steps: f.Fixes[0].Steps}}
	}
	page := pageOf(t, r, PageOptions{Samples: map[string][]finding.LagSample{"a->b": minuteSamples(make([]int64, 1440)...)}})
	if len(page) >= 2_000_000 {
		t.Errorf("the page has %d bytes", len(page))
	}
	wantPageTexts(t, page, "too long for this page", "9,967 more, not shown", "no usable offset: 10,000", "first<<", "<…<",
		"<<49 no usable offset", "9,950 more, not shown", "Topics", "9,950 more, not shown")
}

func TestPlotLeavesGaps(t *testing.T) {
	paused := slices.Delete(minuteSamples(20, 20, 20, 0, 0, 0, 0, 0, 0, 10, 10), 3, 9)
	for _, c := range []struct {
		name       string
		samples    []finding.LagSample
		line, gaps string
	}{
		{"known", minuteSamples(0, 10, 20), "M0.00 100.0h0L50.00 50.0L100.00 0.0", ""},
		{"unknown between", minuteSamples(10, 10, -1, 20, 20), "M0.00 50.0h0L25.00 50.0M75.00 0.0h0L100.00 0.0", "M25.00 0H75.00V100H25.00Z"},
		{"unknown at both ends", minuteSamples(-1, 10, -1), "M50.00 50.0h0", "M0.00 0H50.00V100H0.00ZM50.00 0H100.00V100H50.00Z"},
		{"never known", minuteSamples(-1, -1), "", "M0.00 0H100.00V100H0.00Z"},
		{"no samples for a while", paused, "M0.00 0.0h0L10.00 0.0L20.00 0.0M90.00 50.0h0L100.00 50.0", "M20.00 0H90.00V100H20.00Z"},
	} {
		if p := lagPlots(c.samples)[0]; p.Line != c.line || p.Gaps != c.gaps || (p.Peak == "") != (c.line == "") {
			t.Errorf("%s: got %+v, want the line %q and the gaps %q", c.name, p, c.line, c.gaps)
		}
	}
	if plots := lagPlots(minuteSamples(5)); plots != nil {
		t.Errorf("one sample gives %d plots", len(plots))
	}
}

func TestPlotAxes(t *testing.T) {
	plots := lagPlots(minuteSamples(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 45_000))
	got := fmt.Sprint(plots[0].YTicks, plots[1].YTicks, plots[0].XTicks)
	if want := "[{0% 60k} {50% 30k} {100% 0}] [{0% 6k} {50% 3k} {100% 0}] [{0.00% 14:00} {50.00% 14:05} {100.00% 14:10}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPageSaysItsHeadlineOnceAndHasNoBackticks(t *testing.T) {
	r := broken()
	r.Findings[0].Cause = "set `a->b.groups = <x>` for group a`b`c"
	_, body, _ := strings.Cut(pageOf(t, r, PageOptions{}), "<body>")
	if n := strings.Count(body, "blocks the offset sync"); n != 1 {
		t.Errorf("the headline is said %d times", n)
	}
	if want := "set <code>a-&gt;b.groups = &lt;x&gt;</code> for group a`b`c"; !strings.Contains(body, want) {
		t.Errorf("no %s in %s", want, body)
	}
}
