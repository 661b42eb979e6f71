package operations_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const syncsGroups = "emit.checkpoints.enabled = true\nsync.group.offsets.enabled = true\n"

// harmOf returns what the only group would lose in a failover, or "".
func harmOf(snap *snapshot.Snapshot) string {
	report, _ := engine.Run(snap, engine.Options{})
	switch g := report.Groups[0]; {
	case g.Missing.IsPositive():
		return fmt.Sprint("misses ", g.Missing)
	case g.Outcome == finding.OutcomeSkipsRecords:
		return "skips"
	case g.Outcome == finding.OutcomeUnknown:
		return "unknown"
	}
	return ""
}

// withSurplus has 100 records on the target that another producer wrote, and a group whose offset has passed them.
func withSurplus(e *estate) {
	e.replicate("orders", 1000)
	e.arriveWithoutSyncs("orders", e.records("orders", 100))
	e.replicate("orders", 500)
	e.syncGroup("audit", "orders", 1150, 1101)
}

// droppedLongAgo has lost 500 records above the group's commit, and the offset syncs around them.
func droppedLongAgo(e *estate, checkpoint int64) {
	e.transact("orders", 1, kgo.TryAbort, false) // so that the logs do not begin with the same record
	e.recordAge = -time.Second
	e.replicateWithoutSyncs("orders", 700)
	e.drop("orders", 500)
	e.replicateWithoutSyncs("orders", 200)
	e.replicate("orders", 100)
	e.syncGroup("audit", "orders", 652, checkpoint)
}

func TestRecordsSettleTheDoubtsAboutAnOffset(t *testing.T) {
	for name, c := range map[string]struct {
		settings     string
		history      func(*estate)
		unread, read string
	}{
		"another producer's records": {"", withSurplus, "", "skips"},
		"repeats of a restart": {"", func(e *estate) {
			e.replicate("orders", 900)
			repeated := e.records("orders", 100)
			e.arrive("orders", repeated)
			e.produce("orders", repeated)
			e.arriveWithoutSyncs("orders", repeated)
			e.replicate("orders", 500)
			e.syncGroup("audit", "orders", 1150, 1101)
		}, "", ""},
		"a loss that the checkpoint shows":      {"", func(e *estate) { droppedLongAgo(e, 607) }, "misses 64 to 750", "misses 500"},
		"a loss that a coarse checkpoint hides": {readCommitted, func(e *estate) { droppedLongAgo(e, 1) }, "", "misses 500"},
		"a loss, or an aborted transaction":     {readCommitted, func(e *estate) { droppedLongAgo(e, 607) }, "unknown", "misses 500"},
		"a few scattered records, in a range that is longer than a sample": {"", func(e *estate) {
			e.recordBytes = 1024
			e.replicateWithoutSyncs("orders", 3000)
			for range 3 {
				e.drop("orders", 1)
				e.replicateWithoutSyncs("orders", 700)
			}
			e.replicate("orders", 100)
			e.create("payments")
			e.transact("payments", 1, kgo.TryCommit, true) // so that the offsets without a replica may be markers
			e.syncGroup("audit", "orders", 2500, 1)
		}, "", "misses 3"},
		"below the oldest offset sync": {"", func(e *estate) {
			e.replicateWithoutSyncs("orders", 900)
			e.replicate("orders", 100)
			e.syncGroup("audit", "orders", 200, 1)
		}, "", ""},
		"another producer's records, far below the oldest offset sync": {"", func(e *estate) {
			e.recordBytes = 512
			e.replicateWithoutSyncs("orders", 3000)
			e.arriveWithoutSyncs("orders", e.records("orders", 60))
			e.replicateWithoutSyncs("orders", 4000)
			e.replicate("orders", 200)
			e.syncGroup("audit", "orders", 7100, 7061)
		}, "", "skips"},
		"a source topic that was recreated after a crash": {"", func(e *estate) {
			e.recordAge = time.Hour
			e.arriveWithoutSyncs("orders", e.records("orders", 580))
			e.recordAge, e.recordBytes = time.Minute, 1024
			e.drop("orders", 500)
			e.replicateWithoutSyncs("orders", 3000)
			e.replicate("orders", 100)
			e.create("payments")
			e.transact("payments", 1, kgo.TryCommit, true) // so that the offsets without a replica may be markers
			e.syncGroup("audit", "orders", 200, 1)
		}, "", "misses 300 to 500"},
		"a source topic that was recreated": {"", func(e *estate) {
			e.recordAge = time.Hour
			e.arriveWithoutSyncs("orders", e.records("orders", 500))
			e.recordAge = time.Minute
			e.drop("orders", 500)
			e.replicateWithoutSyncs("orders", 400)
			e.replicate("orders", 100)
			e.syncGroup("audit", "orders", 200, 1)
		}, "misses 300", "misses 300"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(t, syncsGroups+c.settings)
			e.create("orders", "message.timestamp.type=CreateTime")
			c.history(e)
			if got := harmOf(e.snapshot(forbidden())); got != c.unread || e.fetchesOfUsers.Load() != 0 {
				t.Errorf("forbidden: %q after %d fetches, want %q", got, e.fetchesOfUsers.Load(), c.unread)
			}
			if got := harmOf(e.snapshot(oneRun())); got != c.read {
				t.Errorf("read: %q, want %q", got, c.read)
			}
		})
	}
}

func TestServiceRemembersTargetOnlyRecordsWhileTheGroupAdvances(t *testing.T) {
	e := newEstate(t, syncsGroups)
	e.create("orders")
	withSurplus(e)
	watch := service()
	e.snapshot(watch)
	e.fetchesOfUsers.Store(0)
	e.replicate("orders", 500)
	e.syncGroup("audit", "orders", 1700, 1601)
	if got := harmOf(e.snapshot(watch)); got != "skips" || e.fetchesOfUsers.Load() != 0 {
		t.Errorf("%q after %d more fetches", got, e.fetchesOfUsers.Load())
	}
	e.deleteBefore(e.onTarget, "a.orders", 1200)
	if got := harmOf(e.snapshot(watch)); got != "" {
		t.Errorf("the target has deleted those records: %q", got)
	}
}

func TestServiceKeepsALossUntilTheGroupHasPassedIt(t *testing.T) {
	e := newEstate(t, syncsGroups+readCommitted)
	e.create("orders")
	e.transact("orders", 1, kgo.TryAbort, false)
	e.recordAge = -time.Second
	e.replicateWithoutSyncs("orders", 700)
	e.drop("orders", 50)
	e.replicateWithoutSyncs("orders", 200)
	e.replicate("orders", 100)
	watch := service()
	for _, c := range []struct {
		commit int64
		want   string
	}{{100, "misses 50"}, {400, "misses 50"}, {800, ""}} {
		e.syncGroup("audit", "orders", c.commit, 1)
		if got := harmOf(e.snapshot(watch)); got != c.want {
			t.Errorf("at offset %d: %q, want %q", c.commit, got, c.want)
		}
	}
}

func TestDeniedSurplusIsAskedForOnceAndKeepsItsVerdict(t *testing.T) {
	e := newEstate(t, syncsGroups)
	e.create("orders")
	withSurplus(e)
	e.deniesRead.Store(true)
	watch := service()
	e.snapshot(watch)
	snap := e.snapshot(watch)
	if got := harmOf(snap); got != "" || e.fetchesOfUsers.Load() != 1 || snap.Flows[0].DoubtReading.Stop != snapshot.GapReadDenied {
		t.Errorf("%q after %d fetches: %+v", got, e.fetchesOfUsers.Load(), snap.Flows[0].DoubtReading)
	}
}

func TestOffsetInTieredStorageIsNotSearched(t *testing.T) {
	e := newEstate(t, syncsGroups)
	e.create("orders", "remote.storage.enable=true")
	withSurplus(e)
	e.startLocalLogAt(1400)
	if got := harmOf(e.snapshot(oneRun())); got != "" || e.fetchesOfUsers.Load() > 0 && e.lowestFetched.Load() < 1400 {
		t.Errorf("%q after a fetch at offset %d", got, e.lowestFetched.Load())
	}
}

// The fix of MM2D-404 turns sync off and rewinds the group. Its checkpoint still lies above the other producer's records.
func TestSyncThatWouldSkipRecordsIsNotTurnedOnAgain(t *testing.T) {
	e := newEstate(t, "emit.checkpoints.enabled = true\nsync.group.offsets.enabled = false\n")
	e.create("orders")
	e.recordBytes = 512
	e.replicateWithoutSyncs("orders", 3000)
	e.arriveWithoutSyncs("orders", e.records("orders", 60))
	e.replicateWithoutSyncs("orders", 4000)
	e.replicate("orders", 200)
	e.syncGroup("audit", "orders", 7100, 7061)
	fakekafka.Commit(t, kadm.NewClient(e.onTarget), "audit", fakekafka.Offset("a.orders", 0, 3000))
	report, _ := engine.Run(e.snapshot(oneRun()), engine.Options{})
	disabled := lists.FindOrZero(report.Findings, func(f finding.Finding) bool { return f.Code == codes.GroupOffsetSyncDisabled })
	if len(disabled.Fixes) == 0 || !strings.HasPrefix(disabled.Fixes[0].Text, "Keep group offset sync disabled for now") {
		t.Errorf("%s: %+v", report.Summary.Text, disabled.Fixes)
	}

	// The journal of that fix proves the group's offset, and says nothing about the checkpoint.
	snap := e.snapshot(forbidden())
	snap.Flows[0].StoredProofs = []snapshot.StoredProof{{Group: "audit", Topic: "orders", SourceOffset: 7100, SafeOffset: 3000, WasCommitted: true}}
	if report, _ = engine.Run(snap, engine.Options{}); len(report.Doubts) != 1 || report.Doubts[0].Kind < finding.PassedSurplus {
		t.Errorf("beside a journal: %+v", report.Doubts)
	}
}

func TestSurplusInACompactedTopicIsOnlySampled(t *testing.T) {
	for policy, want := range map[string]finding.RecordDoubtKind{"delete": finding.PassedSurplus, "compact": finding.PassedRestart} {
		e := newEstate(t, syncsGroups)
		e.create("orders", "cleanup.policy="+policy)
		withSurplus(e)
		if report, _ := engine.Run(e.snapshot(forbidden()), engine.Options{}); len(report.Doubts) != 1 || report.Doubts[0].Kind != want {
			t.Errorf("%s: %+v, want the kind %d", policy, report.Doubts, want)
		}
	}
}
