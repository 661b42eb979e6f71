//go:build !unix

package disk

import "io/fs"

// ownerOf knows no owner on non-Unix systems, where a new file inherits its directory's permissions.
func ownerOf(fs.FileInfo) (_ owner, isKnown bool) { return owner{}, false }
