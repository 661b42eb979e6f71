// Package disk provides portable atomic file replacement, directory syncing and file locking.
package disk

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// WriteAtomic writes a file atomically with mode 0600. A pipe or device is written to directly.
func WriteAtomic(name string, write func(io.Writer) error) error {
	if info, err := os.Stat(name); err != nil || info.Mode().IsRegular() {
		return ReplaceAtomically(name, func(f *os.File) error { return write(f) })
	}
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return cmp.Or(write(f), f.Close())
}

// ReplaceAtomically atomically replaces a file: it calls fill on a temporary file, syncs it and renames it. Symbolic links are followed.
func ReplaceAtomically(name string, fill func(*os.File) error) error {
	path := resolveLinks(name)
	removeTemporaryFiles(filepath.Dir(path), isAbandoned)
	f, err := os.CreateTemp(filepath.Dir(path), temporaryPrefix+"*"+temporarySuffix(path))
	if err != nil {
		return &fs.PathError{Op: "creating", Path: name, Err: cmp.Or(errors.Unwrap(err), err)} // the error names the destination, not the temporary file
	}
	if err = cmp.Or(fill(f), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}

func resolveLinks(name string) string {
	if linked, err := filepath.EvalSymlinks(name); err == nil {
		return linked
	}
	return name
}

// temporaryPrefix, a number and temporarySuffix make the name of a temporary file. Older releases added no suffix.
const temporaryPrefix = ".mm2doctor-"

// temporarySuffix identifies the file that is replaced. Its own name may be too long for that.
func temporarySuffix(path string) string {
	return fmt.Sprintf("-%08x", crc32.ChecksumIEEE([]byte(filepath.Base(path))))
}

var temporaryName = lazy.MustCompile(`^\.mm2doctor-\d{1,10}(-[0-9a-f]{8})?$`)

// abandonedAfter is far longer than any pause between two writes, so that the file of a running process stays.
const abandonedAfter = time.Hour

func isAbandoned(info fs.FileInfo) bool { return time.Since(info.ModTime()) > abandonedAfter }

// RemoveUnfinishedWrites removes what killed processes left while they replaced a file. The caller must be its only writer.
func RemoveUnfinishedWrites(name string) {
	path := resolveLinks(name)
	removeTemporaryFiles(filepath.Dir(path), func(info fs.FileInfo) bool { return strings.HasSuffix(info.Name(), temporarySuffix(path)) })
}

// removeTemporaryFiles ignores failures, which only leave the files there.
func removeTemporaryFiles(dir string, isLeftOver func(fs.FileInfo) bool) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !temporaryName.MatchString(entry.Name()) || !entry.Type().IsRegular() {
			continue
		}
		if info, err := entry.Info(); err == nil && isLeftOver(info) {
			os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// SyncDir fsyncs a directory so that its entries survive a crash.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	// Some file systems cannot sync directories, which is not treated as an error.
	if err := d.Sync(); err != nil && !errors.Is(err, os.ErrInvalid) && !isNotSupported(err) {
		return err
	}
	return nil
}

// IsLocked reports whether a process is seen to hold the lock that Lock takes on a file.
func IsLocked(name string) bool { return lockStateOf(name) == lockHeld }

// IsUnlocked reports whether no process holds that lock. On a file system without locks, it is false like IsLocked.
func IsUnlocked(name string) bool { return lockStateOf(name) == lockFree }

type lockState int

const (
	lockUnknown lockState = iota
	lockFree
	lockHeld
)

func lockStateOf(name string) lockState {
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return lockFree
	} else if err != nil {
		return lockUnknown
	}
	defer f.Close()
	return testLock(f)
}

// lockStateAfter interprets the result of a test lock. errHeld is how the platform reports another holder.
func lockStateAfter(err, errHeld error) lockState {
	switch {
	case err == nil:
		return lockFree
	case errors.Is(err, errHeld):
		return lockHeld
	}
	return lockUnknown
}
