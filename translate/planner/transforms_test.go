package planner_test

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestTransformsAreNamedOnlyBesideRecordsThatWereNotCompared(t *testing.T) {
	for _, c := range []struct {
		transforms string
		assumed    proof.Assumptions
		want       bool
	}{
		{"route", proof.AssumeDeletedOriginsConsumed, true},
		{"route", proof.AssumeOnlyReplicas, true},
		{"route", 0, false},
		{"", proof.AssumeDeletedOriginsConsumed, false},
	} {
		s := snapshotWith(flow(func(f *snapshot.Flow) {
			edit(&f.FileConfig, func(configs *snapshot.ConnectorConfigs) {
				setting := configs.Source[0]
				setting.Key, setting.Value, setting.Default = "transforms", c.transforms, false
				configs.Source = append(slices.Clone(configs.Source), setting)
			})
		}))
		p := build(t, s, planner.Selection{}, func(request planner.TranslationRequest) planner.TranslationResult {
			answer := certify(plans.Truth(request))
			if answer.RecordMatch != nil && c.assumed != 0 {
				answer.RecordMatch.Safe = answer.RecordMatch.Safe.Assuming(c.assumed)
			}
			return answer
		})
		if got := slices.ContainsFunc(p.Caveats, func(x plan.Caveat) bool { return x.Kind == plan.CaveatTransforms }); got != c.want {
			t.Errorf("transforms %q, assumptions %v: caveats %+v", c.transforms, c.assumed, p.Caveats)
		}
	}
}
