package compare

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// This file compares the newest records of a partition for a diagnosis. It starts at an offset sync, so unlike Run it
// needs no search, and it can pair records of which every single one was changed.

// Anchor is a source record and its replica, as an offset sync names them.
type Anchor struct {
	Source, Target             kafka.TopicPartition
	SourceOffset, TargetOffset int64
	AreBothCompacted           bool // by the cleanup.policy of the two topics
}

// Limits of what CompareFrom reads on each cluster.
const (
	anchoredRecords   = 4096
	anchoredPageBytes = 1 << 20
	anchoredPages     = 4
)

// CompareFrom compares the records from the anchor on, up to the given log end offsets.
func CompareFrom(ctx context.Context, source, target Cluster, a Anchor, sourceEnd, targetEnd int64) snapshot.ContentSample {
	sample := snapshot.ContentSample{Topic: a.Source.Topic, Partition: a.Source.Partition}
	replicas, err := readUpTo(ctx, target, a.Target, a.TargetOffset, targetEnd)
	var originals []search.Record
	if err == nil {
		originals, err = readUpTo(ctx, source, a.Source, a.SourceOffset, sourceEnd)
	}
	if err != nil {
		sample.Unread = err.Error()
		return sample
	}
	newAnchoredPairing(a, originals, replicas).summarize(&sample)
	if sample.Compared.Count == 0 {
		sample.Unread = "no record after the offset sync could be paired with its replica"
	}
	return sample
}

func readUpTo(ctx context.Context, c Cluster, p kafka.TopicPartition, from, end int64) ([]search.Record, error) {
	records := make([]search.Record, 0, max(0, min(end-from, anchoredRecords)))
	for page := 0; page < anchoredPages && from < end && len(records) < cap(records); page++ {
		var err error
		if records, from, _, err = c.Page(ctx, p, from, anchoredPageBytes, true, records); err != nil {
			return nil, err
		}
	}
	return records, nil
}

// anchoredPairing pairs source records with their replicas. Both lists start at the same record.
type anchoredPairing struct {
	originals []search.Record // without transaction markers
	replicas  []search.Record // what a read_committed consumer gets
	// replicaOf has an index into replicas for each original, or -1.
	replicaOf []int
	isPaired  []bool // for each replica
	// isCompacted is set if offsets of the target hold nothing. An absent replica may then have been removed.
	isCompacted bool
	// emptyAtStart counts the target offsets from the anchor on that hold nothing. Each explains one absent replica.
	emptyAtStart int64
	// newestReplicated has the highest replicated source offset of each key, if both topics are compacted.
	newestReplicated map[uint64]int64
}

func newAnchoredPairing(a Anchor, source, target []search.Record) *anchoredPairing {
	p := &anchoredPairing{newestReplicated: map[uint64]int64{}}
	for _, r := range source {
		if !r.HasFlags(search.TransactionMarker) {
			p.originals, p.replicaOf = append(p.originals, r), append(p.replicaOf, -1)
		}
	}
	for i, r := range target {
		p.isCompacted = p.isCompacted || i > 0 && r.Offset != target[i-1].Offset+1
		if r.Flags&(search.TransactionMarker|search.Aborted) == 0 {
			p.replicas, p.isPaired = append(p.replicas, r), append(p.isPaired, false)
		}
	}
	p.pairEqualRecords()
	p.pairChangedRecords()
	if len(target) > 0 {
		p.emptyAtStart = target[0].Offset - a.TargetOffset
	}
	for i, r := range p.originals {
		if a.AreBothCompacted && p.replicaOf[i] >= 0 && r.Flags&(search.NullKey|search.Aborted) == 0 {
			p.newestReplicated[r.Key] = r.Offset
		}
	}
	return p
}

// pairEqualRecords serves committed records first: a producer may have sent an aborted record again unchanged.
func (p *anchoredPairing) pairEqualRecords() {
	unpaired := map[uint64][]int{}
	for j := range p.replicas {
		id := fingerprintOf(&p.replicas[j], AllFields)
		unpaired[id] = append(unpaired[id], j)
	}
	for _, isAborted := range []bool{false, true} {
		for i := range p.originals {
			id := fingerprintOf(&p.originals[i], AllFields)
			if equal := unpaired[id]; len(equal) > 0 && p.originals[i].HasFlags(search.Aborted) == isAborted {
				p.replicaOf[i], p.isPaired[equal[0]], unpaired[id] = equal[0], true, equal[1:]
			}
		}
	}
}

// pairChangedRecords pairs a record that has no equal with the target record in its place, if that has the same
// timestamp, or the same key and value.
func (p *anchoredPairing) pairChangedRecords() {
	next, last := 0, -1
	for i := range p.originals {
		if p.replicaOf[i] >= 0 {
			next, last = p.replicaOf[i]+1, -1
			continue
		}
		if next == len(p.replicas) || p.isPaired[next] || p.originals[i].HasFlags(search.Aborted) {
			continue
		}
		changed := differingFields(&p.originals[i], &p.replicas[next])
		if changed&search.FieldTimestamp == 0 || changed&(search.FieldKey|search.FieldValue) == 0 {
			p.replicaOf[i], p.isPaired[next] = next, true
			next, last = next+1, i
		}
	}
	// Nothing after the last pair shows that its record was replicated: the target's may be another producer's.
	if last > 0 {
		p.isPaired[p.replicaOf[last]], p.replicaOf[last] = false, -1
	}
}

func (p *anchoredPairing) summarize(s *snapshot.ContentSample) {
	end := len(p.originals)
	for end > 0 && p.replicaOf[end-1] < 0 { // these may be waiting for replication
		end--
	}
	var changed search.RecordFields
	replicated := map[uint64]int64{} // source offsets by fingerprint
	emptyOffsets := p.emptyAtStart
	for i := range p.originals[:end] {
		r := &p.originals[i]
		s.Compared.Add(r.Offset)
		isSuperseded := p.newestReplicated[r.Key] > r.Offset
		mayBeInEmptyStart := len(replicated) == 0 && emptyOffsets > 0
		switch isAborted := r.HasFlags(search.Aborted); {
		case p.replicaOf[i] < 0 && !isAborted && mayBeInEmptyStart:
			emptyOffsets--
		case p.replicaOf[i] < 0 && !isAborted && !p.isCompacted && !isSuperseded:
			s.Missing.Add(r.Offset)
		case p.replicaOf[i] < 0:
		case isAborted:
			s.Aborted.Add(r.Offset)
		default:
			replica := &p.replicas[p.replicaOf[i]]
			replicated[fingerprintOf(replica, AllFields)] = r.Offset
			if fields := differingFields(r, replica); fields != 0 {
				changed |= fields
				s.Changed.Add(r.Offset)
			}
		}
	}
	s.ChangedFields = snapshot.ChangedFields{
		Key:       changed&search.FieldKey != 0,
		Value:     changed&search.FieldValue != 0,
		Headers:   changed&search.FieldHeaders != 0,
		Timestamp: changed&search.FieldTimestamp != 0,
	}
	s.Duplicated = p.furtherCopies(replicated, end)
}

// furtherCopies counts the unpaired target records that equal a paired one. It stops at the replica of the last paired
// source record, because the records after it may be replicas of source records that were not read.
func (p *anchoredPairing) furtherCopies(replicated map[uint64]int64, end int) (copies snapshot.SampledRecords) {
	if end == 0 {
		return copies
	}
	for j := range p.replicas[:p.replicaOf[end-1]] {
		if offset, isKnown := replicated[fingerprintOf(&p.replicas[j], AllFields)]; isKnown && !p.isPaired[j] {
			copies.Add(offset)
		}
	}
	return copies
}
