package follow

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

type waitingTraits struct {
	isTwoWay, isCompacted, lacksTopicIDs, allowsRewind, requiresProof, hasOperator, losesState bool
}

// waitingPair has one group, whose home is a.
type waitingPair struct {
	*testPair
	waitingTraits
	random    *rand.Rand
	streams   []*replicatedStream
	clusterOf map[*trueLog]*testCluster
	lastID    int

	hasTargetOnly bool
	isDisturbed   bool // something has happened for which follow may refuse the group
}

type replicatedStream struct {
	trueStream
	origin, remote *trueLog
	syncsTopic     string
}

func newWaitingPair(t *testing.T, random *rand.Rand) *waitingPair {
	w := &waitingPair{random: random, clusterOf: map[*trueLog]*testCluster{}}
	w.testPair = &testPair{t: t, now: time.Now().Truncate(time.Hour), saved: map[string]*statefile.State{}}
	w.isTwoWay, w.isCompacted, w.lacksTopicIDs = w.oneIn(2), w.oneIn(2), w.oneIn(4)
	w.allowsRewind, w.requiresProof, w.hasOperator = w.oneIn(2), w.oneIn(3), !w.oneIn(3)
	w.losesState = w.oneIn(3)
	w.note("%+v", w.waitingTraits)
	var version []kfake.Opt
	if w.lacksTopicIDs {
		version = append(version, kfake.MaxVersions(kversion.V2_7_0()))
	}
	const syncsTopicOnB = "mm2-offset-syncs.a.internal"
	w.a = newTestCluster(t, "a", "b.checkpoints.internal", syncsTopic, 1, version...)
	w.b = newTestCluster(t, "b", checkpointsTopic, syncsTopicOnB, 1)
	origin, remote := w.newLog(w.a, "orders"), w.newLog(w.b, "a.orders")
	w.streams = []*replicatedStream{{trueStream{home: origin, standby: remote}, origin, remote, syncsTopic}}
	if w.isTwoWay {
		origin, remote = w.newLog(w.b, "orders"), w.newLog(w.a, "b.orders")
		w.streams = append(w.streams, &replicatedStream{trueStream{home: remote, standby: origin}, origin, remote, syncsTopicOnB})
	}
	w.produce()
	w.consume()
	key, value, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: "a.orders"})
	must(t, err)
	w.b.produce(&kgo.Record{Topic: checkpointsTopic, Key: key, Value: value, Timestamp: w.now})
	w.startFollow()
	return w
}

func (w *waitingPair) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *waitingPair) offsetFrom(low int64, l *trueLog) int64 {
	low = max(low, l.start)
	return low + w.random.Int64N(l.end()-low+1)
}

func (w *waitingPair) newLog(c *testCluster, topic string) *trueLog {
	settings := map[string]string{"retention.ms": "-1"}
	if w.isCompacted {
		settings["cleanup.policy"] = "compact,delete"
	}
	must(w.t, c.CreateTopic(topic, 1, settings))
	l := &trueLog{topic: topic}
	w.clusterOf[l] = c
	return l
}

func (w *waitingPair) anyStream() *replicatedStream { return w.streams[w.random.IntN(len(w.streams))] }

func (w *waitingPair) anyLog() *trueLog {
	s := w.anyStream()
	return []*trueLog{s.home, s.home, s.standby}[w.random.IntN(3)]
}

func (w *waitingPair) drawEvent() {
	events := []func(){w.produce, w.produce, w.consume, w.consume, w.applyRetention, w.compact, w.restartFollow}
	if w.oneIn(10) {
		events = []func(){w.writeTargetOnly, w.restartMirrorMaker}
	} else if w.hasOperator && w.oneIn(5) {
		events, w.isDisturbed = []func(){w.drill, w.rewind, w.deleteGroup, w.expireOffset}, true
	}
	events[w.random.IntN(len(events))]()
}

func (w *waitingPair) newRecords(n int) (records []trueRecord) {
	for range n {
		w.lastID++
		records = append(records, trueRecord{id: w.lastID, key: w.random.IntN(60)})
	}
	return records
}

func (w *waitingPair) appendTo(l *trueLog, records []trueRecord) {
	var batch []*kgo.Record
	for _, r := range records {
		at := time.UnixMilli(1_700_000_000_000 + int64(r.id))
		batch = append(batch, &kgo.Record{Topic: l.topic, Key: fmt.Append(nil, r.key), Value: fmt.Append(nil, r.id), Timestamp: at})
	}
	w.clusterOf[l].produce(batch...)
	l.lastBatch = l.end()
	l.records = append(l.records, records...)
}

func (w *waitingPair) replicate(s *replicatedStream, from int64) {
	w.note("replicate %d-%d to %s at %d", from, s.origin.end()-1, s.remote.topic, s.remote.end())
	key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: s.origin.topic, Upstream: from, Downstream: s.remote.end()})
	must(w.t, err)
	w.appendTo(s.remote, s.origin.remainingFrom(from))
	w.clusterOf[s.origin].produce(&kgo.Record{Topic: s.syncsTopic, Key: key, Value: value})
}

func (w *waitingPair) produce() {
	for _, s := range w.streams {
		w.appendTo(s.origin, w.newRecords(10+w.random.IntN(90)))
		w.replicate(s, s.origin.lastBatch)
	}
}

func (w *waitingPair) restartMirrorMaker() {
	s := w.anyStream()
	if from := w.offsetFrom(0, s.origin); from < s.origin.end() && !s.origin.records[from].isRemoved {
		w.replicate(s, from)
	}
}

// writeTargetOnly lets follow see the group pass another producer's records, while the source has their neighbours.
// It happens once, since follow does not look beyond a hold.
func (w *waitingPair) writeTargetOnly() {
	if w.hasTargetOnly {
		return
	}
	w.hasTargetOnly, w.isDisturbed = true, true
	w.produce()
	s, records := w.streams[0], w.newRecords(1+w.random.IntN(9))
	w.note("%d target-only records at %d", len(records), s.standby.end())
	w.appendTo(s.standby, records)
	s.targetOnly = idsOf(records)
	w.produce()
	w.a.run(map[string]int64{s.home.topic: s.home.end()})()
	w.judgeRound()
}

func (w *waitingPair) applyRetention() {
	l := w.anyLog()
	c := w.clusterOf[l]
	l.deleteBelow(w.offsetFrom(c.PartitionInfo(l.topic, 0).LogStartOffset, l)) // the embedded broker's compaction moves it
	w.isDisturbed = w.isDisturbed || l.start >= c.offsetsByTopic()[l.topic]
	w.note("%s starts at %d (at home: %t)", l.topic, l.start, c == w.a)
	must(w.t, c.DeleteRecords(l.topic, 0, l.start))
}

func (w *waitingPair) compact() {
	if !w.isCompacted {
		return
	}
	c := w.clusterOf[w.anyLog()]
	w.note("compact (at home: %t)", c == w.a)
	c.Compact()
	for l, own := range w.clusterOf {
		if own == c {
			l.compact()
		}
	}
}

func (w *waitingPair) startFollow() {
	w.follow(fmt.Sprint("b->a.enabled=", w.isTwoWay), func(c *Config) {
		if w.saved[c.Selection.Flow] != nil {
			w.withSavedState(c)
		}
		o := &c.Selection.Options
		o.AllowRewind, o.RequireProof, o.Accept = w.allowsRewind, w.requiresProof, []string{"origins-deleted"}
	})
}

// restartFollow may lose the state file, unless only that can remember a hold.
func (w *waitingPair) restartFollow() {
	if w.losesState && !w.hasTargetOnly {
		clear(w.saved)
	}
	w.note("restart follow with %d saved flows", len(w.saved))
	w.startFollow()
}

func (w *waitingPair) consume() {
	offsets := w.a.offsetsByTopic()
	for _, s := range w.streams {
		offsets[s.home.topic] = w.offsetFrom(max(1, offsets[s.home.topic]), s.home)
	}
	w.note("consume to %v", offsets)
	w.a.run(offsets)()
}

func (w *waitingPair) drill() {
	offsets := w.b.offsetsByTopic()
	if len(offsets)+len(w.a.offsetsByTopic()) == 0 { // this would be a new group, whose home is b
		return
	}
	for _, s := range w.streams {
		offsets[s.standby.topic] = w.offsetFrom(max(1, offsets[s.standby.topic]), s.standby)
	}
	w.note("drill to %v", offsets)
	w.b.run(offsets)()
}

func (w *waitingPair) rewind() {
	// If a tool recreates a deleted group, only the state file shows that this cluster is not its standby.
	if w.losesState && len(w.a.offsetsByTopic()) == 0 {
		return
	}
	topic := w.anyStream().home.topic
	offset := w.random.Int64N(w.a.offsetsByTopic()[topic] + 1)
	w.note("rewind %s to %d", topic, offset)
	w.a.reset(map[string]int64{topic: offset})
}

func (w *waitingPair) deleteGroup() {
	if c := w.clusterOf[w.anyLog()]; len(c.offsetsByTopic()) > 0 {
		w.note("delete the group (at home: %t)", c == w.a)
		c.deleteGroup()
	}
}

func (w *waitingPair) expireOffset() {
	l := w.anyLog()
	if c := w.clusterOf[l]; len(c.offsetsByTopic()) > 0 {
		w.note("the offset in %s expires (at home: %t)", l.topic, c == w.a)
		_, err := c.admin.DeleteOffsets(w.t.Context(), "billing", kadm.TopicsSet{l.topic: {0: {}}})
		must(w.t, err)
	}
}
