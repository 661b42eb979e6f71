package cmd

import (
	"bytes"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Every page shows a fix and the --full hint within 80 columns and 24 lines, counting the wrapped lines of long commands.
func TestExplainFitsAScreen(t *testing.T) {
	for _, code := range manual.FindingCodes() {
		var o, e bytes.Buffer
		exit := Main([]string{"explain", code}, &term.Streams{In: strings.NewReader(""), Out: &o, Err: &e, Env: func(k string) string { return map[string]string{"COLUMNS": "80"}[k] }})
		out, errs, rows := o.String(), e.String(), 0
		for l := range strings.Lines(out) {
			rows += 1 + max(0, len([]rune(l))-2)/80
		}
		_, fix, ok := strings.Cut(out, "What to do\n  ")
		if exit != 0 || errs != "" || rows > 22 || !ok || strings.TrimSpace(strings.SplitN(fix, "\n", 2)[0]) == "" || !strings.HasSuffix(out, "--full\n") {
			t.Errorf("%s: exit %d, %d rows\n%s%s", code, exit, rows, out, errs)
		}
	}
}
