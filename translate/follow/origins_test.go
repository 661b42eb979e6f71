package follow

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The job uses assign(), and commits no leader epoch.
func TestMemberOnStandbyDoesNotAdvanceAJobAtHome(t *testing.T) {
	for name, c := range map[string]struct{ isSeenByOpposite, isRestarted, hasSeparateProcesses bool }{
		"running":                              {isSeenByOpposite: true},
		"before the opposite flow's next poll": {},
		"restarted":                            {isSeenByOpposite: true, isRestarted: true},
		"one process for each flow":            {isSeenByOpposite: true, hasSeparateProcesses: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.produceFirstSync(syncsTopic, 10)
				p.b.produceFirstSync("mm2-offset-syncs.a.internal", 20)
				p.a.commit("billing", 100)
				p.follow("", func(config *Config) {
					if c.hasSeparateProcesses {
						config.Origins = nil
					}
				})
				p.expect("[100] [] a->b refused")
				p.a.commit("billing", 150)
				must(t, p.followers[0].SyncOnce(t.Context()).Err)
				if c.isSeenByOpposite {
					p.expect("[150] [140] a->b exact")
				}
				p.b.run(map[string]int64{"a.orders": 250})()
				if c.isRestarted {
					p.follow("", p.withSavedState)
				}
				p.expect("[150] [250] b->a refused")
				p.assertLogged("not written back (MM2D-318); " + declareHomeHint + "; only if that was a test, also delete the group on b")

				p.b.deleteGroup()
				p.follow("", p.withSavedState, declaredOn("a"))
				p.expect("[150] [140] a->b exact")
				p.b.run(map[string]int64{"a.orders": 250})()
				p.follow("", p.withSavedState, declaredOn("b"))
				p.expect("[260] [250] b->a exact")
			})
		})
	}
}

func (s *testCluster) produceFirstSync(topic string, upstream int64) {
	key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: upstream})
	must(s.t, err)
	s.produce(&kgo.Record{Topic: topic, Key: key, Value: value})
}
