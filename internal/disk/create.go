package disk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

const privateFile, privateDir = 0o600, 0o700

// OpenFile is os.OpenFile for a private file.
func OpenFile(path string, flag int) (*os.File, error) {
	p, err := findPlace(path)
	if err != nil {
		return nil, err
	}
	defer p.dir.Close()
	f, err := p.open(flag)
	return f, naming("open", path, err)
}

func (p place) open(flag int) (*os.File, error) {
	if p.heir == nil || flag&os.O_CREATE == 0 {
		return p.dir.OpenFile(p.name, flag, privateFile)
	}
	f, err := p.create(p.name, flag)
	if errors.Is(err, fs.ErrExist) && flag&os.O_EXCL == 0 {
		return p.dir.OpenFile(p.name, flag&^os.O_CREATE, 0) // it keeps its owner, since it may be a hard link to any file
	}
	return f, err
}

func (p place) create(name string, flag int) (*os.File, error) {
	f, err := p.dir.OpenFile(name, flag|os.O_CREATE|os.O_EXCL, privateFile)
	if err == nil {
		p.handOver(f)
	}
	return f, err
}

// CreateTemp is like os.CreateTemp. The pattern must contain "*".
func CreateTemp(dir, pattern string) (*os.File, error) {
	path := filepath.Join(dir, pattern)
	p, err := findPlace(path)
	if err != nil {
		return nil, err
	}
	defer p.dir.Close()
	f, err := p.createTemp(pattern)
	return f, naming("open", path, err)
}

func (p place) createTemp(pattern string) (f *os.File, err error) {
	const attempts = 100
	for range attempts {
		number := strconv.FormatUint(uint64(rand.Uint32()), 10)
		if f, err = p.create(strings.Replace(pattern, "*", number, 1), os.O_RDWR); !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	return f, err
}

// MkdirAll is os.MkdirAll for a private directory.
func MkdirAll(path string) error {
	path = filepath.Clean(path)
	if err := CheckLinks(path); err != nil {
		return err
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) || path == filepath.Dir(path) {
		return os.MkdirAll(path, privateDir) // it fails unless this is a directory
	}
	if err := MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}
	p, err := findPlace(path)
	if err != nil {
		return err
	}
	defer p.dir.Close()
	parent, isForeign := p.dir.(*os.Root)
	if !isForeign {
		return os.MkdirAll(path, privateDir)
	}
	if err := parent.MkdirAll(p.name, privateDir); err != nil {
		return naming("mkdir", path, err)
	}
	dir, err := parent.Open(p.name)
	if err != nil {
		return naming("open", path, err)
	}
	defer dir.Close()
	if _, err := dir.ReadDir(1); err == io.EOF { // the user may have renamed something of root's to this name
		p.handOver(dir)
	}
	return nil
}

// naming makes an error name the caller's path, instead of a part of it or a temporary file.
func naming(op, path string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: op, Path: path, Err: cmp.Or(errors.Unwrap(err), err)}
}
