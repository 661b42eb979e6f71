package match

import "slices"

// judge takes back of a view's answer what the records out of view could refute. settled says that a wider view would add nothing.
func (f *Finder) judge(v *view, u int64) (a Answer, settled bool, err error) {
	a = v.place(u)
	switch {
	case a.Verdict == Unverified:
		return f.beforeFirstCopy(v, u, a)
	case v.isWhole():
		return a, true, nil
	case u < f.s.Start:
		a.Between += a.T - f.d.Start
		a.T, a.Low = f.d.Start, f.d.Start
		return a, true, nil
	case v.isDated(u):
		return f.judgeDated(v, a)
	}
	return f.judgeUndated(v, u, a)
}

// judgeDated is for records that no others can be taken for. They may still stand on the target twice.
func (f *Finder) judgeDated(v *view, a Answer) (_ Answer, settled bool, _ error) {
	if a.Verdict == Exact && !v.seesTargetEnd() {
		if err := f.findTail(v.width); err != nil {
			return a, false, err
		}
	}
	if a.Verdict == Exact && (!v.seesTargetEnd() && !f.goesOnEvenly(v) || v.hasOlderBehind(a.T)) {
		a.Verdict = ExactRepeat
	}
	isOnlyCopy := a.Verdict != ExactRepeat && v.atFloor && !v.hasYoungerBefore(a.T)
	return a, a.Verdict > Ambiguous && (isOnlyCopy || v.width >= f.repeatWidth), nil
}

// judgeUndated is for records that the source may hold once more out of view, word for word. Counting back from the last copy has to
// lead to the same place; where it does not, the source must hold no such records later, or unread ones could be skipped.
func (f *Finder) judgeUndated(v *view, u int64, a Answer) (_ Answer, settled bool, _ error) {
	if a.T > f.d.Start && !v.runsAlong(v.dst.indexOf(a.T)) {
		return unverified(f.d, "the records near the position are too much alike, and no timestamps tell them apart"), false, nil
	}
	if err := f.findTail(v.width); err != nil {
		return a, false, err
	}
	counted := f.d.Stable
	if f.tail != nil {
		counted = f.countedBack(min(u, f.tail.s.Offset+1))
	}
	countAgrees := f.tail != nil && counted == a.T || v.seesSourceEnd() && v.seesTargetEnd()
	if agreesFromBothEnds := countAgrees && a.T == u && f.goesOnEvenly(v); agreesFromBothEnds && a.Verdict == Exact {
		return a, true, nil
	}
	wholeWouldTell := !v.seesSourceEnd() && f.fitsIn(f.widths[len(f.widths)-1])
	settled = a.Verdict > Ambiguous && v.width >= f.repeatWidth && !wholeWouldTell
	if !countAgrees && a.T > f.d.Start {
		if again, err := f.standsBehindView(v, v.dst.rs[max(0, v.dst.indexOf(a.T)-1)]); again || err != nil {
			return unverified(f.d, "the source holds the records at the position again later, and no timestamps tell them apart"), false, err
		}
	}
	switch {
	case !countAgrees && counted > a.High:
		a = ambiguous(a.T, min(counted, f.d.Stable), "the target holds more records from here on than the source: some may come again")
		a.Between = a.High - a.Low
	case a.Verdict == Exact && !(countAgrees && f.isCaughtUp && v.width >= f.repeatWidth):
		a.Verdict = ExactRepeat // the last copy of a copier that lags may be that of an earlier, equal record
	}
	return a, settled, nil
}

// standsBehindView reads the rest of the source, once for each record.
func (f *Finder) standsBehindView(v *view, r Record) (found bool, err error) {
	if f.single != nil && *f.single == r {
		return false, nil
	}
	err = scan(f.src, v.src.to, f.s.End, func(s Record) { found = found || data(s) && v.same(s, r) })
	if !found && err == nil {
		f.single = &r
	}
	return found, err
}

// goesOnEvenly says that the target has no room for a repeat behind the view.
func (f *Finder) goesOnEvenly(v *view) bool {
	j := v.lastRead(len(v.src.rs))
	if f.tail == nil || j < 0 {
		return false
	}
	// Offsets that are not copied could make up for a repeat.
	isPlain := countCommitted(v.src.rs) == v.src.to-v.src.from && len(v.src.rs) <= v.pairs+edge
	return isPlain && f.countedBack(v.src.rs[v.origins[j].at].Offset) == v.dst.rs[j].Offset
}

// beforeFirstCopy is for a position of which nothing was found: the target may begin behind it. Its log start skips nothing.
func (f *Finder) beforeFirstCopy(v *view, u int64, unknown Answer) (Answer, bool, error) {
	if v.isWhole() || v.dst.from != f.d.Start || len(v.dst.rs) == 0 || !v.dst.isDense(-1, 0) {
		return unknown, v.isWhole(), nil
	}
	first := v.dst.rs[0]
	var near int64
	var err error
	switch {
	case f.copy.Keeps&Times != 0:
		near, err = offsetAt(f.src, first.Time)
	case f.tail != nil:
		near = f.tail.s.Offset - (f.tail.d.Offset - first.Offset)
	}
	if err != nil || near <= u {
		return unknown, false, err
	}
	src, err := f.originalsAround(near, v.width)
	i := slices.IndexFunc(src.rs, func(r Record) bool { return v.same(r, first) })
	if err != nil || i < 0 || src.rs[i].Offset <= u {
		return unknown, false, err
	}
	a := exact(f.d.Start, "the target begins with a later record")
	a.Verdict, a.Gone = Gone, src.rs[i].Offset-u
	return a, v.width >= f.repeatWidth, nil
}
