package fetch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// ReadUsage counts what was read from one cluster's user topics.
type ReadUsage struct {
	Fetches          int64 // counted per partition; one Fetch request may cover several
	Bytes            int64 // compressed, as received
	Records          int64
	TimestampLookups int64
}

type usageCounters struct{ fetches, bytes, records, times atomic.Int64 }

func (u *usageCounters) sum() ReadUsage {
	return ReadUsage{Fetches: u.fetches.Load(), Bytes: u.bytes.Load(), Records: u.records.Load(), TimestampLookups: u.times.Load()}
}

type fetcher struct {
	client *wire.Client
	used   *usageCounters
	budget *budgetTracker
	access *readAccess // may be nil
}

func (f *fetcher) page(ctx context.Context, tp kafka.TopicPartition, from int64, size int, committed bool) (*page, error) {
	q := wire.PageQuery{Topic: tp.Topic, Partition: tp.Partition, From: from, MaxBytes: int32(size), ReadCommitted: committed}
	p, err := f.fetch(ctx, q)
	if committed && (err == nil && p.next <= from || errors.Is(err, wire.ErrEmptyFetch)) {
		// If compaction left no batch before the last stable offset, a read_committed fetch is empty. Retry with read_uncommitted.
		q.ReadCommitted = false
		p, err = f.fetch(ctx, q)
	}
	if err != nil {
		return nil, err
	}
	if p.next <= from {
		return nil, fmt.Errorf("the log of %v ends at offset %d, below the log end offset read a moment earlier: it was truncated", tp, from)
	}
	return p, nil
}

// recordBuffers collect a page's records while their number is unknown, so that each page is allocated once and has no spare capacity.
var recordBuffers = sync.Pool{New: func() any { return new([]search.Record) }}

func (f *fetcher) fetch(ctx context.Context, q wire.PageQuery) (p *page, _ error) {
	err := f.access.try(q.Topic, func() (err error) {
		p, err = f.fetchPage(ctx, q)
		return err
	})
	return p, err
}

func (f *fetcher) fetchPage(ctx context.Context, q wire.PageQuery) (*page, error) {
	p := &page{from: q.From, size: int(q.MaxBytes)}
	var buffer *[]search.Record
	r := f.client.FetchPage(ctx, q, func(r *wire.PageRecord) error {
		if buffer == nil {
			buffer = recordBuffers.Get().(*[]search.Record)
		}
		*buffer = append(*buffer, toMatchRecord(r))
		p.hasTransactions = p.hasTransactions || r.Transactional || r.Control
		return nil
	})
	if buffer != nil {
		p.recs, *buffer = slices.Clone(*buffer), (*buffer)[:0]
		recordBuffers.Put(buffer)
		p.from = min(p.from, p.recs[0].Offset)
	}
	p.next, p.bytes = r.NextOffset, r.Bytes
	p.hasOpenTransactions = p.hasTransactions && !q.ReadCommitted
	p.truncated, p.batch = r.Bytes-r.WholeBytes, int(min(r.BatchBytes, maxPageBytes))
	f.used.fetches.Add(1)
	f.used.bytes.Add(r.Bytes)
	f.used.records.Add(int64(len(p.recs)))
	f.budget.spent.Add(r.Bytes)
	f.budget.searches.notePage(r.Bytes)
	return p, r.Err
}

func toMatchRecord(r *wire.PageRecord) search.Record {
	var flags search.RecordFlags
	if r.LogAppendTime {
		flags |= search.LogAppendTime
	}
	if r.Control {
		flags |= search.TransactionMarker
	}
	if r.Aborted {
		flags |= search.Aborted
	}
	record := fingerprint(&r.Record, flags)
	record.Writer, record.Sequence = proof.WriterOf(r.ProducerID, r.Transactional), uint16(r.Sequence)
	return record
}
