package estates

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

const terminalColumns, terminalLines = 80, 24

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

// heightsOfOneCause returns those of an estate's first screens with its own input, if it has one cause and that must show.
func (r result) heightsOfOneCause() (heights []int) {
	for _, l := range r.looks {
		if len(r.scenario.Plantings) == 1 && l.mustShowCause && l.view == (view{input: r.scenario.OwnInput()}) {
			heights = append(heights, l.height)
		}
	}
	return heights
}

// describeFit counts the screens of one cause that fit the terminal, and lists the estates with the longest.
func describeFit(results []result) string {
	const listed = 5
	var screens, fitting int
	var tooLong []result
	for _, r := range results {
		heights := r.heightsOfOneCause()
		for _, height := range heights {
			count(&fitting, height <= terminalLines)
		}
		if screens += len(heights); len(heights) > 0 && slices.Max(heights) > terminalLines {
			tooLong = append(tooLong, r)
		}
	}
	longestOf := func(r result) int { return slices.Max(r.heightsOfOneCause()) }
	slices.SortStableFunc(tooLong, func(a, b result) int { return longestOf(b) - longestOf(a) })
	var longest []string
	for _, r := range tooLong[:min(listed, len(tooLong))] {
		longest = append(longest, fmt.Sprintf("%d (%d lines)", r.scenario.Seed, longestOf(r)))
	}
	return fmt.Sprintf("Of %d first screens with one cause, %d (%s) fit %d columns by %d lines. The longest: %v\n",
		screens, fitting, share(fitting, screens), terminalColumns, terminalLines, longest)
}

func TestHeightCountsWrappedLines(t *testing.T) {
	full := strings.Repeat("x", terminalColumns)
	for text, want := range map[string]int{"": 0, "a\n\nb\n": 3, full + "\n": 1, full + "x\n": 2} {
		if got := heightOf(text); got != want {
			t.Errorf("%q takes %d lines, want %d", text, got, want)
		}
	}
}
