package confdoc

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff/lcs"
)

// UnifiedDiff returns a unified diff of one file for `patch -p1` or `git apply --unidiff-zero`, or "" if nothing changed. Context lines for which
// secret returns true are omitted, which leaves the diff valid; secret may be nil.
func UnifiedDiff(name string, b, after []byte, secret func(line string) bool) string {
	if bytes.Equal(b, after) {
		return ""
	}
	old, changed := splitLines(b), splitLines(after)
	hunks := lcs.DiffLines(old, changed)
	hidden := markSecretLines(old, secret)
	var w strings.Builder
	path := strings.TrimPrefix(filepath.ToSlash(name), "./")
	fmt.Fprintf(&w, "--- %s\n+++ %s\n", headerName("a/"+path), headerName("b/"+path))
	shift := 0
	for i := 0; i < len(hunks); {
		j := i + 1
		for j < len(hunks) && hunks[j].Start-hunks[j-1].End <= 2*contextLines &&
			!slices.Contains(hidden[hunks[j-1].End:hunks[j].Start], true) {
			j++
		}
		shift += writeHunk(&w, old, changed, hunks[i:j], shift, hidden)
		i = j
	}
	return w.String()
}

// headerName formats a file name for a diff header: control characters and quotes are escaped as in C, and a name with spaces ends in a tab.
func headerName(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == '"' || r == '\\' || r == 0x7f }) {
		var b strings.Builder
		for _, c := range []byte(name) {
			switch {
			case c == '"' || c == '\\':
				b.WriteByte('\\')
				b.WriteByte(c)
			case c < ' ' || c >= 0x7f:
				fmt.Fprintf(&b, `\%03o`, c)
			default:
				b.WriteByte(c)
			}
		}
		return `"` + b.String() + `"`
	}
	if strings.Contains(name, " ") {
		return name + "\t"
	}
	return name
}

const contextLines = 3

// markSecretLines marks the lines that hold a secret, including backslash continuations and lines indented under a secret key. It errs on the
// side of hiding.
func markSecretLines(old []string, secret func(string) bool) []bool {
	hidden := make([]bool, len(old))
	if secret == nil {
		return hidden
	}
	text := func(i int) string { return strings.TrimRight(old[i], " \t\r\n") }
	for from := 0; from < len(old); {
		to, entry, found := from, "", false
		for going := true; going && to < len(old); to++ {
			line := text(to)
			found = found || secret(line)
			going = (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
			entry += strings.TrimLeft(strings.TrimSuffix(line, `\`), " \t")
		}
		for found = found || secret(entry); from < to; from++ {
			hidden[from] = found
		}
	}
	indent := func(i int) int { return len(text(i)) - len(strings.TrimLeft(text(i), " \t")) }
	for i := range old {
		if t := text(i); t == "" || !hidden[i] && !secret(t+" x") && !secret(t+": x") {
			continue
		}
		for j := i + 1; j < len(old) && (text(j) == "" || indent(j) > indent(i)); j++ {
			hidden[j] = true
		}
	}
	return hidden
}

// writeHunk writes adjacent changes as one diff hunk and returns the number of lines added minus lines removed.
func writeHunk(w *strings.Builder, old, changed []string, hunks []lcs.Diff, shift int, hidden []bool) int {
	from, to := hunks[0].Start, hunks[len(hunks)-1].End
	for n := 0; n < contextLines && from > 0 && !hidden[from-1]; n++ {
		from--
	}
	for n := 0; n < contextLines && to < len(old) && !hidden[to]; n++ {
		to++
	}
	added, removed := 0, 0
	var body strings.Builder
	at := from
	for _, h := range hunks {
		for ; at < h.Start; at++ {
			writeDiffLine(&body, ' ', old[at])
		}
		for ; at < h.End; at++ {
			writeDiffLine(&body, '-', old[at])
			removed++
		}
		for _, l := range changed[h.ReplStart:h.ReplEnd] {
			writeDiffLine(&body, '+', l)
			added++
		}
	}
	for ; at < to; at++ {
		writeDiffLine(&body, ' ', old[at])
	}
	fmt.Fprintf(w, "@@ -%s +%s @@\n%s", formatRange(from, to-from), formatRange(from+shift, to-from+added-removed), body.String())
	return added - removed
}

// formatRange formats a line range for a hunk header. Unified diffs give an empty range the number of the line before it.
func formatRange(from, n int) string {
	switch n {
	case 0:
		return fmt.Sprintf("%d,0", from)
	case 1:
		return fmt.Sprint(from + 1)
	}
	return fmt.Sprintf("%d,%d", from+1, n)
}

func writeDiffLine(w *strings.Builder, mark byte, line string) {
	w.WriteByte(mark)
	w.WriteString(line)
	if !strings.HasSuffix(line, "\n") {
		w.WriteString("\n\\ No newline at end of file\n")
	}
}

func splitLines(b []byte) []string { return slices.Collect(strings.Lines(string(b))) }

// ChangesSecretLine reports whether a diff between b and after would show a secret on a removed or an added line.
func ChangesSecretLine(b, after []byte, secret func(line string) bool) bool {
	removesSecret := func(from, to []byte) bool {
		lines := splitLines(from)
		hidden := markSecretLines(lines, secret)
		return slices.ContainsFunc(lcs.DiffLines(lines, splitLines(to)), func(h lcs.Diff) bool {
			return slices.Contains(hidden[h.Start:h.End], true)
		})
	}
	return removesSecret(b, after) || removesSecret(after, b)
}
