// Package cmdline reads and writes command lines: it declares flags, parses their values, and repeats them in the
// commands that mm2doctor suggests.
package cmdline

import (
	"slices"

	"github.com/spf13/cobra"
)

// FlagTable declares flags once, both for parsing them and for writing them into a suggested command.
type FlagTable []Flag

// Flag is one entry of a FlagTable.
type Flag struct {
	Name      string
	Shorthand string
	Value     flagValue
	Usage     string
}

// Only returns the named flags, for a command that offers some of them.
func (t FlagTable) Only(names ...string) FlagTable {
	return slices.DeleteFunc(slices.Clone(t), func(f Flag) bool { return !slices.Contains(names, f.Name) })
}

// Without returns all flags but the named ones.
func (t FlagTable) Without(names ...string) FlagTable {
	return slices.DeleteFunc(slices.Clone(t), func(f Flag) bool { return slices.Contains(names, f.Name) })
}

func (t FlagTable) AddTo(c *cobra.Command) {
	for _, f := range t {
		f.Value.declare(c.Flags(), f)
	}
}

// Args returns the arguments that give the flags their current values. It omits the defaults.
func (t FlagTable) Args() (args []string) {
	for _, f := range t {
		flag := "--" + f.Name
		if f.Shorthand != "" {
			flag = "-" + f.Shorthand
		}
		args = append(args, f.Value.repeat(flag)...)
	}
	return args
}

// SetDefault changes the default of a flag in command c only, for a flag that several commands share.
func SetDefault(c *cobra.Command, name, value string) {
	f := c.Flags().Lookup(name)
	_ = f.Value.Set(value) // callers pass a constant, and a wrong one would show in the command reference
	f.DefValue = f.Value.String()
}
