package plan

import "github.com/mm2doctor/mm2doctor/translate/exactness"

// KeptOffsets counts the offsets that a plan need not commit, by what can be said of them. One that equals a lower bound
// is not known to be correct: the plan only has nothing better.
type KeptOffsets struct {
	Correct   int
	LeftByMM2 int // a lower bound that group offset sync has committed
	Other     int // any other lower bound
}

func (k *KeptOffsets) Add(r *Row) {
	switch {
	case r.Action != ActionAlreadyCorrect:
	case !r.IsLowerBound():
		k.Correct++
	case r.IsAtSyncedCheckpoint:
		k.LeftByMM2++
	default:
		k.Other++
	}
}

func (k KeptOffsets) Total() int { return k.Correct + k.LeftByMM2 + k.Other }

func (p *Plan) KeptOffsets() (kept KeptOffsets) {
	for _, r := range p.Rows() {
		kept.Add(r)
	}
	return kept
}

// IsLowerBound reports whether the group's first unconsumed record may lie anywhere above the row's offset.
func (r *Row) IsLowerBound() bool {
	return r.Verdict == exactness.LowerBound || r.Verdict == exactness.Unverified && r.Basis != ByFile
}
