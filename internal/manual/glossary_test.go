package manual_test

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

func TestGlossaryKeepsItsFormerName(t *testing.T) {
	for _, name := range []string{"glossary", "words"} {
		if page, _ := manual.Guide(name); !strings.HasPrefix(page, "# Glossary\n") {
			t.Errorf("explain %s gives %.40q", name, page)
		}
	}
}

func TestGlossaryEntry(t *testing.T) {
	page, _ := manual.Guide("glossary")
	for heading, aliases := range map[string][]string{
		"flow":                nil,
		"stage":               {"link", "links"},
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

// explain tries the glossary before the guides, so a glossary match would hide the failover steps.
func TestGlossaryDoesNotHideFailoverGuide(t *testing.T) {
	if got := manual.GlossaryEntry("Failover"); got != "" {
		t.Errorf("explain failover gives the glossary entry %.40q", got)
	}
}
