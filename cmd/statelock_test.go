package cmd

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestAStateFileHasOneWriter(t *testing.T) {
	state := filepath.Join(t.TempDir(), "state.json")
	unlock, err := cli.LockState("--state-out", state)
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()
	link := state + "-link"
	if err := errors.Join(os.WriteFile(state, nil, 0o600), os.Symlink(state, link)); err != nil {
		t.Skip(err)
	}
	for _, args := range [][]string{{"follow", "--yes", "--state-out", state}, {"translate", "--state-out", state},
		{"translate", "--state-out", link}, {"translate", "--plan-out", state}} {
		var out, errs bytes.Buffer
		code := Main(append(args, "mm2.properties"), &term.Streams{Out: &out, Err: &errs, Env: os.Getenv})
		if code != exit.Refused || !strings.Contains(errs.String(), "another mm2doctor process is using "+state) {
			t.Errorf("%s: exit %d, %s", args, code, &errs)
		}
	}
}
