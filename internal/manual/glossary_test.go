package manual_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

func TestGlossaryEntry(t *testing.T) {
	page, _ := manual.Guide("glossary")
	for heading, aliases := range map[string][]string{
		"flow":                {"source", "target"},
		"read budget":         {"read rate"},
		"chain":               {"link", "links", "stage"},
		"target topic":        {"copy", "remote topic", "replicated topic", "mirror topics"},
		"offset sync":         {"Offset-Syncs", "offset_sync"},
		"checkpoint":          {"Checkpoints"},
		"group offset sync":   {"group-offset sync"},
		"heartbeat":           nil,
		"committed offset":    {"position", "positions", "source offset"},
		"translated offset":   {"place", "target offset"},
		"log end offset":      {"high watermark"},
		"replication lag":     {"unreplicated records"},
		"duplicates":          {"read again", "read-again", "duplicate"},
		"skipped records":     {"skipped"},
		"target-only records": {"foreign", "target only record"},
		"exact":               nil,
		"evidence level":      nil,
		"cutover":             nil,
		"failback":            nil,
		"RPO":                 {"rpo", "recovery point objective"},
		"plan":                nil,
		"journal":             nil,
		"state file":          nil,
		"snapshot":            {"bundle"},
	} {
		want := manual.MarkdownSection(page, heading)
		if want == "" {
			t.Errorf("the glossary has no entry %q", heading)
		}
		for _, term := range append(aliases, heading) {
			if got := manual.GlossaryEntry(term); got != want+"\n" {
				t.Errorf("GlossaryEntry(%q) = %.40q, want the entry %q", term, got, heading)
			}
			if _, ok := manual.FindingPage(term); ok {
				t.Errorf("explain %s shows a code page instead of the glossary entry", term)
			}
		}
	}
	for _, term := range []string{"", "s", "-", "words", "glossary", "no such term"} {
		if got := manual.GlossaryEntry(term); got != "" {
			t.Errorf("GlossaryEntry(%q) = %.40q, want none", term, got)
		}
	}
}

// Each phrase belongs to the word's meaning, so a word that leads to another subject fails.
func TestWordsOfTheScreensLeadToTheirMeaning(t *testing.T) {
	for word, want := range map[string]string{
		"accuracy":           "the accuracy of those offsets",
		"lag":                "lag is consumer lag",
		"source commit":      "next record that a group would consume",
		"sync is off":        "sync.group.offsets.enabled",
		"target commit":      "next record that a group would consume",
		"has moved":          "a test would look the same",
		"inconclusive":       "the verdict would be UNKNOWN",
		"mostly rounding":    "falls back to an earlier offset sync",
		"usable offset":      "auto.offset.reset",
		"abandoned":          "it has no members, and retention",
		"apply":              "commit the offsets of a",
		"assumed":            "as long as some assumption is true",
		"background reading": "compares the rest slowly",
		"bounded":            "has not found the exact offset",
		"Chain":              "path by which a group's offset reaches the target",
		"client file":        "Kafka client properties file",
		"disputed":           "its consumers later commit on a again",
		"drill":              "test of a failover with real consumers",
		"effective":          "that MirrorMaker 2 really uses",
		"evidence level":     "From most to least certain",
		"export":             "written by `compare --export`",
		"finding":            "a code such as MM2D-302",
		"frozen":             "stays the same although the group keeps consuming",
		"held":               "keeps its offset on the target low",
		"history":            "records which groups it has moved",
		"hold":               "keeps its offset on the target low",
		"hole":               "source offsets that has no records on the target",
		"home":               "on which a group's consumers really run",
		"inferred":           "a test would look the same",
		"journal":            "saves the groups' old offsets",
		"ledger":             "were already compared with the source",
		"left behind":        "had not replicated yet when the source was lost",
		"lost records":       "had not replicated yet when the source was lost",
		"lower bound":        "lower than the exact one, but not higher",
		"members":            "has currently joined a group",
		"move":               "Switching a group's consumers",
		"obstacle":           "why `cutover` will not move a group",
		"PENDING":            "Do not fail over",
		"proved":             "has compared records of both clusters",
		"quiet period":       "your applications have really stopped",
		"read budget":        "reads in one run",
		"refused":            "if writing it would be unsafe",
		"rehearsal":          "--source-lost`, with `--dry-run`",
		"replay":             "produce them again",
		"resumes":            "continue from its offsets there",
		"return flow":        "the flow b->a",
		"rewind":             "lower than it is now",
		"rollback":           "Restoring the offsets",
		"round":              "One pass of `follow`",
		"rounded down":       "falls back to an earlier offset sync",
		"rounding":           "falls back to an earlier offset sync",
		"shard":              "share of the partitions",
		"snapshot":           "`mm2doctor capture` has read",
		"stalled":            "makes no progress",
		"standby":            "would run after a failover",
		"state file":         "offsets and their translations",
		"suppression":        "finding that you have accepted",
		"verdict":            "sums up its result",
		"wave":               "one `cutover run` moves together",
	} {
		if got := strings.Join(strings.Fields(manual.GlossaryEntry(word)), " "); !strings.Contains(got, want) {
			t.Errorf("GlossaryEntry(%q) = %q, want it to say %q", word, got, want)
		}
	}
}

func TestVerdictsAreDefinedOnTheirOwnPage(t *testing.T) {
	isVerdict := func(d manual.Definition) bool { return d.Guide == "verdicts" }
	for _, word := range []string{"HEALTHY", "PENDING", "DEGRADED", "BROKEN", "UNKNOWN", "READY", "NOT READY", "DONE", "SAVED", "PARTIAL", "REFUSED"} {
		if !slices.ContainsFunc(manual.Definitions(word), isVerdict) {
			t.Errorf("the table of verdicts does not define %s", word)
		}
	}
}

// explain tries the glossary before the guides, so a glossary match would hide a guide's steps.
func TestGlossaryHidesNoPage(t *testing.T) {
	for _, name := range []string{"Failover", "way back", "way-back", "limits", "verdicts"} {
		if got := manual.GlossaryEntry(name); got != "" {
			t.Errorf("explain %s gives the glossary entry %.40q", name, got)
		}
	}
}
