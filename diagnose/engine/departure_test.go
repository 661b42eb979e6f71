package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

func TestDepartureSaysWhatAStopMeans(t *testing.T) {
	crashBesideTest := func(s leftFlow) {
		s.consumeOnTarget()
		s.silenceFor(600_000)
	}
	crashBesideDeclaredTest := func(s leftFlow) {
		crashBesideTest(s)
		s.declareHome("a")
	}
	moveAll := func(s leftFlow) {
		s.consumeOnTarget()
		s.produceOnTarget()
		s.stopConnectors(flow.SourceAndCheckpointConnectors...)
	}
	moveSome := func(s leftFlow) {
		moveAll(s)
		s.addAbandonedGroup()
	}
	leaveRecords := func(s leftFlow) {
		moveAll(s)
		s.leaveRecords()
	}
	oneCheck := Options{OnlyCodes: []finding.Code{codes.SourceConnectorNotWorking}, IsForMove: true}
	for name, tc := range map[string]struct {
		change       func(leftFlow)
		options      Options
		stop         standing.Stop
		isInQuestion bool
	}{
		"a running flow":                     {change: func(leftFlow) {}, stop: standing.NotLeft},
		"a crash":                            {change: func(s leftFlow) { s.silenceFor(600_000) }, stop: standing.NotLeft},
		"a crash beside a test":              {change: crashBesideTest, stop: standing.Retired},
		"a crash beside a declared test":     {change: crashBesideDeclaredTest, stop: standing.StoppedAfterMove, isInQuestion: true},
		"a group has yet to move":            {change: moveSome, stop: standing.StoppedInOrder},
		"all groups have moved":              {change: moveAll, stop: standing.Retired},
		"records are left":                   {change: leaveRecords, stop: standing.Retired, isInQuestion: true},
		"a move that needs the stopped flow": {change: moveAll, options: oneCheck, stop: standing.StoppedBesideMove, isInQuestion: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLeftFlow(t)
			tc.change(s)
			d := standing.Of(newModel(s.Snapshot, tc.options).Flows[0]).Departure
			if d.Stop != tc.stop || d.IsStopInQuestion() != tc.isInQuestion || (d.Retirement != nil) != (tc.stop == standing.Retired) {
				t.Errorf("got %+v, in question: %t", d, d.IsStopInQuestion())
			}
		})
	}
}
