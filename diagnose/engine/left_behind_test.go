package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestSampleBlamesNoSettingForRecordsLeftBehind(t *testing.T) {
	for missing, isReported := range map[snapshot.SampledRecords]bool{
		{Count: 300, LastOffset: 2089}: false,
		{Count: 301, LastOffset: 2089}: true,
		{Count: 1, LastOffset: 2090}:   true,
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-123/bundle.json")
		left := loss.LeftRange{Source: proof.Range{Start: 1790, End: 2090}, TargetEnd: 1790, Records: loss.Exactly(300), IsLocated: true}
		s.Flows[0].Moves = &snapshot.RecordedMoves{LeftBehind: []snapshot.LeftBehind{{
			From: "a", To: "b", Ranges: []snapshot.LeftRange{{Topic: "orders", Partition: 1, LeftRange: left, StaysBehind: true}},
		}}}
		s.Flows[0].ContentSamples = []snapshot.ContentSample{{
			Topic: "orders", Partition: 1,
			Compared: snapshot.SampledRecords{Count: 500, LastOffset: 2090},
			Missing:  missing,
		}}
		r, _ := Run(s, Options{})
		if got := flows.FindingOf(r, "MM2D-128") != nil; got != isReported || flows.FindingOf(r, "MM2D-123") == nil {
			t.Errorf("%+v missing records: %s", missing, flows.IndexSeverities(r))
		}
	}
}
