package search

import (
	"fmt"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// truth checks translated offsets against the source offsets that a simulation recorded while replicating. It ignores offset
// syncs and how the code under test compares records, so it cannot share a mistake with that.
type truth struct {
	copies []trueCopy // the committed target records that were replicated, ascending
	// targetOnly has the offsets of the committed records that the source never had, or has lost. lookalikes are those among them
	// that equal a source record: nothing can tell them from replicas, so they may be passed, but need not be.
	targetOnly, lookalikes []int64
	lookalikeContents      []content
	end                    int64
	inOrder                starts // for a source offset, the last target offset from which all records at or above it follow in order
	lastCopy               map[int64]int64
}

type trueCopy struct {
	offset, origin int64
	content        content
}

// content is what a consumer can tell records apart by.
type content struct {
	key, value uint64
	time       int64
}

func contentOf(r Record) content {
	if r.HasFlags(LogAppendTime) {
		r.Time = 0
	}
	return content{r.Key, r.Value, r.Time}
}

type starts struct{ origins, offsets []int64 }

// newTruth takes the target's records with the source offset of each, or -1. sourceHasEqual tells which target-only records are lookalikes.
func newTruth(target []Record, end int64, originOf func(index int) int64, sourceHasEqual func(Record) bool) *truth {
	t := &truth{end: end, lastCopy: map[int64]int64{}}
	for i, r := range target {
		switch origin := originOf(i); {
		case !committed(r) || r.Offset >= end:
		case origin >= 0:
			t.copies, t.lastCopy[origin] = append(t.copies, trueCopy{r.Offset, origin, contentOf(r)}), r.Offset
		case sourceHasEqual(r):
			t.lookalikes, t.lookalikeContents = append(t.lookalikes, r.Offset), append(t.lookalikeContents, contentOf(r))
		default:
			t.targetOnly = append(t.targetOnly, r.Offset)
		}
	}
	t.inOrder = startsOf(t.copies, end)
	return t
}

// hasEqualContent returns a test for records with the key and value of one of these.
func hasEqualContent(records []Record) func(Record) bool {
	var known map[[2]uint64]bool
	return func(r Record) bool {
		if known == nil {
			known = map[[2]uint64]bool{}
			for _, x := range records {
				known[[2]uint64{x.Key, x.Value}] = true
			}
		}
		return known[[2]uint64{r.Key, r.Value}]
	}
}

func startsOf(copies []trueCopy, end int64) (s starts) {
	sorted := slices.Clone(copies)
	sort.SliceStable(sorted, func(i, j int) bool { return sorted[i].origin < sorted[j].origin })
	for i := len(sorted) - 1; i >= 0; {
		origin, isFound := sorted[i].origin, false
		for ; i >= 0 && sorted[i].origin == origin; i-- {
			if !isFound && sorted[i].offset < end {
				end, isFound = sorted[i].offset, true
			}
		}
		s.origins, s.offsets = append(s.origins, origin), append(s.offsets, end)
	}
	slices.Reverse(s.origins)
	slices.Reverse(s.offsets)
	return s
}

func (s starts) of(committed, end int64) int64 {
	if i, _ := slices.BinarySearch(s.origins, committed); i < len(s.origins) {
		return s.offsets[i]
	}
	return end
}

// judge returns the offsets of the records that a consumer skips if it starts at a target offset, and counts its duplicates. A
// duplicate was either consumed already or is received again later in order. It may stand in for a skipped record that equals it,
// and then is neither.
func (t *truth) judge(committed, offset int64) (skipped []int64, duplicates int64) {
	below, _ := slices.BinarySearch(t.targetOnly, offset)
	skipped = slices.Clone(t.targetOnly[:below])
	inOrder := t.inOrder.of(committed, t.end)
	var passed []trueCopy
	for _, c := range t.copies {
		switch {
		case c.offset < offset && c.origin >= committed && t.lastCopy[c.origin] == c.offset:
			passed = append(passed, c)
		case c.offset >= offset && (c.offset < inOrder || c.origin < committed):
			duplicates++
		}
	}
	spare := map[content]int{}
	for _, c := range t.copies {
		if len(passed) > 0 && c.offset >= offset && (c.origin < committed || t.lastCopy[c.origin] != c.offset) {
			spare[c.content]++
		}
	}
	for i, at := range t.lookalikes {
		if len(passed) > 0 && at >= offset {
			spare[t.lookalikeContents[i]]++
		}
	}
	for _, c := range passed {
		if spare[c.content]--; spare[c.content] < 0 {
			skipped = append(skipped, c.offset)
		} else {
			duplicates = max(0, duplicates-1)
		}
	}
	return skipped, duplicates
}

// fault describes what is wrong with an answer, or is empty. An assumed offset may skip records only in the range that it names.
func (t *truth) fault(committed int64, a Translation, log Bounds) (fault string, skips bool) {
	skipped, duplicates := t.judge(committed, a.Offset)
	exact := slices.Min(slices.Concat([]int64{t.inOrder.of(committed, t.end)}, t.targetOnly, t.lookalikes))
	exact = max(exact, log.Start)
	grade := a.Safe.Grade()
	isUnnamed := func(offset int64) bool { return !grade.AssumedRange.Contains(offset) }
	switch {
	case a.Offset != a.Safe.Value() || a.Offset != a.Low || a.High < a.Low || a.Offset < log.Start || a.High > log.End:
		fault = "is out of order"
	case len(skipped) > 0 && grade.Level != proof.Assumed:
		fault = "skips"
	case slices.ContainsFunc(skipped, isUnnamed) && grade.Assumptions&(proof.AssumeSyncsCurrent|proof.AssumeSourceNotTruncated) == 0:
		fault = "skips outside the assumed range"
	case a.Verdict == Exact && duplicates > 0:
		fault = "is falsely exact"
	case duplicates > a.MaxDuplicates, a.Obstacle != nil && t.countConsumed(committed, a.Offset) < a.Obstacle.Duplicates.Min && len(t.lookalikes) == 0:
		fault = "has a wrong range of duplicates"
	case len(skipped) == 0 && a.High < exact && t.holdsCopy(a.High, exact):
		fault = "has too low an upper bound"
	case a.Obstacle != nil && a.Obstacle.Skipped.Min > 0 && !t.maySkip(committed, a.Obstacle.Proposed):
		fault = "is lowered for records that it would not skip"
	default:
		return "", len(skipped) > 0
	}
	return fmt.Sprintf("%d %s (exact %d, skipped %d from %v, duplicates %d): %+v %+v", committed, fault, exact, len(skipped),
		skipped[:min(1, len(skipped))], duplicates, a, a.Obstacle), len(skipped) > 0
}

// countConsumed counts the replicas of consumed records from a target offset on.
func (t *truth) countConsumed(committed, offset int64) (n int64) {
	for _, c := range t.copies {
		if c.offset >= offset && c.origin < committed {
			n++
		}
	}
	return n
}

// maySkip is true also if only lookalikes are skipped.
func (t *truth) maySkip(committed, offset int64) bool {
	skipped, _ := t.judge(committed, offset)
	return len(skipped) > 0 || len(t.lookalikes) > 0 && t.lookalikes[0] < offset
}

// describe formats a failing case: the logs, the windows, and each pass as source@target offsets of its first and last record.
func (t *truth) describe(l *Locator, at rangePair) string {
	text := fmt.Sprintf("source %v, target %v, windows %v, passes", l.partition.Source, l.partition.Target, at)
	for i, c := range t.copies {
		if i == 0 || c.origin <= t.copies[i-1].origin {
			text += fmt.Sprintf(" %d@%d..", c.origin, c.offset)
		}
		if i+1 == len(t.copies) || t.copies[i+1].origin <= c.origin {
			text += fmt.Sprintf("%d@%d", c.origin, c.offset)
		}
	}
	return fmt.Sprintf("%s\nsyncs %.300s", text, fmt.Sprint(l.partition.Syncs))
}

func (t *truth) holdsCopy(from, to int64) bool {
	i := sort.Search(len(t.copies), func(i int) bool { return t.copies[i].offset >= from })
	return i < len(t.copies) && t.copies[i].offset < to
}

// limited is a PartitionReader with a read budget in records, shared between source and target.
type limited struct {
	PartitionReader
	left *int64
}

func (l limited) Read(from, to int64) ([]Record, int64, error) {
	if *l.left <= 0 {
		return nil, from, ErrOverBudget
	}
	rs, next, err := l.PartitionReader.Read(from, to)
	*l.left -= int64(len(rs))
	return rs, next, err
}

func (l limited) OffsetAt(ms int64) (int64, bool, error) {
	if index, ok := l.PartitionReader.(TimeIndex); ok {
		return index.OffsetAt(ms)
	}
	return l.Bounds().Start, true, nil
}
