package planner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestPlanWarnsOfBacklogInExcludedRepartitionTopic(t *testing.T) {
	const topic = "billing-by-key-repartition"
	for end, want := range map[int64]bool{500: false, 501: false, 900: true} {
		s := snapshotWith(group(0, "billing", func(g *snapshot.Group) {
			g.Offsets = snapshot.KnownFact(slices.Concat([]snapshot.CommittedOffset{{Topic: topic, Offset: 500}}, g.Offsets.OrZero()))
		}))
		log := snapshot.Partition{Leader: 1, Start: snapshot.KnownFact(int64(500)), End: snapshot.KnownFact(end)}
		edit(&s.Clusters[0].Topics, func(topics *[]snapshot.Topic) {
			*topics = append(slices.Clone(*topics), snapshot.Topic{Name: topic, Partitions: []snapshot.Partition{log}})
		})
		for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
			edit(configs, func(c *snapshot.ConnectorConfigs) {
				flows.SetConfig(&c.Source, mm2.KeyTopicsExclude, ".*-repartition")
				flows.SetConfig(&c.Checkpoint, mm2.KeyTopicsExclude, ".*-repartition")
			})
		}
		p := build(t, s, planner.Selection{}, nil)
		isOfBacklog := func(f finding.Finding) bool {
			return f.Severity == finding.Warning && strings.Contains(f.Cause, "has a lag of") && strings.Contains(f.Cause, topic)
		}
		if got := slices.ContainsFunc(p.Findings, isOfBacklog); got != want {
			t.Errorf("log end offset %d: %+v", end, p.Findings)
		}
	}
}
