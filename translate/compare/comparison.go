package compare

import (
	"context"
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/compare/spill"
)

// comparison matches and classifies the records that were left over after reading source and target side by side. It covers all partitions
// of a topic, or one sampled block.
type comparison struct {
	*topic
	walks     []*partitionWalk
	byNumber  map[int32]*partitionWalk
	isSample  bool
	unpaired  unpairedSets
	toList    *sorter // classified records to list in the report
	newSorter func() *sorter

	isRepartitioned bool
}

type unpairedSets struct{ source, target *sorter }

func (c *comparison) walkOf(r *unpairedRecord) *partitionWalk { return c.byNumber[r.partition] }

func (c *comparison) takeUnpaired() unpairedSets {
	old := c.unpaired
	c.unpaired = unpairedSets{c.newSorter(), c.newSorter()}
	return old
}

// compareWalks reads each source partition side by side with its target partition, classifies the records that do not match, and adds the
// counts to the topic's result.
func (t *topic) compareWalks(ctx context.Context, walks []*partitionWalk, isSample bool) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var piles []*sorter
	defer func() {
		for _, p := range piles {
			p.Close()
		}
	}()
	c := &comparison{topic: t, walks: walks, byNumber: map[int32]*partitionWalk{}, isSample: isSample, newSorter: func() *sorter {
		piles = append(piles, spill.New(ctx, fail, t.space, rowFormat()))
		return piles[len(piles)-1]
	}}
	c.unpaired, c.toList = unpairedSets{c.newSorter(), c.newSorter()}, c.newSorter()
	for _, w := range walks {
		w.comparison, c.byNumber[w.partition.number] = c, w
	}
	c.eachWalk((*partitionWalk).unreadOffsets, func(w *partitionWalk) { w.walk(ctx) })
	unpaired := c.unpaired.source.Len() + c.unpaired.target.Len()
	listed := c.resolveUnpaired(ctx)
	if ctx.Err() != nil { // a canceled sort may drop unpaired records, so only the count of equal records is reliable
		listed = nil
		t.addInconclusiveReason(unfinishedMessage(context.Cause(ctx), unpaired))
		for _, w := range walks {
			w.counts, w.source.err, w.target.err = RecordCounts{Same: w.counts[Same]}, nil, nil
		}
	}
	t.addWalkResults(walks, listed)
}

func unfinishedMessage(cause error, unpaired int64) string {
	why := fmt.Sprintf("the comparison did not finish, with %d records unpaired so far: %v", unpaired, cause)
	if errors.Is(cause, spill.ErrTempSpaceFull) {
		why += "; increase --temp-space, compare fewer records with --since, or specify the fields that the replicator preserves with --match"
	}
	return why
}

func (c *comparison) resolveUnpaired(ctx context.Context) *rangeList {
	for _, w := range c.walks {
		w.stopAtOpenTransaction()
	}
	hasStrayCopies := c.unpaired.target.Len() > 0
	if hasStrayCopies {
		c.eachWalk((*partitionWalk).tailOffsets, func(w *partitionWalk) {
			w.readTail(ctx, c.unpaired.source.Add)
			w.readNewest(ctx, c.unpaired.source.Add)
		})
	}
	listed := c.joinAndClassify(ctx)
	if !hasStrayCopies { // the unread source records can match nothing on the target, so count them without storing them
		c.eachWalk((*partitionWalk).tailOffsets, func(w *partitionWalk) {
			var tail rangeList
			w.readTail(ctx, func(r unpairedRecord) { tail.add(w.count(w.classifySource(&r), &r), &r) })
			c.mu.Lock()
			defer c.mu.Unlock()
			listed.merge(&tail)
		})
	}
	return listed
}

func (c *comparison) joinAndClassify(ctx context.Context) *rangeList {
	const smallJoin = 256 // rows; such a join need not wait for a large one
	if rows := c.unpaired.source.Len() + c.unpaired.target.Len(); rows > smallJoin {
		defer c.limits.joins.acquire(rows)()
	}
	c.joinWithinPartitions()
	c.joinAcrossPartitions()
	c.findDuplicates(ctx)
	c.explainByCompaction(ctx)
	c.joinChanged()
	c.classifyUnpaired()
	return c.listRanges()
}

func (w *partitionWalk) stopAtOpenTransaction() {
	if w.source.LastStable < w.sourceEnd {
		w.addInconclusiveReason(fmt.Sprintf("partition %d: a transaction is open on the source, so offsets %d to %d were not compared; run again when it has ended, or with a longer --wait",
			w.partition.number, w.source.LastStable, w.sourceEnd-1))
		w.sourceEnd = w.source.LastStable
	}
}
