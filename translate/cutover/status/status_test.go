package status

import (
	"fmt"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A group that is still listed on a lost cluster would be told to fail over again.
func TestStatusHasAGroupOnlyWhereItsLastMoveHasLeftIt(t *testing.T) {
	at := func(minute int64) time.Time { return time.Unix(60*minute, 0) }
	for live, want := range map[string]string{"new->dr": "[stayed@new moved@dr]", "old->new": "[moved@new stayed@new moved@dr]"} {
		var got []string
		for _, g := range withoutPastMoves([]history.GroupStatus{
			{Group: "moved", Flow: "old->new", Cluster: "new", Since: at(1)},
			{Group: "stayed", Flow: "old->new", Cluster: "new", Since: at(1)},
			{Group: "moved", Flow: "new->dr", Cluster: "dr", Since: at(2)},
		}, mm2.ParseFlowID(live)) {
			got = append(got, g.Group+"@"+g.Cluster)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("for %s: got %s, want %s", live, got, want)
		}
	}
}
