package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
)

const helpAll = "--help-all"

// outputFlag is in the short help of every command that has it, because scripts need it.
const outputFlag = "output"

// overview is the top help. It groups the commands by task; --help-all lists them all.
const overview = `Would your consumers resume correctly if they failed over now?

Usage:
  mm2doctor COMMAND [flags]

Find the problem
  diagnose    Why records or offsets do not reach the target
  check       Mistakes in a configuration, offline
  explain     A code, log line or symptom

Move consumers
  cutover     Guided migration, failover and failback
  translate   Show or set exact offsets

Try it:  mm2doctor demo
More:    watch, follow, compare, acls, capture, records  (--help-all)
Shell:   mm2doctor completion --help
`

// printHelp prints the help of every command. Where a command has many flags, --help leaves out the description and the
// rarer flags, so that it fits a small terminal.
func printHelp(c *cobra.Command, args []string) {
	wantsAll := slices.Contains(args, helpAll)
	if !c.HasParent() && !wantsAll {
		fmt.Fprint(c.OutOrStdout(), overview)
		return
	}
	page := helpPage{command: c, description: c.Long}
	names, hasShortHelp := c.Annotations[cmdline.ShortHelpAnnotation]
	switch {
	case c.Name() == connectionTopic:
		page.flags = connectionFlags()
	case hasShortHelp && !wantsAll:
		page.description, page.flags = "", namedFlags(c, append(strings.Fields(names), outputFlag))
		page.more = []string{c.CommandPath() + " " + helpAll}
	default:
		hideConnectionFlags(c)
		page.flags = c.Flags()
	}
	if hasConnectionFlags(c) || !c.HasParent() {
		page.more = append(page.more, "mm2doctor help "+connectionTopic)
	}
	fmt.Fprint(c.OutOrStdout(), page)
}

func namedFlags(c *cobra.Command, names []string) *pflag.FlagSet {
	flags := new(pflag.FlagSet)
	for _, name := range names {
		if f := c.Flags().Lookup(name); f != nil && flags.Lookup(name) == nil {
			flags.AddFlag(f)
		}
	}
	return flags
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

// registerCompletions sets up shell completion for files, and for the values of flags that several commands have.
func registerCompletions(root *cobra.Command) {
	for _, c := range root.Commands() {
		registerCompletions(c)
		if takesArguments := c.Use != c.Name(); takesArguments && c.HasSubCommands() {
			// Cobra would offer only the subcommands.
			c.ValidArgsFunction = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault)
		}
		cmdline.CompleteFlag(c, "fail-on", "error", "warning", "info", "never")
		cmdline.CompleteFlag(c, "partitions", "all", "problems", "none")
	}
}
