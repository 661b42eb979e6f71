package match

import "slices"

// kinship is how well the original of a record of the target is known.
type kinship uint8

const (
	stranger kinship = iota // nothing in view looks like it: its original is gone or was changed, or it has none
	twin                    // several originals look like it
	numbered                // a twin that is told by counting, where nothing confirms the count
	paired
)

// origin is the original of a record of the target, as an index; of a twin the last that it can be, of a stranger -1.
type origin struct {
	at  int
	kin kinship
}

// alignment ties a stretch of the target to a stretch of the source by nothing but their records.
type alignment struct {
	src, dst  *stretch
	mask      Mask
	ordered   bool
	isCyclic  bool     // the source seems to repeat its records word for word
	origins   []origin // by record of the target
	isCounted []bool   // by record of the target: told by its number between two pairs
	lastCopy  []int    // by record of the source; -1 without a paired copy

	// By record of the target, and for its end:
	highestBefore []int // of all origins before it
	lowestFrom    []int // of the paired origins from it on
	highestFrom   []int
	lowestAnyFrom []int // twins too
	foreignBefore []int // strangers between two copies, where the source has lost nothing

	pairs, leftOut int // leftOut are originals without a copy, between two that have one
}

// align takes endTogether to say that both stretches reach the ends of their logs.
func align(src, dst *stretch, c Copy, endTogether bool) *alignment {
	mask := c.Keeps
	a := &alignment{src: src, dst: dst, mask: mask, isCounted: make([]bool, len(dst.rs)),
		origins: make([]origin, len(dst.rs)), lastCopy: slices.Repeat([]int{-1}, len(src.rs))}
	originals := mask.twins(src.rs)
	for j, r := range dst.rs {
		switch t := originals[mask.id(r)]; t.n {
		case 0:
			a.origins[j] = origin{-1, stranger}
		case 1:
			a.origins[j] = origin{int(t.last), paired}
		default:
			a.origins[j] = origin{int(t.last), twin}
		}
	}
	a.ordered, a.isCyclic = a.keepsOrder(), c.Backdated || endsInRepeat(src.rs, mask&^Times)
	if hasTwins := len(originals) < len(src.rs); hasTwins && a.ordered {
		a.pairAtTicks()
		a.tellTwins(endTogether)
	}
	a.summarise()
	return a
}

// endsInRepeat says that the last records of a list, which are not all alike, stand earlier in it too.
func endsInRepeat(rs []Record, mask Mask) bool {
	last := rs[max(0, len(rs)-fewest):]
	if len(mask.twins(last)) <= fewest/2 {
		return false
	}
	for i := range len(rs) - fewest {
		if slices.EqualFunc(rs[i:i+fewest], last, func(a, b Record) bool { return mask.of(a) == mask.of(b) }) {
			return true
		}
	}
	return false
}

// keepsOrder says that no original has its first copy behind that of a later one.
func (a *alignment) keepsOrder() bool {
	copied, highest := make([]bool, len(a.src.rs)), -1
	for _, o := range a.origins {
		if o.kin != paired {
			continue
		}
		if !copied[o.at] && o.at < highest {
			return false
		}
		copied[o.at], highest = true, max(highest, o.at)
	}
	return true
}

// pairAtTicks pairs the first record of a millisecond: equal payloads in bursts have no other mark.
func (a *alignment) pairAtTicks() {
	ss, ds := a.src.rs, a.dst.rs
	if a.mask&Times == 0 {
		return
	}
	ticks := map[int64]int{}
	for i := 1; i < len(ss); i++ {
		if ss[i].Time < ss[i-1].Time {
			return // a time may come twice
		}
		if ss[i].Time > ss[i-1].Time && committed(ss[i]) && a.src.isDense(i-1, i) {
			ticks[ss[i].Time] = i
		}
	}
	for j := 1; j < len(ds); j++ {
		if i, ok := ticks[ds[j].Time]; ok && a.same(ss[i], ds[j]) && a.same(ss[i-1], ds[j-1]) && a.dst.isDense(j-1, j) {
			a.origins[j] = origin{i, paired}
		}
	}
}

func (a *alignment) same(s, d Record) bool { return a.mask.of(s) == a.mask.of(d) }

// tellTwins goes from pair to pair. Where both logs hold the same records between two, each is told by its number.
func (a *alignment) tellTwins(endTogether bool) {
	var marks []int // originals that are known wherever they stand on the target
	for _, o := range a.origins {
		if o.kin == paired {
			marks = append(marks, o.at)
		}
	}
	slices.Sort(marks)
	beginTogether := a.src.from == 0 && a.dst.from == 0
	i, j := -1, -1
	for next, o := range append(slices.Clone(a.origins), origin{len(a.src.rs), numbered}) {
		if o.kin < numbered {
			continue
		}
		kin, isClosed := o.kin, (j >= 0 || beginTogether) && (o.kin == paired || endTogether)
		if j < 0 {
			kin = numbered
		}
		if next > j+1 && a.dst.isDense(j, next) && !(isClosed && a.number(i, o.at, j, next, kin)) {
			// The copier has not come past the next mark, or that would stand here.
			if m, _ := slices.BinarySearch(marks, i+1); j >= 0 && m < len(marks) {
				for x := j + 1; x < next; x++ {
					a.origins[x].at = min(a.origins[x].at, marks[m])
				}
			}
		}
		i, j = o.at, next
	}
}

// number tells the copies between j and nextJ, if they equal the originals between i and nextI.
func (a *alignment) number(i, nextI, j, nextJ int, kin kinship) bool {
	if nextI <= i || !a.src.isDense(i, nextI) {
		return false
	}
	ss, ds := a.src.rs[i+1:nextI], a.dst.rs[j+1:nextJ]
	good := slices.DeleteFunc(slices.Clone(ss), func(r Record) bool { return !committed(r) })
	// Aborted records are not counted: repeats of a copier that left them out would pass for them.
	if !slices.EqualFunc(good, ds, a.same) {
		return false
	}
	for x, r := range good {
		a.origins[j+1+x], a.isCounted[j+1+x] = origin{a.src.indexOf(r.Offset), kin}, true
	}
	return true
}

func (a *alignment) summarise() {
	n := len(a.origins)
	a.highestBefore, a.foreignBefore = slices.Repeat([]int{-1}, n+1), make([]int, n+1)
	before, strangers := -1, 0
	for j, o := range a.origins {
		a.highestBefore[j+1], a.foreignBefore[j+1] = max(a.highestBefore[j], o.at), a.foreignBefore[j]
		switch o.kin {
		case stranger:
			strangers++
		case paired:
			if before >= 0 && before < o.at && a.src.isDense(before, o.at) {
				a.foreignBefore[j+1] += strangers
				a.leftOut += min(strangers, o.at-before-1)
			}
			a.pairs++
			a.lastCopy[o.at], before, strangers = j, o.at, 0
		}
	}
	a.lowestFrom, a.highestFrom = slices.Repeat([]int{len(a.src.rs)}, n+1), slices.Repeat([]int{-1}, n+1)
	a.lowestAnyFrom = slices.Clone(a.lowestFrom)
	for j, o := range slices.Backward(a.origins) {
		if a.lowestAnyFrom[j] = a.lowestAnyFrom[j+1]; o.kin != stranger {
			a.lowestAnyFrom[j] = min(a.lowestAnyFrom[j], o.at)
		}
		a.lowestFrom[j], a.highestFrom[j] = a.lowestFrom[j+1], a.highestFrom[j+1]
		if o.kin == paired {
			a.lowestFrom[j], a.highestFrom[j] = min(a.lowestFrom[j], o.at), max(a.highestFrom[j], o.at)
		}
	}
}

// mayHaveLostTwins says that originals are gone or out of view, whose copies may pass for those of others.
func (a *alignment) mayHaveLostTwins() bool {
	return a.src.from > 0 || !a.src.isDense(-1, len(a.src.rs))
}

// mayBeOfEarlierCycle says that what looks like the copy of an original may be that of an equal one before all that are in view.
func (a *alignment) mayBeOfEarlierCycle(i int) bool {
	isYounger := a.mask&Times != 0 && a.src.rs[i].Time > a.src.rs[0].Time
	return a.isCyclic && a.mayHaveLostTwins() && !isYounger
}

// lastRead is the last record of the target that is surely a copy of an original before k; -1 without one.
func (a *alignment) lastRead(k int) int {
	j, _ := slices.BinarySearch(a.lowestFrom, k)
	return j - 1
}

// firstUnread is where a consumer has to begin to get every original from k on: at the first record that may be a copy of one, or
// later where the copier began again and brought all of them once more. A stranger may be unread unless all unread originals are in view.
func (a *alignment) firstUnread(k int, allInView bool) int {
	j, _ := slices.BinarySearch(a.highestBefore, k)
	j--
	if read := a.lastRead(k); read > j && a.comeAgain(j, read, k, allInView) {
		for j = read; j < len(a.origins) && a.origins[j].at < k; j++ {
		}
	}
	best := j
	for ; j < len(a.origins); j++ {
		o := a.origins[j]
		if o.at < k && (o.kin != stranger || allInView) {
			continue
		}
		if o.kin != paired || a.isCounted[j] && a.mayHaveLostTwins() {
			break
		}
		if o.at <= a.origins[best].at {
			best = j
		}
		if a.lastCopy[o.at] == j {
			break
		}
	}
	return best
}

// comeAgain says that whatever is unread among the records [from, to) of the target stands behind them once more.
func (a *alignment) comeAgain(from, to, k int, allInView bool) bool {
	return !slices.ContainsFunc(a.origins[from:to], func(o origin) bool {
		switch {
		case o.kin == stranger:
			return !allInView
		case o.at < k:
			return false
		case o.kin == paired:
			return a.lastCopy[o.at] < to
		}
		return !a.ordered || o.at > a.highestFrom[to]
	})
}

// runsAlong says that the records of the target around j are paired with originals that follow each other: no chance does that.
func (a *alignment) runsAlong(j int) bool {
	follows := func(x int) bool {
		p, o := a.origins[x-1], a.origins[x]
		return p.kin == paired && o.kin == paired && p.at < o.at
	}
	low := min(j, len(a.origins)-1)
	high := low + 1
	for high-low < fewest && low > 0 && follows(low) {
		low--
	}
	for high-low < fewest && high < len(a.origins) && follows(high) {
		high++
	}
	return high-low >= min(fewest, len(a.origins))
}
