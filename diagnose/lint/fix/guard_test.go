package fix

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const running = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n" +
	"sync.group.offsets.enabled = true\n"

func TestFixThatChangesFlowIsOnlyAdvised(t *testing.T) {
	const (
		template = "clusters = ${CLUSTERS}\n"
		resource = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata:\n  name: m\nspec:\n" +
			"  connectCluster: b\n  clusters:\n    - {alias: a, bootstrapServers: 'a:9092'}\n" +
			"    - {alias: b, bootstrapServers: 'b:9092'}\n  mirrors:\n    - sourceCluster: a\n" +
			"      targetCluster: b\n      sourceConnector: {}\n      "
		connector = "connector.class = MirrorSourceConnector\nsource.cluster.alias = a\n"
	)
	for _, c := range []struct {
		head string
		line string
		want string
	}{
		{running, "b.offset.storage.topics = x", "every record is replicated again"},
		{running, "b.offset.storage.topic = x # why", "every record is replicated again"},
		{running, "b.config.storage.topc = x", "the worker's group or storage topics"},
		{running, "b.group_id = x", "the worker's group or storage topics"},
		{running, "a->b.offset-sync.topic.location = target", "stop using the existing offset syncs"},
		{running, "replication.policy.seperator = -", "can rename the target topics"},
		{running, "a->b.group = x", "which group offsets"},
		{running, `groups = "x"`, "which group offsets"},
		{running, "groups.blacklist = x", "4.0 or later) already runs"},
		{running, `a->b.topics.blacklist = "x"`, "before 4.0) already runs"},
		{running, "a->b.topics.include = x", "which topics are replicated"},
		{running, "topics = x # why", "which topics are replicated"},
		{running, "b.topics = x", "which topics are replicated"},
		{running, "b.sync.topic.configs.enabled = false", "which ACLs or topic settings"},
		{running, "b->a.enabeld = true", "starts or stops a flow"},
		{running, `b->a.enabled = "true"`, "starts or stops a flow"},
		{template, "replication.policy.seperator = -", "can rename the target topics"},
		{template, "topics = x # why", "which topics are replicated"},
		{resource, "topicPattern: x", "which topics are replicated"},
		{resource, "topicsIncludePattern: x", "which topics are replicated"},
		{resource, "checkpointConector: {}", "starts or stops a flow"},
		{connector, "name = x # why", "every record is replicated again"},
	} {
		text := c.head + c.line + "\n"
		r, err := ApplySafeFixes([]File{{"f", []byte(text)}}, lintWithEdits)
		if err != nil || string(r.Files[0].Bytes) != text {
			t.Errorf("%s: changed to %q, %v", c.line, r.Files[0].Bytes, err)
		}
		var advice string
		for _, f := range r.Remaining {
			if f.Subject.Line == strings.Count(text, "\n") && len(f.Fixes) > 0 {
				advice += "\n" + f.Fixes[0].Text
			}
		}
		if !regexp.MustCompile(`(?m)^If MirrorMaker 2 .*` + regexp.QuoteMeta(c.want)).MatchString(advice) {
			t.Errorf("%s: the advice does not begin with %q:%s", c.line, c.want, advice)
		}
	}
}

func TestOnlyHarmlessFixesAreWritten(t *testing.T) {
	for _, c := range []struct {
		head string
		line string
		want string // empty if the line is only reported
	}{
		{running, "b->a.enabled = true ", "b->a.enabled = true"}, // heartbeats already give the flow a worker
		{running + "emit.heartbeats.enabled = false\n", "b->a.enabled = true ", ""},
		{running, "b.exactly.once.source.suport = enabled", ""},
		{running, "a->b.use.defaults.form = source", ""},
		{running, "emit.heartbeat.enabled = false", ""},
		{running, `a.consumer.auto.offset.reset = "latest"`, ""},
		{running, "a->b.heartbeats.replication.enable = false", ""}, // since 4.0
		{running, "a->b.heartbeats.replication.enable = true", ""},
		{running, "refresh.topics.interval.second = -1", ""},
		{running, "a.offset.storage.topc = x", ""}, // of the worker that only emits heartbeats
		{running, "a.security.protocl = SSL", ""},
		{running, "refresh.topics.interval.second = 30", "refresh.topics.interval.seconds = 30"},
		{running, `tasks.max = "4"`, "tasks.max = 4"},
		{running, "sync.topic.acl.enabled = true", "sync.topic.acls.enabled = true"}, // the default
		{running, "b.sync.topic.acls.enabled = false", "a->b.sync.topic.acls.enabled = false"},
		{running, "emit.heartbeat.enabled = true", "emit.heartbeats.enabled = true"},
		{running, "b.producer.compression.type = LZ4", "b.producer.compression.type = lz4"},
		{running, `a.ssl.truststore.location = "/t"`, "a.ssl.truststore.location = /t"},
		{running, "a.consumer.fetch.max.byte = 1000000", "a.consumer.fetch.max.bytes = 1000000"},
		{running, "admin.timeout.ms == 9000", "admin.timeout.ms =9000"},
		{running, "refresh.topics.interval.seconds = 60000", ""}, // that it is in milliseconds is a guess
		{running, "add.source.alias.to.metrics = flase", ""},
		{running, "offset.lag.max = 100000", ""},  // more offset syncs
		{running, "b.sasl.mechanism = PLAIN", ""}, // SASL_SSL is a guess
		{running, "b.producer.ack = 1", ""},
		{running, "errors.tolerance = ALL", ""},
		{running, "b.max.request.size = 1000000", ""}, // below the default, so a record that fits now would fail the task
		{running, "a->b.producer.buffer.memory = 2000000", ""},
		{running, "a.consumer.check.crc = false", ""},
		{running, "metric.reporter = com.example.Reporter", ""},
		{running, "plugin.path = /opt/kafka/libs", ""},
		{running, "emit.checkpoint.interval.seconds = 0", ""},
		{running, "emit.checkpoint.interval.seconds = 5", ""}, // twelve times the checkpoints
		{running, "a->b.offset.lag.mx = 0", ""},
		{running, "emit.checkpoint.interval.seconds = 90", ""}, // slower
		{running, "emit.checkpoint.interval.seconds = 60", "emit.checkpoints.interval.seconds = 60"},
		{running, "a->b.producer.linger.ms = 50", ""}, // an info, which the default report does not show
		{running + "sync.topic.configs.interval.seconds = -1\n", "a->b.sync.topic.config.interval.seconds = 5", ""},
		{running, "a.ssl.truststore.location = /stores #1/t.jks", ""},
		{running, "a.ssl.truststore.location = /t # why", "# why\na.ssl.truststore.location = /t"},
		{running, "b.producer.compression.type = lz4 #fast", "#fast\nb.producer.compression.type = lz4"},
	} {
		r, err := ApplySafeFixes([]File{{"f", []byte(c.head + c.line + "\n")}}, lintBefore4)
		got := strings.TrimPrefix(string(r.Files[0].Bytes), c.head)
		if err != nil || got != cmp.Or(c.want, c.line)+"\n" {
			t.Errorf("%q became %q, %v", c.line, got, err)
		}
		isOnLine := func(f finding.Finding) bool { return f.Subject.Line == strings.Count(c.head, "\n")+1 }
		if c.want == "" && !slices.ContainsFunc(r.Remaining, isOnLine) {
			t.Errorf("%q is not reported", c.line)
		}
	}
}

func TestRenameNeitherStopsConnectorNorRepeatsKey(t *testing.T) {
	const head = `{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a", `
	for fields, want := range map[string]string{
		`"enable": "false"}`:            `"enable": "false"}`,
		`"task.max": 4, "tasks.mx": 2}`: `"tasks.max": 4, "tasks.mx": 2}`,
	} {
		r, err := ApplySafeFixes([]File{{"f", []byte(head + fields)}}, lintWithEdits)
		if got := string(r.Files[0].Bytes); err != nil || got != head+want {
			t.Errorf("%s became %s, %v", fields, got, err)
		}
	}
}

func TestEditsThatHarmOnlyTogetherAreSeparated(t *testing.T) {
	texts := []File{{"f", []byte(running + "tasks.max = 2 # one\noffset.lag.max = 3 # two\n")}}
	guard := func(_ File, edited []byte) bool {
		return !strings.Contains(string(edited), "= 2\n") || !strings.Contains(string(edited), "= 3\n")
	}
	found := AttachSafeEdits(texts, lint.Run([]loader.File{{Name: texts[0].Name, Bytes: texts[0].Bytes}}, lint.Options{}), guard)
	if len(found) != 2 || len(editsOf(&found[0])) == 0 || len(editsOf(&found[1])) > 0 {
		t.Errorf("%+v", found)
	}
}

// stateKey is deliberately independent of the guard's own list.
var stateKey = regexp.MustCompile(`storage\.topic$|^group\.id$|alias$|topic\.location$|^replication\.policy\.|^name$|` +
	`^(topics|groups)(\.exclude|\.blacklist)?$|^sync\.(group\.offsets|topic\.configs)\.enabled$`)

func stateOfRunningFlows(f File) map[string]string {
	state := map[string]string{}
	for _, flow := range lint.EffectiveSettings([]loader.File{{Name: f.Name, Bytes: f.Bytes}}, lint.Options{}) {
		for _, c := range flow.Components {
			for _, s := range c.Settings {
				isIgnored := strings.HasPrefix(s.Key, "groups") && c.Component != "MirrorCheckpointConnector" ||
					strings.HasPrefix(s.Key, "topics") && c.Component == "MirrorHeartbeatConnector"
				if flow.Enabled && !isIgnored && stateKey.MatchString(s.Key) {
					state[flow.Flow+" "+c.Component+" "+s.Key] = strings.TrimSpace(s.Value)
				}
			}
		}
	}
	return state
}

// Each fixture is fixed as it is, and again with a mistake added to each of its settings in turn.
func TestFixKeepsStateOfAllLintFixtures(t *testing.T) {
	names, err := filepath.Glob("../../../fixtures/expected/lint/*/*.*")
	if err != nil {
		t.Fatal(err)
	}
	key := regexp.MustCompile(`(?m)^[ "-]*[\w.>-]*(\w)"? ?[=:]`)
	seen, fixed := map[string]bool{}, 0
	isChosen := pace.OneIn(6)
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(name) == ".txt" {
			continue
		}
		variants := []string{string(b)}
		for _, at := range key.FindAllSubmatchIndex(b, -1) {
			if written := string(b[at[0]:at[1]]); !seen[written] {
				seen[written] = true
				variants = append(variants, string(b[:at[3]])+string(b[at[2]:])) // doubles the key's last letter
				if rest, after, ok := strings.Cut(string(b[at[1]:]), "\n"); ok && filepath.Ext(name) == ".properties" {
					variants = append(variants, string(b[:at[1]])+rest+" # why\n"+after)
					variants = append(variants, string(b)+"\n"+written+rest+"\n") // repeats the line
				}
			}
		}
		for _, text := range variants {
			if !isChosen() {
				continue
			}
			before := File{name, []byte(text)}
			r, err := ApplySafeFixes([]File{before}, lintWithEdits)
			if err != nil || !maps.Equal(stateOfRunningFlows(before), stateOfRunningFlows(r.Files[0])) {
				t.Errorf("%s: %v\n%s", name, err, Diff([]File{before}, r.Files, func(File) []string { return nil }))
			}
			fixed += len(r.Fixed)
		}
	}
	if fixed < pace.Size(2, 20) {
		t.Errorf("only %d fixes were applied", fixed)
	}
}
