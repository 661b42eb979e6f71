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
	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestRemovedNamesAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"translate --any-copier":                     "unknown flag --any-copier",
		"translate --idle-proof 3s":                  "unknown flag --idle-proof",
		"follow rollback --idle-check 3s":            "unknown flag --idle-check",
		"diagnose --max-reread 7":                    "unknown flag --max-reread",
		"compare --allow duplicates":                 "unknown flag --allow",
		"follow --state s.json":                      "Did you mean --state-out?",
		"watch --state s.json":                       "Did you mean --state-out?",
		"diagnose --json":                            "unknown flag --json. Use -o json",
		"doctor":                                     "Use diagnose: mm2doctor diagnose mm2.properties",
		"cutover check --accept no-committed-offset": "no-committed-offset",
	} {
		if exitCode, _, errs := run(strings.Fields(line)...); exitCode != exit.Usage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d, want %q in: %s", line, exitCode, want, errs)
		}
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
