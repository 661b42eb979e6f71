package bugs

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// referenceEntry is an entry of the reference list that the catalogue was built from. Its releases come from Kafka's history, not from this
// package.
type referenceEntry struct {
	ID, Component, Status, Impact string
	RunsOn                        []AffectedProcess
	Affects                       [][2]string
	Fixed                         map[string]string
	NotFixedOn, BranchOnly        []string
	Logs                          [][3]string
}

func referenceEntries(t *testing.T) []referenceEntry {
	t.Helper()
	raw, err := os.ReadFile("testdata/catalogue.json")
	if err != nil {
		t.Fatal(err)
	}
	var out []referenceEntry
	if err := json.Unmarshal(raw, &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestCatalogueMatchesReferenceList(t *testing.T) {
	list := referenceEntries(t)
	if len(All()) != len(list) {
		t.Errorf("%d entries, the list has %d", len(All()), len(list))
	}
	for _, k := range list {
		t.Run(k.ID, func(t *testing.T) {
			b, ok := Lookup(k.ID)
			if !ok {
				t.Fatal("missing")
			}
			if string(b.Component) != k.Component || string(b.Status) != k.Status || string(b.Impact) != k.Impact {
				t.Errorf("got %s, %s, %s, want %s, %s, %s", b.Component, b.Status, b.Impact, k.Component, k.Status, k.Impact)
			}
			if !slices.Equal(b.RunsOn, k.RunsOn) {
				t.Errorf("runs on %v, want %v", b.RunsOn, k.RunsOn)
			}
			var affects [][2]string
			for _, s := range b.Affects {
				pair := [2]string{s.From.String(), ""}
				if !s.Before.IsZero() {
					pair[1] = s.Before.String()
				}
				affects = append(affects, pair)
			}
			if !slices.Equal(affects, k.Affects) {
				t.Errorf("affects %v, want %v", affects, k.Affects)
			}
			var want []mm2.Version
			for _, text := range k.Fixed {
				want = append(want, mustParseVersion(text))
			}
			slices.SortFunc(want, mm2.Version.Compare)
			if !slices.Equal(b.FixVersions(), want) {
				t.Errorf("fixes %v, want %v", b.FixVersions(), want)
			}
			if !slices.Equal(b.UnfixedMinorVersions(), k.NotFixedOn) {
				t.Errorf("not fixed on %v, want %v", b.UnfixedMinorVersions(), k.NotFixedOn)
			}
			for _, l := range k.Logs {
				if !slices.ContainsFunc(b.Logs, func(p LogPattern) bool {
					return p.Level == l[0] && strings.Trim(p.Match.String(), ".*") == strings.Trim(l[1], ".*") && p.Cause == l[2]
				}) {
					t.Errorf("no log pattern %v", l)
				}
			}
			if len(b.Logs) != len(k.Logs) {
				t.Errorf("%d log patterns, want %d", len(b.Logs), len(k.Logs))
			}
		})
	}
}

func TestCatalogueIsWellFormed(t *testing.T) {
	seen := map[string]bool{}
	id := regexp.MustCompile(`^((KAFKA|KIP|MINOR|PR)-\d+|BEHAVIOUR-[a-z0-9-]+)$`)
	issue := regexp.MustCompile(`KAFKA-\d+`)
	for _, b := range All() {
		if seen[b.ID] || !id.MatchString(b.ID) {
			t.Errorf("%s: twice, or no id", b.ID)
		}
		seen[b.ID] = true
		if b.Title == "" || b.Effect == "" || b.Workaround == "" {
			t.Errorf("%s: a sentence is missing", b.ID)
		}
		if strings.HasSuffix(b.Title, ".") || !strings.HasSuffix(b.Effect, ".") || !strings.HasSuffix(b.Workaround, ".") {
			t.Errorf("%s: a title has no full stop, sentences have one", b.ID)
		}
		if b.Impact.Rank() < 0 {
			t.Errorf("%s: impact %q", b.ID, b.Impact)
		}
		for i, s := range b.Affects {
			if !s.From.IsKnownRelease() || !s.Before.IsZero() && (!s.Before.IsKnownRelease() || s.Before.Compare(s.From) <= 0) {
				t.Errorf("%s: range %v names no release", b.ID, s)
			}
			if i > 0 && s.From.Compare(b.Affects[i-1].Before) <= 0 {
				t.Errorf("%s: ranges touch or are out of order", b.ID)
			}
		}
		for _, v := range b.FixVersions() {
			if !v.IsKnownRelease() || v.WasNeverReleased() || b.AffectsVersion(v) {
				t.Errorf("%s: %v cannot be a fix", b.ID, v)
			}
		}
		for _, c := range b.Conditions {
			if c.Text == "" {
				t.Errorf("%s: a condition without words", b.ID)
			}
		}
		for _, s := range b.Symptoms {
			if s.Text == "" || s.Conclusive && s.Test == nil {
				t.Errorf("%s: sign %q", b.ID, s.Text)
			}
		}
		for _, other := range issue.FindAllString(b.Effect+b.Workaround, -1) {
			if _, ok := Lookup(other); !ok {
				t.Errorf("%s speaks of %s, which is not in the catalogue", b.ID, other)
			}
		}
		for _, p := range b.Logs {
			if p.Match == nil || p.Match.MatchString("") != (p.Match.String() == ".*") {
				t.Errorf("%s: pattern %v matches an empty message", b.ID, p.Match)
			}
			if p.literal() == "" && p.Cause == "" {
				t.Errorf("%s: pattern %v fits any line", b.ID, p.Match)
			}
		}
	}
}

func TestLookup(t *testing.T) {
	if b, ok := Lookup("kafka-15905"); !ok || b.ID != "KAFKA-15905" {
		t.Errorf("got %v, %v", b.ID, ok)
	}
	if b, ok := Lookup("BEHAVIOUR-comma-group"); !ok {
		t.Errorf("got %v", b)
	}
	if _, ok := Lookup("KAFKA-1"); ok {
		t.Error("KAFKA-1 found")
	}
	changed := All()
	changed[0].ID = "x"
	if All()[0].ID == "x" {
		t.Error("All hands out its own table")
	}
}
