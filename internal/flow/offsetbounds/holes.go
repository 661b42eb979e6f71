package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var holesCache flow.Cache[*loss.Holes]

// HolesOf returns the holes of the row's partition, with what this run and the state files have counted in them.
func HolesOf(row flow.GroupPartition) loss.Holes {
	return *holesCache.PerPartition(row, func(row flow.GroupPartition) *loss.Holes {
		e, isKnown := evidenceOfHoles(row)
		if !isKnown {
			return &loss.Holes{}
		}
		return new(loss.Find(e))
	})
}

// HolesWith is HolesOf with further counts, which the snapshot does not have yet.
func HolesWith(row flow.GroupPartition, counted []loss.Hole) loss.Holes {
	e, isKnown := evidenceOfHoles(row)
	if !isKnown {
		return loss.Holes{}
	}
	e.Counted = slices.Concat(e.Counted, counted)
	return loss.Find(e)
}

// HasUnreadHoleAhead reports whether the group has yet to consume a hole whose records would decide whether any is missing.
func HasUnreadHoleAhead(row flow.GroupPartition) bool {
	logStart := row.SourcePartition().OrZero().Start.OrZero()
	return HolesOf(row).Suspicion(logStart, row.SourceOffset().OrZero()).Doubt != loss.NoDoubt
}

var gapReadsCache flow.Cache[map[kafka.TopicPartition]snapshot.GapRead]

// GapReadOf returns what was read at the gaps of the row's partition. It is the zero value if nothing was tried.
func GapReadOf(row flow.GroupPartition) snapshot.GapRead {
	reads := gapReadsCache.PerFlow(row.Flow, func(f *flow.Flow) map[kafka.TopicPartition]snapshot.GapRead {
		byPartition := map[kafka.TopicPartition]snapshot.GapRead{}
		for _, read := range f.GapReads {
			byPartition[kafka.TopicPartition{Topic: read.Topic, Partition: read.Partition}] = read
		}
		return byPartition
	})
	return reads[kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}]
}

// GapsOf returns the records of the row's partition that replication has passed and the target never got. isKnown is
// false without offset syncs that are known to describe these two logs.
func GapsOf(row flow.GroupPartition) (_ loss.Gaps, isKnown bool) {
	mayBeReadOutOfOrder := row.Flow.Model.IsFromPaste()
	if mayBeReadOutOfOrder || !row.TargetEnd().Known() || row.Flow.MayHaveSyncsOfOldTopic(row.Topic) {
		return loss.Gaps{}, false
	}
	e, isKnown := evidenceOfHoles(row)
	return loss.FindGaps(e), isKnown && len(e.Syncs) > 0
}

func evidenceOfHoles(row flow.GroupPartition) (_ loss.Evidence, isKnown bool) {
	source, isSourceKnown := logRange(row.SourcePartition())
	if !isSourceKnown || !row.SourcePartition().OrZero().Start.Known() {
		return loss.Evidence{}, false
	}
	target := proof.Range{Start: row.TargetPartition().OrZero().Start.OrZero(), End: row.TargetEnd().ValueOr(flow.UnboundedOffset)}
	tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}
	counted := countedHolesCache.PerFlow(row.Flow, countedHoles)[tp]
	e := loss.Evidence{Source: source, Target: target, Counted: counted, Excuse: row.HoleExcuse()}
	e.LeftBehind = row.Flow.Moves.NeverReplicated(row.Flow.Source, tp)
	e.ToleratesErrors, e.SharesFirstRecord = row.SourceConnector().ToleratesErrors(), row.SharesFirstRecord()
	e.OlderRecords = row.CountOlderOnTarget()
	if summary := row.SyncSummary().OrZero(); summary != nil {
		e.Syncs, e.Tracked = syncsAroundHoles(row, *summary, ranges.LogEnds{Source: source.End, Target: target.End}), summary.Holes
	}
	return e, true
}

func syncsAroundHoles(row flow.GroupPartition, summary snapshot.PartitionSyncs, ends ranges.LogEnds) []syncstore.Sync {
	if summary.Rewinds > 0 {
		summary.SyncRuns = nil // only capture reads them, and its snapshot must give the result of a live run
		return CurrentSyncs(&summary, ends)
	}
	syncs := row.PassCovering(0).Syncs
	if len(syncs) == 0 || syncs[len(syncs)-1].Upstream >= ends.Source {
		return nil
	}
	// The connector's stored offset was read before the target's log end offset. So every record up to the stored
	// offset that was replicated lies below that log end offset.
	if stored, isKnown := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Value(); isKnown && stored.Offset < ends.Source {
		return loss.WithReached(syncs, syncstore.Sync{Upstream: stored.Offset + 1, Downstream: ends.Target})
	}
	return syncs
}

var countedHolesCache flow.Cache[map[kafka.TopicPartition][]loss.Hole]

func countedHoles(f *flow.Flow) map[kafka.TopicPartition][]loss.Hole {
	byPartition := map[kafka.TopicPartition][]loss.Hole{}
	add := func(tp kafka.TopicPartition, holes []loss.Hole) {
		for _, h := range holes {
			if !slices.Contains(byPartition[tp], h) { // the groups of a partition share them
				byPartition[tp] = append(byPartition[tp], h)
			}
		}
	}
	for _, c := range f.RecordComparisons {
		add(kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}, c.Holes)
	}
	for _, read := range f.GapReads { // a comparison has more offset syncs, and so locates a loss better
		tp := kafka.TopicPartition{Topic: read.Topic, Partition: read.Partition}
		add(tp, loss.NotSuperseded(read.Holes, byPartition[tp]))
	}
	for _, s := range f.StoredLosses {
		add(kafka.TopicPartition{Topic: s.Topic, Partition: s.Partition}, s.Holes)
	}
	return byPartition
}
