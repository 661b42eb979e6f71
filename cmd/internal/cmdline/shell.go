package cmdline

import (
	"os"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/pod"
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
//
// In the chart's pod, an mm2doctor command begins with the kubectl exec that runs it there.
func ShellLine(args []string) string {
	line := secret.ShellLine(args, finding.ShellQuote)
	if len(args) > 1 && args[0] == "mm2doctor" {
		return Pod().Launcher() + line
	}
	return line
}

// Pod returns the Helm chart's pod, if this process runs in it.
func Pod() pod.Pod { return pod.FromEnv(os.Getenv) }
