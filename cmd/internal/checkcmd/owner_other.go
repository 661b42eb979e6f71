//go:build !unix

package checkcmd

import (
	"io/fs"
	"os"
)

// copyOwner does nothing on non-Unix systems, where a new file inherits its directory's permissions.
func copyOwner(*os.File, fs.FileInfo) error { return nil }
