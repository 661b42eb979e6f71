package checkcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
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
		"curl":                {script: shebang + curl(faulty), want: []string{forgotten}},
		"no shebang":          {script: "set -e\n" + curl(faulty), want: []string{forgotten}},
		"here-document":       {script: shebang + "cat <<END\nusage: x\nEND\n" + heredoc(faulty), want: []string{forgotten}},
		"spliced variables":   {script: shebang + curl(connector(`'"${1:-x}"'`, sync+`, "tasks.max": "'$(nproc)'"`))},
		"expansions":          {script: shebang + heredoc(connector("$src", sync+`, "tasks.max": "$1", "groups": "\${file:/g:list}"`))},
		"arithmetic":          {script: shebang + curl(connector("x:9092", sync+`, "tasks.max": "'$((N-1))'"`))},
		"deleted and created": {script: shebang + "curl -X DELETE connect:8083/connectors/c\n" + curl(faulty), want: []string{forgotten}},
		"only validated":      {script: shebang + strings.Replace(curl(faulty), "connectors", "connector-plugins/c/config/validate", 1), isSkipped: true},
		"commented out":       {script: shebang + "# " + curl(strings.ReplaceAll(faulty, "\n", ""))},
		"unrelated":           {script: "clusters=$(list-clusters)\nregion=eu\n"},
		"only a name":         {script: shebang + "curl http://connect:8083/connectors/MirrorSourceConnector/status\n"},
		"unquoted variable":   {script: shebang + heredoc(connector("x:9092", `, "tasks.max": $n`)), isSkipped: true},
		"partly readable":     {script: shebang + curl(faulty) + "body='" + faulty + "'\n", isSkipped: true},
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

// findingsOutside checks a directory, and returns the whole findings of all files but one, and the number of findings in that one.
func findingsOutside(t *testing.T, dir, file string) (others []map[string]any, own int) {
	t.Helper()
	var out, errs bytes.Buffer
	cmd := New(&term.Streams{Out: &out, Err: &errs, Env: func(string) string { return "" }})
	cmd.SetArgs([]string{dir, "-o", "json", "--fail-on", "never", "--skip-others"})
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
	var report struct{ Findings []map[string]any }
	if err := json.Unmarshal(out.Bytes(), &report); err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		if name, _ := f["subject"].(map[string]any)["file"].(string); filepath.Base(name) == file {
			own++
		} else {
			others = append(others, f)
		}
	}
	return others, own
}

func TestAddingAScriptNeverChangesTheFindingsOfOtherFiles(t *testing.T) {
	fixtures, _ := filepath.Glob("../../../fixtures/expected/lint/*/*")
	fixtures = slices.DeleteFunc(fixtures, func(path string) bool { return filepath.Ext(path) == ".txt" })
	if len(fixtures) < 100 {
		t.Fatalf("found only %d fixtures", len(fixtures))
	}
	write := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, fixture := range fixtures {
		text, err := os.ReadFile(fixture)
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		config := filepath.Join(dir, filepath.Base(fixture))
		write(config, string(text))
		// The script repeats and reverses each flow of the fixture, with another policy and protocol.
		script := "#!/bin/sh\n"
		flows := lint.EffectiveSettings([]loader.File{{Name: config, Bytes: text}}, lint.Options{})
		for _, flow := range append(flows, lint.FlowSettings{Flow: "x->y"}) {
			source, target, _ := strings.Cut(flow.Flow, "->")
			addresses := map[string]string{source: "s:9092", target: "t:9092"}
			for _, c := range flow.Components {
				for _, s := range c.Settings {
					if side, isAddress := strings.CutSuffix(s.Key, ".cluster.bootstrap.servers"); isAddress {
						addresses[map[string]string{"source": source, "target": target}[side]] = s.Value
					}
				}
			}
			for _, class := range []string{"MirrorSourceConnector", "MirrorCheckpointConnector"} {
				for from, to := range map[string]string{source: target, target: source} {
					body, _ := json.Marshal(map[string]string{
						"connector.class": class, "source.cluster.alias": from, "target.cluster.alias": to,
						"source.cluster.bootstrap.servers": addresses[from], "target.cluster.bootstrap.servers": addresses[to],
						"source.cluster.security.protocol": "SSL", "replication.policy.class": mm2.IdentityPolicyClass,
					})
					script += fmt.Sprintf("curl -X PUT c:8083/connectors/c%d/config -d @- <<'EOF'\n%s\nEOF\n", len(script), body)
				}
			}
		}
		before, _ := findingsOutside(t, dir, "a.sh")
		write(filepath.Join(dir, "a.sh"), script)
		if after, own := findingsOutside(t, dir, "a.sh"); own == 0 || !reflect.DeepEqual(before, after) {
			t.Errorf("%s: %d findings in the script\nbefore: %v\n after: %v", fixture, own, before, after)
		}
	}
}

func TestScriptAboveALimitIsSkipped(t *testing.T) {
	const advice = ", the limit for a shell script in a directory; split it, or keep its connectors in JSON files\n"
	send := func(connectors int) (script string) {
		for i := range connectors {
			script += fmt.Sprintf("curl -X PUT c/connectors/c%d/config -d '{\"connector.class\": \"MirrorSourceConnector\"}'\n", i)
		}
		return script
	}
	padded := func(script string, size int) string { return script + strings.Repeat("\n", size-len(script)) }
	for name, c := range map[string]struct {
		script, notice string
		files          int
	}{
		"100 connectors":      {script: send(100), files: 1},
		"101 connectors":      {script: send(101), notice: "skipped: s.sh: more than 100 connectors" + advice},
		"256 KiB":             {script: padded(send(1), 256<<10), files: 1},
		"one more byte":       {script: padded(send(1), 256<<10+1), notice: "skipped: s.sh: larger than 256 KiB" + advice},
		"large and unrelated": {script: padded("echo", 1<<20)},
	} {
		t.Run(name, func(t *testing.T) {
			testfiles.ChdirWithFiles(t, map[string]string{"s.sh": c.script})
			var notice strings.Builder
			if files := readFoundScript("s.sh", &notice); len(files) != c.files || notice.String() != c.notice {
				t.Errorf("got %d files and %q, want %d and %q", len(files), notice.String(), c.files, c.notice)
			}
		})
	}
}

func TestNamedScriptWithAnUnreadableConnector(t *testing.T) {
	const want = "s.sh: its connector cannot be read without running the script; in a script that begins with #!, " +
		"check reads JSON that is passed to curl -d in single quotes, or that stands in a here-document (<<EOF)"
	for name, script := range map[string]string{
		"no shebang":    ". ./env\ncurl -u a:b c/connectors -d '{\n  \"connector.class\": \"MirrorSourceConnector\",\n  \"a\": \"b\"\n}'",
		"double quotes": "#!/bin/sh\n" + `curl c/connectors -d "{\"connector.class\": \"MirrorSourceConnector\"}"`,
		"variable":      "#!/bin/sh\nbody='{\n  \"connector.class\": \"MirrorSourceConnector\",\n  \"a\": \"b\",\n  \"c\": \"d\"\n}'\ncurl -d \"$body\" c",
	} {
		t.Run(name, func(t *testing.T) {
			testfiles.ChdirWithFiles(t, map[string]string{"s.sh": script + "\n"})
			if got := outputOf("s.sh"); got != want {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestFixLeavesTheConnectorsOfAScript(t *testing.T) {
	const script = `#!/bin/sh
curl c/connectors -d '{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a",
  "source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092",
  "key.converter": "ByteArrayConverter", "value.converter": "ByteArrayConverter", "header.converter": "ByteArrayConverter",
  "taks.max": "8"
}'
`
	const want = "--fix changed nothing\ns.sh: left for you: 1\n  line 5: --fix does not edit the connectors in a shell script\n"
	testfiles.ChdirWithFiles(t, map[string]string{"s.sh": script})
	// A diff of a line would lack the parts of the command that share it.
	if got := outputOf("s.sh", "--fix"); !strings.HasPrefix(got, want) || !strings.Contains(got, "Use tasks.max instead of taks.max.") {
		t.Errorf("got\n%s", got)
	}
	if after, err := os.ReadFile("s.sh"); err != nil || string(after) != script {
		t.Errorf("got %v and\n%s", err, after)
	}
}
