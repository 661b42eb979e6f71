package fetch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const (
	// signsTimeLimit keeps a slow broker from holding up a failover. What is unread by then stays assumed.
	signsTimeLimit = 10 * time.Second
	// firstProbes is the number of partitions that are read if none of them shows a sign. laterProbes is the size of the
	// further rounds.
	firstProbes, laterProbes = 128, 512
)

// signSearch is the search for signs in one target partition.
type signSearch struct {
	*partitionPair
	listing account.TargetListing
	signs   *account.TargetSigns // nil until the log is read
}

// findTargetSigns asks the target whether it speaks against the offsets of a lost source. A partition in which nothing
// stands out costs a share of one ListOffsets and one DescribeProducers request. No failure is an error, since finding no
// sign removes no assumption.
func (l *locator) findTargetSigns(ctx context.Context) {
	searches := l.newSignSearches()
	if len(searches) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, signsTimeLimit)
	defer cancel()

	client := l.clusters[searches[0].to.Cluster].Client
	var listings task.Group
	listings.Go(func() { listFirstRecords(ctx, client, searches) })
	listings.Go(func() { listProducers(ctx, client, searches) })
	listings.Wait()

	searches = slices.DeleteFunc(searches, func(s *signSearch) bool { return !s.listing.MayShowSign() })
	if l.opts.CompareRecords && len(searches) > 0 {
		l.probeTargets(ctx, searches)
		l.noteUsage()
	}
	hasOtherProducer := topicsWhere(searches, (*signSearch).hasOtherProducer)
	for _, s := range searches {
		if s.signs == nil {
			s.signs = s.listing.Unprobed()
			s.signs.IsBesideOtherProducer = hasOtherProducer[s.to.Topic]
		}
		for _, i := range s.indexes {
			l.answers[i].Signs = s.signs
		}
	}
}

// newSignSearches leaves out a failback, whose target holds the producers' own batches, and not MirrorMaker 2's.
func (l *locator) newSignSearches() (searches []*signSearch) {
	for _, p := range l.pairs {
		isSourceLost := errors.As(p.src.err, new(*wire.LostError))
		if !isSourceLost || p.dst.err != nil || p.syncs.IsFailback || p.syncs.Topics.IsReturn {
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
func listFirstRecords(ctx context.Context, client *wire.Client, searches []*signSearch) {
	var queries []wire.ListOffsetsQuery
	var asked []*signSearch
	for _, s := range searches {
		if !s.syncs.Topics.IsTargetTiered {
			queries = append(queries, wire.ListOffsetsQuery{Topic: s.to.Topic, Partition: s.to.Partition, Timestamp: wire.FirstRecordTimestamp})
			asked = append(asked, s)
		}
	}
	firsts := client.ListOffsets(ctx, queries)
	isListed := func(first wire.ListedOffset) bool { return first.Err == nil && first.Offset >= 0 }
	since := map[string]int64{}
	for _, first := range firsts {
		if oldest, isSeen := since[first.Topic]; isListed(first) && (!isSeen || first.Timestamp < oldest) {
			since[first.Topic] = first.Timestamp
		}
	}
	now := time.Now().UnixMilli()
	for i, first := range firsts {
		if listing := &asked[i].listing; isListed(first) {
			listing.FirstOffset, listing.TopicSince, listing.Now = first.Offset, since[first.Topic], now
		}
	}
}

func listProducers(ctx context.Context, client *wire.Client, searches []*signSearch) {
	var partitions []kafka.TopicPartition
	asked := map[kafka.TopicPartition][]*signSearch{}
	for _, s := range searches {
		if tp := s.to.TopicPartition; !s.syncs.Topics.IgnoresTargetOnly {
			if asked[tp] = append(asked[tp], s); len(asked[tp]) == 1 {
				partitions = append(partitions, tp)
			}
		}
	}
	for _, active := range client.DescribeProducers(ctx, partitions) {
		var listed []account.ListedProducer
		for _, p := range active.Producers {
			writer := proof.WriterOf(p.ID, p.IsTransactional)
			listed = append(listed, account.ListedProducer{Writer: writer, Records: int64(p.LastSequence) + 1, LastTime: p.LastTimestamp})
		}
		for _, s := range asked[active.TopicPartition] {
			s.listing.Producers = listed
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
			probes.Go(func() { s.signs = s.listing.Probe(probeReader{ctx, l.fetchers[s.to.Cluster], s.partitionPair}) })
		}
		probes.Wait()

		hasSign := topicsWhere(searches, (*signSearch).hasSign)
		if !slices.ContainsFunc(round, (*signSearch).hasSign) {
			todo = slices.DeleteFunc(todo, func(s *signSearch) bool { return !hasSign[s.to.Topic] && !s.listing.MayBeRecreated() })
		}
		slices.SortStableFunc(todo, func(a, b *signSearch) int { return trueFirst(hasSign[a.to.Topic], hasSign[b.to.Topic]) })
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
