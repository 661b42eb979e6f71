package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// copyACL gives f the POSIX ACL of another file, in place of one that it has inherited from its directory. With an ACL, the group's
// bits of the mode are a mask, so the mode alone would give the group the rights of the named users.
func copyACL(f *os.File, as string) error {
	const attribute, maxBytes = "system.posix_acl_access", 64 << 10
	hasNone := func(err error) bool { return errors.Is(err, unix.ENODATA) || errors.Is(err, unix.ENOTSUP) }
	acl := make([]byte, maxBytes)
	size, err := unix.Getxattr(as, attribute, acl)
	if hasNone(err) {
		if err = unix.Fremovexattr(int(f.Fd()), attribute); hasNone(err) {
			return nil
		}
		return err
	}
	if err != nil {
		return err
	}
	return unix.Fsetxattr(int(f.Fd()), attribute, acl[:size], 0)
}
