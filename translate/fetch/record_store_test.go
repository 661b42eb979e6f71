package fetch

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func pageOf(from, next int64) page {
	p := page{from: from, next: next, recs: make([]search.Record, next-from)}
	for i := range p.recs {
		p.recs[i].Offset = from + int64(i)
	}
	return p
}

var firstVersion = statefile.LogVersion{TopicID: "id", Epoch: 3}

func TestStoredPagesAreOfOneVersionOfALog(t *testing.T) {
	for _, c := range []struct {
		name          string
		before, after statefile.LogVersion
		end           int64
		age           time.Duration
		isKept        bool
	}{
		{"grown", firstVersion, firstVersion, 200, time.Minute, true},
		{"shrunk", firstVersion, firstVersion, 99, 0, false},
		{"new leader", firstVersion, statefile.LogVersion{TopicID: "id", Epoch: 4}, 200, 0, false},
		{"recreated", firstVersion, statefile.LogVersion{TopicID: "other", Epoch: 3}, 200, 0, false},
		{"no topic ids", statefile.LogVersion{}, statefile.LogVersion{}, 200, 0, false},
		{"old", firstVersion, firstVersion, 200, maxStoredAge, false},
	} {
		now := time.Unix(1000, 0)
		s := &RecordStore{Now: func() time.Time { return now }}
		s.open(planner.ClusterPartition{}, logSighting{c.before, 100, time.Now()}).add(pageOf(0, 10), 0)
		now = now.Add(c.age)
		isKept := s.open(planner.ClusterPartition{}, logSighting{c.after, c.end, time.Now()}).find(5) != nil
		if isKept != c.isKept || !isKept && s.records != 0 {
			t.Errorf("%s: kept %t, with %d records", c.name, isKept, s.records)
		}
	}
}

func TestOpenTransactionIsNotStored(t *testing.T) {
	log, p := new(RecordStore).open(planner.ClusterPartition{}, logSighting{firstVersion, 100, time.Now()}), pageOf(0, 10)
	p.hasOpenTransactions = true
	if log.add(p, 0); log.find(0) != nil {
		t.Error("its records would count as committed after an abort")
	}
}

func TestFullStoreDropsThePageUsedLongestAgo(t *testing.T) {
	const size = maxStoredRecords / 3
	s := &RecordStore{}
	log := s.open(planner.ClusterPartition{}, logSighting{firstVersion, 3 * size, time.Now()})
	log.add(pageOf(0, size), 0)
	log.add(pageOf(size, 2*size), size)
	log.find(0)
	log.add(pageOf(2*size, 3*size), 2*size)
	got := [3]bool{log.find(0) != nil, log.find(size) != nil, log.find(2*size) != nil}
	if got != [3]bool{true, false, true} || s.records != 2*(size+pageOverhead) {
		t.Errorf("kept %v, with %d records", got, s.records)
	}
}

func TestEarlierLogEndOfAConcurrentTranslationIsNoTruncation(t *testing.T) {
	s, slower := &RecordStore{}, logSighting{firstVersion, 90, time.Now().Add(-time.Second)}
	s.open(planner.ClusterPartition{}, logSighting{firstVersion, 100, time.Now()}).add(pageOf(0, 10), 0)
	if s.open(planner.ClusterPartition{}, slower).find(5) == nil {
		t.Error("the page was dropped")
	}
}
