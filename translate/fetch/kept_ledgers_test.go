package fetch

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestEndOfTheSeenEpochShowsWhatIsIntact(t *testing.T) {
	seen := statefile.LogMark{LogVersion: statefile.LogVersion{Epoch: 5}, End: 100}
	for name, c := range map[string]struct {
		epoch     int32
		end, want int64
	}{
		"clean":                     {5, 130, 130},
		"truncated":                 {5, 80, 80},
		"idle":                      {3, 100, 100},
		"an earlier leader is back": {3, 130, 0},
		"undefined":                 {-1, -1, 0},
	} {
		if got := intactBelow(seen, wire.LeaderEpochEndOffset{FoundEpoch: c.epoch, EndOffset: c.end}); got != c.want {
			t.Errorf("%s: intact below %d, want %d", name, got, c.want)
		}
	}
}

func TestOnlyTheValidPartOfALedgerIsUsed(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		pairs := proof.Entry{Claim: proof.Claim{Target: proof.Range{Start: 3, End: 503}, Source: proof.Range{End: 500}}}
		for name, c := range map[string]struct {
			change     func(*statefile.Ledger)
			isLost     bool
			used, kept int64 // how far the ledger reaches on the target
		}{
			"unchanged":           {func(*statefile.Ledger) {}, false, 503, 503},
			"source truncated":    {func(l *statefile.Ledger) { l.Source.Epoch = 0 }, false, 303, 303},
			"source recreated":    {func(l *statefile.Ledger) { l.Source.TopicID = "old" }, false, 0, 0},
			"target recreated":    {func(l *statefile.Ledger) { l.Target.TopicID = "old" }, false, 0, 0},
			"stale metadata":      {func(l *statefile.Ledger) { l.Target.Epoch++ }, false, 0, 503},
			"source lost":         {func(l *statefile.Ledger) { l.Source.Epoch = 0 }, true, 503, 503},
			"lost, and recreated": {func(l *statefile.Ledger) { l.Target.TopicID = "old" }, true, 0, 503},
		} {
			l := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{w.position("g", 0, 10)}, Options{})
			p, versions := l.pairs[0], l.readLogVersions(t.Context())
			source, target := statefile.LogMark{LogVersion: versions[p.from], End: 500}, statefile.LogMark{LogVersion: versions[p.to], End: 503}
			stored := statefile.PackLedger(p.ledgerKey(), source, target, ledger.Partition{Entries: []proof.Entry{pairs}})
			if c.change(&stored); c.isLost {
				l.clusters[p.from.Cluster] = Cluster{Client: wire.NewLostClient(p.from.Cluster)}
				delete(versions, p.from)
			}
			ls := LedgersOf(&statefile.State{Ledgers: []statefile.Ledger{stored}})
			takeBack := ls.lend(t.Context(), l, func(at planner.ClusterPartition) statefile.LogVersion { return versions[at] })
			takeBack()
			if kept := ls.kept[p.ledgerKey()].content; p.ledger.Reach().Target != c.used || kept.Reach().Target != c.kept {
				t.Errorf("%s: used %+v, kept %+v", name, p.ledger, kept)
			}
		}
	})
}

func TestTargetOnlyRecordsAreKnownWithoutTheSource(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 300, every: 100})
		requests, ledgers := []planner.TranslationRequest{w.position("g", 0, 250)}, &Ledgers{}
		locate(t, w, requests, Options{CompareRecords: true, Ledgers: ledgers})
		state := &statefile.State{Ledgers: ledgers.Export()}
		state.Ledgers[0].Entries, state.Ledgers[0].TargetOnly = nil, []int64{120}
		clusters := w.clusters()
		clusters[0].Client = wire.NewLostClient("a")
		for _, epoch := range []int32{0, 7} { // the second cannot be checked
			state.Ledgers[0].Target.Epoch = epoch
			answers, _, err := TranslateOffsets(t.Context(), clusters, requests, Options{CompareRecords: true, Ledgers: LedgersOf(state)})
			if err != nil || !slices.Equal(answers[0].StoredObstacles, []int64{120}) {
				t.Errorf("epoch %d: %+v, %v", epoch, answers, err)
			}
		}
	})
}

func TestUncheckedLedgerGainsDoubtsAndKeepsItsEntries(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		l := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{w.position("g", 0, 10)}, Options{})
		p, versions := l.pairs[0], l.readLogVersions(t.Context())
		source, target := statefile.LogMark{LogVersion: versions[p.from], End: 100}, statefile.LogMark{LogVersion: versions[p.to], End: 103}
		target.Epoch++ // the metadata is stale
		pairs := proof.Entry{Claim: proof.Claim{Target: proof.Range{Start: 3, End: 103}, Source: proof.Range{End: 100}}}
		ls := &Ledgers{}
		ls.Restore([]statefile.Ledger{statefile.PackLedger(p.ledgerKey(), source, target, ledger.Partition{Entries: []proof.Entry{pairs}})})
		ls.Export()
		for _, contradicted := range []int{1, 0} {
			takeBack := ls.lend(t.Context(), l, func(at planner.ClusterPartition) statefile.LogVersion { return versions[at] })
			p.ledger.TargetOnly, p.ledger.Unexplained = []int64{200}, ledger.RangesAt(210)
			takeBack()
			kept, err := ls.Export()[0].Unpack()
			if err != nil || len(kept.Entries) != 1 || !slices.Equal(slices.Concat(kept.TargetOnly, kept.Unexplained.Edges()), []int64{200, 210}) {
				t.Errorf("%+v, %v", kept, err)
			}
			if got := ls.TakeContradicted(); len(got) != contradicted {
				t.Errorf("contradicted: %v, want %d", got, contradicted)
			}
		}
	})
}

func TestLedgerWithoutTopicIDsStoresOnlyItsDoubts(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 300, every: 100})
		requests, ledgers := []planner.TranslationRequest{w.position("g", 0, 250)}, &Ledgers{}
		locate(t, w, requests, Options{CompareRecords: true, Ledgers: ledgers})
		for key, k := range ledgers.kept {
			k.source.TopicID, k.target.TopicID, k.content.Unexplained = "", "", ledger.Ranges{{Start: 120, End: 130}}
			ledgers.kept[key] = k
		}
		state, clusters := &statefile.State{Ledgers: ledgers.Export()}, w.clusters()
		clusters[0].Client = wire.NewLostClient("a")
		answers, _, err := TranslateOffsets(t.Context(), clusters, requests, Options{CompareRecords: true, Ledgers: LedgersOf(state)})
		if err != nil || !slices.Equal(answers[0].StoredObstacles, []int64{120, 129}) || len(state.Ledgers[0].Entries) > 0 {
			t.Errorf("%+v, %+v, %v", state.Ledgers, answers, err)
		}
	})
}
