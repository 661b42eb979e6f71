package operations

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// maxComparisonAge limits the use of a result in logs that change. Compaction and records that are replicated again can
// alter its counts, and need not show in a snapshot.
const maxComparisonAge = time.Hour

// keptComparisons spares the repeated diagnoses of one flow the searches whose results are known.
type keptComparisons struct {
	results map[comparisonKey]keptComparison
	// contradicted has the source partitions with evidence of harm, which follow may not have read yet.
	contradicted map[kafka.TopicPartition]bool
}

type comparisonKey struct {
	group string
	kafka.TopicPartition
}

func keyOf(x *planner.TranslationRequest) comparisonKey {
	return comparisonKey{x.Group, x.From.TopicPartition}
}

// comparisonInput is what a result depends on, as a snapshot shows it.
type comparisonInput struct {
	commit         int64
	commitEpoch    int32
	counted        []int64 // the target offsets for which duplicates and skipped records are counted
	source, target logState
	repeats        int64 // how often the offset syncs show a rewind or a surplus
	lastHole       int64 // the source offset at which the newest hole ends that may hold records
	isCompacted    bool
	takenAt        int64 // Unix ms
}

type logState struct {
	statefile.LogVersion
	start, end int64 // negative if unknown
}

func logStateOf(c *flow.Cluster, tp kafka.TopicPartition) logState {
	p := c.Partition(tp.Topic, tp.Partition).OrZero()
	return logState{planner.LogVersionIn(c, tp), p.Start.ValueOr(kafka.NoOffset), p.End.ValueOr(kafka.NoOffset)}
}

func (l logState) isRead() bool { return l.start >= 0 && l.end >= 0 }

func (l logState) has(offset int64) bool { return l.isRead() && l.start <= offset && offset <= l.end }

// continues reports whether the log has only grown above the offsets, or been cut below them.
func (l logState) continues(before logState, offsets ...int64) bool {
	isSameLog := l.IsKnown() && l.LogVersion == before.LogVersion && l.end >= before.end
	hasKeptRecords := l.start == before.start || l.start <= slices.Min(offsets)
	return isSameLog && hasKeptRecords && slices.Max(offsets) <= before.end
}

func inputOf(f *flow.Flow, x *planner.TranslationRequest) comparisonInput {
	in := comparisonInput{
		commit:      x.Offset,
		commitEpoch: *cmp.Or(x.LeaderEpoch, new(int32(kafka.NoLeaderEpoch))),
		counted:     x.CompareOffsets,
		source:      logStateOf(f.Src, x.From.TopicPartition),
		target:      logStateOf(f.Dst, x.To.TopicPartition),
		isCompacted: x.Syncs.Topics.IsCompacted,
		takenAt:     f.Model.Snap.TakenAt,
	}
	row := f.ResolveGroupPartition(x.Group, x.From.Topic, x.From.Partition)
	in.lastHole = offsetbounds.HolesOf(row).LastSuspect()
	if syncs := row.SyncSummary().OrZero(); syncs != nil {
		in.repeats = syncs.Rewinds + syncs.DuplicateEvents
	}
	return in
}

type keptComparison struct {
	snapshot.RecordComparison
	input comparisonInput
	// outlastsGrowth is false if further records may change the result, as for a commit that is not replicated yet.
	outlastsGrowth bool
	// isUnfinished is set if more reading could change the result, and mayImprove until an attempt gets no further.
	isUnfinished, mayImprove bool
	unreadBytes              int64
}

func (k keptComparison) holdsFor(now comparisonInput) bool {
	before := k.input
	isSameQuestion := now.commit == before.commit && now.commitEpoch == before.commitEpoch && slices.Equal(now.counted, before.counted)
	hasNewSyncEvent := now.repeats != before.repeats || now.lastHole > before.lastHole
	if !isSameQuestion || !now.source.isRead() || !now.target.isRead() || hasNewSyncEvent {
		return false
	}
	isRecent := now.takenAt-before.takenAt < maxComparisonAge.Milliseconds()
	if areLogsStill := now.source == before.source && now.target == before.target; areLogsStill {
		return isRecent || !now.isCompacted && !k.isUnfinished
	}
	return isRecent && k.outlastsGrowth && now.source.continues(before.source, now.commit) &&
		now.target.continues(before.target, append(slices.Clip(now.counted), *k.TargetOffset)...)
}

// repeatedComparison is one diagnosis of one flow.
type repeatedComparison struct {
	*keptComparisons
	flow      *flow.Flow
	followed  *follow.Shared // may be nil
	isWanted  func(group string) bool
	translate func([]planner.TranslationRequest) (_ []planner.TranslationResult, contradicted []kafka.TopicPartition)
}

// run returns the results in the order of the requests. It leaves out those that are neither known nor wanted.
func (c repeatedComparison) run(requests []planner.TranslationRequest) (out []snapshot.RecordComparison) {
	c.dropOutdated(requests)
	fresh := map[comparisonKey]snapshot.RecordComparison{}
	// Evidence of harm refutes the results that were reused in its partition, so a second pass replaces those.
	for due := c.dueForProgress(requests); ; due = nil {
		open := slices.DeleteFunc(slices.Clone(requests), func(x planner.TranslationRequest) bool {
			_, isFresh := fresh[keyOf(&x)]
			_, isKnown := c.recall(&x)
			isWanted := c.isWanted(x.Group) || c.contradicted[x.From.TopicPartition]
			return isFresh || !isWanted || isKnown && !due[keyOf(&x)]
		})
		if len(open) == 0 {
			break
		}
		c.compare(open, fresh)
	}
	for i := range requests {
		if result, isFresh := fresh[keyOf(&requests[i])]; isFresh {
			out = append(out, result)
		} else if result, isKnown := c.recall(&requests[i]); isKnown {
			out = append(out, result)
		}
	}
	return out
}

// dropOutdated also drops the results of deleted groups and topics, and those that follow has by now.
func (c repeatedComparison) dropOutdated(requests []planner.TranslationRequest) {
	valid := map[comparisonKey]keptComparison{}
	for i := range requests {
		x := &requests[i]
		if kept, isKept := c.results[keyOf(x)]; isKept && kept.holdsFor(inputOf(c.flow, x)) && c.fromFollower(x) == nil {
			valid[keyOf(x)] = kept
		}
	}
	c.results = valid
}

func (c repeatedComparison) recall(x *planner.TranslationRequest) (_ snapshot.RecordComparison, isKnown bool) {
	if found := c.fromFollower(x); found != nil {
		return planner.ToRecordComparisons([]planner.TranslationRequest{*x}, []planner.TranslationResult{*found})[0], true
	}
	kept, isKept := c.results[keyOf(x)]
	return kept.RecordComparison, isKept
}

// fromFollower returns nil if the group's target offset or checkpoint lies above the translation, since only the records
// in between show whether that skips any.
func (c repeatedComparison) fromFollower(x *planner.TranslationRequest) *planner.TranslationResult {
	if c.followed == nil || c.contradicted[x.From.TopicPartition] {
		return nil
	}
	source, target := logStateOf(c.flow.Src, x.From.TopicPartition), logStateOf(c.flow.Dst, x.To.TopicPartition)
	found := c.followed.Find(x, source.LogVersion, target.LogVersion)
	if found == nil || !target.has(found.RecordMatch.Offset) {
		return nil
	}
	highest := found.RecordMatch.Offset
	if found.RecordMatch.Verdict == search.AtOffsetSync { // MirrorMaker 2 may have a nearer sync, which the snapshot shows too
		highest = found.RecordMatch.High
	}
	if slices.ContainsFunc(x.CompareOffsets, func(offset int64) bool { return offset > highest }) {
		return nil
	}
	return found
}

// dueForProgress returns the unfinished results of as many partitions as one diagnosis can read on in. Repeating the
// searches of all would cost more than that reading.
func (c repeatedComparison) dueForProgress(requests []planner.TranslationRequest) map[comparisonKey]bool {
	due, inTurn := map[comparisonKey]bool{}, map[kafka.TopicPartition]bool{}
	var bytes int64
	for i := range requests {
		key := keyOf(&requests[i])
		kept := c.results[key]
		if !kept.mayImprove || !c.isWanted(key.group) {
			continue
		}
		if fits := bytes == 0 || bytes+kept.unreadBytes <= repeatedComparisonBytes; fits && !inTurn[key.TopicPartition] {
			inTurn[key.TopicPartition], bytes = true, bytes+kept.unreadBytes
		}
		due[key] = inTurn[key.TopicPartition]
	}
	return due
}

// compare adds its results to fresh. It keeps none from a search that has failed, or that the budget has not reached.
func (c repeatedComparison) compare(requests []planner.TranslationRequest, fresh map[comparisonKey]snapshot.RecordComparison) {
	answers, contradicted := c.translate(requests)
	for _, tp := range contradicted {
		c.contradicted[tp] = true
	}
	maps.DeleteFunc(c.results, func(key comparisonKey, _ keptComparison) bool {
		return slices.Contains(contradicted, key.TopicPartition)
	})
	for i, result := range planner.ToRecordComparisons(requests, answers) {
		x, a := &requests[i], &answers[i]
		fresh[keyOf(x)] = result
		if a.RecordMatch == nil || a.Failure != nil {
			continue
		}
		before, isRetry := c.results[keyOf(x)]
		isUnfinished := a.OverBudget || a.UnreadBytes > 0 || a.EpochUnchecked
		c.results[keyOf(x)] = keptComparison{
			RecordComparison: result,
			input:            inputOf(c.flow, x),
			outlastsGrowth:   result.TargetOffset != nil && a.RecordMatch.Unreplicated == 0 && a.RecordMatch.Obstacle == nil,
			isUnfinished:     isUnfinished,
			mayImprove:       isUnfinished && (!isRetry || a.UnreadBytes < before.unreadBytes),
			unreadBytes:      a.UnreadBytes,
		}
	}
}
