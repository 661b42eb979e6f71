package history

import (
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestWhichMovesMayHaveBeenDrills(t *testing.T) {
	const planned, failover = false, true
	move := func(isFailover bool, from, to string, groups ...string) *Move {
		m := &Move{From: plan.Cluster{Alias: from, Lost: isFailover}, To: plan.Cluster{Alias: to}}
		for _, id := range groups {
			m.Groups = append(m.Groups, GroupMove{ID: id})
		}
		return m
	}
	withStragglers := move(planned, "a", "b", "g", "h")
	withStragglers.Groups[0].NoticedOffsetSum = 7
	for name, c := range map[string]struct {
		moves []*Move
		want  []int
	}{
		"a failover":                     {[]*Move{move(failover, "a", "b", "g")}, []int{1}},
		"a planned failback":             {[]*Move{move(failover, "a", "b", "g"), move(planned, "b", "a", "g")}, nil},
		"a failover after a migration":   {[]*Move{move(planned, "a", "b", "g"), move(failover, "b", "a", "g")}, []int{2}},
		"one group has been moved back":  {[]*Move{move(failover, "a", "b", "g", "h"), move(planned, "b", "a", "h")}, nil},
		"one group has known stragglers": {[]*Move{withStragglers}, []int{1}},
	} {
		for i, m := range c.moves {
			m.Times.Written = time.Unix(int64(i+1), 0)
		}
		var got []int
		for _, e := range New(Store{}, []*Wave{{Flow: "a->b", Moves: c.moves}}, mm2.ParseFlowID("a->b")).MovesToConfirm() {
			got = append(got, e.Number)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: moves %v, want %v", name, got, c.want)
		}
	}
}
