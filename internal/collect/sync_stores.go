package collect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/serialqueue"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// partitionStores simulates MirrorMaker 2's OffsetSyncStore for one partition. The store keeps only 64 offset syncs,
// and releases differ in which ones they evict: greedy simulates 3.4.1-3.5.1, and twoPointer 3.5.2+.
type partitionStores struct {
	greedy, twoPointer syncstore.Slots
	// The stores of a checkpoint task that loaded only the newest sync at startup (KAFKA-15905). Empty if no sync predates its start.
	greedySince, twoPointerSince syncstore.Slots
}

func newPartitionStores() *partitionStores {
	greedy, twoPointer := syncstore.NewSlots(syncstore.GreedyEviction), syncstore.NewSlots(syncstore.TwoPointerEviction)
	return &partitionStores{greedy, twoPointer, greedy, twoPointer}
}

func (p *partitionStores) apply(syncs []syncstore.Sync, taskStart int64) {
	p.greedy.AddSyncs(syncs...)
	p.twoPointer.AddSyncs(syncs...)
	if taskStart == 0 {
		return
	}
	for i, s := range slices.Backward(syncs) {
		if s.Time <= taskStart { // of the syncs written before it started, the checkpoint task keeps only the newest
			p.greedySince.FillWith(s)
			p.twoPointerSince.FillWith(s)
			syncs = syncs[i+1:]
			break
		}
	}
	if !p.greedySince.Empty() {
		p.greedySince.AddSyncs(syncs...)
		p.twoPointerSince.AddSyncs(syncs...)
	}
}

// report copies the contents of the simulated OffsetSyncStores into out. Equal lists share their memory, since they are
// the largest part of a snapshot and are never modified.
func (p *partitionStores) report(out *snapshot.PartitionSyncs, taskStart int64) {
	out.GreedySlots, out.TwoPointerSlots = spansOf(&p.greedy, &p.twoPointer)
	switch {
	case !p.greedySince.Empty():
		out.GreedySlotsSinceStart, out.TwoPointerSlotsSinceStart = spansOf(&p.greedySince, &p.twoPointerSince)
	case taskStart != 0:
		out.GreedySlotsSinceStart, out.TwoPointerSlotsSinceStart = out.GreedySlots, out.TwoPointerSlots
	}
}

func spansOf(greedy, twoPointer *syncstore.Slots) (ofGreedy, ofTwoPointer []snapshot.SyncStoreSlotSpan) {
	if ofGreedy, ofTwoPointer = slotSpans(greedy), slotSpans(twoPointer); slices.Equal(ofGreedy, ofTwoPointer) {
		return ofGreedy, ofGreedy
	}
	return ofGreedy, ofTwoPointer
}

// storeQueue updates the partitionStores in a second goroutine, since that takes about as long as decoding the offset syncs.
type storeQueue struct {
	taskStart int64
	filling   []syncBatch
	applying  serialqueue.Queue[[]syncBatch]
	spare     [][]syncstore.Sync
}

// syncBatch buffers a partition's offset syncs so that they are applied together, for CPU cache locality.
type syncBatch struct {
	stores *partitionStores
	syncs  []syncstore.Sync
}

const (
	syncsPerBatch    = 32
	syncsPerHandOver = 1 << 14
)

func (q *storeQueue) add(w *syncBatch, s syncstore.Sync) {
	if w.syncs = append(w.syncs, s); len(w.syncs) == syncsPerBatch {
		q.enqueue(w)
	}
}

func (q *storeQueue) enqueue(w *syncBatch) {
	q.filling, w.syncs = append(q.filling, *w), nil
	if len(q.filling) == syncsPerHandOver/syncsPerBatch {
		q.handOver()
	}
	if last := len(q.spare) - 1; last >= 0 {
		w.syncs, q.spare = q.spare[last], q.spare[:last]
	}
}

// handOver passes the queued batches to the background goroutine, and reuses the buffers of those it has finished.
func (q *storeQueue) handOver() {
	taskStart := q.taskStart
	done := q.applying.Submit(q.filling, func(batch []syncBatch) {
		for _, w := range batch {
			w.stores.apply(w.syncs, taskStart)
		}
	})
	for _, w := range done {
		q.spare = append(q.spare, w.syncs[:0])
	}
	q.filling = done[:0]
}

// finish applies all queued offset syncs. It must be called before the stores are read.
func (q *storeQueue) finish() {
	q.handOver()
	q.applying.Wait()
}
