package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// filesWithInsertHeader returns a flow in each mode. An empty converter leaves header.converter at its default.
func filesWithInsertHeader(mode mm2.DeploymentMode, converter string) []loader.File {
	settings := [][2]string{
		{"transforms", "t"}, {"transforms.t.type", "org.apache.kafka.connect.transforms.InsertHeader"},
		{"transforms.t.header", "origin"}, {"transforms.t.value.literal", "a"},
	}
	if converter != "" {
		settings = append(settings, [2]string{mm2.KeyHeaderConverter, converter})
	}
	file := func(name, head, line, tail string) loader.File {
		for _, s := range settings {
			head += fmt.Sprintf(line, s[0], s[1])
		}
		return loader.File{Name: name, Bytes: []byte(head + tail)}
	}
	switch mode {
	case mm2.ModeDedicated:
		return []loader.File{file("mm2.properties", oneFlow, "a->b.%s = %s\n", "")}
	case mm2.ModeStrimzi:
		return []loader.File{file("mm2.yaml", `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: m}
spec:
  connectCluster: b
  clusters: [{alias: a, bootstrapServers: "a:9092"}, {alias: b, bootstrapServers: "b:9092"}]
  mirrors:
  - sourceCluster: a
    targetCluster: b
    sourceConnector:
      config:
`, "        %s: %s\n", "")}
	}
	worker := "bootstrap.servers=b:9092\ngroup.id=w\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s\n" +
		"key.converter=" + mm2.ByteArrayConverterClass + "\nvalue.converter=" + mm2.ByteArrayConverterClass + "\n"
	const connector = `{"name": "s", "config": {"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
"source.cluster.alias": "a", "source.cluster.bootstrap.servers": "a:9092",
"target.cluster.alias": "b", "target.cluster.bootstrap.servers": "b:9092"`
	return []loader.File{{Name: "worker.properties", Bytes: []byte(worker)}, file("source.json", connector, ",\n%q: %q", "}}")}
}

func TestInsertHeaderIsNeverLeftWithByteArrayConverter(t *testing.T) {
	const rejected, stringConverter = "error inserted-header-rejected", "org.apache.kafka.connect.storage.StringConverter"
	for _, mode := range []mm2.DeploymentMode{mm2.ModeDedicated, mm2.ModeStrimzi, mm2.ModeConnect} {
		wants := map[string]string{
			"":                             rejected,
			mm2.ByteArrayConverterClass:    rejected,
			mm2.SimpleHeaderConverterClass: "info non-bytearray-converter",
			stringConverter:                "warning non-bytearray-converter",
		}
		if mode == mm2.ModeConnect {
			wants[""] = "warning converter-missing"
		}
		for converter, want := range wants {
			var got []string
			for _, f := range Run(filesWithInsertHeader(mode, converter), Options{Version: mm2.V(3, 9, 1)}) {
				if strings.Contains(f.Cause, "ByteArrayConverter") {
					got = append(got, fmt.Sprint(f.Severity, " ", f.Slug))
				}
				advisesBytes := func(fix finding.Fix) bool { return strings.Contains(fix.Text, mm2.ByteArrayConverterClass) }
				if slices.ContainsFunc(f.Fixes, advisesBytes) {
					t.Errorf("%s with %q: %s advises ByteArrayConverter", mode, converter, f.Slug)
				}
			}
			if !slices.Equal(got, []string{want}) {
				t.Errorf("%s with %q: findings = %q, want %q", mode, converter, got, want)
			}
		}
	}
}
