package planner_test

import (
	"os"
	"path/filepath"
	"testing"

	flowmodel "github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// On every stored snapshot, diagnose starts from the bound that a plan without records uses, and only narrows it.
func TestDiagnoseAndTranslateShareTheSyncBound(t *testing.T) {
	paths, _ := filepath.Glob("../../fixtures/expected/codes/*/bundle.json")
	near, _ := filepath.Glob("../../fixtures/expected/codes/*/near.json")
	compared := 0
	for _, path := range append(paths, near...) {
		file, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		snap, err := snapshotfile.ReadJSON(path, file)
		file.Close()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range flowmodel.NewModel(snap).Flows {
			standing.SelectGroups(f.Model)
			for _, row := range f.GroupPartitions {
				offset := row.SourceOffset().ValueOr(-1)
				if row.Part < 0 || offset < 0 {
					continue
				}
				pair := &planner.PartitionPair{}
				pair.From.Cluster, pair.To.Cluster = f.Source, f.Target
				pair.From.Topic, pair.From.Partition, pair.To.Topic, pair.To.Partition = row.Topic, row.Part, row.TargetTopicName, row.Part
				pair.Syncs = planner.OffsetSyncsRef{Flow: f.Name(), SyncedPartition: pair.From.TopicPartition}
				requests := []planner.TranslationRequest{{PartitionPair: pair, Offset: offset}}
				planned := planner.TranslateOffline(snap, requests)[0].SyncBounds
				if planned == nil {
					continue
				}
				compared++
				if got, ok := offsetbounds.BoundFromOffsetSyncs(row, offset); !ok || got.Low != planned.Low || got.High != planned.High {
					t.Errorf("%s, %s-%d at %d: diagnose starts from %+v, translate has %+v", path, row.Topic, row.Part, offset, got, planned)
				}
				if got := offsetbounds.Of(row, offset); got.Low < planned.Low || got.High > planned.High {
					t.Errorf("%s, %s-%d at %d: diagnose has %s, outside %+v", path, row.Topic, row.Part, offset, got, planned)
				}
			}
		}
	}
	if compared < 600 {
		t.Errorf("only %d rows were compared", compared)
	}
}
