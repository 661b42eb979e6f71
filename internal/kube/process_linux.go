package kube

import (
	"os/exec"
	"syscall"
)

// endWithParent makes the kernel end kubectl if mm2doctor is killed. kubectl gets its own process group, so that Ctrl-C does not cut a
// port forward in the middle of a write, and so that cancelling also reaches a kubectl behind a wrapper script.
func endWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
