package cmd

import (
	"slices"

	"github.com/spf13/cobra"
)

// flagTable declares flags once, both for parsing them and for writing them into a suggested command.
type flagTable []tableFlag

type tableFlag struct {
	name       string
	formerName string // still accepted, because it was released
	value      any    // *bool, *string, *[]string or *positiveCount
	byDefault  string // of a *string
	usage      string
}

// only returns the named flags, for a command that offers some of them.
func (t flagTable) only(names ...string) flagTable {
	return slices.DeleteFunc(slices.Clone(t), func(f tableFlag) bool { return !slices.Contains(names, f.name) })
}

func (t flagTable) addTo(c *cobra.Command) {
	for _, f := range t {
		switch value := f.value.(type) {
		case *bool:
			c.Flags().BoolVar(value, f.name, false, f.usage)
		case *string:
			c.Flags().StringVar(value, f.name, f.byDefault, f.usage)
		case *[]string:
			c.Flags().StringArrayVar(value, f.name, nil, f.usage)
		case *positiveCount:
			c.Flags().Var(value, f.name, f.usage)
		}
		if f.formerName != "" {
			addFormerFlagName(c, f.formerName, f.name)
		}
	}
}

// args returns the arguments that give the flags their current values. It omits the defaults.
func (t flagTable) args() (args []string) {
	for _, f := range t {
		flag := "--" + f.name
		switch value := f.value.(type) {
		case *bool:
			if *value {
				args = append(args, flag)
			}
		case *string:
			if *value != f.byDefault {
				args = appendFlag(args, flag, *value)
			}
		case *[]string:
			args = appendFlag(args, flag, *value...)
		case *positiveCount:
			if *value > 0 {
				args = append(args, flag, value.String())
			}
		}
	}
	return args
}
