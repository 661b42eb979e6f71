package ranges

import (
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Interpolation bounds a translated offset by counting offsets from the offset syncs on both sides. It holds only if
// each target offset between them has a replica, and none is a duplicate.
type Interpolation struct {
	// Low is counted back from Above, and may be negative. High is counted on from Below.
	Low, High    int64
	Below, Above syncstore.Sync
}

// Interpolate bounds the translation of a source offset. syncs must ascend in both logs. The log end offsets stand in for
// a missing upper sync. It returns false if there is nothing to count from, or the target advances more than the source.
func Interpolate(sourceOffset int64, syncs []syncstore.Sync, targetStart int64, ends LogEnds) (Interpolation, bool) {
	below := syncstore.Sync{Upstream: -1, Downstream: -1}
	above := below
	if ends.Source >= 0 && ends.Target >= 0 {
		above = syncstore.Sync{Upstream: ends.Source, Downstream: ends.Target}
	}
	next := sort.Search(len(syncs), func(i int) bool { return syncs[i].Upstream > sourceOffset })
	if next > 0 {
		below = syncs[next-1]
	}
	if next < len(syncs) {
		above = syncs[next]
	}
	hasSameOffsets := len(syncs) == 0 && targetStart == 0 && above.Upstream == above.Downstream
	hasBothSides := (next > 0 || hasSameOffsets) && above.Upstream >= sourceOffset
	hasExtraRecords := above.Downstream-below.Downstream > above.Upstream-below.Upstream
	return Interpolation{
		Low:   above.Downstream - (above.Upstream - sourceOffset),
		High:  below.Downstream + (sourceOffset - below.Upstream),
		Below: below,
		Above: above,
	}, hasBothSides && !hasExtraRecords
}
