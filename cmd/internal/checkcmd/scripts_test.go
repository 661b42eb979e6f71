package checkcmd

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestCheckReadsConnectorsInScriptsOfADirectory(t *testing.T) {
	connector := func(address, more string) string {
		return `{"connector.class": "org.apache.kafka.connect.mirror.MirrorCheckpointConnector",
  "source.cluster.alias": "x", "source.cluster.bootstrap.servers": "` + address + `", "target.cluster.bootstrap.servers": "y:9092",
  "key.converter": "ByteArrayConverter", "value.converter": "ByteArrayConverter"` + more + "}"
	}
	const shebang, sync, forgotten = "#!/bin/sh\n", `, "sync.group.offsets.enabled": "true"`, "group-offset-sync-disabled"
	curl := func(body string) string { return "curl http://connect:8083/connectors -d '" + body + "'\n" }
	heredoc := func(body string) string {
		return "curl http://connect:8083/connectors -d @- <<EOF\n" + body + "\nEOF\n"
	}
	faulty := connector("x:9092", "")
	for name, c := range map[string]struct {
		script    string
		want      []string
		isSkipped bool
	}{
		"curl":              {script: shebang + curl(faulty), want: []string{forgotten}},
		"no shebang":        {script: "set -e\n" + curl(faulty), want: []string{forgotten}},
		"here-document":     {script: shebang + "cat <<END\nusage: x\nEND\n" + heredoc(faulty), want: []string{forgotten}},
		"spliced variables": {script: shebang + curl(connector(`'"${1:-x}"'`, sync+`, "tasks.max": "'$(nproc)'"`))},
		"expansions":        {script: shebang + heredoc(connector("$src", sync+`, "tasks.max": "$1", "groups": "\${file:/g:list}"`))},
		"commented out":     {script: shebang + "# " + curl(strings.ReplaceAll(faulty, "\n", ""))},
		"unrelated":         {script: "clusters=$(list-clusters)\nregion=eu\n"},
		"only a name":       {script: shebang + "curl http://connect:8083/connectors/MirrorSourceConnector/status\n"},
		"unquoted variable": {script: shebang + heredoc(connector("x:9092", `, "tasks.max": $n`)), isSkipped: true},
		"partly readable":   {script: shebang + curl(faulty) + "body='" + faulty + "'\n", isSkipped: true},
	} {
		t.Run(name, func(t *testing.T) {
			sound := testfiles.MinimalConfig + "sync.group.offsets.enabled = true\n"
			testfiles.ChdirWithFiles(t, map[string]string{"d/mm2.properties": sound, "d/create.sh": c.script})
			var out, errs bytes.Buffer
			cmd := New(&term.Streams{Out: &out, Err: &errs, Env: func(string) string { return "" }})
			cmd.SetArgs([]string{"d", "-o", "json", "--fail-on", "never", "--min-severity", "warning"})
			if err := cmd.Execute(); err != nil {
				t.Fatal(err)
			}
			var report struct{ Findings []struct{ Slug string } }
			if err := json.Unmarshal(out.Bytes(), &report); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range report.Findings {
				got = append(got, f.Slug)
			}
			if !slices.Equal(got, c.want) || strings.HasPrefix(errs.String(), "skipped: ") != c.isSkipped {
				t.Errorf("got %q, want %q; standard error: %q", got, c.want, errs.String())
			}
		})
	}
}
