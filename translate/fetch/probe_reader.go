package fetch

import (
	"context"
	"hash/maphash"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// probeReader is the account.ProbeReader of a pair's target partition. Concurrent probes share their requests.
type probeReader struct {
	ctx      context.Context
	client   *wire.Client
	fetcher  *fetcher // nil if no records may be read
	pair     *partitionPair
	failures *readFailures

	hasAppendTimes bool
}

func (l *locator) newProbeReader(ctx context.Context, p *partitionPair) *probeReader {
	return &probeReader{ctx: ctx, client: l.clusters[p.to.Cluster].Client, fetcher: l.fetchers[p.to.Cluster], pair: p, failures: &l.failures}
}

var probeSeed = maphash.MakeSeed()

func (r *probeReader) Page(from int64, maxBytes int) (_ proof.RecordRange, bytes int64, isRead bool) {
	if r.fetcher.budget.left() == 0 {
		r.failures.note(r.pair.to, planner.TargetRecords, search.ErrOverBudget)
		return proof.RecordRange{}, 0, false
	}
	p, err := r.fetcher.page(r.ctx, r.pair.to.TopicPartition, from, maxBytes, true)
	if err != nil {
		r.failures.note(r.pair.to, planner.TargetRecords, err)
		return proof.RecordRange{}, 0, false
	}
	records := make([]proof.Record, len(p.recs))
	for i, record := range p.recs {
		records[i] = toProbedRecord(record)
		r.hasAppendTimes = r.hasAppendTimes || record.HasFlags(search.LogAppendTime)
	}
	return proof.RecordRange{From: p.from, To: p.next, Records: records}, p.bytes - p.truncated, true
}

func (r *probeReader) OffsetAt(ms int64) (offset int64, isFound bool) {
	if r.pair.syncs.Topics.IsTargetTiered { // a lookup by time may queue for remote storage (KIP-1075)
		return 0, false
	}
	return r.lookUpOffsetAt(ms)
}

func (r *probeReader) lookUpOffsetAt(ms int64) (offset int64, isFound bool) {
	if ms < 0 {
		return 0, false
	}
	if r.fetcher != nil {
		r.fetcher.used.times.Add(1)
	}
	query := wire.ListOffsetsQuery{Topic: r.pair.to.Topic, Partition: r.pair.to.Partition, Timestamp: ms}
	listed := r.client.ListOffsetsBatched(r.ctx, query)[0]
	r.failures.note(r.pair.to, planner.OffsetsByTime, listed.Err)
	return listed.Offset, listed.Err == nil && listed.Offset >= 0
}

func toProbedRecord(r search.Record) proof.Record {
	record := proof.Record{Offset: r.Offset, Time: r.Time, Sequence: r.Sequence, Writer: r.Writer}
	content := [3]uint64{r.Key, r.Value}
	if !r.HasFlags(search.LogAppendTime) {
		content[2] = uint64(r.Time)
	}
	record.Fingerprint = maphash.Comparable(probeSeed, content)
	switch {
	case r.HasFlags(search.TransactionMarker):
		record.Kind = proof.TransactionMarker
	case r.HasFlags(search.Aborted):
		record.Kind = proof.Aborted
	}
	return record
}
