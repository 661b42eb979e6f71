package fetch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Ledgers keeps the ledgers of one flow from one translation to the next, and gives each translation the part that is
// still valid. The zero value is empty. It is safe for concurrent use, since a translation works on copies.
type Ledgers struct {
	mu   sync.Mutex
	kept map[statefile.LedgerKey]keptLedger
	// contradicted has the source partitions in whose replicas a translation has found new evidence of harm.
	contradicted map[kafka.TopicPartition]bool
}

type keptLedger struct {
	source, target statefile.LogMark
	content        ledger.Partition
	hasUnread      bool
	packed         *statefile.Ledger // nil until it is exported

	consumed statefile.Consumptions
	// savedEntries are the state file's translations in this partition, until a log turns out not to be intact.
	savedEntries []*statefile.Entry
}

func (k keptLedger) isCheckable() bool { return k.source.IsKnown() && k.target.IsKnown() }

// pack returns nil if a later process could use nothing of the ledger.
func (k keptLedger) pack(key statefile.LedgerKey) *statefile.Ledger {
	if !k.isCheckable() {
		k.content = k.content.WithoutProofs()
	}
	if k.content.Reach().Target == 0 && len(k.consumed) == 0 && len(k.content.Holes) == 0 {
		return nil
	}
	packed := statefile.PackLedger(key, k.source, k.target, k.content)
	packed.HasUnread, packed.Consumed = k.hasUnread, k.consumed
	return &packed
}

// LedgersOf returns the ledgers of a state file, which may be nil.
func LedgersOf(s *statefile.State) *Ledgers {
	ls := &Ledgers{}
	if s != nil {
		ls.RestoreState(s)
	}
	return ls
}

// RestoreState is Restore with the state's translations, which spare searches. They also show what each group had
// consumed if a source topic turns out to be recreated.
func (ls *Ledgers) RestoreState(s *statefile.State) {
	ls.Restore(s.Ledgers)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, e := range s.Positions {
		if k, has := ls.kept[e.LedgerKey()]; has {
			k.savedEntries = append(k.savedEntries, &e)
			ls.kept[e.LedgerKey()] = k
		}
	}
}

// Restore adds stored ledgers, except where it has one from a longer log. They may be about any clusters, since the
// topic ids are checked before they are used.
func (ls *Ledgers) Restore(stored []statefile.Ledger) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, s := range stored {
		if own, has := ls.kept[s.LedgerKey]; has && own.target.End > s.Target.End {
			continue
		}
		if content, err := s.Unpack(); err == nil { // statefile.Read has refused the others
			ls.put(s.LedgerKey, keptLedger{source: s.Source, target: s.Target, content: content, hasUnread: s.HasUnread, consumed: s.Consumed})
		}
	}
}

func (ls *Ledgers) put(key statefile.LedgerKey, k keptLedger) {
	if ls.kept == nil {
		ls.kept, ls.contradicted = map[statefile.LedgerKey]keptLedger{}, map[kafka.TopicPartition]bool{}
	}
	ls.kept[key] = k
}

// Export returns the ledgers that know anything, for a state file.
func (ls *Ledgers) Export() (stored []statefile.Ledger) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for key, k := range ls.kept {
		if k.packed == nil {
			k.packed = k.pack(key)
			ls.kept[key] = k
		}
		if k.packed != nil {
			stored = append(stored, *k.packed)
		}
	}
	slices.SortFunc(stored, func(a, b statefile.Ledger) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.TargetTopic, b.TargetTopic))
	})
	return stored
}

// Retain forgets the ledgers of all other target topics, so that deleted topics do not add up.
func (ls *Ledgers) Retain(isKept func(targetTopic string) bool) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	maps.DeleteFunc(ls.kept, func(key statefile.LedgerKey, _ keptLedger) bool { return !isKept(key.TargetTopic) })
}

// HasUnreadRanges reports whether the last translation in any partition has passed records that it could not afford to read.
func (ls *Ledgers) HasUnreadRanges() bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, k := range ls.kept {
		if k.hasUnread {
			return true
		}
	}
	return false
}

// TakeContradicted returns the source partitions in whose replicas new target-only or unexplained records were found
// since the last call. Earlier translations may have passed those.
func (ls *Ledgers) TakeContradicted() []kafka.TopicPartition {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	defer clear(ls.contradicted)
	return slices.Collect(maps.Keys(ls.contradicted))
}

// versionLookup returns the present version of a log. It must be from before any record is read: what is read after an
// election then lies beyond the end of the noted epoch, and is not believed later.
type versionLookup func(planner.ClusterPartition) statefile.LogVersion

// lend gives each of the locator's pairs what is still valid of its ledger. The result takes the ledgers back. A ledger
// that cannot be checked proves nothing, but its target-only records still hold groups back.
func (ls *Ledgers) lend(ctx context.Context, l *locator, versionOf versionLookup) (takeBack func()) {
	earlier := ls.copiesFor(l.pairs)
	intact := l.checkLogsOf(ctx, earlier, versionOf)
	var toReplace, toAmend []*partitionPair
	for _, p := range l.pairs {
		k, isLost := earlier[p], l.clusters[p.from.Cluster].Client.IsLost()
		targetEnd, isTargetChecked := intact[p.to.Cluster][seenLog(p.to, k.target)]
		sourceEnd, isSourceChecked := intact[p.from.Cluster][seenLog(p.from, k.source)]
		isChecked := isTargetChecked && isSourceChecked
		if isLost {
			sourceEnd, isSourceChecked = noLimit, true
		}
		*p.ledger = k.content
		if isOtherSource := sourceEnd == 0 && k.source.End > 0; isOtherSource || !isTargetChecked || !isSourceChecked {
			*p.ledger = k.content.WithoutProofs()
		}
		if !isSourceChecked {
			sourceEnd = noLimit // its proofs are gone already, and a loss stays
		}
		if isTargetChecked {
			p.ledger.Restrict(proof.Range{End: targetEnd}, sourceEnd)
			p.consumed = k.consumedOfEarlierTopics(cmp.Or(versionOf(p.from).TopicID, k.source.TopicID), targetEnd)
		}
		if isChecked && sourceEnd >= k.source.End && targetEnd >= k.target.End {
			p.savedEntries, p.savedEnds = k.savedEntries, proof.OffsetPair{Source: k.source.End, Target: k.target.End}
		}
		// One that a later check may confirm only gains doubts, since it may know records that the source has deleted.
		if isChecked || !k.isCheckable() {
			toReplace = append(toReplace, p)
		} else {
			toAmend = append(toAmend, p)
		}
	}
	return func() {
		ls.takeBack(toReplace, versionOf)
		ls.addDoubts(toAmend)
	}
}

func (ls *Ledgers) copiesFor(pairs []*partitionPair) map[*partitionPair]keptLedger {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	copies := map[*partitionPair]keptLedger{}
	for _, p := range pairs {
		if k, has := ls.kept[p.ledgerKey()]; has {
			copies[p] = k
		}
	}
	return copies
}

// checkLogsOf returns its results by cluster alias.
func (l *locator) checkLogsOf(ctx context.Context, ledgers map[*partitionPair]keptLedger, versionOf versionLookup) map[string]planner.IntactLogs {
	intact := map[string]planner.IntactLogs{}
	for alias := range l.clusters {
		logs := map[planner.SeenLog]statefile.LogVersion{}
		for p, k := range ledgers {
			if p.from.Cluster == alias {
				logs[seenLog(p.from, k.source)] = versionOf(p.from)
			}
			if p.to.Cluster == alias {
				logs[seenLog(p.to, k.target)] = versionOf(p.to)
			}
		}
		intact[alias] = l.checkLogsOn(ctx, alias, logs)
	}
	return intact
}

func (ls *Ledgers) takeBack(pairs []*partitionPair, versionOf versionLookup) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	isTaken := map[statefile.LedgerKey]bool{} // pairs that differ only in their options share a key
	for _, p := range pairs {
		key := p.ledgerKey()
		isContradicted := hasNewDoubts(*p.ledger, ls.kept[key].content)
		if p.src.err != nil || p.dst.err != nil || isTaken[key] && !isContradicted {
			continue
		}
		isTaken[key] = true
		ls.put(key, keptLedger{
			source:    statefile.LogMark{LogVersion: versionOf(p.from), End: p.src.End},
			target:    statefile.LogMark{LogVersion: versionOf(p.to), End: p.dst.End},
			content:   *p.ledger,
			hasUnread: p.unreadBytes > 0,
			consumed:  p.consumed.Within(proof.Range{Start: p.dst.Start, End: p.dst.End}),

			savedEntries: p.savedEntries,
		})
		if isContradicted {
			ls.contradicted[p.from.TopicPartition] = true
		}
	}
}

// addDoubts adds the target-only and unexplained records that a translation has found to ledgers that it could not check.
func (ls *Ledgers) addDoubts(pairs []*partitionPair) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, p := range pairs {
		k, isKept := ls.kept[p.ledgerKey()]
		if !isKept || p.src.err != nil || p.dst.err != nil {
			continue
		}
		before, found := k.content, *p.ledger
		found.UseFields(before.Fields)
		for _, offset := range found.TargetOnly {
			k.content.TargetOnly = ledger.WithOffset(k.content.TargetOnly, offset)
		}
		k.content.Unexplained = before.Unexplained.With(found.Unexplained...)
		k.packed = nil
		ls.put(p.ledgerKey(), k)
		if hasNewDoubts(k.content, before) {
			ls.contradicted[p.from.TopicPartition] = true
		}
	}
}

// hasNewDoubts does not count a range that has only grown upwards, since groups are already held below it.
func hasNewDoubts(now, before ledger.Partition) bool {
	isNew := func(r proof.Range) bool { return len(ledger.RangesAt(r.Start).Without(before.Unexplained...)) > 0 }
	return hasNew(now.TargetOnly, before.TargetOnly) || slices.ContainsFunc(now.Unexplained, isNew)
}

func hasNew(offsets, before []int64) bool {
	return slices.ContainsFunc(offsets, func(offset int64) bool { return !slices.Contains(before, offset) })
}

func seenLog(at planner.ClusterPartition, mark statefile.LogMark) planner.SeenLog {
	return planner.SeenLog{TopicPartition: at.TopicPartition, LogMark: mark}
}

func (p *partitionPair) ledgerKey() statefile.LedgerKey {
	return statefile.LedgerKey{Topic: p.from.Topic, TargetTopic: p.to.Topic, Partition: p.to.Partition, IsFailback: p.syncs.IsFailback}
}
