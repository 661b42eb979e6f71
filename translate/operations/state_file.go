package operations

import (
	"errors"
	"io/fs"
	"os"

	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

var errEmptyState = errors.New("the state file is empty")

// ReadStateFile reads the state file at path. A file that cannot be read may have recorded missing records or a failover, so
// a caller that goes on without it must name it.
func ReadStateFile(path string) (statefile.Flows, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return nil, errEmptyState
	}
	return statefile.ReadFlows(file)
}

// IsStateUnwritten reports whether an error of ReadStateFile means that the file is missing or empty, so that writing it destroys
// nothing.
func IsStateUnwritten(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, errEmptyState)
}
