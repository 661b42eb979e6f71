package fetch

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// partitionPair is a source partition, its target partition and their offset syncs. All its offsets are translated together, in ascending
// order, so that they share fetched records.
type partitionPair struct {
	from, to planner.ClusterPartition
	syncs    planner.OffsetSyncsRef
	indexes  []int // the offsets to translate, in ascending order, as indexes into locator.positions

	nearbySyncs   *ranges.SyncSelector // the offset syncs near the offsets to translate; nil if none are usable
	snapshotSyncs ranges.OffsetLocator // offset syncs from a snapshot, used if there are no live ones
	snapshotTime  int64                // in Unix ms
	syncCount     int
	noSyncsReason string
	syncsErr      error
	src, dst      logOffsets
	versions      logVersions            // zero if nothing outlives the translation
	verified      *search.VerifiedRanges // nil unless offsets are translated round after round
	ledger        *ledger.Partition
	consumed      statefile.Consumptions // of earlier source topics with the same name
	savedEntries  []*statefile.Entry     // the state file's translations, if both logs are intact
	savedEnds     proof.OffsetPair       // of the logs, when savedEntries were last checked
	epochStarts   []int64                // of the log that the records were produced to
	lacksEpochs   bool                   // a request for them has failed
	localFrom     int64                  // the target offset from which neither log needs its remote tier
	unreadBytes   int64                  // what it would take to compare all that the offsets pass
	putOffBytes   int64                  // the size of a proof that waits until all offsets are found
	putOff        []int                  // the offsets that wait for it, as indexes into locator.positions

	readErr error                  // a failed read, which is not worth repeating in this round
	missing map[int][]proof.Record // unconsumed source records not found on the target, by index into locator.positions

	waitedRounds int   // for the read budget
	todo         []int // offsets whose records are still to be compared, as indexes into locator.positions
	neededBytes  int64 // bytes of read budget to reserve for retrying the offsets in todo
	needsRefresh bool  // a fetch was out of range, so the log offsets must be read again
	wasRefreshed bool  // the log offsets were read again after the previous attempt
}

func (p *partitionPair) locator() ranges.OffsetLocator {
	switch {
	case p.nearbySyncs != nil:
		return p.nearbySyncs
	case p.snapshotSyncs != nil:
		return p.snapshotSyncs
	}
	return nil
}

func (p *partitionPair) matchOptions(src, dst *partitionReader) search.Options {
	topics := p.syncs.Topics
	topics.IsFiltered = topics.IsFiltered || p.lacksEpochs // either way, ranges must be compared although they balance
	return search.Options{
		Isolation:         p.syncs.Isolation,
		HasOtherProducers: p.syncs.HasSameTopicName,
		Reverse:           p.syncs.IsFailback,
		Replication:       p.syncs.Replication,
		Verified:          p.verified,
		Topics:            topics,
		Ledger:            p.ledger,
		EpochStarts:       p.epochStarts,
		StreamFrom:        p.localFrom,
		RecordBytes:       func() int64 { return max(src.cache.sizes.bytesOf(1), dst.cache.sizes.bytesOf(1)) },
	}
}

func groupByPair(ps []planner.TranslationRequest) []*partitionPair {
	byValue, byAddress := map[planner.PartitionPair]*partitionPair{}, map[*planner.PartitionPair]*partitionPair{}
	var out []*partitionPair
	for i := range ps {
		of := ps[i].PartitionPair
		p := byAddress[of]
		if p == nil {
			if byValue[*of] == nil {
				byValue[*of] = &partitionPair{from: of.From, to: of.To, syncs: of.Syncs, ledger: &ledger.Partition{}}
				out = append(out, byValue[*of])
			}
			p = byValue[*of]
			byAddress[of] = p
		}
		p.indexes = append(p.indexes, i)
	}
	for _, p := range out {
		slices.SortFunc(p.indexes, func(a, b int) int { return cmp.Or(cmp.Compare(ps[a].Offset, ps[b].Offset), a-b) })
	}
	slices.SortStableFunc(out, func(a, b *partitionPair) int { return comparePartitions(a.from, b.from) })
	return out
}

func comparePartitions(a, b planner.ClusterPartition) int {
	return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), a.TopicPartition.Compare(b.TopicPartition))
}
