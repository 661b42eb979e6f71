package cli

import (
	"os"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// LockPath returns the lock file for a state file. Symlinks are resolved so that all names of the file share one lock.
func LockPath(path string) string {
	if linked, err := filepath.EvalSymlinks(path); err == nil {
		path = linked
	}
	return path + ".lock"
}

// LockState prevents two processes from writing the same state file. It locks a separate file, because every save replaces the state file.
func LockState(flag, path string) (unlock func(), err error) {
	if info, err := os.Stat(path); path == "" || err == nil && !info.Mode().IsRegular() {
		return func() {}, nil
	}
	if err := disk.CheckLinks(path); err != nil {
		return nil, problem.Usagef("%s: %v", flag, err)
	}
	f, err := disk.OpenFile(LockPath(path), os.O_RDWR|os.O_CREATE)
	if err != nil {
		return nil, problem.Usagef("%s: %v; specify a file in a writable directory", flag, err)
	}
	if disk.Lock(f) != nil {
		f.Close()
		return nil, problem.Errorf(problem.WriteRefused, "another mm2doctor process is using %s; use a different %s for this one", path, flag)
	}
	disk.RemoveUnfinishedWrites(path)
	return func() { f.Close() }, nil
}
