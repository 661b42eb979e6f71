package cmdline

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// AppendFlag appends the flag once for each value that is not empty.
func AppendFlag(args []string, flag string, values ...string) []string {
	for _, v := range values {
		if v != "" {
			args = append(args, flag, v)
		}
	}
	return args
}

// ShellLine quotes args as a command line to print. Suggested commands end up in logs and reports, so the password in a
// URL is replaced with ${CONNECT_PASSWORD:?}. If that variable is not set, the shell reports it and runs nothing.
func ShellLine(args []string) string {
	return secret.ShellLine(args, finding.ShellQuote)
}
