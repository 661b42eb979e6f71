package cmdline

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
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

// urlWithPassword captures what precedes and follows the password of a URL, which may itself contain "@".
var urlWithPassword = lazy.MustCompile(`(?is)^((?:--connect-url=)?https?://[^:/]*:).+(@[^@]*)$`)

// ShellLine quotes args as a command line to print. Suggested commands end up in logs and reports, so the password in a
// URL is replaced with ${CONNECT_PASSWORD:?}. If that variable is not set, the shell reports it and runs nothing.
func ShellLine(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = finding.ShellQuote(a)
		if m := urlWithPassword.FindStringSubmatch(a); m != nil {
			out[i] = finding.ShellQuote(m[1]) + `"${CONNECT_PASSWORD:?}"` + finding.ShellQuote(m[2])
		}
	}
	return strings.Join(out, " ")
}
