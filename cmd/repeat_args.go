package cmd

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// repeatArgs returns the command-line arguments that would produce the same plan again.
func (o *planningOptions) repeatArgs(p *plan.Plan) []string {
	args := o.connectionArgs()
	if o.snapshotFile != "" {
		args = append(args, o.snapshotFile)
	}
	if len(o.Flows) == 0 && len(o.Files) > 0 {
		args = append(args, "--flow", input.FormatFlowFlag(p.Flow))
	}
	add := func(flag string, values ...string) { args = appendFlag(args, flag, values...) }
	for _, f := range o.Flows {
		if name, err := input.ParseFlowFlag(f); err == nil {
			add("--flow", input.FormatFlowFlag(name))
		}
	}
	add("--group", o.Groups...)
	add("--topic", o.Topics...)
	return append(args, o.planFlags().args()...)
}

// appendFlag appends the flag once for each value that is not empty.
func appendFlag(args []string, flag string, values ...string) []string {
	for _, v := range values {
		if v != "" {
			args = append(args, flag, v)
		}
	}
	return args
}

// urlWithPassword captures what precedes and follows the password of a URL, which may itself contain "@".
var urlWithPassword = lazy.MustCompile(`(?is)^((?:--connect-url=)?https?://[^:/]*:).+(@[^@]*)$`)

// shellLine returns a command line to print. A shell variable replaces the password of a URL, because suggested
// commands end up in logs and reports. With ":?", the shell names the variable and runs nothing if it is not set.
func shellLine(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = finding.ShellQuote(a)
		if m := urlWithPassword.FindStringSubmatch(a); m != nil {
			out[i] = finding.ShellQuote(m[1]) + `"${CONNECT_PASSWORD:?}"` + finding.ShellQuote(m[2])
		}
	}
	return strings.Join(out, " ")
}
