package disk

import (
	"os"

	"golang.org/x/sys/windows"
)

// Lock takes an exclusive lock on one byte far beyond the end of f. Windows blocks reads of locked ranges, so locking the content would
// keep other processes, such as `mm2doctor translate verify`, from reading the file.
func Lock(f *os.File) error {
	behind := &windows.Overlapped{OffsetHigh: 1 << 30}
	return windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, behind)
}

// testLock takes a shared lock, so that two processes that only test the lock do not see each other.
func testLock(f *os.File) lockState {
	behind := &windows.Overlapped{OffsetHigh: 1 << 30}
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, behind)
	return lockStateAfter(err, windows.ERROR_LOCK_VIOLATION)
}

func isNotSupported(error) bool { return true }
