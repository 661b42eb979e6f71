package search

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// currentSyncs drops the offset syncs that describe deleted topics, other flows, or records of an open transaction.
func currentSyncs(syncs []syncstore.Sync, source, target Bounds) []syncstore.Sync {
	ends := ranges.LogEnds{Source: source.End, Target: target.End}
	current := ranges.NewLocator(syncs, ranges.EvictedRuns{}).CurrentSyncs(ends)
	return slices.DeleteFunc(current, func(s syncstore.Sync) bool { return s.Downstream >= target.LastStable })
}

// swapped returns the offset sync with its upstream and downstream offsets exchanged, as a failback needs it.
func swapped(s syncstore.Sync) syncstore.Sync {
	s.Upstream, s.Downstream = s.Downstream, s.Upstream
	return s
}

// useSyncs sets the offset syncs that record comparisons rely on, and clears the cached comparisons.
func (l *Locator) useSyncs(syncs []syncstore.Sync) {
	l.syncs, l.partition.Syncs, l.comparisons = syncs, make([]align.Sync, len(syncs)), map[rangePair]*align.Comparison{}
	for i, s := range syncs {
		x := align.Sync{Source: s.Upstream, Target: s.Downstream}
		if i > 0 {
			x.MaxGap = s.Downstream - syncs[i-1].Downstream - 1
		}
		if from, to := syncs[max(0, i-1)], s; l.options.MaxSyncGap != nil && i > 0 {
			if l.options.Reverse {
				from, to = swapped(from), swapped(to)
			}
			x.MaxGap = min(x.MaxGap, l.options.MaxSyncGap(from, to))
		}
		l.partition.Syncs[i] = x
	}
	if l.survey != nil {
		l.survey.ReplaceSyncs(l.syncPairs())
	}
}

// fieldsKeptByTransforms are the sets of fields that a transform may leave unchanged, the most distinctive first.
var fieldsKeptByTransforms = [...]RecordFields{FieldValue | FieldTimestamp, FieldKey | FieldTimestamp, FieldKey | FieldValue, FieldValue, FieldKey, FieldTimestamp}

// chooseFields determines which record fields MirrorMaker 2 preserves, from the records at its newest offset sync.
func (l *Locator) chooseFields() (RecordFields, error) {
	log := l.partition.Target
	at := offsetPair{source: -1, target: max(log.Start, log.End-sampleWidth)}
	if n := len(l.syncs); n > 0 && l.syncs[n-1].Downstream >= log.Start {
		at = offsetPair{l.syncs[n-1].Upstream, l.syncs[n-1].Downstream}
	}
	targets, err := loadTarget(l.target, at.target, at.target+sampleWidth)
	if err == nil && len(targets.records) == 0 { // compaction has removed them, but it never removes the newest records
		at = offsetPair{source: -1, target: max(log.Start, log.End-sampleWidth)}
		targets, err = loadTarget(l.target, at.target, log.End)
	}
	if err != nil || len(targets.records) == 0 {
		return defaultFields, err
	}
	kept := defaultFields
	if targets.records[0].HasFlags(LogAppendTime) {
		kept &^= FieldTimestamp
	}
	if at.source < l.partition.Source.Start {
		return kept, nil
	}
	sources, err := loadSource(l.source, at.source, at.source+sampleWidth)
	if err != nil || len(sources.records) == 0 || sources.records[0].Offset != at.source || targets.records[0].Offset != at.target {
		return kept, err
	}
	if kept.of(sources.records[0]) == kept.of(targets.records[0]) {
		return withHeadersIfKept(kept, sources.records, targets.records), nil
	}
	// In a recreated topic a single record can match in one field by chance, so require several distinct records.
	const run = 3
	for i := len(l.syncs) - 1; i >= max(0, len(l.syncs)-2); i-- {
		if sources, err = loadSource(l.source, l.syncs[i].Upstream, l.syncs[i].Upstream+sampleWidth); err != nil {
			return kept, err
		}
		if targets, err = loadTarget(l.target, l.syncs[i].Downstream, l.syncs[i].Downstream+sampleWidth); err != nil {
			return kept, err
		}
		if l.options.Isolation != align.ReadUncommitted {
			sources.records = slices.DeleteFunc(sources.records, func(r Record) bool { return !committed(r) })
		}
		n := min(len(sources.records), len(targets.records))
		for _, mask := range fieldsKeptByTransforms {
			isEqual := func(a, b Record) bool { return mask.of(a) == mask.of(b) }
			if mask&^kept == 0 && len(mask.equalRecords(targets.records[:n])) >= run && slices.EqualFunc(sources.records[:n], targets.records[:n], isEqual) {
				return mask, nil
			}
		}
	}
	return kept, nil
}

// withHeadersIfKept adds the headers to the compared fields, unless a transform or an interceptor has changed those of some record.
// Otherwise records that differ only in their headers would count as equal.
func withHeadersIfKept(kept RecordFields, sources, targets []Record) RecordFields {
	without, with := kept.equalRecords(sources), (kept | FieldHeaders).equalRecords(sources)
	for _, r := range targets {
		if without[kept.id(r)].n > 0 && with[(kept|FieldHeaders).id(r)].n == 0 {
			return kept
		}
	}
	return kept | FieldHeaders
}
