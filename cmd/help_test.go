package cmd

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestFormerFlagNames(t *testing.T) {
	for _, tt := range []struct{ command, former, current, value, want string }{
		{"translate", "any-copier", "by-content", "", "true"},
		{"diagnose", "max-reread", "max-duplicates", "=7", "7"},
		{"follow", "any-copier", "by-content", "", "true"},
		{"translate", "idle-proof", "quiet-period", "=3s", "3s"},
		{"translate apply", "idle-proof", "quiet-period", "=3s", "3s"},
		{"translate rollback", "idle-proof", "quiet-period", "=3s", "3s"},
		{"translate", "idle-check", "quiet-period", "=3s", "3s"},
		{"compare", "allow", "accept", "=duplicates", "[duplicates]"},
		{"follow", "state", "state-out", "=s.json", "s.json"},
		{"watch", "state", "state-out", "=s.json", "s.json"},
		{"follow rollback", "idle-proof", "quiet-period", "=3s", "3s"},
	} {
		path := strings.Fields(tt.command)
		for _, name := range []string{tt.former, tt.current} {
			c, _, err := NewRoot(&term.Streams{}).Find(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := c.ParseFlags([]string{"--" + name + tt.value}); err != nil {
				t.Fatalf("%s: %v", tt.command, err)
			}
			if got := c.Flags().Lookup(tt.current).Value.String(); got != tt.want {
				t.Errorf("%s --%s sets --%s to %s, want %s", tt.command, name, tt.current, got, tt.want)
			}
		}
		listed := regexp.MustCompile(`(?m)^ +--` + tt.former + ` `)
		if _, help, _ := run(append(path, helpAll)...); listed.MatchString(help) {
			t.Errorf("%s %s lists --%s:\n%s", tt.command, helpAll, tt.former, help)
		}
	}
}

func TestOnlyCurrentFlagNamesArePrinted(t *testing.T) {
	for _, command := range []string{"diagnose", "translate", "follow", "compare"} {
		if exitCode, help, _ := run(command, "--help"); exitCode != exit.OK || regexp.MustCompile(`any-copier|idle-proof|max-reread`).MatchString(help) {
			t.Errorf("%s --help: exit %d\n%s", command, exitCode, help)
		}
	}
	if _, _, errs := run("translate", "--idle-proo"); strings.Contains(errs, "--idle-proof") {
		t.Errorf("a former name is suggested: %s", errs)
	}
	o, c := &planning.Options{ReadBudget: cmdline.DefaultBudget}, &cobra.Command{}
	o.PlanFlags().AddTo(c)
	if err := c.ParseFlags([]string{"--any-copier"}); err != nil {
		t.Fatal(err)
	}
	if got := o.RepeatArgs(""); !slices.Equal(got, []string{"--by-content"}) {
		t.Errorf("--any-copier is repeated as %q", got)
	}
}

func TestTopHelpNamesEveryCommand(t *testing.T) {
	_, help, _ := run("--help")
	for _, c := range commands(NewRoot(&term.Streams{})) {
		if c.Name() != "version" && !strings.Contains(help, " "+c.Name()) {
			t.Errorf("%s is missing:\n%s", c.Name(), help)
		}
	}
}

func TestConnectionFlagsAreDescribedOnce(t *testing.T) {
	flagRow := regexp.MustCompile(`(?m)^ {2,6}(?:-\w, )?--([\w-]+)`)
	listed := func(args ...string) (names []string) {
		_, help, _ := run(args...)
		for _, row := range flagRow.FindAllStringSubmatch(help, -1) {
			names = append(names, row[1])
		}
		return names
	}
	shared := listed("help", "connection")
	if len(shared) == 0 {
		t.Errorf("help connection lists %q", shared)
	}
	for _, c := range allCommands() {
		for _, name := range listed(append(strings.Fields(c.CommandPath())[1:], "--help")...) {
			if hasConnectionFlags(c) && slices.Contains(shared, name) {
				t.Errorf("%s --help lists --%s", c.CommandPath(), name)
			}
		}
	}
	want := []string{"fix", "fail-on", "mm2-version", "output", "verbose"}
	if got := listed("check", "--help"); !slices.Equal(got, want) {
		t.Errorf("check --help lists %q, want %q", got, want)
	}
}

func TestShortHelpSkipsMissingFlags(t *testing.T) {
	var out strings.Builder
	root, c := &cobra.Command{Use: "mm2doctor"}, &cobra.Command{Use: "diagnose"}
	root.AddCommand(c)
	root.SetOut(&out)
	c.Flags().String("group", "", "the only flag")
	cmdline.SetShortHelp(c, "group", "topic")
	root.SetHelpFunc(printHelp)
	if err := c.Help(); err != nil || !strings.Contains(out.String(), "the only flag") {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestOutputFormatsAreCompleted(t *testing.T) {
	for command, want := range map[string][]string{
		"diagnose":         append(slices.Clone(diagnosing.Formats), "script"),
		"capture":          diagnosing.Formats,
		"check":            output.FindingFormats,
		"translate":        translatecmd.PlanFormats,
		"translate apply":  {"text", "json"},
		"translate verify": {"text", "json", "brief", "markdown"},
		"follow":           {"text", "json"},
		"compare":          {"text", "json"},
		"acls":             {"text", "yaml", "json"},
	} {
		_, out, _ := run(slices.Concat([]string{"__complete"}, strings.Fields(command), []string{"-o", ""})...)
		if got, _, _ := strings.Cut(out, "\n:"); got != strings.Join(want, "\n") {
			t.Errorf("%s -o completes to %q, want %q", command, got, want)
		}
	}
}

func TestAllHelpHasOneLayout(t *testing.T) {
	start := regexp.MustCompile(`\A(.+\n)+\nUsage:\n  mm2doctor `)
	unwanted := regexp.MustCompile(`.{81,}|stringArray`)
	pages := []string{"help connection", "help help", "completion --help", "completion bash --help", "completion zsh --help"}
	for _, c := range allCommands() {
		path := strings.TrimPrefix(c.CommandPath(), "mm2doctor")
		pages = append(pages, path+" --help", path+" "+helpAll)
	}
	for _, args := range pages {
		_, help, _ := run(strings.Fields(args)...)
		if !start.MatchString(help) {
			t.Errorf("%s has no usage line:\n%s", args, help)
		}
		if found := unwanted.FindAllString(help, -1); found != nil {
			t.Errorf("%s: %q", args, found)
		}
		if err := checkPrintedCommands(help); err != nil {
			t.Errorf("%s: %v", args, err)
		}
	}
}

func TestHelpShowsTheOutputFlag(t *testing.T) {
	for _, c := range allCommands() {
		_, help, _ := run(append(strings.Fields(c.CommandPath())[1:], "--help")...)
		if hasFlag := c.Flags().Lookup("output") != nil; hasFlag != strings.Contains(help, "-o, --output") {
			t.Errorf("%s has --output: %v, but its help is\n%s", c.CommandPath(), hasFlag, help)
		}
	}
}

func TestFilesCompleteWhereverOneIsTaken(t *testing.T) {
	fileArgument := regexp.MustCompile(`CONFIG|FILE|PLAN|JOURNAL|SNAPSHOT`)
	tried := 0
	for _, c := range allCommands() {
		typed := strings.Fields(c.CommandPath())[1:]
		for _, argument := range strings.Fields(c.Use)[1:] {
			if fileArgument.MatchString(argument) {
				tried++
				if _, out, _ := run(slices.Concat([]string{cobra.ShellCompRequestCmd}, typed, []string{"mm2.p"})...); out != ":0\n" {
					t.Errorf("%q completes %q, not a file", typed, out)
				}
			}
			typed = append(typed, "word")
		}
	}
	if tried < 20 {
		t.Errorf("only %d arguments are files", tried)
	}
	if _, out, _ := run(cobra.ShellCompRequestCmd, "translate", "ap"); !strings.HasPrefix(out, "apply\t") {
		t.Errorf("translate ap completes %q", out)
	}
}
