//go:build !linux

package cmd

import (
	"os"
	"os/exec"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
)

func startOnTerminal(*exec.Cmd) (*os.File, error) {
	return nil, host.Terminal()
}
