package cli

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// ambiguousClusterError builds the usage error for pasted tool output that could come from either cluster. It suggests a command line for
// each possibility.
func (o *ConnectionFlags) ambiguousClusterError(u *assemble.AmbiguousClusterError) error {
	line := func(change func(*ConnectionFlags)) string {
		cf := *o
		cf.Files = slices.Clone(cf.Files)
		change(&cf)
		command := []string{"mm2doctor", "diagnose", "--offline"}
		return "\n  " + cmdline.ShellLine(slices.Concat(command, cf.ConnectionArgs(), cf.SelectionArgs()))
	}
	text := u.Error() + ". Run the command that applies:"
	if at := u.Addresses; len(at) == 2 && input.IsHostPortList(at[0]) && input.IsHostPortList(at[1]) && len(o.Source)+len(o.Target) == 0 {
		text += line(func(cf *ConnectionFlags) { cf.Source, cf.Target = at[:1], at[1:] })
		return problem.Usagef("%s", text+line(func(cf *ConnectionFlags) { cf.Source, cf.Target = at[1:], at[:1] }))
	}
	at := slices.IndexFunc(o.Files, func(arg string) bool { _, name := input.SplitClusterPrefix(arg); return name == u.File })
	for _, tag := range u.ValidLabels {
		text += line(func(cf *ConnectionFlags) { cf.Files[at] = tag + ":" + u.File })
	}
	if u.MultipleOutputs {
		text += fmt.Sprintf("\nIf the file contains output from both clusters, add a line %q or %q above each output instead.", u.ValidLabels[0]+":", u.ValidLabels[1]+":")
	}
	return problem.Usagef("%s", text)
}
