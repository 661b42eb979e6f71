package history

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestFeedIsChangedBeforeItsLostSourceIsUnlisted(t *testing.T) {
	failover := &Move{From: plan.Cluster{Alias: "prod", Lost: true}, To: plan.Cluster{Alias: "dr"}}
	failover.OtherFlows = []OtherFlow{{Target: "analytics", Topics: []string{"orders"}}}
	d := Deployment{Model: flow.NewModel(&snapshot.Snapshot{}), Listed: []string{"prod", "dr", "analytics"}, Lost: "prod"}
	var kinds []TaskKind
	for _, task := range ThirdClusterTasks([]CurrentMove{{Move: failover, ProducedTopics: []string{"orders"}}}, d) {
		kinds = append(kinds, task.Kind)
	}
	if want := []TaskKind{TaskChangeFeed, TaskUnlistCluster}; !slices.Equal(kinds, want) {
		t.Errorf("got %v, want %v", kinds, want)
	}
}
