package estates

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const terminalColumns, terminalLines = 80, 24

var causeLabel = regexp.MustCompile(`(?m)^` + string(term.LabelCause) + ` `)

// terminalStreams are those of a command that lays its text out for terminalColumns.
func terminalStreams(out *bytes.Buffer) *term.Streams {
	env := map[string]string{"COLUMNS": strconv.Itoa(terminalColumns)}
	return &term.Streams{Out: out, Err: new(bytes.Buffer), Env: func(name string) string { return env[name] }}
}

// heightOf also counts the lines that the terminal adds where one is too long.
func heightOf(text string) (height int) {
	for line := range strings.Lines(text) {
		width := term.DisplayWidth(strings.TrimSuffix(line, "\n"))
		height += max(1, (width+terminalColumns-1)/terminalColumns)
	}
	return height
}

// looksAtOneCause returns an estate's looks with its own input, if it has one cause and that must show.
func (r result) looksAtOneCause() []look {
	return lists.Filter(r.looks, func(l look) bool {
		return len(r.scenario.Plantings) == 1 && l.mustShowCause && l.view == (view{input: r.scenario.OwnInput()})
	})
}

// describeFit counts the screens of one planted cause that fit the terminal, and lists the estates with the longest. A screen may
// have a second Cause that nobody has planted, such as a one-off or a lagging group's duplicates.
func describeFit(results []result) string {
	const listed = 5
	longestOf := func(r result) int { return lists.Max(r.looksAtOneCause(), func(l look) int { return l.height }) }
	tooLong := lists.Filter(results, func(r result) bool { return longestOf(r) > terminalLines })
	slices.SortStableFunc(tooLong, func(a, b result) int { return longestOf(b) - longestOf(a) })
	longest := lists.Map(tooLong[:min(listed, len(tooLong))], func(r result) string {
		return fmt.Sprintf("%d (%d lines)", r.scenario.Seed, longestOf(r))
	})
	describe := func(looks []look) string {
		fitting := lists.Count(looks, func(l look) bool { return l.height <= terminalLines })
		return fmt.Sprintf("%d of %d (%s)", fitting, len(looks), share(fitting, len(looks)))
	}
	all := lists.FlatMap(results, result.looksAtOneCause)
	return fmt.Sprintf("Of the first screens with one planted cause, %s fit %d columns by %d lines, and %s of those that show no other. The longest: %v\n",
		describe(all), terminalColumns, terminalLines, describe(lists.Filter(all, func(l look) bool { return l.causes <= 1 })), longest)
}

func TestHeightCountsWrappedLines(t *testing.T) {
	full := strings.Repeat("x", terminalColumns)
	for text, want := range map[string]int{"": 0, "a\n\nb\n": 3, full + "\n": 1, full + "x\n": 2} {
		if got := heightOf(text); got != want {
			t.Errorf("%q takes %d lines, want %d", text, got, want)
		}
	}
}
