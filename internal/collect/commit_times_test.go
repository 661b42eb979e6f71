package collect

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// smallBudget is the default one, with KiB in place of MiB.
var smallBudget = commitBudget{
	forTombstones:     defaultCommitBudget.forTombstones >> 10,
	forTimes:          defaultCommitBudget.forTimes >> 10,
	forStoppedGroups:  defaultCommitBudget.forStoppedGroups >> 10,
	perPartition:      defaultCommitBudget.perPartition >> 10,
	concurrentWindows: defaultCommitBudget.concurrentWindows >> 10,
	firstWindow:       1,
}

// writeOtherRecords fills the group's partition of __consumer_offsets with records of 1 KiB.
func (e *estate) writeOtherRecords(group string, count int) {
	var records []*kgo.Record
	for range count {
		records = append(records, &kgo.Record{Topic: offsetsTopic, Partition: kafka.ConsumerOffsetsPartitionFor(group, 2), Value: make([]byte, 1<<10)})
	}
	fakekafka.Produce(e, e.b.client, records...)
}

func emptyGroup(protocolType string, offset int64) *snapshot.Group {
	return &snapshot.Group{
		ProtocolType: protocolType,
		State:        snapshot.KnownFact(kafka.StateEmpty),
		Offsets:      snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "a.orders", Offset: offset}}),
	}
}

func (e *estate) readCommitTimes(groups map[string]*snapshot.Group) {
	target := &cluster{Cluster: e.request.Clusters[1]}
	reader := &commitReader{client: target.Client, groups: groups, budget: smallBudget, checkpointed: map[string]bool{"billing": true}}
	target.readCommitTimes(e.Context(), e.cache.commits, reader)
}

func (e *estate) expectCommitTime(g *snapshot.Group, want int64, wantReason string) {
	e.Helper()
	reason := ""
	if r := g.RemovedOffsets.Reason(); r != nil {
		reason = string(r.Code)
	}
	if got := g.Offsets.OrZero()[0].Time; got != want || reason != wantReason {
		e.Errorf("commit time %d and reason %q, want %d and %q", got, reason, want, wantReason)
	}
}

func TestCommitTimesInALargeTopic(t *testing.T) {
	for _, c := range []struct {
		name, protocolType string
		before, after      int // KiB of other records around the group's last commit
		isFound            bool
		reason             string
	}{
		{"small", "", 20, 20, true, ""},
		{"recent commit", "", 1000, 10, true, "too-large"},
		{"behind a full segment", "", 1000, 100, true, "too-large"},
		{"standby group behind two segments", "", 1000, 200, false, "too-large"},
		{"stopped group behind two segments", "consumer", 1000, 200, true, "too-large"},
		{"beyond the partition's budget", "consumer", 0, 300, false, "too-large"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				e := newEstate(t)
				e.writeCommit("billing", "a.orders", 7) // the same offset, at a time that must not be reported
				e.writeOtherRecords("billing", c.before)
				var want int64
				if c.isFound {
					want = e.now.UnixMilli()
				}
				e.writeCommit("billing", "a.orders", 7)
				e.writeOtherRecords("billing", c.after)
				quietTime := e.now.UnixMilli()
				e.writeCommit("clerks", "a.orders", 3) // in the other partition

				billing, clerks := emptyGroup(c.protocolType, 7), emptyGroup("", 3)
				e.readCommitTimes(map[string]*snapshot.Group{"billing": billing, "clerks": clerks})
				e.expectCommitTime(billing, want, c.reason)
				e.expectCommitTime(clerks, quietTime, "")
			})
		})
	}
}

func TestCachedCommitTimesOutliveTheBudget(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		e := newEstate(t)
		expect := func(offset, want int64, reason string) {
			t.Helper()
			g := emptyGroup("", offset)
			e.readCommitTimes(map[string]*snapshot.Group{"billing": g})
			e.expectCommitTime(g, want, reason)
		}
		committed := e.now.UnixMilli()
		e.writeCommit("billing", "a.orders", 7)
		for range 4 {
			e.writeOtherRecords("billing", 100)
			expect(7, committed, "")
		}

		e.writeOtherRecords("billing", 200) // the part that is not read may hold a newer commit
		expect(7, 0, "too-large")
		e.denyFetch.Store(true) // another read would now give another reason
		expect(7, 0, "too-large")
		e.denyFetch.Store(false)

		committed = e.now.UnixMilli()
		e.writeCommit("billing", "a.orders", 8)
		expect(8, committed, "too-large")
		if err := e.b.DeleteRecords(offsetsTopic, kafka.ConsumerOffsetsPartitionFor("billing", 2), 601); err != nil {
			t.Fatal(err)
		}
		expect(8, committed, "")
	})
}

func TestCommitScanServesLaterSnapshots(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		e := newEstate(t)
		var neighbours []string // of billing, in __consumer_offsets
		for name := "g"; len(neighbours) < 3; name += "1" {
			if kafka.ConsumerOffsetsPartitionFor(name, 2) == kafka.ConsumerOffsetsPartitionFor("billing", 2) {
				neighbours = append(neighbours, name)
			}
		}
		first, skipped, later := neighbours[0], neighbours[1], neighbours[2]
		times := map[string]int64{}
		commit := func(groups ...string) {
			for _, id := range groups {
				times[id] = e.now.UnixMilli()
				e.writeCommit(id, "a.orders", 7)
			}
		}
		expect := func(step, id string, fullReads int64) {
			t.Helper()
			g := emptyGroup("", 7)
			e.readCommitTimes(map[string]*snapshot.Group{id: g})
			e.expectCommitTime(g, times[id], "")
			if got := e.commitReads.Swap(0); got != fullReads {
				t.Errorf("%s: %d full reads, want %d", step, got, fullReads)
			}
		}
		commit("billing", first, skipped)
		expect("the first snapshot", first, 1)
		expect("another group with checkpoints", "billing", 0)
		commit(later)
		expect("a new group", later, 0)
		expect("a group whose records were skipped", skipped, 1)
		expect("the first group again", first, 0)
		e.b.ShufflePartitionLeaders()
		commit(later) // kfake knows where an epoch ends only once the next one has a record
		e.now = e.now.Add(maxScanAge / 2)
		expect("a new leader, hours later", first, 0)
		e.now = e.now.Add(maxScanAge / 2)
		expect("when tombstones may have expired", first, 1)
	})
}

func TestKeptCommitScanGoesOnForAStoppedGroup(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		e := newEstate(t)
		e.writeOtherRecords("billing", 300)
		committed := e.now.UnixMilli()
		e.writeCommit("billing", "a.orders", 7)
		e.writeOtherRecords("billing", 180)
		standby, stopped := emptyGroup("", 7), emptyGroup("consumer", 7)
		e.readCommitTimes(map[string]*snapshot.Group{"billing": standby})
		e.expectCommitTime(standby, 0, "too-large")
		e.readCommitTimes(map[string]*snapshot.Group{"billing": stopped})
		e.expectCommitTime(stopped, committed, "too-large")
	})
}
