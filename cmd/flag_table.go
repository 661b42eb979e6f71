package cmd

import (
	"slices"

	"github.com/spf13/cobra"
)

// flagTable declares flags once, both for parsing them and for writing them into a suggested command.
type flagTable []tableFlag

type tableFlag struct {
	name       string
	shorthand  string
	formerName string // still accepted, because it was released
	value      flagValue
	usage      string
}

// only returns the named flags, for a command that offers some of them.
func (t flagTable) only(names ...string) flagTable {
	return slices.DeleteFunc(slices.Clone(t), func(f tableFlag) bool { return !slices.Contains(names, f.name) })
}

func (t flagTable) addTo(c *cobra.Command) {
	for _, f := range t {
		f.value.declare(c.Flags(), f)
		if f.formerName != "" {
			addFormerFlagName(c, f.formerName, f.name)
		}
	}
}

// args returns the arguments that give the flags their current values. It omits the defaults.
func (t flagTable) args() (args []string) {
	for _, f := range t {
		flag := "--" + f.name
		if f.shorthand != "" {
			flag = "-" + f.shorthand
		}
		args = append(args, f.value.repeat(flag)...)
	}
	return args
}

// setDefault gives a shared flag another default in one command.
func setDefault(c *cobra.Command, name, value string) {
	f := c.Flags().Lookup(name)
	_ = f.Value.Set(value) // a constant, which the generated command reference shows
	f.DefValue = f.Value.String()
}
