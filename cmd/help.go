package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const helpAll = "--help-all"

// overview is the top help. It groups the commands by task; --help-all lists them all.
const overview = `Would your consumers resume correctly if they failed over now?

Find the problem
  diagnose    Why records or offsets do not reach the target
  check       Mistakes in a configuration, offline
  explain     A code, log line or symptom

Move consumers
  cutover     Guided migration, failover and failback
  translate   Show or set exact offsets

Try it:  mm2doctor demo
More:    watch, follow, compare, acls, capture, records  (--help-all)
`

// installShortHelp shortens the --help of commands with many flags so that it fits a small terminal.
func installShortHelp(root *cobra.Command) {
	whole := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		names, short := c.Annotations[cmdline.ShortHelpAnnotation]
		wantsAll := slices.Contains(args, helpAll)
		switch {
		case c == root && !wantsAll:
			fmt.Fprint(c.OutOrStdout(), overview)
			return
		case !short || wantsAll:
			hideConnectionFlags(c)
			whole(c, args)
			if hasConnectionFlags(c) {
				fmt.Fprint(c.OutOrStdout(), "\n"+connectionHint)
			}
			return
		}
		few := pflag.NewFlagSet("", pflag.ContinueOnError)
		few.SortFlags = false
		for _, n := range strings.Fields(names) {
			if f := c.Flags().Lookup(n); f != nil {
				few.AddFlag(f)
			}
		}
		var examples []string
		for l := range strings.Lines(c.Example) {
			if l = strings.TrimRight(l, "\n"); len(l) <= 80 {
				examples = append(examples, l)
			}
		}
		for _, sub := range c.Commands() {
			examples = append(examples, fmt.Sprintf("  %s --help", sub.CommandPath()))
		}
		out := c.OutOrStdout()
		fmt.Fprintf(out, "%s\n\n", strings.Join(term.WrapText(c.Short+".", 80), "\n"))
		fmt.Fprintf(out, "%s\n\n%s\n", strings.Join(examples, "\n"), few.FlagUsagesWrapped(80))
		fmt.Fprintf(out, "More:  %s %s", c.CommandPath(), helpAll)
		if hasConnectionFlags(c) {
			fmt.Fprint(out, ", mm2doctor help connection")
		}
		fmt.Fprintln(out)
	})
}

// handleHelpAll prints the full help if --help-all appears anywhere in args, and reports whether it did.
func handleHelpAll(root *cobra.Command, args []string) bool {
	if !slices.Contains(args, helpAll) {
		return false
	}
	c, _, err := root.Find(slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == helpAll }))
	if err != nil {
		return false
	}
	c.InitDefaultHelpFlag()
	c.HelpFunc()(c, []string{helpAll})
	return true
}

// registerCompletions sets up shell completion for the values of flags that several commands have.
func registerCompletions(root *cobra.Command) {
	for _, c := range root.Commands() {
		registerCompletions(c)
		cmdline.CompleteFlag(c, "fail-on", "error", "warning", "info", "never")
		cmdline.CompleteFlag(c, "partitions", "all", "problems", "none")
	}
}
