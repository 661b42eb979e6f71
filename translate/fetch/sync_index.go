package fetch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// TopicTailer incrementally reads one of MirrorMaker 2's internal topics. The zero value starts at the beginning.
type TopicTailer struct {
	TopicID    string
	NextOffset int64
	Cache      *topiccache.Cache // may be nil

	leaderEpoch *int32 // at the last read, if known
}

// Read calls each for every committed record produced since the last call. If the topic was deleted, recreated or truncated,
// it calls forget first. What retention or compaction removes stays true, and is not forgotten.
func (t *TopicTailer) Read(ctx context.Context, c *wire.Client, topic string, forget func(), each func(*kafka.Record)) error {
	now, err := topiccache.FirstPartitionOf(ctx, c, topic)
	if wire.ErrorCodeOf(err) == kafka.UnknownTopicOrPartition {
		*t = TopicTailer{Cache: t.Cache}
		forget()
		return nil
	}
	if err != nil {
		return err
	}
	end := c.ListOffsets(ctx, []wire.ListOffsetsQuery{{Topic: topic, Timestamp: wire.LatestTimestamp, ReadCommitted: true}})[0]
	if end.Err != nil {
		return end.Err
	}
	if isAnother := t.TopicID != now.ID || end.Offset < t.NextOffset || t.wasTruncated(ctx, now); isAnother {
		*t = TopicTailer{TopicID: now.ID, Cache: t.Cache}
		forget()
	}
	if epoch := now.LeaderEpochs[0]; epoch != kafka.NoLeaderEpoch {
		t.leaderEpoch = &epoch
	}
	if t.NextOffset == end.Offset {
		return nil
	}
	logs, err := t.Cache.Read(ctx, now, topiccache.Offsets{0: t.NextOffset}, func(r *kafka.Record) {
		each(r)
		t.NextOffset = r.Offset + 1
	})
	if err == nil {
		t.NextOffset = max(t.NextOffset, logs[0].End)
	}
	return err
}

// wasTruncated reports whether a leader election is known to have replaced records that were read.
func (t *TopicTailer) wasTruncated(ctx context.Context, now topiccache.Topic) bool {
	if t.leaderEpoch == nil || now.LeaderEpochs[0] <= *t.leaderEpoch {
		return false
	}
	isIntact, err := topiccache.SurvivedElection(ctx, now.Client, wire.EpochQuery{Topic: now.Name, Epoch: *t.leaderEpoch}, t.NextOffset)
	return err == nil && !isIntact
}

// Limits on how many of the newest offset syncs a SyncIndex keeps: in total (8 MB), and per partition.
const (
	maxRecentTotal       = 1 << 18
	minRecent, maxRecent = 16, 1024
)

// firstFetchBytes returns the size of a partition's first fetch, which grows with the number of offsets to translate in that partition.
func firstFetchBytes(positions int) int { return min(max(positions*2<<10, 16<<10), 256<<10) }

// SyncIndex caches one flow's offset syncs for repeated translations, so that the topic is read only once. The zero value is ready to use.
// It is not safe for concurrent use.
type SyncIndex struct {
	tail  TopicTailer
	parts map[kafka.TopicPartition]*partitionSyncs
	// verified has the offset ranges that earlier translations proved, by source partition. They are not saved: the logs may change unseen.
	verified map[kafka.TopicPartition]*verifiedPartition
	// waitingSince has the source partitions that were skipped because the read budget ran out, each with the round
	// since which it has been waiting.
	waitingSince map[kafka.TopicPartition]int
	round        int
	// newHoles has, by source partition, where the last hole ends that ReadNewSyncs has just read.
	newHoles map[kafka.TopicPartition]int64
	err      error // from the last read; if set, the index is incomplete and must not be used
}

type partitionSyncs struct {
	ranges.BoundedSyncHistory
	writers dualWriterDetector
	// hasHarmlessHoles is set if holes that markers can explain are normal in the partition.
	hasHarmlessHoles bool
}

// Repeats is what new offset syncs say about records that MirrorMaker 2 has replicated a second time.
type Repeats struct {
	// Topics has the source topics in which MirrorMaker 2 has begun to replicate records again, or has caught up after
	// that.
	Topics map[string]bool
	// PossibleFrom has, by source partition, the lowest offset that may have been repeated although the syncs kept ascending. MirrorMaker 2
	// restarts at its stored offset, which can lie above its last sync; the target then grows more than the source between two syncs.
	PossibleFrom map[kafka.TopicPartition]int64
}

// noteSurplus updates r.PossibleFrom if the target log has grown more than the source log between the last of the
// earlier offset syncs and s.
func (r Repeats) noteSurplus(tp kafka.TopicPartition, earlier []syncstore.Sync, s syncstore.Sync) {
	if len(earlier) == 0 {
		return
	}
	last := earlier[len(earlier)-1]
	from := s.Upstream - (s.Downstream - last.Downstream)
	if known, isNoted := r.PossibleFrom[tp]; from < last.Upstream && (!isNoted || from < known) {
		r.PossibleFrom[tp] = from
	}
}

// ReadThrough makes the index share the records of the offset-syncs topic with the other readers of the cache.
func (si *SyncIndex) ReadThrough(cache *topiccache.Cache) { si.tail.Cache = cache }

// ReadNewSyncs reads the offset syncs produced since the last call. A read error is reported in the results of the next translation.
func (si *SyncIndex) ReadNewSyncs(ctx context.Context, c *wire.Client, topic string) Repeats {
	repeats := Repeats{map[string]bool{}, map[kafka.TopicPartition]int64{}}
	si.newHoles = map[kafka.TopicPartition]int64{}
	si.err = si.tail.Read(ctx, c, topic, si.forgetSyncs, func(r *kafka.Record) {
		s, _, err := formatters.DecodeOffsetSync(r.Key, r.Value)
		if err != nil || s.Upstream < 0 || s.Downstream < 0 {
			return
		}
		sync := syncstore.Sync{Upstream: s.Upstream, Downstream: s.Downstream, Offset: r.Offset, Time: r.Timestamp}
		p := si.partition(s.TopicPartition())
		if p.writers.add(sync); !p.writers.detected() {
			repeats.noteSurplus(s.TopicPartition(), p.Newest(), sync)
			if p.endsNewHole(sync) {
				si.newHoles[s.TopicPartition()] = sync.Upstream
			}
		}
		isRepeat := p.Add(sync, min(max(maxRecentTotal/len(si.parts), minRecent), maxRecent))
		if isRepeat && !p.writers.detected() {
			repeats.Topics[s.Topic] = true
		}
		if isRepeat {
			si.ForgetVerified(s.TopicPartition())
		} else if v := si.verified[s.TopicPartition()]; v != nil {
			v.Observe(align.Sync{Source: s.Upstream, Target: s.Downstream})
		}
	})
	return repeats
}

// endsNewHole takes the next offset sync, before it is added.
func (p *partitionSyncs) endsNewHole(next syncstore.Sync) bool {
	runs := p.Index.Runs()
	if len(runs) == 0 {
		return next.Upstream > next.Downstream
	}
	hole := loss.BetweenSyncs(runs[len(runs)-1].Last, next)
	return hole.ExceedsMarkers() || hole.Size() > 0 && !p.hasHarmlessHoles
}

// NewHoles returns the source partitions in which the last call of ReadNewSyncs has seen a hole that may hold records, with
// the offset at which it ends.
func (si *SyncIndex) NewHoles() map[kafka.TopicPartition]int64 { return si.newHoles }

func (si *SyncIndex) forgetSyncs() {
	// The offset-syncs topic was deleted or recreated. Its unread syncs may have shown that records were replicated
	// again, so the verified ranges are dropped too.
	if si.parts != nil {
		si.parts, si.verified = nil, nil
	}
}

func (si *SyncIndex) partition(tp kafka.TopicPartition) *partitionSyncs {
	if si.parts == nil {
		si.parts = map[kafka.TopicPartition]*partitionSyncs{}
	}
	if si.parts[tp] == nil {
		si.parts[tp] = &partitionSyncs{}
	}
	return si.parts[tp]
}

// TranslateOffsets translates source offsets by comparing records. It uses the cached offset syncs and does not read their topic again.
func (si *SyncIndex) TranslateOffsets(ctx context.Context, clusters []Cluster, ps []planner.TranslationRequest, o RoundOptions) ([]planner.TranslationResult, error) {
	o.CompareRecords, o.LimitReadsOnceFound = true, true
	rereader := o.Records.rereaderFromNow()
	l := newLocator(ctx, clusters, ps, o.Options)
	l.opts.PageBytes = firstFetchBytes(len(ps) / max(1, len(l.pairs)))
	for _, p := range l.pairs {
		p.verified = si.verifiedRanges(p, logVersions{o.LogVersion(p.from), o.LogVersion(p.to)})
	}
	l.checkEarlierConsumption(ctx, o.LogVersion)
	if o.Ledgers != nil {
		takeBack := o.Ledgers.lend(ctx, l, o.LogVersion)
		defer takeBack()
	}
	si.beginRound(l.pairs, l.positions)
	defer si.endRound(slices.Clone(l.pairs), l.answers)
	l.readLogOffsets(ctx, l.pairs)
	if err := cmp.Or(context.Cause(ctx), l.unreachableError()); err != nil {
		return nil, err
	}
	searches := si.holeSearches(l.pairs) // before the next step removes what it has translated
	l.translateByVerifiedRanges(ctx, si)
	for _, p := range l.pairs {
		si.assignSyncs(p, l.positions)
	}
	l.boundByOffsetSyncs()
	l.translateByRecords(ctx)
	l.findHoles(ctx, searches, rereader)
	for _, s := range searches {
		if kept := si.usableSyncs(s.pair); kept != nil {
			kept.hasHarmlessHoles = s.holes.AreSmallOnesHarmless()
		}
	}
	return l.answers, context.Cause(ctx)
}

func (si *SyncIndex) holeSearches(pairs []*partitionPair) []*holeSearch {
	searches := make([]*holeSearch, len(pairs))
	for i, p := range pairs {
		searches[i] = p.newHoleSearch()
		if kept := si.usableSyncs(p); kept != nil {
			searches[i].syncs, searches[i].tracked = &kept.Index, kept.TrackedHoles()
		}
	}
	return searches
}

// usableSyncs returns nil if the partition's offset syncs cannot be used.
func (si *SyncIndex) usableSyncs(p *partitionPair) *partitionSyncs {
	kept := si.parts[p.syncs.SyncedPartition]
	if si.err != nil || kept == nil || p.syncs.Cluster == "" || kept.writers.detected() {
		return nil
	}
	return kept
}

// assignSyncs stores in p the cached offset syncs that lie near the offsets to translate, or the reason why none are usable.
func (si *SyncIndex) assignSyncs(p *partitionPair, ps []planner.TranslationRequest) {
	var at []int64
	for _, i := range p.indexes {
		if ps[i].Offset >= 0 {
			at = append(at, ps[i].Offset)
		}
	}
	switch kept := si.parts[p.syncs.SyncedPartition]; {
	case si.err != nil:
		p.noSyncsReason, p.syncsErr = "the offset syncs could not be read: "+si.err.Error(), si.err
	case kept == nil || len(at) == 0 || p.syncs.Cluster == "":
		p.noSyncsReason = "there are no offset syncs"
	case kept.writers.detected():
		p.noSyncsReason = fmt.Sprintf("two setups write the offset syncs of %v", p.syncs.SyncedPartition)
	default:
		p.nearbySyncs = kept.SyncsAround(at)
		p.syncCount = int(p.nearbySyncs.SeenCount())
	}
}

// ExportState returns the index in state file form, or nil if the next run must read the topic from the beginning.
func (si *SyncIndex) ExportState() *statefile.StoredOffsetSyncs {
	if si.tail.TopicID == "" {
		return nil
	}
	out := &statefile.StoredOffsetSyncs{TopicID: si.tail.TopicID, Next: si.tail.NextOffset}
	for _, tp := range slices.SortedFunc(maps.Keys(si.parts), kafka.TopicPartition.Compare) {
		if si.parts[tp].writers.detected() {
			return nil
		}
		out.Partitions = append(out.Partitions, statefile.PackSyncIndex(tp, &si.parts[tp].Index))
	}
	return out
}

func (si *SyncIndex) RestoreState(s *statefile.StoredOffsetSyncs) error {
	for _, p := range s.Partitions {
		index, err := p.Unpack()
		if err != nil {
			return fmt.Errorf("the offset ranges of %s-%d: %w", p.Topic, p.Partition, err)
		}
		si.partition(kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}).Index = *index
	}
	si.tail.TopicID, si.tail.NextOffset = s.TopicID, max(0, s.Next)
	return nil
}
