package cmdline

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// ShortHelpAnnotation is the key of the annotation that lists the flags of a command's short help.
const ShortHelpAnnotation = "short-help"

// SetShortHelp names the flags that --help shows for a command. --help-all shows all of them.
func SetShortHelp(c *cobra.Command, flags ...string) {
	c.Annotations = map[string]string{ShortHelpAnnotation: strings.Join(flags, " ")}
}

// CompleteFlag makes shell completion offer the given values for a flag.
func CompleteFlag(c *cobra.Command, name string, values ...string) {
	_ = c.RegisterFlagCompletionFunc(name, CompleteFrom(func() []string { return values }))
}

// CompleteFrom returns a shell completion function that offers the entries of list that begin with the typed text,
// ignoring case.
func CompleteFrom(list func() []string) func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return slices.DeleteFunc(slices.Clone(list()), func(s string) bool { return !strings.HasPrefix(strings.ToLower(s), strings.ToLower(typed)) }), cobra.ShellCompDirectiveNoFileComp
	}
}
