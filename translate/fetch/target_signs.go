package fetch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// firstProbes is the number of partitions that are read if none of them shows a sign. laterProbes is the size of the further rounds.
const firstProbes, laterProbes = 128, 512

// signSearch is the search for signs in one target partition.
type signSearch struct {
	*partitionPair
	listing account.TargetListing
	rises   []account.Rise
	signs   *account.TargetSigns // nil if nothing stands out
}

// findTargetSigns asks the target whether it speaks against the offsets of a lost source. A partition in which nothing
// stands out costs a share of one ListOffsets and one DescribeProducers request, and of the newest checkpoints. No failure
// is an error, since finding no sign removes no assumption.
func (l *locator) findTargetSigns(ctx context.Context) {
	searches := l.newSignSearches()
	if len(searches) == 0 {
		return
	}
	withOptionalReadTime(ctx, func(ctx context.Context) { l.listTargets(ctx, searches) })

	standingOut := lists.Filter(searches, func(s *signSearch) bool { return s.listing.MayShowSign() })
	if l.opts.CompareRecords {
		withOptionalReadTime(ctx, func(ctx context.Context) { l.probeTargets(ctx, standingOut) })
	}
	hasOtherProducer := topicsWhere(standingOut, (*signSearch).hasOtherProducer)
	for _, s := range standingOut {
		if s.signs == nil {
			s.signs = s.listing.Unprobed()
			s.signs.IsBesideOtherProducer = hasOtherProducer[s.to.Topic]
		}
	}
	withOptionalReadTime(ctx, func(ctx context.Context) { l.settleSurpluses(ctx, searches) })

	if l.opts.CompareRecords {
		l.noteUsage()
	}
	for _, s := range searches {
		for _, i := range s.indexes {
			l.answers[i].Signs = s.signs
		}
	}
}

// listTargets makes the reads that fetch none of the users' records, all at once.
func (l *locator) listTargets(ctx context.Context, searches []*signSearch) {
	partitions := lists.Map(searches, func(s *signSearch) planner.ClusterPartition { return s.to })
	var listings task.Group
	for read, list := range map[planner.OptionalRead]func(context.Context, []*signSearch){
		planner.FirstTimestamps:   l.listFirstRecords,
		planner.ActiveProducers:   l.listProducers,
		planner.CheckpointHistory: l.findRises,
	} {
		listings.Go(func() { l.readOptionally(read, func() { list(ctx, searches) }, partitions...) })
	}
	listings.Wait()
}

// newSignSearches leaves out a failback, whose target holds the producers' own batches, and not MirrorMaker 2's.
func (l *locator) newSignSearches() (searches []*signSearch) {
	for _, p := range l.pairs {
		if !p.isSourceLost() || p.dst.err != nil || p.syncs.IsFailback || p.syncs.Topics.IsReturn {
			continue
		}
		listing := account.TargetListing{Log: proof.Range{Start: p.dst.Start, End: p.dst.End}, UsesTransactions: p.syncs.Topics.HasMarkers}
		for _, i := range p.indexes {
			for _, w := range []account.Witness{l.positions[i].LastCheckpoint, l.answers[i].SyncBounds.Witness()} {
				if w.End > p.dst.Start {
					listing.Witnesses = append(listing.Witnesses, w)
				}
			}
		}
		if len(listing.Witnesses) > 0 && listing.Log.Len() > 0 {
			searches = append(searches, &signSearch{partitionPair: p, listing: listing})
		}
	}
	return searches
}

// listFirstRecords leaves out topics with remote storage (KIP-405), in which a broker serves only a few lookups at once.
func (l *locator) listFirstRecords(ctx context.Context, searches []*signSearch) {
	var queries []wire.ListOffsetsQuery
	var asked []*signSearch
	for _, s := range searches {
		if !s.syncs.Topics.IsTargetTiered {
			queries = append(queries, wire.ListOffsetsQuery{Topic: s.to.Topic, Partition: s.to.Partition, Timestamp: wire.FirstRecordTimestamp})
			asked = append(asked, s)
		}
	}
	firsts := l.clusters[searches[0].to.Cluster].Client.ListOffsets(ctx, queries)
	isListed := func(first wire.ListedOffset) bool { return first.Err == nil && first.Offset >= 0 }
	since := map[string]int64{}
	for _, first := range firsts {
		if oldest, isSeen := since[first.Topic]; isListed(first) && (!isSeen || first.Timestamp < oldest) {
			since[first.Topic] = first.Timestamp
		}
	}
	now := time.Now().UnixMilli()
	for i, first := range firsts {
		l.failures.note(asked[i].to, planner.FirstTimestamps, first.Err)
		if listing := &asked[i].listing; isListed(first) {
			listing.FirstOffset, listing.TopicSince, listing.Now = first.Offset, since[first.Topic], now
		}
	}
}

func (l *locator) listProducers(ctx context.Context, searches []*signSearch) {
	var partitions []kafka.TopicPartition
	asked := map[kafka.TopicPartition][]*signSearch{}
	for _, s := range searches {
		if tp := s.to.TopicPartition; !s.syncs.Topics.IgnoresTargetOnly {
			if asked[tp] = append(asked[tp], s); len(asked[tp]) == 1 {
				partitions = append(partitions, tp)
			}
		}
	}
	for _, active := range l.clusters[searches[0].to.Cluster].Client.DescribeProducers(ctx, partitions) {
		var listed []account.ListedProducer
		for _, p := range active.Producers {
			writer := proof.WriterOf(p.ID, p.IsTransactional)
			listed = append(listed, account.ListedProducer{Writer: writer, Records: int64(p.LastSequence) + 1, LastTime: p.LastTimestamp})
		}
		for _, s := range asked[active.TopicPartition] {
			s.listing.Producers = listed
			l.failures.note(s.to, planner.ActiveProducers, active.Err)
		}
	}
}

// probeTargets reads the most promising partitions, and goes on only while it finds signs. An idempotent MirrorMaker 2 has
// a producer id in every partition, and reading them all would delay a healthy failover.
func (l *locator) probeTargets(ctx context.Context, searches []*signSearch) {
	todo := slices.Clone(searches)
	slices.SortStableFunc(todo, func(a, b *signSearch) int {
		return cmp.Or(
			trueFirst(a.listing.MayBeRecreated(), b.listing.MayBeRecreated()),
			trueFirst(a.syncs.HasSameTopicName, b.syncs.HasSameTopicName),
			cmp.Compare(a.to.Partition, b.to.Partition), // spreads the first round over the topics
			cmp.Compare(len(b.listing.Producers), len(a.listing.Producers)))
	})
	for size := firstProbes; len(todo) > 0 && ctx.Err() == nil; size = laterProbes {
		round := todo[:min(size, len(todo))]
		todo = todo[len(round):]
		var probes task.Group
		for _, s := range round {
			probe := func() { s.signs = s.listing.Probe(l.newProbeReader(ctx, s.partitionPair)) }
			probes.Go(func() { l.readOptionally(planner.TargetRecords, probe, s.to) })
		}
		probes.Wait()

		hasSign := topicsWhere(searches, (*signSearch).hasSign)
		if !slices.ContainsFunc(round, (*signSearch).hasSign) {
			todo = slices.DeleteFunc(todo, func(s *signSearch) bool { return !hasSign[s.to.Topic] && !s.listing.MayBeRecreated() })
		}
		slices.SortStableFunc(todo, func(a, b *signSearch) int { return trueFirst(hasSign[a.to.Topic], hasSign[b.to.Topic]) })
	}
	for _, s := range todo {
		l.failures.note(s.to, planner.TargetRecords, context.Cause(ctx))
	}
}

func (s *signSearch) hasOtherProducer() bool { return s.signs != nil && s.signs.HasOtherProducer() }

func (s *signSearch) hasSign() bool {
	return s.hasOtherProducer() || s.signs != nil && slices.ContainsFunc(s.listing.Witnesses, s.signs.IsNewerThan)
}

func topicsWhere(searches []*signSearch, matches func(*signSearch) bool) map[string]bool {
	topics := map[string]bool{}
	for _, s := range searches {
		if matches(s) {
			topics[s.to.Topic] = true
		}
	}
	return topics
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
