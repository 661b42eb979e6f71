package match

import "fmt"

// quiet takes a used-up budget for "not this way".
func quiet(err error) error {
	if err == errBudget {
		return nil
	}
	return err
}

// records reads a stretch.
func (m *Matcher) records(side Side, from, to int64, keep func(Record) bool) ([]Record, error) {
	if from >= to {
		return nil, nil
	}
	return m.appendRecords(make([]Record, 0, min(to-from, 512)), side, from, to, keep)
}

// glance reads what consumers find in a stretch of the target. The list is valid until the next call.
func (m *Matcher) glance(from, to int64) (rs []Record, err error) {
	m.glanced, err = m.appendRecords(m.glanced[:0], m.dst, from, to, committed)
	return m.glanced, err
}

func (m *Matcher) appendRecords(out []Record, side Side, from, to int64, keep func(Record) bool) ([]Record, error) {
	for from < to {
		if m.spent >= m.most {
			return nil, errBudget
		}
		rs, next, err := side.Read(from, to)
		if err != nil {
			return nil, err
		}
		if next <= from {
			return nil, fmt.Errorf("reading makes no progress at %d", from)
		}
		m.spent += len(rs)
		from = next
		for _, r := range rs {
			if keep(r) {
				out = append(out, r)
			}
		}
	}
	return out, nil
}

// full says that each offset of a stretch is held by a record or a marker: nothing was compacted away there.
func (m *Matcher) full(side Side, from, to int64) (bool, error) {
	if to-from > mostRoom {
		return false, nil
	}
	full, err := m.eachOffsetHolds(side, from, to, everything)
	return full, quiet(err)
}

// eachOffsetHolds says that no offset of a stretch is without a record of a kind.
func (m *Matcher) eachOffsetHolds(side Side, from, to int64, kind func(Record) bool) (bool, error) {
	rs, err := m.records(side, from, to, kind)
	return err == nil && int64(len(rs)) == to-from, err
}

// targetHoldsNone says that a stretch was read, within the budget, and that consumers find no record there.
func (m *Matcher) targetHoldsNone(from, to int64) (bool, error) {
	rs, err := m.glance(from, to)
	return err == nil && len(rs) == 0, quiet(err)
}

// cursors are valid until the next call.
func (m *Matcher) cursors(up, down, end int64, skips Flags) (s, d *cursor) {
	s, d = &m.walkers[0], &m.walkers[1]
	*s = cursor{side: m.src, next: max(up, m.s.Start), end: m.s.End, skips: skips, own: s.own[:0], spent: &m.spent, most: m.most}
	*d = cursor{side: m.dst, next: max(down, m.d.Start), end: end, skips: Control | Aborted, own: d.own[:0], spent: &m.spent, most: m.most}
	return s, d
}

// keeps is what a copy takes of the source as far as it is decided, and committed records alone where it is not.
func (m *Matcher) keeps() func(Record) bool {
	if m.mode == Uncommitted {
		return data
	}
	return committed
}

// compare walks from a place on both sides as MirrorMaker 2 copies, in both ways where it is not known whether it copies aborted
// records. torn says that the two ways differ and nothing decides between them: other is then the second.
func (m *Matcher) compare(up, down, end, u int64, mask Mask, strict bool, x *pair) (t, other trail, torn bool, err error) {
	aborted := false
	one := func(skipped Flags) (trail, error) {
		m.skipped = skipped
		s, d := m.cursors(up, down, end, skipped)
		if x != nil {
			s.end, d.end = min(s.end, x.s.Offset), min(d.end, x.d.Offset)
		}
		t, err := bounded(s, d, u, mask, strict, x)
		aborted = s.saw&Aborted != 0
		return t, err
	}
	if m.mode == Committed {
		t, err = one(Control | Aborted)
		return t, t, false, err
	}
	t, err = one(Control)
	if err != nil || !aborted || m.mode == Uncommitted {
		return t, t, false, err
	}
	other, err = one(Control | Aborted)
	m.skipped = Control
	if err != nil {
		return t, other, false, err
	}
	// A way that had to step over records is the wrong one where the other had not, and each step was one to a record that stands
	// once: records that repeat agree in the wrong way too.
	switch {
	case t.smooth() && other.stepped():
		m.mode = Uncommitted
		return t, t, false, nil
	case other.smooth() && t.stepped():
		m.mode, m.skipped = Committed, Control|Aborted
		return other, other, false, nil
	}
	return t, other, true, nil
}

// fewest is how many records must agree where no offset sync vouches for the place.
const fewest = 8

func (t trail) smooth() bool { return t.matches >= fewest && t.passed == 0 && !t.lost && !t.short }

func (t trail) stepped() bool { return t.passed > 0 && t.certain() }

// certain says that the walk came to its end without a doubtful step.
func (t trail) certain() bool { return !t.lost && !t.short && !t.ambiguous }

// endsAt says that the walk's pair at or above the position has these offsets.
func (t trail) endsAt(up, down int64) bool {
	return t.r != nil && t.r.s.Offset == up && t.r.d.Offset == down
}
