//go:build !linux

package disk

import "os"

// copyACL knows only the ACLs of Linux. Elsewhere, a new file inherits that of its directory.
func copyACL(*os.File, string) error { return nil }
