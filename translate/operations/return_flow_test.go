package operations_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

const (
	identity = "replication.policy.class = " + mm2.IdentityPolicyClass + "\n"
	oneWay   = "clusters = a, b\na.bootstrap.servers = 127.0.0.1:1\nb.bootstrap.servers = 127.0.0.1:2\na->b.enabled = true\n"
)

func open(t *testing.T, text string, flows ...string) *session.Session {
	t.Helper()
	path := filepath.Join(t.TempDir(), "mm2")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s := must(session.OpenForFailback(t.Context(), session.Config{Options: input.Options{Files: []string{path}, Flows: flows}, Timeout: time.Minute}))
	t.Cleanup(s.Close)
	return s
}

// wave asks for the topics from offset 700 in partition 0, and from the beginning in partition 1.
func wave(from, to string, topics ...string) operations.ReturnFlowQuery {
	q := operations.ReturnFlowQuery{From: from, To: to, Topics: topics, StartOffsets: map[kafka.TopicPartition]int64{}}
	for _, topic := range topics {
		q.StartOffsets[kafka.TopicPartition{Topic: topic}], q.StartOffsets[kafka.TopicPartition{Topic: topic, Partition: 1}] = 700, 0
	}
	return q
}

// script returns the steps of a finding, and the properties that they add.
func script(f *finding.Finding) (steps, properties string) {
	for _, step := range f.Fixes[0].Steps {
		steps += step.Text + ": " + step.Command + "\n"
		for _, p := range step.Properties {
			line := fmt.Sprintf("%s = %s\n", p.Name, p.Value)
			steps, properties = steps+line, properties+line
		}
	}
	return steps, properties
}

func assertInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var isFound bool
		if _, rest, isFound = strings.Cut(rest, part); !isFound {
			t.Fatalf("%q is missing or out of order in:\n%s", part, text)
		}
	}
}

func TestReturnFlowOfSeveralWaves(t *testing.T) {
	const defaults = `mm2.*\\.internal, .*\\.replica, __.*`
	file := oneWay + "a->b." + identity
	for _, c := range []struct {
		query operations.ReturnFlowQuery
		want  []string
	}{
		{wave("b", "a", "pay.eu", "app-store-changelog"), []string{
			"a->b.topics.exclude = " + defaults + `, app-store-changelog, pay\\.eu` + "\n", "restart", `SETTING='"topics.exclude":"`, "stop MirrorMaker 2",
			`'["MirrorSourceConnector",{"cluster":"b","partition":0,"topic":"pay.eu"}]|{"offset":699}'`, "kafka-console-producer.sh " +
				"--bootstrap-server 127.0.0.1:1 --topic mm2-offsets.b.internal", "b->a.enabled = true",
			`b->a.topics = app-store-changelog, pay\\.eu` + "\n", "b->a.sync.group.offsets.enabled = false", "b->a." + identity, "start"}},
		{wave("b", "a", "pay.eu", "pay-eu"), []string{`, pay\\.eu, pay-eu` + "\n", `"topic":"pay-eu"}]|{"offset":699}'`, "kafka-console-producer",
			`b->a.topics = app-store-changelog, pay\\.eu, pay-eu` + "\n"}},
		{wave("a", "b", "pay.eu"), []string{"b->a.topics.exclude = " + defaults + `, pay\\.eu` + "\n",
			`{"cluster":"a","partition":0,"topic":"pay.eu"}`, "127.0.0.1:2 --topic mm2-offsets.a.internal",
			"a->b.topics.exclude = " + defaults + ", app-store-changelog, pay-eu\n"}},
		{wave("b", "a", "pay.eu"), []string{`pay-eu, pay\\.eu` + "\n", "b->a.topics.exclude = " + defaults + "\n"}},
	} {
		found := must(operations.CheckReturnFlow(t.Context(), open(t, file, "a:b"), c.query))
		steps, properties := script(found)
		assertInOrder(t, found.CodeText+steps, append([]string{"MM2D-109"}, c.want...)...)
		if strings.Contains(steps, `"partition":1`) {
			t.Errorf("an offset is stored for a partition that starts at the beginning:\n%s", steps)
		}
		file += properties
		if again := must(operations.CheckReturnFlow(t.Context(), open(t, file), c.query)); again != nil {
			t.Fatalf("%s after the fix:\n%s", again.Cause, file)
		}
		for _, f := range lint.Run([]loader.File{{Name: "mm2.properties", Bytes: []byte(file)}}, lint.Options{}) {
			if f.Code == 407 {
				t.Errorf("%s:\n%s", f.Cause, file)
			}
		}
	}
}

func TestReturnFlowChangesOnlyWhatIsNeeded(t *testing.T) {
	loop := must(operations.CheckReturnFlow(t.Context(), open(t, oneWay+identity+"b->a.enabled = true\ntopics.exclude = tmp.*\n"), wave("b", "a", "orders")))
	if steps, properties := script(loop); loop.Code != 407 || properties != "a->b.topics.exclude = tmp.*, orders\n" || strings.Contains(steps, "699") {
		t.Errorf("%d: %s", loop.Code, steps)
	}
	prefixed := must(operations.CheckReturnFlow(t.Context(), open(t, oneWay+"topics.exclude = ord.*\n"), wave("b", "a", "orders")))
	_, properties := script(prefixed)
	if assertInOrder(t, properties, "b->a.topics = orders\nb->a.topics.exclude = (?!orders$)(?:ord.*)\n"); strings.Contains(properties, "a->b") {
		t.Error(properties)
	}
	for _, q := range []operations.ReturnFlowQuery{wave("b", "a", "a.orders"), wave("b", "c", "orders")} {
		if found, err := operations.CheckReturnFlow(t.Context(), open(t, oneWay), q); err == nil {
			t.Errorf("%v: %+v", q, found)
		}
	}
}

func TestReturnFlowOnConnectAndStrimzi(t *testing.T) {
	const offsets = `{"offsets":[{"partition":{"cluster":"b","partition":0,"topic":"orders"},"offset":{"offset":699}}]}`
	connector := `{"name": "there", "config": {"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a",
		"target.cluster.alias": "b", "source.cluster.bootstrap.servers": "127.0.0.1:1", "target.cluster.bootstrap.servers": "127.0.0.1:2",
		"replication.policy.class": "` + mm2.IdentityPolicyClass + `"}}`
	steps, _ := script(must(operations.CheckReturnFlow(t.Context(), open(t, connector), wave("b", "a", "orders"))))
	assertInOrder(t, steps, "__.*, orders", "/there/config", `{name: "there-return"`, "IdentityReplicationPolicy", `"topics":"__no-topic"`,
		"/there-return/stop", offsets, "/there-return/offsets", `{"topics":"orders"}`, "/there-return/resume")

	if found := must(operations.CheckReturnFlow(t.Context(), open(t, connector, "b:a"), wave("a", "b", "orders"))); found != nil {
		t.Errorf("the flow that is inferred for a failback counts as configured: %s", found.Cause)
	}

	resource := `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: dr}
spec:
  target: {alias: b, bootstrapServers: "127.0.0.1:2", groupId: g, configStorageTopic: c, offsetStorageTopic: o, statusStorageTopic: s}
  mirrors:
    - source: {alias: a, bootstrapServers: "127.0.0.1:1"}
      sourceConnector: {config: {replication.policy.class: ` + mm2.IdentityPolicyClass + "}}\n"
	steps, _ = script(must(operations.CheckReturnFlow(t.Context(), open(t, resource), wave("b", "a", "orders"))))
	assertInOrder(t, steps, "topicsExcludePattern", `metadata: {name: "dr-return", labels: `, `"stopped"`, "alterOffsets",
		"b--a.MirrorSourceConnector.json: ", offsets,
		"connector-offsets=alter 'strimzi.io/mirrormaker-connector=b->a.MirrorSourceConnector'", "topicsPattern = orders", `"running"`)
}

// Without a filter, an enabled return flow replicates every topic, and so loops those of the opposite flow.
func TestUndoOfReturnFlowFilterReplicatesNothing(t *testing.T) {
	const config = `{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a", "target.cluster.alias": "b",
		"source.cluster.bootstrap.servers": "127.0.0.1:1", "target.cluster.bootstrap.servers": "127.0.0.1:2"}`
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: dr}
spec:
  target: {alias: b, bootstrapServers: "127.0.0.1:2"}
  mirrors: [{source: {alias: a, bootstrapServers: "127.0.0.1:1"}, sourceConnector: {}}]
`
	// In dedicated mode, the same undo disables the flow, unless another wave needs it.
	const ifLast = "remove orders from b->a.topics, and keep its other entries. Only if none is left: "
	const removeTheRest = ", remove topics, remove consumer.isolation.level, remove sync.topic.configs.enabled, " +
		"remove sync.topic.acls.enabled, remove sync.group.offsets.enabled"
	for _, c := range []struct{ mode, input, filter, want string }{
		{"strimzi", resource, "spec.mirrors[0].topicsPattern", `set it back to "__no-topic"`},
		{"connect", `{"name": "there", "config": ` + config + "}", "topics", `set it back to "__no-topic"`},
		{"msk-connect", `{"connectorArn": "arn:x", "connectorName": "there", "connectorConfiguration": ` + config + "}",
			"topics", `set it back to "__no-topic"`},
		{"dedicated", oneWay, "b->a.topics", ifLast + "remove enabled" + removeTheRest},
		{"dedicated", oneWay + "b->a.enabled = false\n", "b->a.topics", ifLast + `set enabled back to "false"` + removeTheRest},
	} {
		fix := must(operations.CheckReturnFlow(t.Context(), open(t, c.input), wave("b", "a", "orders"))).Fixes[0]
		var undos []string
		for _, step := range fix.Steps {
			for _, p := range step.Properties {
				if p.Name == c.filter && p.Value == "orders" {
					undos = append(undos, step.Undo)
				}
			}
		}
		if string(fix.Mode) != c.mode || len(undos) != 1 || undos[0] != c.want {
			t.Errorf("%s: %s has the undo %q, want %q", c.mode, fix.Mode, undos, c.want)
		}
	}
}

func TestReturnFlowOutsideTheInput(t *testing.T) {
	const connector = `{"name": "there", "config": {"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a",
		"target.cluster.alias": "b", "source.cluster.bootstrap.servers": "127.0.0.1:1", "target.cluster.bootstrap.servers": "127.0.0.1:2"}}`
	for input, want := range map[string]string{connector: "there-return", oneWay: ""} {
		f, ok := operations.ReturnFlowToCreate(open(t, input), mm2.FlowID{Source: "b", Target: "a"})
		if f.SourceConnector != want || ok != (want != "") {
			t.Errorf("got %q, %t, want %q", f.SourceConnector, ok, want)
		}
	}
}

// An interrupted attempt leaves the exclusion in the configuration, whether or not MirrorMaker 2 runs with it.
func TestStepsPrintedAgainKeepTheirLoopGuard(t *testing.T) {
	const config = `{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a", "target.cluster.alias": "b",
		"source.cluster.bootstrap.servers": "127.0.0.1:1", "target.cluster.bootstrap.servers": "127.0.0.1:2",
		"topics.exclude": "tmp,orders", "replication.policy.class": "` + mm2.IdentityPolicyClass + `"}`
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: dr}
spec:
  target: {alias: b, bootstrapServers: "127.0.0.1:2"}
  mirrors:
    - source: {alias: a, bootstrapServers: "127.0.0.1:1"}
      sourceConnector:
        config:
          replication.policy.class: ` + mm2.IdentityPolicyClass + "\n"
	const refusal, added = "so they would loop", "topicsPattern = orders"
	for _, c := range []struct {
		input string
		want  []string
	}{
		{resource + "      topicsExcludePattern: tmp,orders", []string{"topicsExcludePattern}", "= tmp,orders ]", "Ready", refusal, added}},
		{resource + "      topicsPattern: payments", []string{"= payments ]", "Ready", refusal, added}},
		{resource + "          topics.exclude: orders", []string{"io dr -o", "Ready", refusal, added}},
		{`{"name": "there", "config": ` + config + "}", []string{"= tmp,orders ]", "/there/tasks", refusal, `{"topics":"orders"}`}},
		{`{"connectorArn": "arn:x", "connectorName": "there", "connectorConfiguration": ` + config + "}",
			[]string{"= tmp,orders ]", refusal, "topics = orders"}},
		{oneWay + identity + "a->b.topics.exclude = tmp,orders", []string{`"topics.exclude":"tmp,orders"`, "stop MirrorMaker 2", "b->a.topics = orders"}},
	} {
		steps, _ := script(must(operations.CheckReturnFlow(t.Context(), open(t, c.input), wave("b", "a", "orders"))))
		assertInOrder(t, steps, c.want...)
	}
}
