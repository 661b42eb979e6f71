package fixscript

import (
	"path/filepath"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestScriptsOfObstacles(t *testing.T) {
	plain := finding.Fix{Steps: []finding.FixStep{{Text: "restart MirrorMaker 2"}}}
	returnFlow := cutover.Obstacle{Fix: plain, NeedsReturnFlow: true}
	ready := &cutover.Readiness{
		From:      plan.Cluster{Alias: "../b"},
		To:        plan.Cluster{Alias: "a.1"},
		Obstacles: []cutover.Obstacle{returnFlow, returnFlow, {Fix: plain}},
	}
	store := history.Store{Dir: t.TempDir()}
	WriteForObstacles(store.Dir, nil, ready, "web")
	base := filepath.Join(store.Dir, "web-return-flow-b-to-a-1")
	for i, want := range []string{base + ".sh", base + "-part2.sh", ""} {
		if got := ready.Obstacles[i].FixScript; got != (cutover.FixScript{ScriptPath: want}) {
			t.Errorf("obstacle %d: %+v, want %q", i, got, want)
		}
	}
	if waves, err := store.Waves(); len(waves) != 0 || err != nil {
		t.Errorf("the scripts were taken for waves: %v, %v", waves, err)
	}
}
