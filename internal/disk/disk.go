// Package disk creates, replaces and locks files portably. They are private: only their owner can read them. What root
// creates in another user's directory belongs to that user, and root follows no symbolic link there (ErrForeignLink).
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

// WriteAtomic writes a private file atomically. A pipe or device is written to directly.
func WriteAtomic(name string, write func(io.Writer) error) error {
	p, err := findReplaced(name)
	if err != nil {
		return err
	}
	defer p.dir.Close()
	return p.write(name, func(f *os.File) error { return write(f) })
}

// WriteConfidential is WriteAtomic for a file with users' records, which root keeps whoever owns the directory.
func WriteConfidential(name string, fill func(*os.File) error) error {
	p, err := findReplaced(name)
	if err != nil {
		return err
	}
	defer p.dir.Close()
	p.heir = nil
	return p.write(name, fill)
}

// ReplaceAtomically atomically replaces a file: it calls fill on a temporary file, syncs it and renames it. Symbolic links are followed.
func ReplaceAtomically(name string, fill func(*os.File) error) error {
	p, err := findReplaced(name)
	if err != nil {
		return err
	}
	defer p.dir.Close()
	return p.replace(name, fill)
}

// Edit atomically replaces the content of an existing file, such as a configuration. Symbolic links to it, its mode, ACL and owner stay.
func Edit(name string, content []byte) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	return placeByName(resolveLinks(name)).replace(name, func(f *os.File) error {
		// Set the rights before writing, because the content may include secrets.
		if err := cmp.Or(copyOwner(f, info), copyACL(f, name), f.Chmod(info.Mode().Perm())); err != nil {
			return err
		}
		_, err := f.Write(content)
		return err
	})
}

// findReplaced returns the place of the file that a name leads to, so that a link to it is not replaced.
func findReplaced(name string) (place, error) {
	p, err := findPlace(name)
	if err != nil && !errors.Is(err, ErrForeignLink) {
		return p, naming("creating", name, err)
	}
	if _, isByName := p.dir.(pathPrefix); isByName {
		p = placeByName(resolveLinks(name))
	}
	return p, err
}

func (p place) write(name string, fill func(*os.File) error) error {
	if info, err := p.dir.Stat(p.name); err != nil || info.Mode().IsRegular() {
		return p.replace(name, fill)
	}
	f, err := p.open(os.O_WRONLY)
	if err != nil {
		return naming("open", name, err)
	}
	return cmp.Or(fill(f), f.Close())
}

func (p place) replace(name string, fill func(*os.File) error) error {
	removeTemporaryFiles(filepath.Dir(resolveLinks(name)), isAbandoned)
	f, err := p.createTemp(temporaryPrefix + "*" + temporarySuffix(p.name))
	if err != nil {
		return naming("creating", name, err)
	}
	temporary := filepath.Base(f.Name())
	if err = cmp.Or(fill(f), f.Sync(), f.Close()); err == nil {
		err = p.dir.Rename(temporary, p.name)
	}
	if err != nil {
		_ = p.dir.Remove(temporary)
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
