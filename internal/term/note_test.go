package term

import (
	"strings"
	"testing"
)

func TestNoteEscapesControlCharacters(t *testing.T) {
	var stderr strings.Builder
	(&Streams{Err: &stderr}).Notef("%s is not read", "a\x1b[2Jb")
	if got, want := stderr.String(), `note: a\u001b[2Jb is not read`+"\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
