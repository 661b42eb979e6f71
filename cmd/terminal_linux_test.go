package cmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"unsafe"
)

// startOnTerminal starts a command on a pseudo-terminal, and returns the end at which a user reads and types.
func startOnTerminal(c *exec.Cmd) (_ *os.File, err error) {
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			user.Close()
		}
	}()
	var n, unlock int32
	if err := errors.Join(ioctl(user, syscall.TIOCGPTN, &n), ioctl(user, syscall.TIOCSPTLCK, &unlock)); err != nil {
		return nil, err
	}
	device, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		return nil, err
	}
	defer device.Close()
	c.Stdin, c.Stdout, c.Stderr = device, device, device
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	return user, c.Start()
}

func ioctl(f *os.File, request uintptr, v *int32) error {
	if _, _, e := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), request, uintptr(unsafe.Pointer(v))); e != 0 {
		return e
	}
	return nil
}
