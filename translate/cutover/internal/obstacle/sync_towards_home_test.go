package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestSyncTowardsHome(t *testing.T) {
	const syncs = "sync.group.offsets.enabled=true"
	back := func(settings ...string) history.FlowsBySource {
		return history.FlowsBySource{"b": situation.ModelOf(flowOf(t, "b->a", settings...))}
	}
	onlyForward := history.FlowsBySource{"a": situation.ModelOf(snapshot.Flow{Source: "a", Target: "b", Policy: flowOf(t, "a->b").Policy})}
	for name, c := range map[string]struct {
		drill  cutover.DrillStep
		flows  history.FlowsBySource
		topics string // on a
		want   outcome
	}{
		"no opposite flow": {cutover.StartDrill, onlyForward, "", outcome{}},
		"only its trace": {
			cutover.StartDrill, onlyForward, "b.checkpoints.internal",
			outcome{"sync-towards-home[billing][]?", "of b->a"},
		},
		"it syncs":         {cutover.StartDrill, back(syncs), "", outcome{"sync-towards-home[billing][]!", "groups.exclude"}},
		"it excludes them": {cutover.StartDrill, back(syncs, "groups.exclude=billing"), "", outcome{}},
		"it does not sync": {cutover.StartDrill, back("sync.group.offsets.enabled=false"), "", outcome{}},
		"a real move":      {cutover.NoDrill, back(syncs), "", outcome{}},
	} {
		s := aToB()
		s.Drill, s.Flows = c.drill, c.flows
		c.want.check(t, name, SyncTowardsHome(s, words("billing"), &situation.SourceView{Topics: words(c.topics)}))
	}
}
