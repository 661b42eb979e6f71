package compare

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type SampleSummary struct {
	Blocks    int   `json:"places"`
	BlockSize int   `json:"block"`               // in source offsets
	Offsets   int64 `json:"offsets"`             // total number of source offsets that could have been sampled
	Requested int   `json:"requested,omitempty"` // the number of random blocks asked for
	Expired   int   `json:"expired,omitempty"`   // blocks that retention has deleted on the target
	// MaxFaultyFraction is the 95 % upper confidence bound for the fraction of blocks with a missing or modified record. It is computed
	// only if every sampled record is on the target unchanged, and is 0 otherwise.
	MaxFaultyFraction float64 `json:"faultyBelow,omitempty"`
}

const blockOffsets = 200

// faultyFractionBound returns the 95 % upper confidence bound for the fraction of faulty blocks, if a random sample of this size has none.
func faultyFractionBound(places int) float64 { return 1 - math.Pow(0.05, 1/float64(places)) }

// boundFaultyFraction sets Sample.MaxFaultyFraction, provided that the sample matches and no sampled record is missing,
// modified or compacted away on the target. t must cover all partitions of the topic.
func (t *TopicResult) boundFaultyFraction() {
	if t.Verdict != VerdictSampleMatches || t.Counts.Sum(Missing, MissingFromSample, Modified, CompactedOnTarget) > 0 {
		return
	}
	if proved := t.Sample.Requested - t.Sample.Expired; proved > 0 {
		t.Sample.MaxFaultyFraction = faultyFractionBound(proved)
	}
}

func (p *partition) offsets() int64 { return max(p.sourceEnd-p.from.source, 0) }

func sumOffsets(partitions []*partition) int64 {
	return lists.Sum(partitions, (*partition).offsets)
}

// isWorthSampling reports whether the user asked for sampling, and the topic is large enough for sampling to read less than a full scan.
func (t *topic) isWorthSampling() bool {
	return t.sharedState.SampleBlocks > 0 && sumOffsets(t.partitions)/margin > int64(t.sharedState.SampleBlocks)
}

func (t *topic) sample(ctx context.Context) {
	total := sumOffsets(t.partitions)
	t.out.Sample = &SampleSummary{BlockSize: blockOffsets, Offsets: total, Requested: t.SampleBlocks}
	inParallel(t.limits.samples, t.share, unitWeight, func(p *partition) {
		t.samplePartition(ctx, p, p.sampleBlocks(t.randomBlocks(p, total), rand.New(rand.NewPCG(t.Seed, uint64(p.number)))))
	})
}

// randomBlocks returns how many random blocks to sample in p, in proportion to its number of offsets. total is the
// number of offsets in the whole topic.
func (t *topic) randomBlocks(p *partition, total int64) int {
	return int(math.Ceil(float64(t.SampleBlocks) * float64(p.offsets()) / float64(total)))
}

// sampleBlocks returns the start offsets of n random blocks, plus those of the first and last block.
func (p *partition) sampleBlocks(n int, random *rand.Rand) []int64 {
	blocks := max((p.offsets()+blockOffsets-1)/blockOffsets, 1)
	starts := []int64{p.from.source, p.from.source + (blocks-1)*blockOffsets}
	for range n {
		starts = append(starts, p.from.source+random.Int64N(blocks)*blockOffsets)
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

func (t *topic) samplePartition(ctx context.Context, p *partition, places []int64) {
	var seen []blockPairs
	var sourceMarkers, targetMarkers bool
	for _, from := range places {
		to := min(from+blockOffsets, p.sourceEnd)
		at, err := t.locateBlock(ctx, p, from, to, seen)
		w := t.newMatcher(p, offsetPair{from, at - margin}, offsetPair{to, at + blockOffsets + margin})
		if err != nil {
			w.source.err = err
		}
		t.runMatchers(ctx, []*partitionMatcher{w}, true)
		if w.readErr() != nil || ctx.Err() != nil {
			return
		}
		t.mu.Lock()
		t.out.Sample.Blocks++
		if w.counts[ExpiredOnTarget] > 0 {
			t.out.Sample.Expired++
		}
		t.mu.Unlock()
		if w.last.source != none {
			seen = append(seen, blockPairs{offsetPair{w.paired.source.first, w.paired.target.first}, w.last})
		}
		if w.hasCompactionGaps() {
			t.addNote("the topic is compacted: sampling assumes, without proof, that a record missing from a cleaned part of either log was removed by compaction")
		}
		sourceMarkers = sourceMarkers || w.source.hasMarkers || w.source.aborted > 0 || w.source.lastCompactedOffset != none
		targetMarkers = targetMarkers || w.target.hasMarkers || w.target.aborted > 0
	}
	t.checkDistances(p, seen, sourceMarkers, targetMarkers)
}

// blockPairs holds the source and target offsets of the first and last matched record in a sampled block.
type blockPairs struct{ first, last offsetPair }

// locateBlock estimates the target offset at which a block of source offsets starts. Any one estimate can be wrong, so it tries several and
// returns the first that is close to a copy of the block's first record.
func (t *topic) locateBlock(ctx context.Context, p *partition, from, to int64, seen []blockPairs) (int64, error) {
	if p.err != nil {
		return 0, p.err
	}
	first, err := p.source.find(ctx, from, min(to, p.onSource.LastStable), anyRecord)
	if err != nil {
		return 0, err
	}
	guesses, isTimed := p.extrapolate(from, seen), t.fields&search.FieldTimestamp != 0
	if first == nil {
		return guesses[0], nil
	}
	if isTimed || len(seen) == 0 {
		at, err := p.estimateByTimeIndex(ctx, from, first.Time)
		if err != nil {
			return 0, err
		}
		guesses = slices.Insert(guesses, 0, at)
	}
	isFirst := func(r *search.Record) bool { return fingerprintOf(r, t.fields) == fingerprintOf(first, t.fields) }
	isNear := func(at int64) bool { // a read error is ignored here, because the comparison will hit it again
		found, _ := p.target.find(ctx, p.clampToTarget(at-margin), p.clampToTarget(at+margin), isFirst)
		return found != nil
	}
	for i, at := range guesses {
		if !slices.Contains(guesses[:i], at) && isNear(at) {
			return at, nil
		}
	}
	if isTimed {
		if at, err := p.searchByRecordTimes(ctx, first.Time); err != nil || isNear(at) {
			return at, err
		}
	}
	return guesses[0], nil
}

func (p *partition) clampToTarget(offset int64) int64 {
	return max(p.onTarget.Start, min(offset, p.onTarget.LastStable))
}

// extrapolate returns two estimates of the target offset for source offset from, based on the last matched record. The first assumes one
// target offset per source offset. The second uses the ratio seen so far, as markers and aborted records can make it differ from 1.
func (p *partition) extrapolate(from int64, seen []blockPairs) []int64 {
	first, last := p.from, p.from
	if len(seen) > 0 {
		first, last = seen[0].first, seen[len(seen)-1].last
	}
	distance, ratio := from-last.source, 1.0
	if last.source > first.source {
		ratio = float64(last.target-first.target) / float64(last.source-first.source)
	}
	return []int64{p.clampToTarget(last.target + distance), p.clampToTarget(last.target + int64(ratio*float64(distance)))}
}

// estimateByTimeIndex estimates a target offset by looking up the same timestamp on both clusters. The estimate is wrong if the records' timestamps
// are older than the transaction markers' (broker time): every lookup then returns the first marker.
func (p *partition) estimateByTimeIndex(ctx context.Context, from, ms int64) (int64, error) {
	onSource, err := p.source.offsetAt(ctx, ms, p.onSource)
	if err != nil {
		return 0, err
	}
	onTarget, err := p.target.offsetAt(ctx, ms, p.onTarget)
	return p.clampToTarget(onTarget + from - onSource), err
}

// searchByRecordTimes binary-searches the target's data records for a timestamp. The result is accurate to margin/2 offsets.
func (p *partition) searchByRecordTimes(ctx context.Context, ms int64) (int64, error) {
	low, high := p.onTarget.Start, p.onTarget.LastStable
	for high-low > margin/2 {
		middle := low + (high-low)/2
		r, err := p.target.find(ctx, middle, high, anyRecord)
		switch {
		case err != nil:
			return 0, err
		case r != nil && r.Time < ms:
			low = r.Offset
		default:
			high = middle
		}
	}
	return high, nil
}

// checkDistances detects missing or duplicate records in the unread gap between two sampled blocks. The gap must span as many offsets on
// the target as on the source, unless transactions or compaction explain the difference.
func (t *topic) checkDistances(p *partition, seen []blockPairs, sourceMayHaveMore, targetMayHaveMore bool) {
	const mostTold = 3
	told := 0
	for i := 1; i < len(seen) && told < mostTold; i++ {
		a, b := seen[i-1].last, seen[i].first
		switch here, there := b.source-a.source, b.target-a.target; {
		case here == there:
		case here > there && sourceMayHaveMore, here < there && targetMayHaveMore:
			t.addNote("transactions or compaction shift the offsets, so the records between the sampled blocks could not be counted")
		default:
			told++
			t.addInconclusiveReason(fmt.Sprintf("partition %d: source offsets %d and %d are %s apart, but their target offsets are %s "+
				"apart: records between them may be missing or duplicated; run without --sample",
				p.number, a.source, b.source, finding.FormatCount(here), finding.FormatCount(there)))
		}
	}
}
