package compare

import (
	"context"
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/compare/spill"
)

// comparison matches and classifies the records that were left over after reading source and target side by side. It covers all partitions
// of a topic, or one sampled block.
type comparison struct {
	*topic
	matchers  []*partitionMatcher
	byNumber  map[int32]*partitionMatcher
	isSample  bool
	unpaired  unpairedSets
	toList    *sorter // classified records to list in the report
	newSorter func() *sorter

	isRepartitioned bool
}

type unpairedSets struct{ source, target *sorter }

func (c *comparison) matcherOf(r *unpairedRecord) *partitionMatcher { return c.byNumber[r.partition] }

func (c *comparison) takeUnpaired() unpairedSets {
	old := c.unpaired
	c.unpaired = unpairedSets{c.newSorter(), c.newSorter()}
	return old
}

// runMatchers reads each source partition side by side with its target partition, classifies the records that do not match, and adds the
// counts to the topic's result.
func (t *topic) runMatchers(ctx context.Context, matchers []*partitionMatcher, isSample bool) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var piles []*sorter
	defer func() {
		for _, p := range piles {
			p.Close()
		}
	}()
	c := &comparison{topic: t, matchers: matchers, byNumber: map[int32]*partitionMatcher{}, isSample: isSample, newSorter: func() *sorter {
		piles = append(piles, spill.New(ctx, fail, t.space, rowFormat()))
		return piles[len(piles)-1]
	}}
	c.unpaired, c.toList = unpairedSets{c.newSorter(), c.newSorter()}, c.newSorter()
	for _, w := range matchers {
		w.comparison, c.byNumber[w.partition.number] = c, w
		w.kept.total, w.source.onPage = &t.keptRecords, w.keepIfCompacted
		defer w.kept.release()
	}
	c.eachMatcher((*partitionMatcher).unreadOffsets, func(w *partitionMatcher) { w.matchInOrder(ctx) })
	unpaired := c.unpaired.source.Len() + c.unpaired.target.Len()
	listed := c.resolveUnpaired(ctx)
	if ctx.Err() != nil { // a canceled sort may drop unpaired records, so only the count of equal records is reliable
		listed = nil
		t.addInconclusiveReason(unfinishedMessage(context.Cause(ctx), unpaired))
		for _, w := range matchers {
			w.counts, w.source.err, w.target.err = RecordCounts{Same: w.counts[Same]}, nil, nil
		}
	}
	t.addMatcherResults(matchers, listed)
}

func unfinishedMessage(cause error, unpaired int64) string {
	why := fmt.Sprintf("the comparison did not finish, with %s records unpaired so far: %v", finding.FormatCount(unpaired), cause)
	if errors.Is(cause, spill.ErrTempSpaceFull) {
		why += "; increase --temp-space, compare fewer records with --since, or specify the fields that the replicator preserves with --match"
	}
	return why
}

// resolveUnpaired gives a status to every record that reading side by side did not pair. It returns the offset ranges
// to list in the report.
func (c *comparison) resolveUnpaired(ctx context.Context) *rangeList {
	for _, w := range c.matchers {
		w.stopAtOpenTransaction()
	}
	hasStrayCopies := c.unpaired.target.Len() > 0
	if hasStrayCopies {
		c.eachMatcher((*partitionMatcher).tailOffsets, func(w *partitionMatcher) {
			w.readRemainingSource(ctx, c.unpaired.source.Add)
			w.readNewlyProduced(ctx, c.unpaired.source.Add)
		})
	}
	listed := c.joinAndClassify(ctx)
	if !hasStrayCopies { // the unread source records can match nothing on the target, so count them without storing them
		c.eachMatcher((*partitionMatcher).tailOffsets, func(w *partitionMatcher) {
			var tail rangeList
			w.readRemainingSource(ctx, func(r unpairedRecord) { tail.add(w.count(w.classifySource(&r), &r), &r) })
			c.mu.Lock()
			defer c.mu.Unlock()
			listed.merge(&tail)
		})
	}
	return listed
}

func (c *comparison) joinAndClassify(ctx context.Context) *rangeList {
	// A join of up to this many records does not wait for the memory that larger joins hold.
	const smallJoin = 256
	if rows := c.unpaired.source.Len() + c.unpaired.target.Len(); rows > smallJoin {
		defer c.limits.joins.acquire(rows)()
	}
	c.joinWithinPartitions()
	c.joinAcrossPartitions()
	c.findDuplicates(ctx)
	c.explainByCompaction(ctx)
	c.joinModified()
	c.classifyUnpaired()
	return c.listRanges()
}

func (w *partitionMatcher) stopAtOpenTransaction() {
	if w.source.LastStable < w.sourceEnd {
		w.addInconclusiveReason(fmt.Sprintf("partition %d: a transaction is open on the source, so offsets %d to %d were not compared; run again when it has ended, or with a longer --wait",
			w.partition.number, w.source.LastStable, w.sourceEnd-1))
		w.sourceEnd = w.source.LastStable
	}
}
