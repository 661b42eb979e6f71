package checkcmd

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// outputOf returns the standard output, standard error and error of check.
func outputOf(args ...string) string {
	var out bytes.Buffer
	cmd := New(&term.Streams{Out: &out, Err: &out, Env: func(string) string { return "" }})
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(args)
	err := cmd.Execute()
	return fmt.Sprint(out.String(), err)
}

func TestNoOutputShowsAScriptOutsideItsConfiguration(t *testing.T) {
	const (
		start = "#!/bin/sh\nlogin HIDDEN\n"
		curl  = `curl -u admin:HIDDEN -H "Authorization: Bearer HIDDEN" -X PUT https://HIDDEN/connectors/s/config`
		// The first and last lines have findings, since they share a line with the command.
		body = `{"replication.factr": "2", "connector.class": "MirrorSourceConnector", "source.cluster.alias": "a",
"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092", "topics": "VALUE", "topcs": "VALUE",
"tasks.mx": "2"}`
	)
	with := func(value string) string { return strings.ReplaceAll(body, "VALUE", value) }
	heredoc := func(text string) string { return start + curl + " -d @- <<EOF\n" + text + "\nEOF\nlogout HIDDEN\n" }
	runs := [][]string{{"-v"}, {"--diff"}, {"--effective", "-v"}, {"--effective", "-o", "json"}, {"--upgrade-to", "4.1.1"}}
	for _, format := range output.FindingFormats {
		runs = append(runs, []string{"-o", format})
	}
	runs = append(runs, []string{"--fix"})
	for name, c := range map[string]struct{ script, quoted string }{
		"single quotes": {start + curl + " -d '" + with(`'"${T:-HIDDEN}"''$(get HIDDEN)'`) + "' -u admin:HIDDEN\n", `"tasks.mx": "2"}`},
		"one line":      {start + curl + " -d '" + strings.ReplaceAll(with("x"), "\n", " ") + "' -u admin:HIDDEN # HIDDEN\n", `"tasks.mx"`},
		"here-document": {heredoc(with("${T:-HIDDEN}$(get $(x) HIDDEN)`get HIDDEN`")), `"topcs": "${T}${shell1}${shell2}"`},
		"syntax error":  {start + curl + " -d '" + strings.Replace(with("x"), `"2"}`, `"2" 3}`, 1) + "' -u admin:HIDDEN\n", `"2" 3}`},
		"runs on":       {heredoc(with("x") + "\nEOF) -u admin:HIDDEN"), ""},
		"properties":    {start + "cat > HIDDEN <<EOF\ntaks.max = 2\n" + testfiles.MinimalConfig + "EOF\nrun HIDDEN\n", "+tasks.max = 2"},
	} {
		t.Run(name, func(t *testing.T) {
			testfiles.ChdirWithFiles(t, map[string]string{"d/s.sh": c.script, "d/no-extension": c.script})
			all := ""
			for _, input := range []string{"d", "d/s.sh"} {
				for _, flags := range runs {
					got := outputOf(append([]string{input, "--mm2-version", "3.9.1"}, flags...)...)
					if all += got; strings.Contains(got, "HIDDEN") || strings.Contains(got, "admin:") {
						t.Errorf("check %s %s:\n%s", input, flags, got)
					}
				}
			}
			if !strings.Contains(all, c.quoted) {
				t.Errorf("no output has %s", c.quoted)
			}
		})
	}
}
