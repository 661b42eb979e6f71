package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

var (
	printedCall = regexp.MustCompile("(?:^|[\\s`(])mm2doctor ")
	// A marker in Markdown, a Kubernetes object, and Cobra's completion scripts.
	otherUseOfName = regexp.MustCompile(`<!-- mm2doctor|rolebinding mm2doctor|<TAB>|complete .*mm2doctor`)
	shellWord      = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)
	quotedText     = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	jsonEscapes    = strings.NewReplacer(`\"`, `"`, `\n`, "\n", `": "`, " ", `":"`, " ", "\",", "\n", "\"\n", "\n", `"}`, "\n")
)

// printedCommands returns the words behind each "mm2doctor" on a screen, up to the end of the command or the clause.
func printedCommands(screen string) (calls [][]string) {
	if strings.HasPrefix(screen, "{") || strings.HasPrefix(screen, "[") {
		screen = jsonEscapes.Replace(screen)
	}
	for line := range strings.Lines(strings.ReplaceAll(screen, "\\\n", "")) {
		if !strings.Contains(line, "mm2doctor ") || otherUseOfName.MatchString(line) {
			continue
		}
		for _, rest := range printedCall.Split(line, -1)[1:] {
			if words := commandWords(rest); len(words) > 0 {
				calls = append(calls, words)
			}
		}
	}
	return calls
}

func commandWords(text string) (words []string) {
	text, _, _ = strings.Cut(text, "`")
	for _, word := range shellWord.FindAllString(text, -1) {
		if strings.ContainsAny(word[:1], "|&#<>(") {
			break
		}
		bare := strings.TrimRight(word, ".,;:)")
		words = append(words, quotedText.ReplaceAllStringFunc(bare, func(q string) string { return q[1 : len(q)-1] }))
		if bare != word {
			break
		}
	}
	return words
}

// acceptedCommands saves building a parser again for a command that an earlier screen had, if only with other ports.
var (
	acceptedCommands sync.Map
	loopbackPort     = regexp.MustCompile(`127\.0\.0\.1:\d{4,5}\b`)
)

// checkPrintedCommands gives each command on a screen to the parser. Every run of a script goes through it.
func checkPrintedCommands(screen string) (errs error) {
	for _, words := range printedCommands(screen) {
		key := loopbackPort.ReplaceAllString(fmt.Sprintf("%q", words), "127.0.0.1:PORT")
		if _, isAccepted := acceptedCommands.Load(key); isAccepted {
			continue
		}
		if err := parseCommand(words); err != nil {
			errs = errors.Join(errs, fmt.Errorf("the parser rejects the printed mm2doctor %s: %w", strings.Join(words, " "), err))
			continue
		}
		acceptedCommands.Store(key, true)
	}
	return errs
}

func parseCommand(words []string) error {
	c, args, err := newRoot(&term.Streams{}).Find(words)
	looksLikeArgument := func(word string) bool { return strings.HasPrefix(word, "--") || word == "mm2.properties" }
	isProse := err != nil && !slices.ContainsFunc(words[:min(len(words), 3)], looksLikeArgument)
	isOnlyNamed := err == nil && len(args) == 0
	isUsageLine := slices.Contains(words, "[flags]")
	if isProse || isOnlyNamed || isUsageLine {
		return nil
	}
	wantsHelp := slices.Contains(args, "--help") || slices.Contains(args, helpAll)
	if err != nil || wantsHelp {
		return err
	}
	return cmp.Or(c.ParseFlags(args), c.ValidateArgs(c.Flags().Args()))
}

func TestCommandsInGoldensParse(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{
		"../*/render/testdata/*.txt", "../*/render/testdata/*.md", "../*/render/testdata/*.brief", "../*/render/testdata/*.tree", "../*/render/testdata/*.json",
		"../fixtures/expected/*/*/*.txt",
	} {
		screens := readFiles(t, pattern)
		if err := checkPrintedCommands(screens); err != nil {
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
