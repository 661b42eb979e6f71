package disk

import (
	"io/fs"
	"os"
)

const rootUser = 0

type owner struct{ user, group int }

func isOfOrdinaryUser(info fs.FileInfo) bool {
	o, isKnown := ownerOf(info)
	return isKnown && o.user != rootUser
}

// copyOwner gives f the owner and group of another file. It takes an open file, since a name could meanwhile mean another.
func copyOwner(f *os.File, as fs.FileInfo) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	want, isKnown := ownerOf(as)
	if got, _ := ownerOf(info); !isKnown || got == want {
		return nil
	}
	return f.Chown(want.user, want.group)
}
