package operations

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestHeldEntryWithoutALedgerIsAnObstacle(t *testing.T) {
	held := statefile.Entry{Topic: "orders", TargetTopic: "a.orders", Target: 200, Obstacle: proof.Unaccounted}
	got := obstaclesOfState(&statefile.State{Positions: []statefile.Entry{held}})
	if len(got) != 1 || got[0].obstacles[0].Offset != 200 {
		t.Errorf("%+v", got)
	}
}
