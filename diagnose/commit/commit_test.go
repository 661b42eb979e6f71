package commit

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const (
	jsonConnector = `{
  "name": "source",
  "config": {
    "connector.class": "MirrorSourceConnector",
    "source.cluster.alias": "a",
    "target.cluster.alias": "b",
    "topics": ".*",
    "source.cluster.ssl.key.password": "hunter2"
  }
}
`
	yamlConnector = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata:
  name: source
spec:
  class: MirrorSourceConnector
  config:
    source.cluster.alias: a
    target.cluster.alias: b
    topics: .*
    source.cluster.ssl.key.password: hunter2
`
	propertiesConnector = `name=source
connector.class=MirrorSourceConnector
source.cluster.alias=a
target.cluster.alias=b
topics=.*
source.cluster.ssl.key.password=hunter2
`
	resource = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: to-b}
spec:
  connectCluster: b
  clusters: [{alias: a, bootstrapServers: "a:9092"}, {alias: b, bootstrapServers: "b:9092"}]
  mirrors:
  - sourceCluster: a
    targetCluster: b
    sourceConnector:
      tasksMax: 1
      config:
        ssl.key.password: hunter2
`
)

var source = finding.Deployed{Name: "source", Flow: "a->b", Class: "MirrorSourceConnector"}

// set returns a step that sets a field, whose path has slashes.
func set(of finding.Deployed, path string, value any) finding.FixStep {
	return finding.FixStep{ConfigChange: &finding.ConfigChange{Of: of, Fields: []finding.FieldValue{{Path: strings.Split(path, "/"), Value: value}}}}
}

func inputs(name, text string) Inputs {
	return Inputs{Files: []File{{File: loader.NewFile(name, []byte(text)), DiffName: name}}}
}

// expectPatched applies a diff with both tools.
func expectPatched(t *testing.T, diff, name, before, want string) {
	t.Helper()
	host.Need(t, host.Shell("git", "patch"))
	for line := range strings.Lines(diff) {
		if strings.HasPrefix(line, " ") || strings.Contains(line, "hunter2") {
			t.Errorf("the diff shows %q", line)
		}
	}
	for _, command := range [][]string{{"git", "apply", "--unidiff-zero"}, {"patch", "-p1"}} {
		tool := exec.CommandContext(t.Context(), command[0], command[1:]...)
		tool.Dir, tool.Stdin = t.TempDir(), strings.NewReader(diff)
		if err := os.WriteFile(filepath.Join(tool.Dir, name), []byte(before), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := tool.CombinedOutput()
		if got, _ := os.ReadFile(filepath.Join(tool.Dir, name)); err != nil || string(got) != want {
			t.Errorf("%s: %v, %s\ngot  %q\nwant %q\n%s", command[0], err, out, got, want, diff)
		}
	}
}

func TestDiffMakesTheChangeInEachFormat(t *testing.T) {
	steps := []finding.FixStep{set(source, "topics", "first"), set(source, "topics.exclude", `x\.y`), set(source, "topics", "orders")}
	edited := map[string][2]string{
		"a.json":         {jsonConnector, strings.Replace(jsonConnector, `".*",`, `"orders",`+"\n"+`    "topics.exclude": "x\\.y",`, 1)},
		"a.yaml":         {yamlConnector, strings.Replace(yamlConnector, ".*", "orders\n"+`    topics.exclude: "x\\.y"`, 1)},
		"a b.properties": {propertiesConnector, strings.Replace(propertiesConnector, ".*", "orders", 1) + `topics.exclude = x\\.y` + "\n"},
	}
	edited["marked.json"] = [2]string{"\uFEFF" + jsonConnector, "\uFEFF" + edited["a.json"][1]}
	withoutName := strings.NewReplacer("  \"name\": \"source\",\n", "").Replace
	edited["unnamed.json"] = [2]string{withoutName(jsonConnector), withoutName(edited["a.json"][1])}
	for name, texts := range edited {
		for _, ending := range []string{"\n", "\r\n"} {
			before, want := strings.ReplaceAll(texts[0], "\n", ending), strings.ReplaceAll(texts[1], "\n", ending)
			c := Of(steps, inputs(name, before))
			if len(c.ByHand) > 0 {
				t.Errorf("%s: left %v", name, c.ByHand)
			}
			expectPatched(t, c.Diff, name, before, want)
			if again := Of(steps, inputs(name, want)); !again.IsEmpty() {
				t.Errorf("%s has the change, but got %+v", name, again)
			}
		}
	}
}

func TestDiffOfAResource(t *testing.T) {
	toB := finding.Deployed{Name: "to-b"}
	c := Of([]finding.FixStep{
		set(toB, "spec/mirrors/[0]/sourceConnector/state", "stopped"),
		set(toB, "spec/mirrors/[0]/sourceConnector/tasksMax", int64(4)),
		set(toB, "spec/mirrors/[0]/topicsExcludePattern", "orders"),
	}, inputs("to-b.yaml", resource))
	want := strings.NewReplacer("    sourceConnector:", "    topicsExcludePattern: \"orders\"\n    sourceConnector:",
		"tasksMax: 1", "tasksMax: 4\n      state: \"stopped\"").Replace(resource)
	expectPatched(t, c.Diff, "to-b.yaml", resource, want)
}

func TestOnlyTheNamedConnectorOfAFileIsEdited(t *testing.T) {
	other := strings.Replace(jsonConnector, `"source",`, `"other",`, 1)
	before := "[" + other + "," + jsonConnector + "]\n"
	c := Of([]finding.FixStep{set(source, "topics", "orders")}, inputs("all.json", before))
	expectPatched(t, c.Diff, "all.json", before, "["+other+","+strings.Replace(jsonConnector, ".*", "orders", 1)+"]\n")
}

func TestChangeThatNoDiffCanShowIsNamed(t *testing.T) {
	const terraform = `resource "aws_mskconnect_connector" "source" {
  name = "source"
  connector_configuration = {
    "connector.class"      = "org.apache.kafka.connect.mirror.MirrorSourceConnector"
    "source.cluster.alias" = "a"
    "target.cluster.alias" = "b"
    "topics"               = ".*"
  }
}
`
	outside := inputs("f", jsonConnector)
	outside.Files[0].DiffName = ""
	for name, c := range map[string]struct {
		in   Inputs
		file string
	}{
		"Terraform":                  {inputs("f", terraform), "f"},
		"a secret on the same line":  {inputs("f", strings.ReplaceAll(jsonConnector, "\n", "")), "f"},
		"a variable":                 {inputs("f", strings.Replace(jsonConnector, ".*", "${env:TOPICS}", 1)), "f"},
		"outside the directory":      {outside, "f"},
		"only a worker's URL":        {Inputs{}, ""},
		"only a connector beside it": {inputs("f", strings.Replace(jsonConnector, `"source",`, `"other",`, 1)), ""},
	} {
		want := finding.Commit{ByHand: []finding.ManualSetting{{Of: "source", File: c.file, Setting: "topics", Value: "orders"}}}
		if diff := cmp.Diff(want, Of([]finding.FixStep{set(source, "topics", "orders")}, c.in)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestDeletedConnectorIsRemoved(t *testing.T) {
	deletion := func(flow, class string) finding.FixStep {
		return finding.FixStep{Effects: []gate.Effect{{Action: gate.Delete, Object: gate.Connector(flow, class)}}}
	}
	checkpoint := strings.NewReplacer(`"source",`, `"checkpoint",`, "MirrorSource", "MirrorCheckpoint").Replace(jsonConnector)
	removed := func(name string, isFileNeeded bool) finding.RemovedConnector {
		return finding.RemovedConnector{Connector: name, File: "f", IsFileNeeded: isFileNeeded}
	}
	both, withSink := "["+jsonConnector+","+checkpoint+"]", "["+jsonConnector+`, {"config": {"connector.class": "S3Sink"}}]`
	for name, c := range map[string]struct {
		text, class string
		want        []finding.RemovedConnector
	}{
		"its own file":        {jsonConnector, source.Class, []finding.RemovedConnector{removed("source", false)}},
		"a KafkaConnector":    {yamlConnector, source.Class, []finding.RemovedConnector{removed("source", false)}},
		"one of two":          {both, source.Class, []finding.RemovedConnector{removed("source", true)}},
		"the whole flow":      {both, "", []finding.RemovedConnector{removed("source", false), removed("checkpoint", false)}},
		"beside other plugin": {withSink, "", []finding.RemovedConnector{removed("source", true)}},
	} {
		steps := []finding.FixStep{set(source, "topics", "orders"), deletion("a->b", c.class)}
		if diff := cmp.Diff(finding.Commit{Removed: c.want}, Of(steps, inputs("f", c.text))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	if c := Of([]finding.FixStep{deletion("b->a", "")}, inputs("f", both)); !c.IsEmpty() {
		t.Errorf("another flow is deleted, but got %+v", c)
	}
}
