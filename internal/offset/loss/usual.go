package loss

// usualHoles says how many offsets a partition usually lacks. Each transaction leaves one (KIP-98), so among transactions of
// 100 records, a hole of 61 offsets beside 100 replicas stands out, and one of 61 beside 6,100 does not.
type usualHoles struct {
	lacking  int64 // the offsets in holes that markers can explain
	replicas int64 // the target offsets of the range that was looked at
}

// chanceMarkers is by how many offsets a hole can exceed the usual because several producers have committed at once.
const chanceMarkers = 3

func (u *usualHoles) add(h Hole) {
	if h.Size() > 0 && !h.ExceedsMarkers() {
		u.lacking += h.Size()
	}
}

// without keeps a hole from being its own measure.
func (u usualHoles) without(h Hole) usualHoles {
	var own usualHoles
	own.add(h)
	return usualHoles{lacking: u.lacking - own.lacking, replicas: u.replicas - h.Target.Len()}
}

// excessOf returns by how much a number of lacking offsets exceeds twice what is usual beside this many replicas.
func (u usualHoles) excessOf(lacking, replicas int64) float64 {
	rate := float64(u.lacking) / float64(max(1, u.replicas))
	return float64(lacking) - 2*rate*float64(replicas)
}

// perSync divides offsets of the hole by the number of offset syncs that it spans, so that a long range with many markers is
// not taken for a long run.
func (h Hole) perSync(offsets float64) float64 {
	return offsets / max(1, float64(h.Target.Len())/syncSpacing)
}
