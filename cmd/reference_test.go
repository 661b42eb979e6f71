package cmd

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const referenceDir = "../docs/cli"

// reference renders a command's reference page from its help text.
func reference(c *cobra.Command) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "<!-- Written by: go test ./cmd -run TestReference -update -->\n\n# %s\n\n%s.\n", c.CommandPath(), strings.TrimSuffix(c.Short, "."))
	block := func(title, text string) {
		if text != "" {
			fmt.Fprintf(&b, "\n## %s\n\n```\n%s\n```\n", title, strings.Trim(text, "\n"))
		}
	}
	if c.Runnable() {
		block("Usage", usageLine(c))
	}
	block("What it does", c.Long)
	block("Examples", c.Example)
	block("Flags", flagList(c.LocalFlags(), 0))
	if subs := commands(c); len(subs) > 0 {
		b.WriteString("\n## Commands\n\n| command | |\n|---|---|\n")
		for _, s := range subs {
			fmt.Fprintf(&b, "| [%s](%s) | %s |\n", s.CommandPath(), page(s), s.Short)
		}
	}
	if !c.HasParent() {
		b.WriteString("\n## Exit codes\n\nThe same for every output format.\n\n| code | meaning |\n|---|---|\n")
		for _, m := range exit.Meanings {
			fmt.Fprintf(&b, "| %d | %s |\n", m.Code, m.Text)
		}
	}
	return b.Bytes()
}

func page(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "_") + ".md" }

// commands returns the subcommands that have a page, which excludes help topics and cobra's help and completion.
func commands(c *cobra.Command) (out []*cobra.Command) {
	for _, s := range c.Commands() {
		if s.Name() != "help" && s.Name() != "completion" && !s.IsAdditionalHelpTopicCommand() {
			out = append(out, s)
		}
	}
	return out
}

func allCommands() []*cobra.Command {
	root := NewRoot(&term.Streams{Env: func(string) string { return "" }})
	root.InitDefaultHelpFlag()
	root.InitDefaultVersionFlag()
	out := []*cobra.Command{root}
	for i := 0; i < len(out); i++ {
		out = append(out, commands(out[i])...)
	}
	for _, c := range out[1:] {
		c.InitDefaultHelpFlag()
	}
	return out
}

// TestReference checks that docs/cli matches the help of the commands.
func TestReference(t *testing.T) {
	want := []string{}
	for _, c := range allCommands() {
		want = append(want, page(c))
		golden.Check(t, filepath.Join(referenceDir, page(c)), reference(c))
	}
	entries, err := os.ReadDir(referenceDir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !slices.Contains(want, e.Name()) {
			t.Errorf("%s: there is no such command", e.Name())
		}
	}
}

// Every flag has a usage text, and a flag shared by several commands is described the same way in each.
func TestEveryFlagIsExplained(t *testing.T) {
	said := map[string]string{}
	for _, c := range allCommands() {
		if c.Short == "" {
			t.Errorf("%s has no short text", c.CommandPath())
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if len(f.Usage) < 8 || f.Usage != strings.TrimRight(f.Usage, ". ") {
				t.Errorf("%s --%s: %q", c.CommandPath(), f.Name, f.Usage)
			}
			if takesOneFlow := f.Name == "flow" && strings.HasPrefix(f.Usage, "the flow, as a:b (or 'a->b'); "); takesOneFlow {
				if strings.Contains(f.Usage, "repeatable") {
					t.Errorf("%s --flow contradicts itself: %q", c.CommandPath(), f.Usage)
				}
				return
			}
			shared := slices.Contains([]string{"source", "target", "source-config", "target-config", "flow", "group", "topic", "mm2-version", "timeout", "resolve", "observe"}, f.Name)
			if before, ok := said[f.Name]; shared && ok && !strings.HasPrefix(before, f.Usage) && !strings.HasPrefix(f.Usage, before) {
				t.Errorf("--%s is %q and %q", f.Name, before, f.Usage)
			}
			said[f.Name] = f.Usage
		})
	}
	for _, f := range []string{"source", "target", "source-config", "target-config", "flow", "group", "topic", "mm2-version", "timeout", "resolve", "observe", "fail-on", "output", "tree", "verbose", "quiet", "partitions", "offline"} {
		if said[f] == "" {
			t.Errorf("no command has --%s", f)
		}
	}
}
