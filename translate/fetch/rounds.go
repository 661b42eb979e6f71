package fetch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/translate/match"
)

// RoundOptions are the options of a caller that translates offsets round after round.
type RoundOptions struct {
	Options
	LogIdentity func(source, target kafka.TopicPartition) LogIdentity
	// LastServed returns when all of a group's offsets were last translated within the read budget.
	LastServed func(group string) time.Time
}

// LogIdentity changes whenever a source or target log may have been truncated or recreated. The zero value means that this is unknown.
type LogIdentity struct {
	SourceTopicID, TargetTopicID string
	SourceEpoch, TargetEpoch     int32 // leader epochs
}

type verifiedPartition struct {
	match.VerifiedRanges
	logs LogIdentity
}

// verifiedRanges returns what earlier rounds proved about the same two logs, or nil if nothing may be kept for them.
func (si *SyncIndex) verifiedRanges(p *partitionPair, logs LogIdentity) *match.VerifiedRanges {
	tp := p.from.TopicPartition
	if logs == (LogIdentity{}) || p.syncs.IsFailback {
		si.ForgetVerified(tp)
		return nil
	}
	if si.verified == nil {
		si.verified = map[kafka.TopicPartition]*verifiedPartition{}
	}
	if v := si.verified[tp]; v == nil || v.logs != logs {
		si.verified[tp] = &verifiedPartition{logs: logs}
	}
	return &si.verified[tp].VerifiedRanges
}

// byVerifiedRanges translates the offsets that need no search, and removes them from their pairs. In most rounds those are nearly all, and
// selecting offset syncs for them would take longer than translating them.
func (l *locator) byVerifiedRanges(ctx context.Context, si *SyncIndex) {
	reading, cancel := l.beginReading(ctx, len(l.pairs))
	defer cancel()
	l.search("extending verified ranges in", "partitions", len(l.pairs), func(n int, memory *lease) {
		p := l.pairs[n]
		if p.verified == nil || p.verified.IsEmpty() || p.src.err != nil || p.dst.err != nil {
			return
		}
		defer l.failOnPanic(p, &p.indexes)
		m := &allowance{budget: l.budget, memory: memory}
		if !l.budget.isHalfSpent() { // the other half is for offsets without a range, which would otherwise never get their turn
			m.left = minShareBytes
		}
		src := l.newReader(reading, p.from, maxCachedRecords/(2*maxDeepSearches), p.src.Bounds, m)
		dst := l.newReader(reading, p.to, maxCachedRecords/(2*maxDeepSearches), p.dst.Bounds, m)
		finder := match.NewLocator(src, dst, si.newestSyncs(p), p.matchOptions())
		source, target := p.src.Bounds, p.dst.Bounds
		p.indexes = slices.DeleteFunc(p.indexes, func(i int) bool {
			pos, a := &l.positions[i], &l.answers[i]
			if pos.Offset < 0 || len(pos.CompareOffsets) > 0 || m.failure != nil {
				return false
			}
			found, isVerified := finder.TranslateIfVerified(pos.Offset)
			if isVerified {
				a.RecordMatch, a.Source, a.Target = new(found), &source, &target
			}
			return isVerified
		})
	})
	l.pairs = slices.DeleteFunc(l.pairs, func(p *partitionPair) bool { return len(p.indexes) == 0 })
}

// newestSyncs returns the last offset syncs of a partition, or nil if its syncs cannot be used.
func (si *SyncIndex) newestSyncs(p *partitionPair) []syncstore.Sync {
	kept := si.parts[p.syncs.SyncedPartition]
	if si.err != nil || kept == nil || p.syncs.Cluster == "" || kept.writers.detected() {
		return nil
	}
	return kept.Newest()
}

// ForgetVerified makes the next translation in a source partition compare its records again.
func (si *SyncIndex) ForgetVerified(tp kafka.TopicPartition) { delete(si.verified, tp) }

// orderByWait puts the partitions of the group that was served longest ago first. If the read budget ends a round early, the next one
// then serves other groups.
func (l *locator) orderByWait(lastServed func(group string) time.Time) {
	type turn struct {
		served time.Time
		group  string
	}
	compare := func(a, b turn) int { return cmp.Or(a.served.Compare(b.served), cmp.Compare(a.group, b.group)) }
	turns := make(map[*partitionPair]turn, len(l.pairs))
	for _, p := range l.pairs {
		for n, i := range p.indexes {
			if t := (turn{lastServed(l.positions[i].Group), l.positions[i].Group}); n == 0 || compare(t, turns[p]) < 0 {
				turns[p] = t
			}
		}
	}
	slices.SortFunc(l.pairs, func(a, b *partitionPair) int {
		return cmp.Or(compare(turns[a], turns[b]), comparePartitions(a.from, b.from))
	})
}
