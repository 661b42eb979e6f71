package cmd

import (
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/recordscmd"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// commandSynonyms lists, for each command, the words that users may type in its place.
var commandSynonyms = map[string][]string{
	"cutover":   {"failover", "failback", "switchover", "migrate", "move", "wave"},
	"translate": {"fallback", "sync", "offsets", "reset", "reset-offsets", "plan"},
	"diagnose":  {"diagnosis", "diag", "doctor", "run", "why", "status", "health", "test", "analyze", "analyse", "groups", "lag"},
	"check":     {"lint", "validate", "config", "configuration", "fix"},
	"records":   {"decode", "dump", "read", "print", "checkpoints", "offset-syncs", "heartbeats"},
	"capture":   {"save", "snapshot", "bundle", "export"},
	"explain":   {"codes", "code", "docs", "man", "describe", "page", "guide"},
}

// flagHint is advice for a user who typed another tool's flag. It is shown only for commands that have requiredFlag.
type flagHint struct{ requiredFlag, text string }

var (
	twoAddresses = flagHint{"source", "There are two clusters: --source HOST:PORT and --target HOST:PORT"}
	twoConfigs   = flagHint{"source-config", "There are two clusters: --source-config FILE and --target-config FILE"}
	bareFile     = flagHint{"mm2-version", "Pass the configuration file as an argument, without a flag"}
)

// otherToolFlags maps flags of other tools to hints about the mm2doctor equivalent. A hint must never suggest dropping a flag that prevents
// writes.
var otherToolFlags = map[string]flagHint{
	"bootstrap-server":  twoAddresses,
	"bootstrap-servers": twoAddresses,
	"command-config":    twoConfigs,
	"consumer.config":   twoConfigs,
	"consumer-group":    {"group", "Use --group"},
	"execute":           {"apply", "Use --apply"},
	"format":            {"output", "Use -o"},
	"json":              {"output", "Use -o json"},
	"dry-run":           {"diff", "Use --diff instead of --fix: it shows the changes without writing any file"},
	"kubeconfig":        {"namespace", "Set KUBECONFIG instead, so that the printed kubectl commands use it too"},
	"all-namespaces":    {"namespace", "Name one resource as kmm2/NAME with -n; kubectl get kafkamirrormaker2s -A lists them"},
	"config":            bareFile,
	"file":              bareFile,
}

// suggestCommand returns a usage error with the most likely command if args do not start with a valid one.
func suggestCommand(root *cobra.Command, args []string) error {
	asksForVersion := slices.Equal(args, []string{"-v"}) // with more arguments, it is meant as diagnose's --verbose
	if len(args) == 0 || asksForVersion || strings.HasPrefix(args[0], "__") {
		return nil
	}
	if c, _, _ := root.Find(args); c != nil && c != root {
		return nil
	}
	first := args[0]
	whole := cmdline.ShellLine(append([]string{"mm2doctor", "diagnose"}, args...))
	if strings.HasPrefix(first, "-") {
		name, _, _ := strings.Cut(strings.TrimLeft(first, "-"), "=")
		c, _, _ := root.Find([]string{"diagnose"})
		f := c.Flags().Lookup(name)
		if len(name) == 1 {
			f = c.Flags().ShorthandLookup(name)
		}
		if f == nil || root.Flags().Lookup(f.Name) != nil {
			return nil // the flag is not specific to diagnose, so there is no command to suggest
		}
		return problem.Usagef("missing command; try: %s", whole)
	}
	if input.IsHostPortList(first) {
		return problem.Usagef("%s is an address: mm2doctor diagnose --source %s --target HOST:PORT", first, first)
	}
	if _, err := os.Stat(first); err == nil || strings.ContainsAny(first, "/.") {
		return problem.Usagef("missing command; try: %s", whole)
	}
	rest := args[1:]
	for _, c := range slices.Backward(root.Commands()) { // backward, so that "rollback" suggests translate rollback, not follow rollback
		if sub, _, err := c.Find([]string{first}); err == nil && sub != c {
			return problem.Usagef("missing parent command; try: %s", cmdline.ShellLine(append(strings.Fields(sub.CommandPath()), rest...)))
		}
		if slices.Contains(commandSynonyms[c.Name()], strings.ToLower(first)) {
			line := commandForSynonym(root, c.Name(), strings.ToLower(first), rest)
			return problem.Usagef("unknown command %s. Use %s: %s", first, c.Name(), line)
		}
	}
	if _, ok := manual.FindingPage(first); ok {
		return problem.Usagef("missing command; try: mm2doctor explain %s", finding.ShellQuote(first))
	}
	var all []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			all = append(all, c.Name())
		}
	}
	if near := finding.SimilarNames(all, first); len(near) > 0 {
		return problem.Usagef("unknown command %s. Did you mean %s?", first, strings.Join(near, " or "))
	}
	return problem.Usagef("unknown command %s. The commands are %s", first, strings.Join(all, ", "))
}

// commandForSynonym returns the command line that a user meant who typed synonym and args. It offers the command's help
// if that would reject the arguments.
func commandForSynonym(root *cobra.Command, command, synonym string, args []string) string {
	var before, after []string
	switch {
	case synonym == "failover": // a dry run, because the word alone does not say that the source is lost
		before, after = []string{"run", "failover"}, []string{"--source-lost", "--dry-run"}
	case synonym == "failback":
		before, after = []string{"run", "WAVE"}, []string{"--reverse", "--dry-run"}
	case command == "cutover":
		before = []string{"check"}
	case recordscmd.IsKind(synonym):
		before = []string{synonym}
	case command == "records" && !slices.ContainsFunc(args, recordscmd.IsKind):
		before = []string{"checkpoints"}
	case command == "capture" && len(args) == 0:
		before = []string{"snapshot.json"}
	}
	if len(args) == 0 && command != "explain" {
		args = []string{"mm2.properties"}
	}
	words := slices.Concat([]string{command}, before, args, after)
	c, rest, _ := root.Find(words)
	if c.ParseFlags(rest) != nil {
		return c.CommandPath() + " --help"
	}
	return "mm2doctor " + cmdline.ShellLine(words)
}

// suggestFlag turns an error of flag parsing into a usage error. For an unknown flag, it suggests the one that was
// probably meant.
func suggestFlag(c *cobra.Command, err error) error {
	var invalid *pflag.InvalidValueError
	if errors.As(err, &invalid) && invalid.GetFlag().Value.Type() == "duration" {
		return durationError(invalid.GetFlag().Name, invalid.GetValue())
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return problem.Usagef("%v\nSee '%s --help'", err, c.CommandPath())
	}
	if words := c.Flags().Args(); c.HasSubCommands() && len(words) > 0 {
		if err := c.ValidateArgs(words); err != nil { // the flag may be right, and the subcommand misspelt
			return err
		}
	}
	typed := unknown.GetSpecifiedName()
	shown := "--" + typed
	if unknown.GetSpecifiedShortnames() != "" {
		shown = "-" + typed
	}
	var all []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		isOpposite := typed == "no-"+f.Name // never suggest --allow-skip for --no-allow-skip
		if !f.Hidden && !isOpposite {
			all = append(all, f.Name)
		}
	})
	hint := "See '" + c.CommandPath() + " --help'"
	if other, ok := otherToolFlags[strings.ToLower(typed)]; ok && slices.Contains(all, other.requiredFlag) {
		hint = other.text
	} else if near := finding.SimilarNames(all, typed); len(near) > 0 && len(typed) > 1 {
		hint = "Did you mean --" + strings.Join(near, " or --") + "?\n" + hint
	}
	return problem.Usagef("unknown flag %s. %s", shown, hint)
}

// durationError replaces the message of Go's parser, which gives no example.
func durationError(flag, value string) error {
	if _, err := time.ParseDuration(value + "s"); err == nil && strings.Trim(value, "0123456789.") == "" {
		return problem.Usagef("--%s %s: the duration needs a unit, such as %[2]ss for seconds or %[2]sm for minutes", flag, value)
	}
	return problem.Usagef("--%s %s: must be a duration such as 30s, 5m or 2h", flag, finding.ShellQuote(value))
}
