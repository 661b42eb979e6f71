package session

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

func TestExportedResourceIsNamedOnlyIfItsStatusIsUsed(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: to-b}
spec:
  target: {alias: b, bootstrapServers: "b:9092"}
  mirrors:
  - source: {alias: a, bootstrapServers: "a:9092"}
    sourceConnector: {}
status:
  connectors:
  - name: a->b.MirrorSourceConnector
    tasks: []
    connector:
      worker_id: w
      state: `
	for state, want := range map[string][]string{"RUNNING": nil, "STOPPED": {"taken from the status in this file: the connector states"}} {
		file := &paste.ParsedFile{Documents: []paste.Document{{Line: 1, Lines: 15, Bytes: []byte(resource + state), IsConfig: true}}}
		snap := &snapshot.Snapshot{
			Clusters: []snapshot.Cluster{{Alias: "a"}, {Alias: "b"}},
			Flows:    []snapshot.Flow{{Source: "a", Target: "b", Mode: mm2.ModeStrimzi, SourceConnector: "a->b.MirrorSourceConnector"}},
		}
		mergePasted(snap, []assemble.LabeledFile{{ParsedFile: file}})
		var notes []string
		if snap.PastedInputs != nil {
			for _, note := range snap.PastedInputs.Files[0].Notes {
				notes = append(notes, note.Message)
			}
		}
		if !slices.Equal(notes, want) || (snap.PastedInputs == nil) != (want == nil) {
			t.Errorf("%s: %+v", state, snap.PastedInputs)
		}
	}
}
