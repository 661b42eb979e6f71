package term

import (
	"slices"
	"testing"
)

func TestWrapCommand(t *testing.T) {
	for command, want := range map[string][]string{
		"tool run 0123456789a":              {"tool run 0123456789a"},
		"tool run 0123456789ab":             {`tool run \`, "  0123456789ab"},
		"tool run --group billing --yes":    {`tool run \`, `  --group billing \`, "  --yes"},
		`tool 'it'\''s a very long name' x`: {`tool \`, `  'it'\''s a very long name' \`, "  x"},
		"tool run now   # after a minute":   {`tool run \`, "  now   # after a minute"},
		"# a comment that is far too long":  {"# a comment that is far too long"},
		`tool "$(cat "a very long name")"`:  {`tool "$(cat "a very long name")"`},
		"cat <<E\nx y z x y z x y z x y\nE": {"cat <<E", "x y z x y z x y z x y", "E"},
	} {
		if got := (Screen{Width: 24}).WrapCommand(command, 4); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := (Screen{}).WrapCommand("tool run", 200); len(got) != 1 {
		t.Errorf("a pipe gets %q, want one line", got)
	}
}

func TestWrapMessage(t *testing.T) {
	const message = "The source is not reachable. Run: mm2doctor cutover run failover"
	const want = "The source is not\nreachable. Run:\n  mm2doctor cutover \\\n    run failover"
	if got := (Screen{Width: 24, TTY: true}).WrapMessage(message); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := (Screen{Width: 24}).WrapMessage(message); got != message {
		t.Errorf("a log gets %q, want one line", got)
	}
}

func TestCommandBelowAMessageIsContinued(t *testing.T) {
	got := Screen{TTY: true, Width: 40}.WrapMessage("If it has moved:\n  mm2doctor cutover run first --accept real-move")
	if want := "If it has moved:\n  mm2doctor cutover run first \\\n    --accept real-move"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
