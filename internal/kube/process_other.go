//go:build !linux

package kube

import "os/exec"

// endWithParent leaves kubectl in mm2doctor's process group, so that a closed terminal ends both. Only Linux can also end a child whose
// parent was killed.
func endWithParent(*exec.Cmd, bool) {}
