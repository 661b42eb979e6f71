package follow

import (
	"io"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// deleteGroup also stands for the expiry of all offsets, after which the broker removes the group.
func (s *testCluster) deleteGroup() {
	_, err := s.admin.DeleteGroup(s.t.Context(), "billing")
	must(s.t, err)
}

var restarts = map[string]func(*testPair){
	"running":       func(*testPair) {},
	"with state":    func(p *testPair) { p.follow("", p.withSavedState) },
	"without state": func(p *testPair) { p.follow("") },
}

func TestGroupDeletedAtHomeIsNotRecreated(t *testing.T) {
	for name, restart := range restarts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.run(onA(100, 150))()
				p.follow("")
				p.expect("[100 150] [140 120] a->b exact")
				p.a.deleteGroup()
				restart(p)
				p.expect("[] [140 120] b->a refused")
				p.assertLogged("delete it on b too")
				p.a.run(onA(30, 40))
				p.expect("[30 40] [30 50] a->b exact")
			})
		})
		t.Run(name+", only the remote topic", func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.run(map[string]int64{"b.orders": 100})()
				p.follow("")
				p.expect("[100] [120] a->b exact")
				p.a.deleteGroup()
				restart(p)
				p.expect("[] [120] b->a refused")
			})
		})
	}
}

func TestGroupDeletedAtHomeAfterADrillIsNotRecreated(t *testing.T) {
	for name, restart := range restarts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.run(onA(100, 150))()
				p.follow("")
				p.expect("[100 150] [140 120] a->b exact")
				p.b.run(onB(200, 220))()
				p.expect("[100 150] [200 220] a->b refused b->a refused")
				if name == "without state" {
					k, v, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: "a.orders", Upstream: 150, Downstream: 140})
					must(t, err)
					p.b.produce(&kgo.Record{Topic: checkpointsTopic, Key: k, Value: v})
				}
				p.a.deleteGroup()
				for range 2 {
					restart(p)
					p.expect("[] [200 220] b->a refused")
					p.now = p.now.Add(time.Hour)
				}
				p.follow("", p.withSavedState, declaredOn("b"))
				p.expect("[200 210] [200 220] b->a exact")
			})
		})
	}
}

// Without an earlier state, a checkpoint or a declaration, nothing tells this group from one that lives on b. So follow
// names it, also if it is about to begin a state file.
func TestDrilledGroupWithoutAnyTraceAtHomeLooksNew(t *testing.T) {
	for note, configure := range map[string]func(*Config){
		"can look new": func(c *Config) { c.SaveState = nil },
		"presumed to live on b, having offsets only there: billing": func(*Config) {},
	} {
		t.Run(note, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.run(onA(100, 150))()
				p.b.run(onB(200, 220))()
				p.a.deleteGroup()
				p.follow("", configure)
				p.expect("[200 210] [200 220] b->a exact")
				p.assertLogged(note)
			})
		})
	}
}

func TestGroupDeclaredWhereItHasNeverBeenIsReported(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		p := newTestPair(t)
		p.a.run(map[string]int64{"orders": 150})()
		_, err := p.a.admin.DeleteTopic(t.Context(), "b.checkpoints.internal") // the pair would look two-way
		must(t, err)
		p.follow("b->a.enabled=false", declaredOn("b"))
		p.expect("[150] [] a->b refused")
	})
}

func TestDeletionIsSavedAndOutlastsAFailedRead(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		p := newTestPair(t)
		p.a.run(onA(100, 150))()
		p.follow("")
		p.expect("[100 150] [140 120] a->b exact")
		p.a.deleteGroup()
		seenAt := p.now.Add(idlePeriod).UnixMilli()
		p.expect("[] [140 120] b->a refused")
		p.assertLogged("has no offsets on a any more")
		f := p.followers[0]
		f.groups["billing"].markReadFailed(io.EOF)
		must(t, f.saveState(t.Context(), p.now, true))
		if got := p.saved["a->b"].Vanished["billing"]; got != seenAt {
			t.Errorf("got %d, want %d", got, seenAt)
		}
	})
}

func TestGroupDeletedOnBothClustersIsNew(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		p := newTestPair(t)
		p.a.run(onA(100, 150))()
		p.follow("")
		p.expect("[100 150] [140 120] a->b exact")
		p.a.deleteGroup()
		p.b.deleteGroup()
		p.expect("[] []")
		p.b.run(onB(200, 220))
		p.expect("[200 210] [200 220] b->a exact")
	})
}

func TestGroupDeletedOnItsStandbyIsRewritten(t *testing.T) {
	for name, restart := range restarts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				p := newTestPair(t)
				p.a.run(onA(100, 150))()
				p.follow("")
				p.expect("[100 150] [140 120] a->b exact")
				p.b.deleteGroup()
				restart(p)
				p.expect("[100 150] [140 120] a->b exact")
			})
		})
	}
}

func TestNewGroupWithoutConsumersIsFollowedAcrossARestart(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		p := newTestPair(t)
		p.a.commit("billing", 100)
		p.follow("")
		p.expect("[100] [] a->b refused")
		p.a.commit("billing", 150)
		p.follow("", p.withSavedState)
		p.expect("[150] [140] a->b exact")
	})
}

func TestMovedGroupDeletedOnTargetIsNotRecreated(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.b.commitWith(0, "", "billing", 250)
		f.expect(2, "billing", StateInUseOnTarget, 250, 190)
		w.b.deleteGroup()
		f.expect(20, "billing", StateFailedOver)
		f.assertLogged("translate --apply")
		w.follow(careful).expect(20, "billing", StateFailedOver)
		w.a.commitWith(0, "", "billing", 160)
		w.follow(careful).expect(2, "billing", StateExact, 150, 190)
	})
}

func TestExpiredOffsetOfAnEarlierMoveIsNotRestored(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 2)
		w.a.commit("billing", 150, 200)
		w.b.commitWith(0, "", "billing", 140, 190)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 140, 190)
		_, err := w.b.admin.DeleteOffsets(t.Context(), "billing", kadm.TopicsSet{"a.orders": {1: {}}})
		must(t, err)
		w.follow(careful).expect(20, "billing", StateFailedOver, 140)
		f.expect(20, "billing", StateFailedOver, 140)
	})
}

func TestRecordedMoveProtectsADeletedGroupWithoutState(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 150)
		w.a.commit("other", 150)
		f := w.follow(careful)
		f.config.AddMoves = func(s *snapshot.Snapshot) { s.Flows[0].Moves = &snapshot.RecordedMoves{OnTarget: []string{"billing"}} }
		f.expect(0, "billing", StateRefused)
		f.expect(2, "other", StateExact, 140)
	})
}
