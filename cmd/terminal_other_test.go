//go:build !linux

package cmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
)

func startOnTerminal(*exec.Cmd) (*os.File, error) {
	return nil, fmt.Errorf("a pseudo terminal is only opened on Linux: %w", errors.ErrUnsupported)
}
