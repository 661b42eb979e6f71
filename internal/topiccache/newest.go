package topiccache

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// maxWindowGrowth lets a few windows cross the compacted part of a log, where a billion offsets hold a few records.
const maxWindowGrowth = 16

// FindNewest returns the offsets from which a topic has about limit records. The result is empty if that is the whole topic.
// Offsets do not tell how many records a compacted log has, so a long log is counted backwards, in growing windows.
func (c *Cache) FindNewest(ctx context.Context, t Topic, limit int64) (Offsets, error) {
	logs, err := t.ListOffsets(ctx)
	if err != nil {
		return nil, err
	}
	var depth, records int64 // depth is how many offsets at the end of each log have been counted
	span := logs.Span()
	if span <= limit {
		return nil, nil
	}
	for window := max(1, limit/int64(len(logs))); ; {
		depth += window
		from, before := logs.LastOffsets(depth), records
		if len(from) == 0 {
			return nil, nil
		}
		records = 0
		if _, err := c.Read(ctx, t, from, func(*kafka.Record) { records++ }); err != nil {
			return nil, err
		}
		if isAboutEnough := records >= limit-limit/10; isAboutEnough {
			return from, nil
		}
		// The next window would reach the limit if the log were as dense there as in this one.
		growth := min(maxWindowGrowth, float64(limit-records)/float64(max(1, records-before)))
		window = max(1, int64(min(growth*float64(window), float64(span-depth))))
	}
}
