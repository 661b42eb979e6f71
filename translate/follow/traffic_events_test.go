package follow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// trafficFlow is one partition with large records, whose groups consume hundreds of them between two rounds of follow.
type trafficFlow struct {
	*testFlow
	trueStream
	random   *rand.Rand
	follower *testFollower
	log      strings.Builder

	recordBytes, batchRecords, lastID int
	commits                           map[string]int64
	// replicated is the source offset that MirrorMaker 2 reads next, and nextSync the target offset of its next offset sync.
	replicated, nextSync int64
	conditions           trafficConditions
}

// trafficConditions last until an event ends them.
type trafficConditions struct {
	lag        int64
	losesSyncs bool
	isPaused   bool
	budget     fetch.ReadBudget
}

var trafficGroups = []string{"billing", "shipping"}

func newTrafficFlow(t *testing.T, seed uint64) *trafficFlow {
	random := rand.New(rand.NewPCG(seed, 0))
	w := &trafficFlow{
		testFlow: &testFlow{
			t:       t,
			a:       newTestCluster(t, "a", "orders", syncsTopic, 1),
			b:       newTestCluster(t, "b", "a.orders", checkpointsTopic, 1),
			now:     time.Now(),
			mm2Sync: true,
		},
		trueStream:   trueStream{home: &trueLog{}, standby: &trueLog{}, targetOnly: map[int]bool{}},
		random:       random,
		recordBytes:  1024 << random.IntN(2),
		batchRecords: 16 << random.IntN(3),
		commits:      map[string]int64{},
		replicated:   10,
	}
	w.advance()
	w.restartFollow()
	return w
}

func (w *trafficFlow) note(format string, values ...any) { fmt.Fprintf(&w.log, format+"\n", values...) }

func (w *trafficFlow) newRecords(n int) (records []trueRecord) {
	for range n {
		w.lastID++
		records = append(records, trueRecord{id: w.lastID})
	}
	return records
}

func (w *trafficFlow) appendTo(c *testCluster, l *trueLog, records []trueRecord) {
	for batch := range slices.Chunk(records, w.batchRecords) {
		var produced []*kgo.Record
		for _, r := range batch {
			value := make([]byte, w.recordBytes)
			copy(value, fmt.Sprint(r.id))
			produced = append(produced, &kgo.Record{Topic: c.topic, Value: value, Timestamp: time.UnixMilli(1_700_000_000_000 + int64(r.id))})
		}
		c.produce(produced...)
	}
	l.records = append(l.records, records...)
}

// replicateTo emits an offset sync for the first record after a start, and then as the default offset.lag.max asks.
func (w *trafficFlow) replicateTo(end int64) {
	if end <= w.replicated {
		return
	}
	target := w.standby.end()
	w.appendTo(w.b, w.standby, w.home.records[w.replicated:end])
	for ; w.replicated < end; w.replicated, target = w.replicated+1, target+1 {
		if target < w.nextSync {
			continue
		}
		if w.nextSync = target + 101; !w.conditions.losesSyncs {
			w.sync(0, w.replicated, target)
		}
	}
}

// advance is the traffic between two rounds. The first group is near the log end, and the second some hundred records behind.
func (w *trafficFlow) advance() {
	w.appendTo(w.a, w.home, w.newRecords(260+w.random.IntN(100)))
	w.replicateTo(w.home.end() - w.conditions.lag)
	if w.conditions.isPaused {
		return
	}
	for i, group := range trafficGroups {
		w.commit(group, w.home.end()-int64(190*i)-w.random.Int64N(50))
	}
}

func (w *trafficFlow) commit(group string, offset int64) {
	w.commits[group] = offset
	w.a.commit(group, offset)
}

func (w *trafficFlow) drawEvent() {
	switch n := w.random.IntN(26); n {
	case 0, 1:
		w.restartMirrorMaker(1 + w.random.Int64N(30<<(4*n)))
	case 2:
		w.writeTargetOnly(1 + w.random.IntN(3))
	case 3:
		w.elect(w.a)
	case 4:
		w.elect(w.b)
	case 5, 6:
		w.restartFollow()
	case 7:
		w.rewind()
	case 8:
		w.conditions.losesSyncs = true
	case 9, 10:
		w.conditions.lag = w.random.Int64N(500)
	case 11, 12:
		w.conditions.isPaused = true
	case 13:
		w.conditions.budget.Bytes = 1 << (10 + w.random.IntN(10))
	case 14, 15, 16, 17, 18:
		w.conditions = trafficConditions{}
	}
}

func (w *trafficFlow) restartMirrorMaker(repeated int64) {
	w.replicated, w.nextSync = max(10, w.replicated-repeated), 0
	w.b.dial()
	w.note("MirrorMaker 2 restarts from %d, at %d on the target", w.replicated, w.standby.end())
}

func (w *trafficFlow) writeTargetOnly(n int) {
	w.note("another producer writes %d records at %d", n, w.standby.end())
	other, records := *w.b, w.newRecords(n)
	other.dial()
	w.appendTo(&other, w.standby, records)
	for _, r := range records {
		w.targetOnly[r.id] = true
	}
}

func (w *trafficFlow) elect(c *testCluster) {
	w.note("election in %s", c.topic)
	c.ShufflePartitionLeaders()
	c.dial()
}

func (w *trafficFlow) rewind() {
	w.conditions.isPaused = true
	w.commit("billing", max(10, w.commits["billing"]-1-w.random.Int64N(400)))
	w.note("billing is rewound to %d", w.commits["billing"])
}

func (w *trafficFlow) restartFollow() {
	w.note("follow starts")
	w.follower = w.follow(rewinding)
}
