package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestSeparateFiles(t *testing.T) {
	const (
		addresses = `"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092"`
		bytes     = addresses + `, "key.converter": "ByteArrayConverter", "value.converter": "ByteArrayConverter"`
		worker    = "bootstrap.servers=b:9092\ngroup.id=g\nconfig.storage.topic=c\nkey.converter=" + mm2.ByteArrayConverterClass +
			"\nheader.converter=" + mm2.ByteArrayConverterClass + "\nvalue.converter="
	)
	source := connectorJSON("MirrorSourceConnector", bytes)
	checkpoint := connectorJSON("MirrorCheckpointConnector", bytes+`, "sync.group.offsets.enabled": "true"`)
	bare := connectorJSON("MirrorSourceConnector", addresses)
	for name, c := range map[string]struct {
		other, separate string
		want            []string
	}{
		"another file may have the checkpoint connector": {oneFlow + "sync.group.offsets.enabled = true",
			source + connectorJSON("MirrorHeartbeatConnector", bytes), nil},
		"a fault does not vanish": {source + "\n" + strings.Replace(checkpoint, `"a"`, `"A"`, 1), checkpoint,
			[]string{"other checkpoint-connector-missing", "other alias-mismatch"}},
		"the worker supplies the converters": {worker + mm2.ByteArrayConverterClass, bare, nil},
		"the worker is on the source": {strings.Replace(worker, "b:9092", "a:9092", 1) + mm2.ByteArrayConverterClass, bare,
			[]string{"separate connect-cluster-not-target"}},
		"the worker's converter is wrong": {worker + "org.apache.kafka.connect.json.JsonConverter", bare, []string{"separate converter-missing"}},
	} {
		files := []loader.File{{Name: "separate", Bytes: []byte(c.separate)}, {Name: "other", Bytes: []byte(c.other)}}
		var got []string
		for _, f := range Run(files, Options{SeparateFiles: map[string]bool{"separate": true}}) {
			if f.Severity > finding.Info {
				got = append(got, f.Subject.File+" "+string(f.Slug))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
