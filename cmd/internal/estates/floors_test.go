package estates

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// totals are the figures of a score that have a floor or a ceiling. They count screens, except for healed and newSkips.
type totals struct {
	right, rightOrDeciding, healed   int
	falseExit0, falseAlarm, newSkips int
}

// bestTotals are the best that the product has reached, by the number of estates from seed 1 on. Raise them when it does better.
var bestTotals = map[uint64]totals{
	24:  {right: 447, rightOrDeciding: 451, healed: 20, falseExit0: 0, falseAlarm: 0, newSkips: 0},
	200: {right: 3357, rightOrDeciding: 3365, healed: 148, falseExit0: 0, falseAlarm: 0, newSkips: 0},
}

// bestTotalsWithPast are those of the second mix. Its false alarms are a known failure, in seed 4: after the checkpoints topic was
// recreated, 3.6.2 writes no checkpoint for an idle group, and the exit code is 3 although that group has a safe offset.
var bestTotalsWithPast = map[uint64]totals{
	8: {right: 97, rightOrDeciding: 101, healed: 4, falseExit0: 0, falseAlarm: 3, newSkips: 0},
}

// healingLeeway allows for estates whose healing has ended differently on a loaded machine. The grades of the looks have not.
const healingLeeway = 2

const hasFallen = "the score has fallen"

func TestScoreHasNotFallen(t *testing.T) { expectFloors(t, 1, pace.Size[uint64](24, 200), bestTotals) }

func TestScoreWithPastHasNotFallen(t *testing.T) {
	expectFloors(t, 2, 8, bestTotalsWithPast)
}

func expectFloors(t *testing.T, mix int, n uint64, floors map[uint64]totals) {
	t.Helper()
	if testing.Short() {
		t.Skip("it takes minutes under the race detector")
	}
	got, best := scoreOf(wholeMeasure(mix, 1, n).playAll(t)).totals(), floors[n]
	hasLess := got.right < best.right || got.rightOrDeciding < best.rightOrDeciding || got.healed < best.healed-healingLeeway
	hasMore := got.falseExit0 > best.falseExit0 || got.falseAlarm > best.falseAlarm || got.newSkips > best.newSkips+healingLeeway
	switch {
	case hasLess || hasMore:
		t.Errorf("%s from\n%+v to\n%+v\nCompare the output of -run TestMeasure -v -mix %d -estates %d before and after the change.",
			hasFallen, best, got, mix, n)
	case got != best:
		t.Logf("if the score has risen, set the floors of %d estates to %+v", n, got)
	}
}

func (s *score) totals() totals {
	g := s.looks.byGrade
	return totals{
		right: g[right], rightOrDeciding: g[right] + g[deciding], healed: s.all.healed,
		falseExit0: g[falseExit0], falseAlarm: g[falseAlarm], newSkips: s.newSkips,
	}
}
