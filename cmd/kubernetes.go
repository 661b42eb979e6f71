package cmd

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// kubernetesFlags declares the flags that locate a kmm2/NAME argument. They are named as in kubectl.
func kubernetesFlags(o *input.KubernetesOptions) flagTable {
	return flagTable{
		{
			name:      "namespace",
			shorthand: "n",
			value:     stringValue(&o.Namespace, ""),
			usage:     "namespace of kmm2/NAME (default: that of the context)",
		},
		{
			name:  "context",
			value: stringValue(&o.Context, ""),
			usage: "kubectl context of kmm2/NAME (default: the current one)",
		},
		{
			name:  "source-context",
			value: stringValue(&o.SourceContext, ""),
			usage: "kubectl context in which the source's brokers run (default: --context)",
		},
	}
}

// noteKubernetes makes printed commands name the context and namespace that were used, and arranges for the Job to be printed if it is
// needed.
func (o *commonOptions) noteKubernetes(ctx context.Context, s *session.Session) {
	scope := s.KubernetesScope()
	if scope.Namespace == "" {
		return
	}
	o.Kubernetes.Context, o.Kubernetes.Namespace = scope.Context, scope.Namespace
	last, ok := ctx.Value(epilogueKey{}).(*epilogue)
	if !ok || o.Quiet {
		return
	}
	args := o.selectionArgs()
	*last = func(w io.Writer) {
		if script := s.JobScript(image(), "diagnose", args); script != "" {
			fmt.Fprint(w, "\n# If only pods can reach the brokers, this runs the diagnosis in one. For another command, change args.\n"+script)
		}
	}
}

// epilogue prints advice after a command's result or error. Main puts a pointer to it into the context.
type epilogue func(io.Writer)

type epilogueKey struct{}

func image() string {
	tag := strings.TrimPrefix(version, "v")
	if tag == "dev" {
		tag = "latest"
	}
	return "ghcr.io/mm2doctor/mm2doctor:" + tag
}

// pluginAdvice tells a user who has only the kubectl plugin how to make printed commands work. program is the path that was started.
func pluginAdvice(program string) string {
	dir, name := filepath.Split(program)
	if _, err := exec.LookPath("mm2doctor"); err == nil || name != "kubectl-mm2doctor" {
		return ""
	}
	return "note: printed commands call mm2doctor, which is not on the PATH; add it: " +
		shellLine([]string{"ln", "-s", name, filepath.Join(dir, "mm2doctor")}) + "\n"
}
