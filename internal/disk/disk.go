// Package disk provides portable atomic file replacement, directory syncing and file locking.
package disk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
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
	path := name
	if linked, err := filepath.EvalSymlinks(name); err == nil {
		path = linked
	}
	removeAbandoned(filepath.Dir(path))
	f, err := os.CreateTemp(filepath.Dir(path), temporaryPrefix+"*")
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

// temporaryPrefix and a number make the name of a temporary file.
const temporaryPrefix = ".mm2doctor-"

// abandonedAfter is far longer than any pause between two writes, so that the file of a running process stays.
const abandonedAfter = time.Hour

// removeAbandoned removes the temporary files that killed processes left in dir. A failure only leaves them there.
func removeAbandoned(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		number, hasPrefix := strings.CutPrefix(entry.Name(), temporaryPrefix)
		if !hasPrefix || !entry.Type().IsRegular() {
			continue
		}
		if _, err := strconv.ParseUint(number, 10, 32); err != nil {
			continue
		}
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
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
