//go:build unix

package history

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestUnreadableHistoryIsToBeKept(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Chmod(".", 0o755), os.WriteFile("drill"+waveSuffix, nil, 0), os.Mkdir("closed", 0)); err != nil {
		t.Fatal(err)
	}
	if os.Geteuid() == 0 { // root can read anything
		if err := syscall.Seteuid(4711); err != nil {
			t.Skip(err)
		}
		defer func() { _ = syscall.Seteuid(0) }()
	}
	for _, dir := range []string{".", "closed"} {
		_, err := Store{Dir: dir}.Waves()
		if err == nil || !strings.Contains(err.Error(), "permission denied; keep the history: give its files to the owner") {
			t.Errorf("%s: %v", dir, err)
		}
	}
}
