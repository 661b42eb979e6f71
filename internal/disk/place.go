package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// A service has its own user, and an operator runs commands in the service's directory with sudo. What root creates there
// must belong to that user, who could not read it otherwise. But the user may also have put a link there, which would
// make root write anywhere. So below a directory of another user, root follows no link.

// ErrForeignLink is the reason why root does not write to a path.
var ErrForeignLink = errors.New("root does not write through a symbolic link that another user controls (use the path that it points to)")

// directory has the methods of os.Root that a place needs.
type directory interface {
	OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error)
	Stat(name string) (fs.FileInfo, error)
	Rename(from, to string) error
	Remove(name string) error
	Close() error
}

// pathPrefix is a directory that is found by its name each time. It is empty or ends with a separator.
type pathPrefix string

func (d pathPrefix) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	return os.OpenFile(string(d)+name, flag, perm)
}
func (d pathPrefix) Stat(name string) (fs.FileInfo, error) { return os.Stat(string(d) + name) }
func (d pathPrefix) Rename(from, to string) error          { return os.Rename(string(d)+from, string(d)+to) }
func (d pathPrefix) Remove(name string) error              { return os.Remove(string(d) + name) }
func (d pathPrefix) Close() error                          { return nil }

// place is where a file is, or is to be created. The caller closes dir.
type place struct {
	dir  directory
	name string
	// heir describes dir, if new files are given to its owner.
	heir fs.FileInfo
}

func placeByName(path string) place {
	dir, name := filepath.Split(path)
	return place{dir: pathPrefix(dir), name: name}
}

// findPlace opens the directory of a path, if root has to be careful there.
func findPlace(path string) (place, error) {
	if os.Geteuid() != rootUser {
		return placeByName(path), nil
	}
	foreign, rest, err := splitAtForeignDir(path)
	if err != nil || foreign == "" {
		return placeByName(path), err
	}
	// os.Root cannot be left, even by a link that is made after the path was checked.
	top, err := os.OpenRoot(foreign)
	if err != nil {
		return place{}, err
	}
	defer top.Close()
	dir, err := top.OpenRoot(filepath.Dir(rest))
	if err != nil {
		return place{}, err
	}
	p := place{dir: dir, name: filepath.Base(rest)}
	const writableByAll = 0o002 // as /tmp is, whose files are not meant for its owner
	if info, err := dir.Stat("."); err == nil && isOfOrdinaryUser(info) && info.Mode()&writableByAll == 0 {
		p.heir = info
	}
	return p, nil
}

// splitAtForeignDir returns the first directory on the way to a file that is not root's, and the rest of the path. Both
// are empty if there is none. It follows the links that only root can have made.
func splitAtForeignDir(path string) (foreign, rest string, _ error) {
	const maxLinks = 40
	dir, names := splitPath(path)
	for links := 0; len(names) > 0 && links < maxLinks; {
		if info, err := os.Stat(dir); err == nil && foreign == "" && isOfOrdinaryUser(info) {
			foreign, rest = dir, filepath.Join(names...)
		}
		next := filepath.Join(dir, names[0])
		info, err := os.Lstat(next)
		if err != nil || info.Mode()&fs.ModeSymlink == 0 {
			dir, names = next, names[1:]
			continue
		}
		if foreign != "" || isOfOrdinaryUser(info) {
			return "", "", &fs.PathError{Op: "following", Path: next, Err: ErrForeignLink}
		}
		target, err := os.Readlink(next)
		if err != nil {
			return "", "", err
		}
		if !filepath.IsAbs(target) {
			target = filepath.Join(dir, target)
		}
		dir, names = splitPath(filepath.Join(target, filepath.Join(names[1:]...)))
		links++
	}
	return foreign, rest, nil
}

// splitPath returns the directory in which a path begins, such as "/", "." or "../..", and the names that follow.
func splitPath(path string) (start string, names []string) {
	start, names = ".", strings.Split(filepath.Clean(path), "/")
	if filepath.IsAbs(path) {
		start = "/"
	}
	for len(names) > 0 && (names[0] == "" || names[0] == "." || names[0] == "..") {
		start, names = filepath.Join(start, names[0]), names[1:]
	}
	return start, names
}

// CheckLinks returns ErrForeignLink if this package would refuse to write to a path.
func CheckLinks(path string) error {
	if os.Geteuid() != rootUser {
		return nil
	}
	_, _, err := splitAtForeignDir(path)
	return err
}

// handOver takes a file that this process has just created. A failure must not stop a failover, and the service reports it.
func (p place) handOver(f *os.File) {
	if p.heir != nil {
		_ = copyOwner(f, p.heir)
	}
}
