package explaincmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestExplainFindsPageForSymptom(t *testing.T) {
	index := manual.NewIndex(codeTitles())
	for _, c := range []struct{ words, page string }{
		{"group does not exist on target", "MM2D-301"},
		{"consumer group is missing on DR cluster", "MM2D-301"},
		{"OffsetOutOfRangeException", "MM2D-309"},
		{"OFFSET_OUT_OF_RANGE", "MM2D-309"},
		{"offset out of range", "MM2D-309"},
		{"Unable to sync offsets for consumer group billing", "MM2D-302"},
		{"TopicAuthorizationException: Not authorized to access topics", "MM2D-602"},
		{"duplicates after the move", "MM2D-402"},
		{"connection refused", "MM2D-001"},
		{"offsets sync, then freeze at an old value", "MM2D-206"},
		{"fail over", "failover"},
		{"fail back", "way-back"},
		{"what is a zebra", ""},
	} {
		if got := append(index.Search(c.words), "")[0]; got != c.page {
			t.Errorf("%q leads to %q, want %q", c.words, got, c.page)
		}
	}
}

func TestExplainFindsWhatIsPasted(t *testing.T) {
	for words, want := range map[string]string{
		"exit 3":         "exit 3\n  no finding at or above",
		"exit code 3":    "exit 3\n  no finding at or above",
		"Exit status 5.": "exit 5\n",
		"exit codes":     "exit 0\n",
		"quiet period":   "quiet period\n\nThe time for which",
		"unverified":     "unverified\n\nA translated offset is unverified if nothing shows",
		"712":            "MM2D-712",
	} {
		var out strings.Builder
		err := explain(&term.Streams{Out: &out, Env: func(string) string { return "" }}, words, false)
		if err != nil || !strings.HasPrefix(out.String(), want) {
			t.Errorf("%q: %v\n%s", words, err, &out)
		}
	}
}

func TestLogLineMayBeWrappedAnywhere(t *testing.T) {
	const line = "WARN Unable to sync offsets for consumer group billing. " +
		"This is likely caused by consumers currently using this group in the target cluster."
	want, _ := pagesForLogLine(line)
	for at := range len(line) {
		wrapped := line[:at] + "\r\n  " + line[at:]
		if got, _ := pagesForLogLine(wrapped); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%q leads to %q, want %q", wrapped, got, want)
		}
	}
}

func TestMisspeltWordGetsTheNearestOne(t *testing.T) {
	for typed, want := range map[string]string{
		"chekpoint":      `Did you mean "checkpoint"?`,
		"forein":         `Did you mean "foreign"?`,
		"UNDNE":          `Did you mean "undone"?`,
		"strimzy":        `Did you mean "strimzi"?`,
		"wuld-rewnd":     `Did you mean "would-rewind"?`,
		"zebra crossing": `"zebra crossing"; see`,
	} {
		if err := noPageError(typed); !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestIDsDoNotLeadToUnrelatedPages(t *testing.T) {
	for _, tt := range []struct {
		word string
		full bool
		want string
	}{
		{"shared-topcs", false, `Did you mean "shared-topics"?`},
		{"shared-topics", true, "Groups outside the wave"},
		{"interrupted", false, "before it changed any offset"},
	} {
		var out strings.Builder
		err := explain(&term.Streams{Out: &out, Err: &out, Env: func(string) string { return "" }}, tt.word, tt.full)
		if err != nil || !strings.Contains(out.String(), tt.want) {
			t.Errorf("%+v: %v\n%s", tt, err, &out)
		}
	}
}
