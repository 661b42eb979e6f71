package history

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/disk"
)

// CheckWritable returns an error unless a move could save its files. It leaves nothing behind, and so tries the nearest
// parent of a directory that does not exist yet. It writes a byte, since permissions do not show a full disk.
func (s Store) CheckWritable() error {
	if err := disk.CheckLinks(s.Dir); err != nil {
		return err
	}
	dir := filepath.Clean(s.Dir)
	for isMissing(dir) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	probe, err := disk.CreateTemp(dir, ".mm2doctor-probe-*")
	if err == nil {
		_, err = probe.WriteString("\n")
		err = cmp.Or(err, probe.Close(), os.Remove(probe.Name()))
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok { // the probe's name would only confuse
		return fmt.Errorf("no file can be written in %q: %w", dir, e.Err)
	}
	return err
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}
