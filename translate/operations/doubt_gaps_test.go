package operations_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/anonymous"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

const (
	readCommitted = "a.consumer.isolation.level = read_committed\n"
	compacted     = "cleanup.policy=compact"
	lost          = "error records-dropped"
	unsettled     = "warning gap-unsettled"
)

func (e *estate) createWithLoss(topic string, dropped int, settings ...string) {
	e.create(topic, settings...)
	e.replicate(topic, 200)
	e.drop(topic, dropped)
	e.replicate(topic, 200)
}

func TestReadSettlesWhatOffsetsLeaveOpen(t *testing.T) {
	commitSome := func(e *estate) {
		for range 10 {
			e.transact("orders", 5, kgo.TryCommit, true)
		}
	}
	for name, c := range map[string]struct {
		settings     string
		history      func(*estate)
		unread, read string
	}{
		"a run of lost records": {readCommitted, func(e *estate) { e.createWithLoss("orders", 80) }, unsettled, lost},
		"one lost record":       {readCommitted, func(e *estate) { e.createWithLoss("orders", 1) }, "", lost},
		"lost, and compacted":   {"", func(e *estate) { e.createWithLoss("orders", 1000, compacted) }, "", lost},
		"only markers":          {readCommitted, func(e *estate) { e.create("orders"); commitSome(e) }, "", ""},
		"lost among markers": {readCommitted, func(e *estate) {
			e.create("orders")
			commitSome(e)
			e.drop("orders", 2)
			commitSome(e)
		}, "", lost},
		"one aborted transaction": {readCommitted, func(e *estate) {
			e.create("orders")
			e.replicate("orders", 200)
			e.transact("orders", 300, kgo.TryAbort, false)
			e.replicate("orders", 200)
		}, unsettled, ""},
		"committed, and compacted": {"", func(e *estate) { e.create("orders", compacted); commitSome(e) }, "", ""},
		"aborted, replicated and compacted": {"", func(e *estate) {
			e.create("orders", compacted)
			e.transact("orders", 5, kgo.TryAbort, true)
			e.replicate("orders", 5)
		}, "", "warning aborted-records-replicated"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(t, c.settings)
			c.history(e)
			if got := findingsOnRecords(e.snapshot(forbidden())); got != c.unread || e.fetchesOfUsers.Load() != 0 {
				t.Errorf("forbidden: %q after %d fetches, want %q", got, e.fetchesOfUsers.Load(), c.unread)
			}
			live := e.snapshot(oneRun())
			hashed, _, err := anonymous.Anonymize(live, manual.FindingPagesText())
			var file bytes.Buffer
			must(0, err)
			must(0, snapshotfile.WriteByExtension("snapshot.json", &file, hashed))
			stored := must(snapshotfile.ReadJSON("snapshot.json", &file))
			if got, gotStored := findingsOnRecords(live), findingsOnRecords(stored); got != c.read || gotStored != c.read {
				t.Errorf("read: %q, stored: %q, want %q", got, gotStored, c.read)
			}
		})
	}
}

func TestPlainEstateFetchesNothing(t *testing.T) {
	e := newEstate(t, "")
	e.create("orders")
	e.create("prices", compacted)
	e.replicate("orders", 500)
	e.replicate("prices", 500)
	if reads := e.snapshot(oneRun()).Flows[0].GapReads; reads != nil || e.fetchesOfUsers.Load() != 0 {
		t.Errorf("%d fetches: %+v", e.fetchesOfUsers.Load(), reads)
	}
}

func TestProcessIsDeniedOnlyOnce(t *testing.T) {
	e := newEstate(t, readCommitted)
	for n := range 5 {
		e.createWithLoss(fmt.Sprint("orders-", n), 80)
	}
	e.deniesRead.Store(true)
	reader := service()
	e.snapshot(reader)
	e.elapsed = 2 * time.Hour
	snap := e.snapshot(reader)
	if got := findingsOnRecords(snap); got != unsettled || e.fetchesOfUsers.Load() != 1 || snap.Flows[0].GapReads[4].Stop != snapshot.GapReadDenied {
		t.Errorf("%q after %d fetches: %+v", got, e.fetchesOfUsers.Load(), snap.Flows[0].GapReads)
	}
}

func TestTieredStorageIsNotRead(t *testing.T) {
	e := newEstate(t, readCommitted)
	e.createWithLoss("orders", 80, "remote.storage.enable=true")
	e.startLocalLogAt(300)
	snap := e.snapshot(oneRun())
	if got := findingsOnRecords(snap); got != unsettled || e.fetchesOfUsers.Load() != 0 || snap.Flows[0].GapReads[0].Stop != snapshot.GapReadTiered {
		t.Errorf("%q after %d fetches: %+v", got, e.fetchesOfUsers.Load(), snap.Flows[0].GapReads)
	}
}

func TestBudgetGoesToTheLeastExplainedGapAndIsRenewedEachHour(t *testing.T) {
	const recordBytes, largeGap = 4 << 10, 5000
	e := newEstate(t, readCommitted)
	e.createWithLoss("small", 80)
	e.create("large", compacted)
	e.replicate("large", 1)
	e.arriveWithoutSyncs("large", e.records("large", largeGap)) // so only the whole range shows a loss
	e.recordBytes = recordBytes
	e.drop("large", largeGap+1)
	e.replicate("large", 1)

	fetchedBytes := func(snap *snapshot.Snapshot) int64 {
		return snap.Flows[0].GapReads[0].Holes[0].Counted.Len() * recordBytes
	}
	once := e.snapshot(oneRun())
	if got := findingsOnRecords(once); got != lost || fetchedBytes(once) > 2<<20 || once.Flows[0].GapReads[0].Stop != snapshot.GapReadOverLimit {
		t.Errorf("%q: %+v", got, once.Flows[0].GapReads)
	}
	watch := service()
	var inFirstHour int64
	for range 8 {
		inFirstHour = fetchedBytes(e.snapshot(watch))
	}
	e.elapsed = time.Hour
	if later := fetchedBytes(e.snapshot(watch)); inFirstHour < 7<<20 || inFirstHour > 9<<20 || later < inFirstHour+1<<20 {
		t.Errorf("%d bytes in the first hour, %d after the next snapshot", inFirstHour, later)
	}
}

func TestServiceRemembersWhatItHasSettled(t *testing.T) {
	e := newEstate(t, "")
	e.createWithLoss("orders", 1000, "cleanup.policy=compact,delete")
	watch := service()
	e.snapshot(watch)
	e.fetchesOfUsers.Store(0)
	for _, change := range []func(){func() { e.replicate("orders", 50) }, func() { e.deleteBefore(e.onSource, "orders", 1300) }, func() {}} {
		change()
		if got := findingsOnRecords(e.snapshot(watch)); got != lost || e.fetchesOfUsers.Load() != 0 {
			t.Errorf("%q after %d more fetches", got, e.fetchesOfUsers.Load())
		}
	}
	e.deleteBefore(e.onTarget, "a.orders", 310)
	if got := findingsOnRecords(e.snapshot(watch)); got != "" {
		t.Errorf("the target has deleted the records around the gap: %q", got)
	}
}

func TestOnlyUnexpiredRecordsMustStay(t *testing.T) {
	e := newEstate(t, "")
	e.create("orders", "retention.ms=86400000", "retention.bytes=-1")
	e.recordAge = 25 * time.Hour
	e.replicate("orders", 500)
	e.recordAge = 0
	e.replicate("orders", 500)
	fakekafka.Commit(t, kadm.NewClient(e.onSource), "billing", fakekafka.Offset("orders", 0, 900))
	for _, c := range []struct {
		targetStart int64
		want        string
	}{{500, ""}, {501, "error target-keeps-less"}} {
		e.deleteBefore(e.onTarget, "a.orders", c.targetStart)
		if got := findingsOnRecords(e.snapshot(oneRun())); got != c.want || e.fetchesOfUsers.Load() != 0 {
			t.Errorf("the target starts at %d: %q after %d fetches, want %q", c.targetStart, got, e.fetchesOfUsers.Load(), c.want)
		}
	}
}

// Markers are in every partition, and far more than the sample can read. The loss is older than the newest holes.
func TestLossAmongMarkersIsReadFirst(t *testing.T) {
	e := newEstate(t, readCommitted)
	e.recordBytes = 2 << 10
	for n := range 6 {
		topic := fmt.Sprint("orders-", n)
		e.create(topic)
		for transaction := range 12 {
			if n == 4 && transaction == 2 {
				e.drop(topic, 12)
			}
			e.transact(topic, 40, kgo.TryCommit, true)
		}
	}
	snap := e.snapshot(oneRun())
	report, _ := engine.Run(snap, engine.Options{})
	gap := lists.FindOrZero(report.Findings, func(f finding.Finding) bool { return f.Code == codes.RecordsDropped })
	if want := "Replication to b has lost at least 12 records"; gap.Title != want || gap.Subject.Topic != "orders-4" {
		t.Errorf("%q in %q, want %q", gap.Title, gap.Subject.Topic, want)
	}
}

// Together the gaps are larger than the sample, which has found the first.
func TestLossInOnePartitionHasTheTopicCounted(t *testing.T) {
	e := newEstate(t, "")
	e.create("orders", compacted)
	for range 6 {
		e.recordBytes = 26
		e.replicate("orders", 10)
		e.recordBytes = 4 << 10
		e.drop("orders", 200)
	}
	e.replicate("orders", 10)
	report, _ := engine.Run(e.snapshot(oneRun()), engine.Options{})
	gap := lists.FindOrZero(report.Findings, func(f finding.Finding) bool { return f.Code == codes.RecordsDropped })
	if want := "Replication to b has lost 1,200 records"; gap.Title != want {
		t.Errorf("%q, want %q", gap.Title, want)
	}
}

func TestGapOutlastsItsOffsetSyncsInLogsThatBeginAlike(t *testing.T) {
	e := newEstate(t, readCommitted)
	e.create("orders")
	e.replicateWithoutSyncs("orders", 700)
	e.drop("orders", 500)
	e.replicateWithoutSyncs("orders", 200)
	e.replicate("orders", 100)
	if got := findingsOnRecords(e.snapshot(oneRun())); got != lost {
		t.Errorf("%q, want %q", got, lost)
	}
}

// The loss is smaller than the aborted transactions around it, and the topic is larger than the sample.
func TestAllHolesAreReadIfTheConnectorToleratesErrors(t *testing.T) {
	e := newEstate(t, readCommitted+"a->b.errors.tolerance = all\n")
	e.create("orders")
	e.recordBytes = 4 << 10
	for transaction := range 20 {
		if transaction == 17 {
			e.drop("orders", 2)
		}
		e.transact("orders", 40, kgo.TryCommit, true)
		e.transact("orders", 10, kgo.TryAbort, false)
	}
	if got := findingsOnRecords(e.snapshot(oneRun())); got != lost {
		t.Errorf("%q, want %q", got, lost)
	}
}
