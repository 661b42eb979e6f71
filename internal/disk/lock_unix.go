//go:build unix

package disk

import (
	"errors"
	"os"
	"syscall"
)

// Lock keeps other processes off a file until it is closed.
func Lock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if notSupported(err) {
		return nil // some network file systems have no locks: better a journal than none
	}
	return err
}

func notSupported(err error) bool {
	return errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.ENOTSUP) || errors.Is(err, syscall.EINVAL)
}
