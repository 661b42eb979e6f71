package statefile

import (
	"errors"
	"io/fs"
	"os"
)

var errEmpty = errors.New("the state file is empty")

// ReadFile reads the state file at path. A file that cannot be read may have recorded missing records or a failover, so
// a caller that goes on without it must name it.
func ReadFile(path string) (Flows, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return nil, errEmpty
	}
	return ReadFlows(file)
}

// IsUnwritten reports whether an error of ReadFile means that the file is missing or empty, so that writing it destroys
// nothing.
func IsUnwritten(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, errEmpty) }
