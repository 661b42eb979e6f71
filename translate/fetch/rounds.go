package fetch

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// RoundOptions are the options of SyncIndex.TranslateOffsets, for a caller that translates offsets repeatedly, such as
// the follow command. Each call is one round.
type RoundOptions struct {
	Options
	// LogVersion returns what the caller has read of a log's metadata in this round, or the zero value.
	LogVersion func(planner.ClusterPartition) statefile.LogVersion
}

type logVersions struct{ source, target statefile.LogVersion }

type verifiedPartition struct {
	search.VerifiedRanges
	logs        logVersions
	usedInRound int
}

// verifiedRanges returns the offset ranges whose translation earlier rounds have proved for the same two logs. It
// returns nil in a failback, and if a version is unknown, so that a truncation or recreation would go unnoticed.
func (si *SyncIndex) verifiedRanges(p *partitionPair, logs logVersions) *search.VerifiedRanges {
	tp := p.from.TopicPartition
	p.versions = logs
	if !logs.source.IsKnown() || !logs.target.IsKnown() || p.syncs.IsFailback {
		si.ForgetVerified(tp)
		return nil
	}
	if si.verified == nil {
		si.verified = map[kafka.TopicPartition]*verifiedPartition{}
	}
	if v := si.verified[tp]; v == nil || v.logs != logs {
		si.verified[tp] = &verifiedPartition{logs: logs}
	}
	si.verified[tp].usedInRound = si.round
	p.epochStarts = si.verified[tp].EpochStarts
	return &si.verified[tp].VerifiedRanges
}

// translateByVerifiedRanges translates the offsets that lie in or just above a range that an earlier round has
// verified, and removes them from their partition pairs. In most rounds those are nearly all offsets, and selecting
// offset syncs for them would take longer than translating them. It leaves half of the read budget to the other
// offsets, which would otherwise never get their turn.
func (l *locator) translateByVerifiedRanges(ctx context.Context, si *SyncIndex) {
	l.openStoredLogs()
	reading, cancel := l.beginReading(ctx, len(l.pairs))
	defer cancel()
	reading, endHalf := l.budget.withHalfTime(reading)
	defer endHalf()
	l.runSearches("extending compared ranges in", "partitions", len(l.pairs), func(n int, memory *lease) {
		if p := l.pairs[n]; p.verified != nil && p.src.err == nil && p.dst.err == nil {
			l.translateVerified(reading, p, si.usableSyncs(p), memory)
		}
	})
	l.pairs = slices.DeleteFunc(l.pairs, func(p *partitionPair) bool { return len(p.indexes) == 0 })
}

func (l *locator) translateVerified(ctx context.Context, p *partitionPair, syncs *partitionSyncs, memory *lease) {
	defer l.failOnPanic(p, &p.indexes, slices.Clone(p.indexes))
	m := &allowance{budget: l.budget, memory: memory}
	if limit := l.budget.limits.Bytes; limit == 0 || l.budget.left() > limit/2 {
		m.grantMinShare()
	}
	src := l.newReader(ctx, p.from, maxRecordsPerCache, p.src.Bounds, m)
	dst := l.newReader(ctx, p.to, maxRecordsPerCache, p.dst.Bounds, m)
	var newest []syncstore.Sync
	if syncs != nil {
		l.translateBusy(p, &syncs.BoundedSyncHistory, src, dst)
		newest = syncs.Newest()
	}
	// With only the newest offset syncs, a proof may fail that a full search would find.
	finder := search.NewLocator(src, dst, newest, p.matchOptions(src, dst))
	var found proposedOffsets
	for _, i := range p.indexes {
		if pos := &l.positions[i]; pos.Offset >= 0 && len(pos.CompareOffsets) == 0 && m.failure == nil {
			if proposal, _ := finder.ProposeIfVerified(pos.Offset); proposal != nil { // m.failure has the error of a failed read
				found.at, found.proposals = append(found.at, i), append(found.proposals, proposal)
			}
		}
	}
	l.acceptIfVerified(p, finder, found)
	if ctx.Err() == nil && failureOf(m.failure) != nil {
		p.readErr = m.failure
	}
}

// acceptIfVerified stores the results and removes their offsets from p. Unless all are proved, they stay for a search.
func (l *locator) acceptIfVerified(p *partitionPair, finder *search.Locator, found proposedOffsets) {
	if !finder.CertifyIfVerified(found.proposals) {
		return
	}
	source, target := p.src.Bounds, p.dst.Bounds
	for n, i := range found.at {
		a := &l.answers[i]
		a.RecordMatch, a.Source, a.Target = &found.proposals[n].Translation, &source, &target
	}
	p.indexes = slices.DeleteFunc(p.indexes, func(i int) bool { return l.answers[i].RecordMatch != nil })
}

// ForgetVerified makes the next translation in a source partition start from the ledger, without the results of earlier rounds.
func (si *SyncIndex) ForgetVerified(tp kafka.TopicPartition) { delete(si.verified, tp) }

// beginRound puts the partitions that have waited longest for the read budget first. The others follow group by group, so that a round
// which ends early has served whole groups.
func (si *SyncIndex) beginRound(pairs []*partitionPair, positions []planner.TranslationRequest) {
	const keptRounds = 1000 // about an hour; this also removes the ranges of deleted topics
	si.round++
	maps.DeleteFunc(si.verified, func(_ kafka.TopicPartition, v *verifiedPartition) bool { return si.round-v.usedInRound > keptRounds })
	for _, p := range pairs {
		p.waitedRounds = si.round - cmp.Or(si.waitingSince[p.from.TopicPartition], si.round)
	}
	slices.SortStableFunc(pairs, func(a, b *partitionPair) int {
		return cmp.Or(b.waitedRounds-a.waitedRounds, cmp.Compare(positions[a.indexes[0]].Group, positions[b.indexes[0]].Group))
	})
}

// endRound notes the partitions that the read budget did not reach, so that the next round starts with them.
func (si *SyncIndex) endRound(pairs []*partitionPair, answers []planner.TranslationResult) {
	if si.waitingSince == nil {
		si.waitingSince = map[kafka.TopicPartition]int{}
	}
	for _, p := range pairs {
		if tp := p.from.TopicPartition; slices.ContainsFunc(p.indexes, func(i int) bool { return answers[i].WasNotReached() }) {
			si.waitingSince[tp] = cmp.Or(si.waitingSince[tp], si.round)
		} else {
			delete(si.waitingSince, tp)
		}
	}
}
