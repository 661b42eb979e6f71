package disk

import (
	"os"

	"golang.org/x/sys/windows"
)

// Lock takes a byte far behind the end: Windows keeps others from reading what is locked, and verify reads a journal while it grows.
func Lock(f *os.File) error {
	behind := &windows.Overlapped{OffsetHigh: 1 << 30}
	return windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, behind)
}

func notSupported(error) bool { return true }
