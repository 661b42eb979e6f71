package cutover

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// An application can join its group and then fail at its first record. So a group for which records wait has resumed only
// when its consumers commit past the offsets at which they started.

type groupPartition struct {
	group string
	kafka.TopicPartition
}

func partitionOf(group string, x apply.PartitionVerification) groupPartition {
	return groupPartition{group, kafka.TopicPartition{Topic: x.Topic, Partition: x.Partition}}
}

// progressWatch is what one process has seen of the groups that have yet to make progress.
type progressWatch struct {
	raisedTo   map[groupPartition]int64 // by MirrorMaker 2, which is no progress
	emptyUpTo  map[groupPartition]int64 // only markers and aborted records lie between the start and this offset
	hasRecords map[string]bool
	hasLeft    map[string]bool
}

func newProgressWatch() *progressWatch {
	return &progressWatch{
		raisedTo:   map[groupPartition]int64{},
		emptyUpTo:  map[groupPartition]int64{},
		hasRecords: map[string]bool{},
		hasLeft:    map[string]bool{},
	}
}

func (w *progressWatch) start(group string, x apply.PartitionVerification) int64 {
	return max(x.Planned.Offset, w.raisedTo[partitionOf(group, x)])
}

// observe reports whether the group's consumers have committed past one of its offsets.
func (w *progressWatch) observe(g apply.GroupVerification) (hasAdvanced bool) {
	for _, x := range g.Partitions {
		switch {
		case x.Planned == nil || x.Found == nil:
		case x.Verdict == apply.VerdictOverwrittenByMM2:
			w.raisedTo[partitionOf(g.Group, x)] = x.Found.Offset
		case isTakenOver(x) && x.Found.Offset > w.start(g.Group, x):
			hasAdvanced = true
		}
	}
	return hasAdvanced
}

func isTakenOver(x apply.PartitionVerification) bool {
	return x.Verdict == apply.VerdictTakenOverByConsumers
}

// recordProgress decides which of the groups that have been seen on the target have resumed.
func (r *runner) recordProgress(ctx context.Context, v *apply.Verification, w *progressWatch) error {
	var standing []apply.GroupVerification
	for _, seen := range v.Groups {
		i, found := r.move.findGroup(seen.Group)
		if !found {
			continue
		}
		g, hasAdvanced := &r.move.Groups[i], w.observe(seen)
		if !g.HasRun() || !r.lacksProgress(g) {
			continue
		}
		if w.hasLeft[g.ID] && (hasAdvanced || len(seen.Members) > 0) { // it was down until now
			g.Joined, w.hasLeft[g.ID] = r.Now().UTC(), false
		}
		if hasAdvanced {
			r.markResumed(g)
		} else {
			standing = append(standing, seen)
		}
	}
	if err := w.findWaitingRecords(ctx, r.to, standing); err != nil {
		return err
	}
	var left []string
	for _, seen := range standing {
		i, _ := r.move.findGroup(seen.Group)
		g := &r.move.Groups[i]
		// A consumer that uses assign() is no member, but may commit the offset at which it stands.
		mayRun := len(seen.Members) > 0 || slices.ContainsFunc(seen.Partitions, isTakenOver)
		g.Resumed, g.HadNoRecords = time.Time{}, mayRun && !w.hasRecords[g.ID]
		switch {
		case g.HadNoRecords:
			g.Resumed = g.Joined
		case len(seen.Members) == 0:
			left, w.hasLeft[g.ID] = append(left, g.ID), true
		}
	}
	r.recordIncident(LeftWithoutProgress, left, "")
	return nil
}

// findWaitingRecords notes the groups that have a record to consume.
func (w *progressWatch) findWaitingRecords(ctx context.Context, target *cluster, groups []apply.GroupVerification) error {
	var topics []string
	for _, g := range groups {
		for _, x := range g.Partitions {
			if x.Found != nil && !w.hasRecords[g.Group] {
				topics = append(topics, x.Topic)
			}
		}
	}
	if len(topics) == 0 {
		return nil
	}
	ends, _, err := target.logEnds(ctx, sortedSet(topics))
	for _, g := range groups {
		for _, x := range g.Partitions {
			if x.Planned == nil || w.hasRecords[g.Group] || int(x.Partition) >= len(ends[x.Topic]) {
				continue
			}
			p := partitionOf(g.Group, x)
			from := max(w.start(g.Group, x), w.emptyUpTo[p])
			w.emptyUpTo[p], w.hasRecords[g.Group] = target.findReadable(ctx, p.TopicPartition, from, ends[x.Topic][x.Partition])
		}
	}
	return err
}

// maxUnreadablePages limits the search for a readable record among markers and aborted records.
const maxUnreadablePages = 16

// findReadable reports whether a consumer with read_committed may get a record between two offsets. That holds for a range
// that cannot be read, too. Otherwise it returns how far it has looked.
func (c *cluster) findReadable(ctx context.Context, tp kafka.TopicPartition, from, end int64) (next int64, mayHaveOne bool) {
	for pages := 0; from < end; pages++ {
		q := wire.PageQuery{Topic: tp.Topic, Partition: tp.Partition, From: from, ReadCommitted: true}
		page := c.client.FetchPage(ctx, q, func(record *wire.PageRecord) error {
			mayHaveOne = mayHaveOne || !record.Control && !record.Aborted
			return nil
		})
		if mayHaveOne || page.Err != nil || pages == maxUnreadablePages {
			return from, true
		}
		if isAtOpenTransaction := page.NextOffset <= from; isAtOpenTransaction {
			break
		}
		from = page.NextOffset
	}
	return from, false
}
