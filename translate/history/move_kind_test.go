package history

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// moveOfKind returns a move of the group billing from a to b, written in the given hour.
func moveOfKind(kind MoveKind, hour int) *Move {
	m := &Move{
		From:   plan.Cluster{Alias: "a", Lost: kind != Planned},
		To:     plan.Cluster{Alias: "b"},
		Groups: []GroupMove{{ID: "billing"}},
		Times:  Times{Written: time.Date(2026, 1, 2, hour, 0, 0, 0, time.UTC)},
	}
	if kind == DrillStart || kind == DrillEnd {
		m.Drill = &Drill{IsEnd: kind == DrillEnd}
	}
	return m
}

func TestMoveHasOneKind(t *testing.T) {
	type traits struct{ isFailover, isDrill, endsDrill, isWithoutSource bool }
	for kind, want := range map[MoveKind]traits{
		Planned:    {},
		Failover:   {isFailover: true, isWithoutSource: true},
		DrillStart: {isDrill: true, isWithoutSource: true},
		DrillEnd:   {isDrill: true, endsDrill: true, isWithoutSource: true},
	} {
		m := moveOfKind(kind, 1)
		got := traits{m.IsFailover(), m.IsDrill(), m.EndsDrill(), m.WasMadeWithoutSource()}
		if m.Kind() != kind || got != want {
			t.Errorf("kind %d: got kind %d with %+v, want %+v", kind, m.Kind(), got, want)
		}
	}
}

func TestMoveThatWasCalledADrillCountsAsOne(t *testing.T) {
	first := MoveID{Wave: "first", Number: 1}
	for name, c := range map[string]struct {
		madeAs    MoveKind
		called    []MoveID // by a later move, of another wave
		isPending bool     // that move has not written its offsets
		assumed   []MoveID
		want      MoveKind
	}{
		"failover":                    {madeAs: Failover, want: Failover},
		"failover, called a drill":    {madeAs: Failover, called: []MoveID{first}, want: DrillStart},
		"failover, assumed a drill":   {madeAs: Failover, assumed: []MoveID{first}, want: DrillStart},
		"called a drill, not written": {madeAs: Failover, called: []MoveID{first}, isPending: true, want: Failover},
		"another move was a drill":    {madeAs: Failover, called: []MoveID{{Wave: "first", Number: 2}}, want: Failover},
		"cutover, called a drill":     {madeAs: Planned, called: []MoveID{first}, want: DrillStart},
		"end of a drill":              {madeAs: DrillEnd, want: DrillEnd},
		"tested again after the end":  {madeAs: DrillEnd, called: []MoveID{first}, want: DrillStart},
	} {
		t.Run(name, func(t *testing.T) {
			later := moveOfKind(Failover, 2)
			later.Groups, later.EarlierDrills = []GroupMove{{ID: "crm"}}, c.called
			if c.isPending {
				later.Times = Times{}
			}
			waves := []*Wave{
				{Name: "first", Flow: "a->b", Moves: []*Move{moveOfKind(c.madeAs, 1)}},
				{Name: "later", Flow: "a->b", Moves: []*Move{later}},
			}
			h := New(Store{}, waves, mm2.FlowID{Source: "a", Target: "b"}, c.assumed...)

			e := entriesOf(waves)[0]
			if h.KindOf(e) != c.want || e.Kind() != c.madeAs {
				t.Errorf("it counts as kind %d, and was made as %d; want %d and %d", h.KindOf(e), e.Kind(), c.want, c.madeAs)
			}
			if h.CameByFailover("billing") != (c.want == Failover) || h.IsInDrill("billing") != (c.want == DrillStart) {
				t.Errorf("came by failover: %v, is in a drill: %v", h.CameByFailover("billing"), h.IsInDrill("billing"))
			}
		})
	}
}

func TestFailoverThatWasADrillLeavesNoTrace(t *testing.T) {
	store := Store{Dir: t.TempDir()}
	failover, end := moveOfKind(Failover, 1), moveOfKind(DrillEnd, 2)
	failover.Offsets, end.Offsets = &Offsets{Duplicates: 7}, &Offsets{}
	first := &Wave{SchemaVersion: WaveFormat, Command: "cutover", Name: "first", Flow: "a->b", Moves: []*Move{failover}}
	later := &Wave{SchemaVersion: WaveFormat, Command: "cutover", Name: "later", Flow: "a->b", Moves: []*Move{end}}
	if err := store.SaveFailoverRecord(first, &statefile.State{Facts: statefile.Facts{Deployment: &saved.Deployment{}}}); err != nil {
		t.Fatal(err)
	}
	describe := func() string {
		waves := []*Wave{first, later}
		if err := errors.Join(store.Save(first), store.Save(later)); err != nil {
			t.Fatal(err)
		}
		h := New(store, waves, mm2.FlowID{Source: "a", Target: "b"})
		_, moves := Total(waves[:1], waves...)
		hasDeployment := store.DeploymentOfLastFailover(func(mm2.FlowID) bool { return true }) != nil
		return fmt.Sprint(h.HasWritten(first), HasAnyWritten(waves), h.IsTurnedBackBy(first, true), h.GroupsOf(first), moves, hasDeployment)
	}
	if got := describe(); got != "true true true [billing] 1 true" {
		t.Errorf("as a failover: %s", got)
	}
	end.EarlierDrills = []MoveID{{Wave: "first", Number: 1}}
	if got := describe(); got != "false false false [] 0 false" {
		t.Errorf("as a drill: %s", got)
	}
}
