package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const worker = `bootstrap.servers=b:9092
group.id=connect
key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
offset.storage.topic=connect-offsets
config.storage.topic=connect-configs
status.storage.topic=connect-status
header.converter=org.apache.kafka.connect.converters.ByteArrayConverter
`

func sourceJSON(more string) string {
	return `{"name": "src", "config": {
 "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
 "source.cluster.alias": "a", "target.cluster.alias": "b",
 "source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092"` + more + `}}`
}

// problemsIn returns "file:line slug severity" for each warning and error.
func problemsIn(files ...loader.File) string {
	var out []string
	for _, f := range Run(files, Options{}) {
		if f.Severity > 1 {
			out = append(out, fmt.Sprintf("%s:%d %s %s", f.Subject.File, f.Subject.Line, f.Slug, f.Severity))
		}
	}
	return strings.Join(out, "; ")
}

func TestWorkerFileWithConnectorJSON(t *testing.T) {
	file := func(text string) loader.File { return loader.File{Name: "w", Bytes: []byte(text)} }
	json := func(more string) loader.File { return loader.File{Name: "j", Bytes: []byte(sourceJSON(more))} }
	own := `, "key.converter": "ByteArrayConverter", "value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"`
	for _, tc := range []struct {
		name  string
		files []loader.File
		want  string
	}{
		{"no worker", []loader.File{json("")}, "j:2 converter-missing warning"},
		{"the default header converter", []loader.File{json(own), file(strings.Replace(worker, "header.", "#", 1))}, "j:2 converter-missing warning"},
		{"converters of its own", []loader.File{json(own), file(worker)}, ""},
		{"the worker decides", []loader.File{json(""), file(worker)}, "j:2 converter-missing error"},
		{"the worker's are right", []loader.File{json(""), file(strings.Replace(worker, "json.JsonConverter", "converters.ByteArrayConverter", 1))}, ""},
		{"attached to the source", []loader.File{json(own), file(strings.Replace(worker, "b:9092", "a:9092", 1))}, "w:1 connect-cluster-not-target error"},
		{"and told where to write", []loader.File{json(own + `, "producer.override.bootstrap.servers": "b:9092"`), file(strings.Replace(worker, "b:9092", "a:9092", 1))}, ""},
		{"exactly once, not switched on", []loader.File{json(own + `, "exactly.once.support": "required", "consumer.isolation.level": "read_committed"`), file(worker)}, "j:4 exactly-once-incomplete error"},
		{"exactly once", []loader.File{json(own + `, "exactly.once.support": "required", "source.consumer.isolation.level": "read_committed"`), file(worker + "exactly.once.source.support=enabled\n")}, ""},
		{"one topic for two", []loader.File{json(own), file(strings.Replace(worker, "connect-status", "connect-configs", 1))}, "w:7 worker-group-collision error"},
		{"two groups, the same topics", []loader.File{json(own), file(worker), {Name: "v", Bytes: []byte(strings.Replace(worker, "group.id=connect", "group.id=other", 1))}}, "v:5 worker-group-collision error; v:6 worker-group-collision error; v:7 worker-group-collision error"},
		{"two workers of one group", []loader.File{json(own), file(worker), {Name: "v", Bytes: []byte(worker)}}, ""},
	} {
		if got := problemsIn(tc.files...); got != tc.want {
			t.Errorf("%s:\n%s\nwant\n%s", tc.name, got, tc.want)
		}
	}
	if !loader.IsConnectWorkerConfig([]byte(worker)) || loader.IsConnectWorkerConfig([]byte("clusters=a,b\ngroup.id=x\nconfig.storage.topic=y\nbootstrap.servers=z\n")) || loader.IsConnectWorkerConfig([]byte(sourceJSON(""))) {
		t.Error("what is a worker's file")
	}
}

// Strimzi KafkaConnector resources are read from a List or from separate documents. Their class is outside the config section.
func TestKafkaConnectors(t *testing.T) {
	one := func(class, name, more string) string {
		return "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnector\nmetadata:\n  name: " + name + "\nspec:\n  class: " + class + "\n  config:\n    source.cluster.alias: a\n    target.cluster.alias: b\n    source.cluster.bootstrap.servers: a:9092\n    target.cluster.bootstrap.servers: b:9092\n    key.converter: org.apache.kafka.connect.converters.ByteArrayConverter\n    value.converter: org.apache.kafka.connect.converters.ByteArrayConverter\n" + more
	}
	src, cp := one("org.apache.kafka.connect.mirror.MirrorSourceConnector", "s", "    replication.factor: 3\n"), one("MirrorCheckpointConnector", "c", "    groups: .*\n")
	if got := problemsIn(loader.File{Name: "f", Bytes: []byte(src + "---\n" + cp)}); got != "f:21 group-offset-sync-disabled error" {
		t.Errorf("documents: %s", got)
	}
	indent := func(s string) string {
		return "- " + strings.TrimSuffix(strings.ReplaceAll(s, "\n", "\n  "), "  ")
	}
	if got := problemsIn(loader.File{Name: "f", Bytes: []byte("apiVersion: v1\nkind: List\nitems:\n" + indent(src) + indent(cp))}); got != "f:23 group-offset-sync-disabled error" {
		t.Errorf("a list: %s", got)
	}
	if got := problemsIn(loader.File{Name: "f", Bytes: []byte(src)}, loader.File{Name: "g", Bytes: []byte(cp + "    sync.group.offsets.enabled: true\n")}); got != "" {
		t.Errorf("two files: %s", got)
	}
}
