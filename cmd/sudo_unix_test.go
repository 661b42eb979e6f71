//go:build unix

package cmd

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

func TestCommandsOfRootLeaveTheHistoryToTheService(t *testing.T) {
	const serviceUser = 4711
	d := newDrillEstate(t, false)
	if os.Geteuid() != 0 || os.Chown(filepath.Dir(d.history()), serviceUser, serviceUser) != nil {
		t.Skip("only root makes files of others")
	}
	inHistory := func(name string) string { return filepath.Join(d.history(), name) }
	d.declareDrill()
	d.expect(0, "", d.wave("drill", "--reverse")...)
	d.commit("a", "on-a", "orders", 48)
	d.expect(0, "", "translate", "--group", "on-a", "--apply", "--yes", "--journal", inHistory("by-hand.journal"),
		"--plan-out", inHistory("by-hand.json"), "--state-out", inHistory("state.json"))
	d.saveState()
	d.expect(0, "", d.failover...)

	var names []string
	d.check(filepath.Walk(d.history(), func(path string, info fs.FileInfo, err error) error {
		d.check(err)
		names = append(names, info.Name())
		if user := info.Sys().(*syscall.Stat_t).Uid; user != serviceUser || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s belongs to %d, with mode %v", path, user, info.Mode())
		}
		return nil
	}))
	for _, name := range []string{".drill.lock", "drill.wave.json", "drill.html", "drill.2.journal", "failover.1.failover.json", "state.json"} {
		if !slices.Contains(names, name) {
			t.Errorf("%s is not among %v", name, names)
		}
	}
}
