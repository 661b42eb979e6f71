package kube

import (
	"os/exec"
	"syscall"
)

// endWithParent makes the kernel end kubectl if mm2doctor is killed.
//
// A port forward also gets its own process group, so that Ctrl-C does not cut it in the middle of a write, and so that cancelling reaches
// a kubectl behind a wrapper script. Other calls stay in the foreground, where an authentication plugin can ask on the terminal.
func endWithParent(cmd *exec.Cmd, isForward bool) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: isForward, Pdeathsig: syscall.SIGKILL}
	if isForward {
		cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	}
}
