//go:build unix

package disk

import (
	"errors"
	"os"
	"syscall"
)

// Lock takes an exclusive lock on f until it is closed. It fails if another process holds the lock.
func Lock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if isNotSupported(err) {
		return nil // some network file systems have no locks; continuing unlocked is better than failing
	}
	return err
}

// testLock takes a shared lock, so that two processes that only test the lock do not see each other.
func testLock(f *os.File) lockState {
	return lockStateAfter(syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

func isNotSupported(err error) bool {
	return errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.ENOTSUP) || errors.Is(err, syscall.EINVAL)
}
