package search

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// ReplicationTraits describes what a replicator preserves of a topic. The zero value means that no records were sampled, or that they differ.
type ReplicationTraits struct {
	// PreservedFields are the record fields that are equal in a source record and its copy.
	PreservedFields RecordFields
	// PreservesOffsets is set if every matching sampled record has the same partition and offset on both clusters, and
	// the same key, value and timestamp.
	PreservesOffsets bool
	IsRepartitioned  bool // records change their partition
	// HasEarlierTimestamps is set if target records have earlier timestamps than the source records they match. They may then be replicas
	// of older records with the same content.
	HasEarlierTimestamps bool
}

// TopicMatch is the result of comparing samples of a source topic and a possible target topic.
type TopicMatch struct {
	ReplicationTraits
	SourceRecords, TargetRecords int // sample sizes
	MatchingRecords              int // target records that equal a source record
	DistinctMatches              int // MatchingRecords, with identical records counted once
	// MatchingFields suggests a value for --match: the fields that do match, if the required ones do not.
	MatchingFields RecordFields
	// Signs of swapped clusters: target records predate their source records, or the target continues past the source's last record.
	IsTargetOlder, IsTargetAhead bool
	// LacksMostSourceRecords is set if the target lacks most source records, as a dead-letter topic does.
	LacksMostSourceRecords bool
}

// IsReplica reports whether enough sampled records match to take the target topic for a copy of the source topic.
func (l TopicMatch) IsReplica() bool { return l.PreservedFields != 0 }

// HasEnoughDistinctMatches reports whether more distinct records match than two unrelated topics with similar payloads would share.
func (l TopicMatch) HasEnoughDistinctMatches() bool {
	return l.IsReplica() && l.DistinctMatches >= minAgreeing
}

// sampleWidths are the sizes of the samples, in offsets. They are tried in turn until source and target records match.
var sampleWidths = [...]int64{64, 1024, 1 << 14, 1 << 17}

const (
	// minAgreeing is how many distinct records must match between two topics to rule out coincidence.
	minAgreeing = 8
	// repeatWidth is how many offsets around a record are searched for a duplicate of it.
	repeatWidth = 1 << 14
	// maxSampled limits the size of a topic's sample, measured as offsets per partition times partitions.
	maxSampled = 1 << 17
	// clockSlack is how far, in ms, a replicator's clock may be behind a producer's.
	clockSlack = 1000
)

// CompareTopics samples two topics, given as one reader per partition, to test whether dst was replicated from src. declared are the fields to
// compare (--match). If it is 0, key and value must match, and timestamp and headers are used if they are preserved.
func CompareTopics(src, dst []PartitionReader, declared RecordFields) (l TopicMatch, err error) {
	var sources, targets *sample
	for n, width := range sampleWidths {
		if n > 0 && width*int64(max(len(src), len(dst))) > 4*maxSampled {
			break
		}
		sources, targets, err = takeSamples(src, dst, width, n > 0)
		if err != nil {
			return l, err
		}
		l = compareSamples(sources, targets, declared)
		isWhole := !slices.ContainsFunc(slices.Concat(src, dst), func(s PartitionReader) bool { return s.Bounds().End-s.Bounds().Start > width })
		isClear := l.HasEnoughDistinctMatches() && 2*l.MatchingRecords > l.TargetRecords && !l.HasEarlierTimestamps
		if isWhole || isClear || n > 0 && (l.IsReplica() || l.MatchingFields != 0) {
			break
		}
	}
	if l.IsReplica() && !l.LacksMostSourceRecords {
		if l.LacksMostSourceRecords, err = isSmallExcerpt(src, dst, replicatedUpTo(sources, targets, l.PreservedFields)); err != nil {
			return l, err
		}
	}
	if l.IsReplica() && !l.IsRepartitioned && !l.PreservesOffsets && len(src)+len(dst) > 2 {
		l.IsRepartitioned, err = areOldestMisplaced(src, dst, l.PreservedFields)
	}
	return l, err
}

// areOldestMisplaced reports whether the oldest records are in different partitions on the two clusters. A replicator that partitions by
// key moves only records produced before partitions were added, so the newest ones may not show it.
func areOldestMisplaced(src, dst []PartitionReader, mask RecordFields) (bool, error) {
	sampleFrom := func(ms int64) (both [2]sample, err error) {
		for n, topic := range [][]PartitionReader{src, dst} {
			both[n], err = sampleTopic(topic, loadTarget, sampleWidths[0], func(_ int, side PartitionReader) ([]int64, error) {
				from, err := offsetAt(side, ms)
				return []int64{from + sampleWidths[0]}, err
			})
			if err != nil {
				break
			}
		}
		return both, err
	}
	both, err := sampleFrom(-1)
	sources, targets := &both[0], &both[1]
	if err != nil || len(sources.records) == 0 || len(targets.records) == 0 {
		return false, err
	}
	if here, there := earliest(sources.records), earliest(targets.records); mask&FieldTimestamp != 0 && here != there {
		both, err = sampleFrom(max(here, there)) // retention differs, so start where both clusters still have records
	}
	known, moved := mask.equalRecords(sources.records), 0
	for id, c := range mask.equalRecords(targets.records) {
		if o := known[id]; o.n == 1 && c.n == 1 && sources.parts[o.last] != targets.parts[c.last] {
			moved++
		}
	}
	return moved >= minAgreeing, err
}

// takeSamples reads the last records of every partition. If thoroughly is set, it also reads the first records and, since the replicator
// may lag, the source records near the timestamp and offset of the target's last record.
func takeSamples(src, dst []PartitionReader, width int64, thoroughly bool) (sources, targets *sample, err error) {
	ends := func(_ int, side PartitionReader) ([]int64, error) {
		if b := side.Bounds(); thoroughly {
			return []int64{b.Start, b.LastStable}, nil
		}
		return []int64{side.Bounds().LastStable}, nil
	}
	onTarget, err := sampleTopic(dst, loadTarget, min(width, repeatWidth), ends)
	if err != nil {
		return nil, nil, err
	}
	onSource, err := sampleTopic(src, loadSource, width, func(p int, side PartitionReader) ([]int64, error) {
		centres, _ := ends(p, side)
		last, hasLast := onTarget.lastUpTo(p % max(1, len(dst)))
		if !hasLast || !thoroughly {
			return centres, nil
		}
		byTime, err := offsetAt(side, last.Time)
		return append(centres, byTime, last.Offset), err
	})
	return &onSource, &onTarget, err
}

// compareSamples judges whether the sampled target records are copies of the sampled source records. declared are the
// fields to compare (--match). If it is 0, key and value are compared, plus any other field that turns out to be
// preserved. If the topics do not match, it looks for other fields that do, to suggest them in MatchingFields.
func compareSamples(sources, targets *sample, declared RecordFields) TopicMatch {
	mask := declared
	if mask == 0 {
		mask = addKeptFields(sources, targets, FieldKey|FieldValue)
	}
	l := compareSamplesBy(sources, targets, mask)
	if l.IsReplica() {
		l.HasEarlierTimestamps, l.LacksMostSourceRecords = l.HasEarlierTimestamps && declared == 0, isSparse(sources, targets, mask)
		return l
	}
	for _, part := range []RecordFields{FieldValue, FieldKey | FieldTimestamp, FieldHeaders, FieldKey, FieldTimestamp} {
		if compareSamplesBy(sources, targets, part).HasEnoughDistinctMatches() {
			l.MatchingFields = addKeptFields(sources, targets, part)
			break
		}
	}
	return l
}

// isSparse reports whether the target holds only scattered source records: for over 3/4 of them, the next source record is missing.
func isSparse(sources, targets *sample, mask RecordFields) bool {
	known, copied := mask.equalRecords(sources.records), mask.equalRecords(targets.records)
	var steps, passed int
	for j, r := range targets.records {
		t := known[mask.id(r)]
		mayBeCompacted := targets.endsPartition(j) || targets.records[j+1].Offset > r.Offset+1
		if t.n != 1 || mayBeCompacted || sources.endsPartition(int(t.last)) {
			continue
		}
		next := sources.records[t.last+1]
		if steps++; committed(next) && copied[mask.id(next)].n == 0 {
			passed++
		}
	}
	return passed > 1 && 4*passed > 3*steps
}

// replicatedUpTo returns, by source partition, a lower bound of the offset that the replicator has reached.
func replicatedUpTo(sources, targets *sample, mask RecordFields) map[int]int64 {
	known, out := mask.equalRecords(sources.records), map[int]int64{}
	for _, r := range targets.records {
		if t := known[mask.id(r)]; t.n == 1 {
			part := sources.parts[t.last]
			out[part] = max(out[part], sources.records[t.last].Offset+1)
		}
	}
	return out
}

// isSmallExcerpt reports whether the target topic is much smaller than the source topic and never received most of its records. Records
// that the target has deleted count as received. Records that the replicator has not reached yet are ignored.
func isSmallExcerpt(src, dst []PartitionReader, replicatedUpTo map[int]int64) (bool, error) {
	var written, all, offsets, records int64
	for _, side := range src {
		all += side.Bounds().End - side.Bounds().Start
	}
	for _, side := range dst {
		written += side.Bounds().End
	}
	for p, to := range replicatedUpTo {
		offsets += to - src[p].Bounds().Start
	}
	if isSmall := 4*written < all; !isSmall || offsets <= 2*written {
		return false, nil
	}
	for p, to := range replicatedUpTo {
		// Estimate the record density from the oldest offsets, where compaction has left the fewest records.
		from := src[p].Bounds().Start
		head, err := loadSource(src[p], from, min(to, from+sampleWidths[1]))
		if err != nil {
			return false, err
		}
		records += (to - from) * countCommitted(head.records) / max(1, head.to-head.from)
	}
	return records > 2*written, nil
}

// addKeptFields adds to mask the other record fields that the replicator preserves. One target record that differs in a field rules that
// field out. Only two kinds of record count for this: those with a unique match, and the last sampled record of a partition.
func addKeptFields(sources, targets *sample, mask RecordFields) RecordFields {
	for _, part := range []RecordFields{FieldKey, FieldValue, FieldHeaders, FieldTimestamp} {
		if mask&part != 0 {
			continue
		}
		without, with, repeated := mask.equalRecords(sources.records), (mask | part).equalRecords(sources.records), mask.equalRecords(targets.records)
		agree, differ := 0, 0
		for j, r := range targets.records {
			switch n := without[mask.id(r)].n; {
			case with[(mask|part).id(r)].n > 0:
				agree++
			case n == 1 && repeated[mask.id(r)].n == 1, n > 0 && targets.endsPartition(j):
				differ++
			}
		}
		if agree > 0 && differ == 0 {
			mask |= part
		}
	}
	return mask
}

// compareSamplesBy compares two samples in the record fields of mask. It fills in the ReplicationTraits only if enough
// records match to take the target topic for a copy of the source topic.
func compareSamplesBy(sources, targets *sample, mask RecordFields) TopicMatch {
	l := TopicMatch{SourceRecords: len(sources.records), TargetRecords: len(targets.records)}
	type location struct {
		id     uint64
		part   int
		offset int64 // -1 stands for any offset in the partition
	}
	isAt := map[location]bool{}
	for i, r := range sources.records {
		isAt[location{mask.id(r), sources.parts[i], r.Offset}], isAt[location{mask.id(r), sources.parts[i], -1}] = true, true
	}
	known, distinct := mask.equalRecords(sources.records), map[uint64]bool{}
	var moved, shifted, pairs, older, backdated, younger int
	for j, r := range targets.records {
		id := mask.id(r)
		t := known[id]
		if t.n == 0 {
			continue
		}
		l.MatchingRecords++
		distinct[id] = true
		if !isAt[location{id, targets.parts[j], -1}] {
			moved++
		}
		if !isAt[location{id, targets.parts[j], r.Offset}] {
			shifted++
		}
		if t.n > 1 {
			continue
		}
		if pairs++; r.Time >= 0 && r.Time < sources.records[t.last].Time-clockSlack {
			older++
		}
		if r.Time >= 0 && r.Time < sources.records[t.last].Time && !r.HasFlags(LogAppendTime) {
			backdated++
		} else if r.Time > sources.records[t.last].Time {
			younger++
		}
		if sources.endsPartition(int(t.last)) && !targets.endsPartition(j) {
			next := targets.records[j+1]
			l.IsTargetAhead = l.IsTargetAhead || known[mask.id(next)].n == 0 && next.Time >= r.Time
		}
	}
	l.DistinctMatches, l.IsTargetOlder = len(distinct), 2*older > pairs
	possible := min(len(known), len(mask.equalRecords(targets.records)))
	if l.DistinctMatches > 0 && l.DistinctMatches >= min(minAgreeing, (possible+1)/2) && 10*l.MatchingRecords >= min(l.SourceRecords, l.TargetRecords) {
		l.ReplicationTraits = ReplicationTraits{
			PreservedFields:      mask,
			IsRepartitioned:      moved > 0,
			PreservesOffsets:     shifted == 0 && mask&defaultFields == defaultFields,
			HasEarlierTimestamps: backdated > 0 && younger == 0,
		}
	}
	l.IsTargetAhead = l.IsTargetAhead && !l.IsRepartitioned
	return l
}

// SampleFingerprints hashes a topic's first and last records, as a cheap filter: topics that share no hash need no comparison.
func SampleFingerprints(topic []PartitionReader, mask RecordFields) (map[uint64]bool, error) {
	s, err := sampleTopic(topic, loadTarget, max(sampleWidths[0], 2048/int64(max(1, len(topic)))), func(_ int, side PartitionReader) ([]int64, error) {
		return []int64{side.Bounds().Start, side.Bounds().LastStable}, nil
	})
	if err != nil {
		return nil, err
	}
	ids := lists.SetOf(s.records, mask.id)
	return ids, nil
}
