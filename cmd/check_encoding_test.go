package cmd

import (
	"os"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
)

const misspeltConnector = `{"name": "s", "config": {
  "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
  "source.cluster.alias": "a", "source.cluster.bootstrap.servers": "a:9092",
  "target.cluster.alias": "b", "target.cluster.bootstrap.servers": "b:9092",
  "offset.lag.mx": "100"
}}
`

func markedUTF16(ascii string) string {
	return "\xff\xfe" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00"
}

func TestFixKeepsTheEncodingOfAFile(t *testing.T) {
	const mark = "\uFEFF"
	fixed := strings.Replace(misspeltConnector, "offset.lag.mx", "offset.lag.max", 1)
	for stored, want := range map[string]string{
		misspeltConnector:              fixed,
		mark + misspeltConnector:       mark + fixed,
		markedUTF16(misspeltConnector): markedUTF16(misspeltConnector),
	} {
		testfiles.ChdirWithFiles(t, map[string]string{"c.json": stored})
		exitCode, _, errs := run("check", "c.json", "--fix")
		if got, _ := os.ReadFile("c.json"); string(got) != want || exitCode == exit.Usage {
			t.Errorf("%.20q became %q: exit %d, %s", stored, got, exitCode, errs)
		}
	}
}

func TestDiffHasTheByteOrderMarkOfItsFile(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"c.json": "\uFEFF" + strings.ReplaceAll(misspeltConnector, "\n", "")})
	if _, diff, _ := run("check", "c.json", "--diff"); !strings.Contains(diff, "\n-\uFEFF{") || !strings.Contains(diff, "\n+\uFEFF{") {
		t.Errorf("got %q", diff)
	}
}

func TestFilesThatNothingRunsAreNamedInADirectory(t *testing.T) {
	script := "#!/bin/sh\ncurl -X POST c:8083/connectors -d '" + misspeltConnector + "'\n"
	for _, c := range []struct{ name, stored, want string }{
		{"create.sh", markedUTF16(script), "encoded as UTF-16"},
		{"c.json", markedUTF16(misspeltConnector), "encoded as UTF-16"},
		{"c.json", markedUTF16(misspeltConnector)[2:], "not a text file"},
		{"main.tf", "resource \"aiven_mirrormaker_replication_flow\" \"f\" {\n  enable = true\n", "unclosed configuration block"},
		{"main.tf", "resource \"aiven_mirrormaker_replication_flow\" \"f\" {\n{% if on %}\n}\n", "before it is rendered"},
	} {
		testfiles.ChdirWithFiles(t, map[string]string{c.name: c.stored})
		if exitCode, out, _ := run("check", ".", "-o", "json"); exitCode != exit.Finding || !strings.Contains(out, c.want) {
			t.Errorf("%s: exit %d, want %q in %s", c.name, exitCode, c.want, out)
		}
	}
}
