package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestAStateFileHasOneWriter(t *testing.T) {
	state := filepath.Join(t.TempDir(), "state.json")
	unlock, err := lockState("--state", state)
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()
	for command, flags := range map[string][]string{"follow": {"--yes", "--state"}, "translate": {"--state-out"}} {
		var out, errs bytes.Buffer
		code := Main(append(append([]string{command, "mm2.properties"}, flags...), state), &term.Streams{Out: &out, Err: &errs, Env: os.Getenv})
		if code != exitRefused || !strings.Contains(errs.String(), "another mm2doctor is at work with "+state) {
			t.Errorf("%s: exit %d, %s", command, code, &errs)
		}
	}
}
