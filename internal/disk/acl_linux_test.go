package disk

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestEditKeepsTheACL(t *testing.T) {
	const attribute = "system.posix_acl_access"
	acl := []byte("\x02\x00\x00\x00" +
		"\x01\x00\x06\x00\xff\xff\xff\xff" + // the owner reads and writes
		"\x02\x00\x04\x00\xd2\x04\x00\x00" + // user 1234 reads
		"\x04\x00\x00\x00\xff\xff\xff\xff" + // the group has no rights
		"\x10\x00\x04\x00\xff\xff\xff\xff" + // the mask
		"\x20\x00\x00\x00\xff\xff\xff\xff") // nor have others
	path := filepath.Join(t.TempDir(), "mm2.properties")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setxattr(path, attribute, acl, 0); err != nil {
		t.Skipf("this file system takes no ACL: %v", err)
	}
	if err := Edit(path, []byte("clusters = a, b\n")); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, len(acl))
	if _, err := unix.Getxattr(path, attribute, got); err != nil || !bytes.Equal(got, acl) {
		t.Errorf("the ACL is %x (%v), want %x", got, err, acl)
	}
}
