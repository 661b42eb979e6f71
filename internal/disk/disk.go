// Package disk writes files so that a crash or a second process leaves none of them half done.
//
// What may enter: replacing, flushing and locking, and how systems differ in them. No format of a file.
package disk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// WriteWhole writes a file as a whole or not at all, readable by its owner alone. A pipe or a device is simply written to.
func WriteWhole(name string, write func(io.Writer) error) error {
	if info, err := os.Stat(name); err != nil || info.Mode().IsRegular() {
		return Replace(name, func(f *os.File) error { return write(f) })
	}
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return cmp.Or(write(f), f.Close())
}

// Replace has a new file filled, and gives it the name once it is on disk: a reader sees the old file or the new one. A link stays a
// link.
func Replace(name string, fill func(*os.File) error) error {
	path := name
	if linked, err := filepath.EvalSymlinks(name); err == nil {
		path = linked
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".mm2doctor-*")
	if err != nil {
		return &fs.PathError{Op: "creating", Path: name, Err: cmp.Or(errors.Unwrap(err), err)} // nobody knows the temporary name
	}
	if err = cmp.Or(fill(f), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}

// SyncDir makes the names in a directory survive the death of the machine.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	// Some file systems cannot flush a directory; the file itself is flushed all the same.
	if err := d.Sync(); err != nil && !errors.Is(err, os.ErrInvalid) && !notSupported(err) {
		return err
	}
	return nil
}
