package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

type Options struct {
	CompareRecords      bool // compare user records; if false, use only offset syncs
	Budget              ReadBudget
	LimitReadsOnceFound bool         // read less once a matching record is found, at the cost of looser bounds; used by the follow command
	Progress            func(string) // receives progress messages; never called concurrently
	Parallelism         int          // partitions compared at once; 0 chooses by the budget and the round-trip time
	// SnapshotSyncs may be nil. It returns a partition's offset syncs from a saved snapshot, their number, and the snapshot's time in ms.
	// It is used if the source is lost and no live offset syncs are available.
	SnapshotSyncs func(planner.TranslationRequest) (l ranges.OffsetLocator, syncs int, at int64)
	// PageBytes is the size of the first fetch from a partition; default 64 KiB. Sequential scans double it up to 1 MiB.
	PageBytes int
	// Ledgers has what earlier translations have found, and this one adds to it. If it is nil, nothing is known or kept.
	Ledgers *Ledgers
	// Records has what earlier translations have fetched, and this one adds to it. It may be nil, and needs Ledgers.
	Records *RecordStore
	// KeepsProgress is set if the ledgers will be used again. The budget is then also spent on ranges that it cannot finish.
	KeepsProgress bool
	// ComparisonBytes, unless nil, limits the reading of ranges that nothing speaks against. What is read is subtracted.
	ComparisonBytes *atomic.Int64
	// CountedHoles, unless nil, returns the holes of a source partition whose records the caller has counted.
	CountedHoles func(planner.ClusterPartition) []loss.Hole
	// Unasked is set if the user has not asked for records to be read. It may be nil.
	Unasked *Unasked
}

// Cluster is a cluster alias with its client.
type Cluster struct {
	Alias  string
	Client *wire.Client

	InternalTopics *topiccache.Cache // may be nil
}

type Stats struct {
	RequestedOffsets int
	Partitions       int // source-target partition pairs
	ComparedOffsets  int
	Syncs            []SyncStats
	UsageByCluster   map[string]ReadUsage // user records read, by cluster alias
	// ExhaustedLimit says which ReadBudget limit (bytes or time) ran out, if any.
	ExhaustedLimit                                          string
	ReadSyncsDuration, ListOffsetsDuration, CompareDuration time.Duration
}

// locator holds the state of one call that translates offsets. answers[i] is the result for positions[i].
type locator struct {
	begun      time.Time
	opts       Options
	clusters   map[string]Cluster
	positions  []planner.TranslationRequest
	answers    []planner.TranslationResult
	pairs      []*partitionPair
	fetchers   map[string]*fetcher
	budget     *budgetTracker
	pool       recordPool
	storedLogs map[planner.ClusterPartition]*storedLog
	// localStarts has, for a reading that nobody has asked for, the first offset of each log that is not in tiered storage.
	localStarts map[planner.ClusterPartition]int64
	stats       Stats
	failures    readFailures
	isProving   bool // the searches have ended, and the rest of the read budget goes to proofs
	// storedTranslations has, by index into positions, what the state file proves for the offsets that are searched.
	storedTranslations map[int]*search.Translation
	// consumedLost has, by index into positions, the number of offsets that a group had consumed and the source then
	// lost in a log truncation.
	consumedLost map[int]int64
}

// newLocator groups the offsets to translate by partition. It first lowers any offset that a log truncation has invalidated, because all
// later steps need the final offsets.
func newLocator(ctx context.Context, clusters []Cluster, ps []planner.TranslationRequest, o Options) *locator {
	l := &locator{
		begun:        time.Now(),
		opts:         o,
		positions:    ps,
		answers:      make([]planner.TranslationResult, len(ps)),
		clusters:     map[string]Cluster{},
		fetchers:     map[string]*fetcher{},
		consumedLost: map[int]int64{},

		storedTranslations: map[int]*search.Translation{},
	}
	if l.opts.PageBytes < 1 {
		l.opts.PageBytes = firstPageBytes
	}
	l.opts.PageBytes = min(l.opts.PageBytes, maxPageBytes)
	var mu sync.Mutex
	l.opts.Progress = func(s string) {
		if o.Progress != nil {
			mu.Lock()
			defer mu.Unlock()
			o.Progress(s)
		}
	}
	for _, c := range clusters {
		l.clusters[c.Alias] = c
	}
	for i := range ps {
		for _, alias := range []string{ps[i].From.Cluster, ps[i].To.Cluster} {
			if _, isGiven := l.clusters[alias]; !isGiven {
				l.clusters[alias] = Cluster{Alias: alias, Client: wire.NewLostClient(alias)}
			}
		}
	}
	l.validateEpochs(ctx)
	l.pairs = groupByPair(l.positions)
	return l
}

// TranslateOffsets translates each source offset in ps and returns the results in the same order. It fails only if a target cluster is unreachable or
// ctx ends; other errors are reported in the affected results.
//
// It reads the offset syncs first, then the log bounds of the replicated topics, then those of the source topics, so that no sync or
// replica refers to a record beyond those bounds. Partitions get equal shares of the read budget; offsets that need more are retried with
// what is left.
func TranslateOffsets(ctx context.Context, clusters []Cluster, ps []planner.TranslationRequest, o Options) ([]planner.TranslationResult, Stats, error) {
	rereader := o.Records.rereaderFromNow()
	if o.Records == nil {
		return translateOnce(ctx, clusters, ps, o, rereader)
	}
	asked := slices.Clone(ps) // a translation lowers the offsets that a truncation has invalidated
	answers, stats, err := translateOnce(ctx, clusters, ps, o, rereader)
	if err != nil {
		return nil, stats, err
	}
	translateAgain := func(again []planner.TranslationRequest) ([]planner.TranslationResult, error) {
		fresh, _, err := translateOnce(ctx, clusters, again, o, rereader)
		return fresh, err
	}
	_, _ = rereader.Confirm(asked, answers, rereader.doubtfulClaims(asked, answers), translateAgain) // the first results stand
	return answers, stats, nil
}

func translateOnce(
	ctx context.Context, clusters []Cluster, ps []planner.TranslationRequest, o Options, rereader Rereader,
) ([]planner.TranslationResult, Stats, error) {
	l := newLocator(ctx, clusters, ps, o)
	l.stats.RequestedOffsets, l.stats.Partitions = len(ps), len(l.pairs)
	for _, p := range l.pairs {
		if l.clusters[p.to.Cluster].Client.IsLost() {
			return nil, l.stats, fmt.Errorf("cannot translate offsets to cluster %q: there is no connection to it, and target offsets can only be looked up on the target cluster", p.to.Cluster)
		}
	}
	versions := sync.OnceValue(func() (read map[planner.ClusterPartition]statefile.LogVersion) {
		l.readOptionally(planner.LogVersions, func() { read = l.readLogVersions(ctx) }, l.targetPartitions()...)
		return read
	})
	versionOf := func(at planner.ClusterPartition) statefile.LogVersion { return versions()[at] }
	l.checkEarlierConsumption(ctx, versionOf)
	if o.Ledgers != nil {
		for _, p := range l.pairs {
			p.versions = logVersions{versionOf(p.from), versionOf(p.to)}
		}
		takeBack := o.Ledgers.lend(ctx, l, versionOf)
		defer takeBack()
	}
	begun := time.Now()
	l.readSyncs(ctx)
	l.stats.ReadSyncsDuration = time.Since(begun)
	begun = time.Now()
	l.readLogOffsets(ctx, l.pairs)
	l.stats.ListOffsetsDuration = time.Since(begun)
	if err := cmp.Or(context.Cause(ctx), l.unreachableError()); err != nil {
		return nil, l.stats, err
	}
	l.openStoredLogs()
	l.boundByOffsetSyncs()
	l.lookUpFallbackTimestamps(ctx)
	begun = time.Now()
	l.translateByRecords(ctx)
	l.findTargetSigns(ctx)
	l.reportFailedReads()
	searches := lists.Map(l.pairs, (*partitionPair).newHoleSearch)
	l.findHoles(ctx, searches, rereader)
	l.stats.CompareDuration = time.Since(begun)
	if err := context.Cause(ctx); err != nil && wire.AsDeadlineError(err) == nil { // after --deadline, return the partial results
		return nil, l.stats, err
	}
	l.estimateMissingImpacts()
	if l.budget != nil {
		for i := range l.answers {
			l.answers[i].Budget = l.budget.use()
		}
	}
	return l.answers, l.stats, nil
}

func (l *locator) unreachableError() error {
	first, answered := map[string]error{}, map[string]bool{}
	for _, p := range l.pairs {
		if c := p.to.Cluster; p.dst.err != nil && wire.ErrorCodeOf(p.dst.err) == 0 {
			first[c] = cmp.Or(first[c], p.dst.err)
		} else {
			answered[c] = true
		}
	}
	for _, p := range l.pairs {
		if c := p.to.Cluster; !answered[c] {
			return fmt.Errorf("the log start and end offsets on cluster %s could not be read, so no offset can be translated to it: %w", c, first[c])
		}
	}
	return nil
}

// boundByOffsetSyncs fills in, for each offset to translate, both partitions' log offsets and the target offset range that the offset syncs imply.
func (l *locator) boundByOffsetSyncs() {
	for _, p := range l.pairs {
		source, target := p.src.Bounds, p.dst.Bounds
		ends := ranges.LogEnds{Source: -1, Target: -1}
		if p.src.err == nil {
			ends.Source = p.src.End
		}
		if p.dst.err == nil {
			ends.Target = p.dst.End
		}
		failure := worseFailure(worseFailure(failureOf(p.syncsErr), failureOf(p.dst.err)), failureOf(p.src.err))
		isSourceLost := p.isSourceLost()
		var doubts ledger.Ranges
		if isSourceLost {
			doubts = p.ledger.Doubts()
		}
		for _, i := range p.indexes {
			a := &l.answers[i]
			a.Failure = worseFailure(a.Failure, failure)
			if p.src.err == nil {
				a.Source = &source
			} else if !isSourceLost {
				a.SourceError = errors.New(describeReadError("the source log could not be read", p.from, p.src.err))
			}
			if p.dst.err != nil {
				addReason(a, describeReadError("the target log could not be read", p.to, p.dst.err))
				continue
			}
			unconsumed := proof.Range{Start: max(target.Start, p.consumed.Of(l.positions[i].Group)), End: target.End}
			a.Target, a.StoredObstacles = &target, doubts.Within(unconsumed).Without(a.ConsumedRanges...).Edges()
			if l.positions[i].Offset < 0 {
				addReason(a, "there is no source offset to translate")
				continue
			}
			if p.nearbySyncs == nil && l.opts.SnapshotSyncs != nil && isSourceLost && p.snapshotSyncs == nil {
				p.snapshotSyncs, p.syncCount, p.snapshotTime = l.opts.SnapshotSyncs(l.positions[i])
			}
			if p.locator() == nil {
				addReason(a, p.noSyncsReason)
				continue
			}
			x, ok := p.locator().Locate(l.positions[i].Offset, ends)
			a.HasStaleSyncs = p.nearbySyncs != nil && p.nearbySyncs.HasStaleSyncs(ends)
			// Stale offset syncs in a failback mean that the log of the flow's source was truncated or recreated. MirrorMaker 2 may already
			// have replicated records beyond the translated offset, so the consumer may get duplicates.
			x.IsReplicatedAgain = x.IsReplicatedAgain || a.HasStaleSyncs && p.syncs.IsFailback
			if !ok {
				addReason(a, "the source offset is below the range covered by the offset syncs of these topics")
				continue
			}
			end := x.High
			if p.snapshotTime > 0 {
				end = target.End
			}
			a.SyncBounds = planner.NewSyncBounds(x, p.syncCount, p.snapshotTime, end)
			a.SyncBounds.CountedHigh = new(x.HighByCount(l.positions[i].Offset))
		}
	}
}

func addReason(a *planner.TranslationResult, why string) {
	if a.Reason == "" {
		a.Reason = why
	} else if !strings.Contains(a.Reason, why) {
		a.Reason += "; " + why
	}
}

// estimateMissingImpacts estimates duplicates and skipped records for results that have no exact counts. It assumes that the correct offset lies
// within SyncBounds or, without those, anywhere in the target log.
func (l *locator) estimateMissingImpacts() {
	for i := range l.answers {
		a := &l.answers[i]
		if a.Impacts != nil {
			continue
		}
		if a.Target == nil {
			for _, o := range l.positions[i].CompareOffsets {
				a.Impacts = append(a.Impacts, plan.OffsetImpact{Offset: o, Duplicates: -1, Skipped: -1})
			}
			continue
		}
		r := cmp.Or(a.SyncBounds, &planner.SyncBounds{Low: a.Target.Start, High: a.Target.End})
		a.Impacts = append(a.Impacts, r.EstimateImpacts(*a.Target, l.positions[i].CompareOffsets)...)
	}
}
