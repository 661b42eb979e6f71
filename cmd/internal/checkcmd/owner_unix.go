//go:build unix

package checkcmd

import (
	"io/fs"
	"os"
	"syscall"
)

// copyOwner gives f the owner and group of another file, so that a service can still read its configuration after root runs --fix.
func copyOwner(f *os.File, as fs.FileInfo) error {
	want, ok := as.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if got, ok := info.Sys().(*syscall.Stat_t); ok && got.Uid == want.Uid && got.Gid == want.Gid {
		return nil
	}
	return f.Chown(int(want.Uid), int(want.Gid))
}
