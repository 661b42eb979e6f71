package render

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestOnlyUnquotedListsOfCommandsAreContinued(t *testing.T) {
	const create = "kafka-topics.sh --create --topic orders --partitions 3"
	const wrapped = "kafka-topics.sh --create \\\n  --topic orders --partitions 3"
	const quoted = "sh -c 'true &&\n" + create + "'"
	p := &printer{Printer: term.Printer{Screen: term.Screen{Width: 40}}}
	for list, want := range map[string]string{
		create + " &&\n" + create: wrapped + " &&\n" + wrapped,
		quoted:                    quoted,
	} {
		if got := p.continueCommands(0, list); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestTerminalContinuesTheCommandOfAFix(t *testing.T) {
	p := &printer{Printer: term.Printer{Screen: term.Screen{TTY: true, Width: 40}}}
	p.command(0, "mm2doctor translate mm2.properties --topic payments")
	if want := "mm2doctor translate mm2.properties \\\n  --topic payments\n"; p.String() != want {
		t.Errorf("got %q, want %q", p.String(), want)
	}
}
