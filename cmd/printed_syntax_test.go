package cmd

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func checkPrintedCommands(screen string) error {
	return screens.CheckCommands(screen, func() *cobra.Command { return NewRoot(&term.Streams{}) })
}

func TestCommandsInGoldensParse(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{
		"../*/render/testdata/*.txt", "../*/render/testdata/*.md", "../*/render/testdata/*.brief", "../*/render/testdata/*.tree", "../*/render/testdata/*.json",
		"../fixtures/expected/*/*/*.txt",
	} {
		if err := checkPrintedCommands(readFiles(t, pattern)); err != nil {
			t.Errorf("%s: %v", pattern, err)
		}
	}
}

func TestWrongPrintedCommandsAreFound(t *testing.T) {
	for screen, isValid := range map[string]bool{
		"mm2doctor cannot read it":                           true,
		"  mm2doctor diagnose x --group 'a --b' | grep -c x": true,
		"Run mm2doctor diagnose --records, without --apply":  true,
		"  mm2doctor diagnose x \\\n  --apply":               false,
		"Use: mm2doctor cutover mm2.properties":              false,
		"  mm2doctor failover mm2.properties":                false,
		`{"command":"mm2doctor diagnose --wait soon"}`:       false,
	} {
		if err := checkPrintedCommands(screen); (err == nil) != isValid {
			t.Errorf("%s: %v", screen, err)
		}
	}
}

func TestSuggestedCommandsParse(t *testing.T) {
	for _, synonyms := range commandSynonyms {
		for _, word := range synonyms {
			_, _, hint := run(word)
			if err := checkPrintedCommands(hint); err != nil {
				t.Error(err)
			}
		}
	}
}
