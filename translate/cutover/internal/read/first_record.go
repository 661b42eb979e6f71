package read

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// FirstRecord holds the state of the search for the first record that a group will consume in a partition.
type FirstRecord struct {
	Offset  int64 // only markers and aborted records lie between the group's start and this offset
	isFound bool
	// IsSettled is set once MirrorMaker 2 can no longer raise the group's start.
	IsSettled bool
}

// maxUnreadablePages limits one search for a readable record among markers and aborted records.
const maxUnreadablePages = 16

// MayExist reports whether a consumer with read_committed may get a record between f.offset and end. It fetches from
// f.offset, and advances that past transaction markers and aborted records. If a fetch fails or the page limit is
// reached, it returns true.
func (f *FirstRecord) MayExist(ctx context.Context, c *Cluster, tp kafka.TopicPartition, end int64) bool {
	for pages := 0; !f.isFound && f.Offset < end; pages++ {
		q := wire.PageQuery{Topic: tp.Topic, Partition: tp.Partition, From: f.Offset, ReadCommitted: true}
		page := c.client.FetchPage(ctx, q, func(record *wire.PageRecord) error {
			if !f.isFound && !record.Control && !record.Aborted {
				f.Offset, f.isFound = record.Offset, true
			}
			return nil
		})
		if f.isFound || page.Err != nil || pages == maxUnreadablePages {
			return true
		}
		isAtOpenTransaction := page.NextOffset <= f.Offset
		if isAtOpenTransaction {
			break
		}
		f.Offset = page.NextOffset
	}
	return f.isFound
}
