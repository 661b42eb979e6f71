//go:build unix

package disk

import (
	"io/fs"
	"syscall"
)

func ownerOf(info fs.FileInfo) (_ owner, isKnown bool) {
	stat, isKnown := info.Sys().(*syscall.Stat_t)
	if !isKnown {
		return owner{}, false
	}
	return owner{user: int(stat.Uid), group: int(stat.Gid)}, true
}
