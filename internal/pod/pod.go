// Package pod describes the Helm chart's pod to the commands that run in it. Its image has no shell, no kubectl and no
// tar, so the commands that mm2doctor prints there are for the operator's own shell.
package pod

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Pod is what the chart says in the container's environment. It is zero anywhere else.
type Pod struct {
	Namespace, Deployment string
	ServiceArgs           []string // the container's arguments, beginning with watch or follow
	DataDir               string   // the writable volume, or ""
	// ConfigKind ("configmap" or "secret"), ConfigName and ConfigKey say where MirrorMaker 2's configuration is mounted
	// from. They are empty if only Connect is asked.
	ConfigKind, ConfigName, ConfigKey string
}

// FromEnv takes a function such as os.Getenv.
func FromEnv(getenv func(string) string) Pod {
	namespace, deployment, isInPod := strings.Cut(getenv("MM2DOCTOR_POD"), "/")
	if !isInPod {
		return Pod{}
	}
	p := Pod{
		Namespace:   namespace,
		Deployment:  deployment,
		ServiceArgs: strings.Split(getenv("MM2DOCTOR_POD_ARGS"), "\n"),
		DataDir:     getenv("MM2DOCTOR_POD_DATA"),
	}
	if config := strings.Split(getenv("MM2DOCTOR_POD_CONFIG"), "/"); len(config) == 3 {
		p.ConfigKind, p.ConfigName, p.ConfigKey = config[0], config[1], config[2]
	}
	return p
}

// Exists reports whether this process runs in the chart's pod.
func (p Pod) Exists() bool { return p.Deployment != "" }

// Launcher returns what must precede an mm2doctor command to run it in the pod, or "" if there is no pod. The terminal
// is for prompts and Ctrl+C.
func (p Pod) Launcher() string {
	if !p.Exists() {
		return ""
	}
	return "kubectl exec -it " + p.target() + " -- "
}

func (p Pod) target() string { return p.namespaceFlag() + " " + shell.Quote("deploy/"+p.Deployment) }

func (p Pod) namespaceFlag() string { return "-n " + shell.Quote(p.Namespace) }

// RestartCommand returns the command that restarts the service, or "" if there is no pod.
func (p Pod) RestartCommand() string {
	if !p.Exists() {
		return ""
	}
	return "kubectl rollout restart " + p.target()
}

// RenewConfigCommand returns a command that replaces the mounted configuration by what exportCommand prints. Other keys
// of the ConfigMap or Secret stay, and a failed export changes nothing.
func (p Pod) RenewConfigCommand(exportCommand string) string {
	created, name := p.ConfigKind, shell.Quote(p.ConfigName)
	if created == "secret" {
		created = "secret generic"
	}
	return strings.Join([]string{
		"config=$(" + exportCommand + ") &&",
		fmt.Sprintf(`printf '%%s\n' "${config:?}" | kubectl create %s %s \`, created, name),
		fmt.Sprintf("  --from-file=%s=/dev/stdin --dry-run=client -o yaml |", shell.Quote(p.ConfigKey)),
		fmt.Sprintf("  kubectl patch %s %s %s --patch-file /dev/stdin", p.ConfigKind, name, p.namespaceFlag()),
	}, "\n")
}
