package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// The group's offset translates to 400, and MirrorMaker 2 translates it to 301.
func TestDuplicatesIncludeACheckpointThatIsDue(t *testing.T) {
	setting := func(key, value string) change {
		return func(s *snapshot.Snapshot) {
			for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
				edit(configs, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, key, value) })
			}
		}
	}
	for name, c := range map[string]struct {
		changes changes
		want    int64
	}{
		"the checkpoint is committed":   {nil, 0},
		"the target is above it":        {changes{targetOffset(350)}, 0},
		"the target is below it":        {changes{targetOffset(200)}, 99},
		"the target has no offset":      {changes{drop(onB, "payments")}, 99},
		"the next checkpoint is higher": {changes{targetOffset(200), checkpointAt(250, 200)}, 99},
		"two checkpoints are due":       {changes{targetOffset(100), checkpointAt(250, 200)}, 200},
		"group offset sync is off":      {changes{targetOffset(200), setting(mm2.KeySyncGroupOffsetsEnabled, "false")}, 0},
		"the group is excluded":         {changes{targetOffset(200), setting(mm2.KeyGroupsExclude, "payments")}, 0},
	} {
		p := build(t, snapshotWith(append(changes{oneOffset}, c.changes...)...), planner.Selection{Groups: payments}, nil)
		got := p.LateSync((*plan.Group).LateSyncDuplicates).MaxDuplicates
		if got != c.want || p.Summary.Duplicates != 0 || p.Summary.MaxDuplicates != c.want {
			t.Errorf("%s: up to %d, want %d; %+v", name, got, c.want, p.Summary)
		}
	}
}
