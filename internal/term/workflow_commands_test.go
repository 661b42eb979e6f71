package term

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestWorkflowCommandGuard(t *testing.T) {
	for text, want := range map[string]string{
		"::error::x  3\n":             `:\u003aerror::x  3` + "\n",
		"a\n \t\u2003::add-mask::x":   "a\n \t\u2003:" + `\u003aadd-mask::x`,
		"a\r::error::x":               "a\r:" + `\u003aerror::x`,
		"group ###[error]x":           `group ###\u005berror]x`,
		"--group '::error::x' [::1]:": "--group '::error::x' [::1]:",
		": : #[ ## [\n:\n:":           ": : #[ ## [\n:\n:",
	} {
		for _, r := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			var got strings.Builder
			if _, err := io.Copy(NewWorkflowCommandGuard(&got), r); err != nil || got.String() != want {
				t.Errorf("%q: %q, %v; want %q", text, got.String(), err, want)
			}
		}
	}
}
