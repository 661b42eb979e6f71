package estates

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/facade"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// ending is how an estate's groups come to the target: by a failover, or by a planned translate --apply.
type ending struct {
	scenario *flows.Scenario
	input    flows.Input
	// at is when diagnose runs for the last time with both clusters. If isCured, the causes have been cured before.
	at      time.Duration
	isCured bool
	idle    time.Duration // for how long the consumers have been stopped by then

	isPlanned bool
	stateAge  time.Duration // of the file that watch has saved; 0 if nothing was prepared
	// swapsCommand takes cutover where diagnose prints translate, and the reverse. The guide allows both.
	swapsCommand bool
	backlog      time.Duration // for how long nothing was replicated before the loss
	isSilent     bool          // the source's port accepts connections; otherwise it refuses them
	workerDies   bool
	leavesFlowOn bool // nobody stops MirrorMaker 2

	// brokenRequest is a kind of request that fails on the target, from the failover command on.
	brokenRequest string
	fault         facade.Fault
}

// drawEnding leaves the scenario of the seed as it is, except for the location of its offset syncs.
func drawEnding(seed uint64) ending {
	s, dice := flows.Draw(seed), rand.New(rand.NewPCG(seed, 2))
	oneIn := func(n int) bool { return dice.IntN(n) == 0 }
	upTo := func(most time.Duration) time.Duration {
		return time.Duration(1+dice.Int64N(int64(most/time.Second))) * time.Second
	}
	sometimes := func(n int, d time.Duration) time.Duration {
		if oneIn(n) {
			return d
		}
		return 0
	}
	setsLocation := func(p flows.Planting) bool { return strings.Contains(p.Name, "offset-syncs") }
	s.KeepsSyncsOnTarget = oneIn(2) && !slices.ContainsFunc(s.Plantings, setsLocation)

	e := ending{scenario: s, input: s.OwnInput(), at: s.PlantedAt() + upTo(10*time.Minute)}
	if oneIn(4) {
		e.input = flows.TwoAddresses
	}
	if e.isCured = oneIn(2) && len(s.Plantings) > 0; e.isCured {
		e.at += s.CuredAt() - s.PlantedAt()
	}
	e.idle = sometimes(3, 2*time.Minute+upTo(6*time.Minute))
	e.at += e.idle
	if e.isPlanned = oneIn(6); e.isPlanned {
		return e
	}
	e.stateAge, e.backlog = sometimes(3, upTo(time.Minute)), sometimes(3, upTo(40*time.Second))
	e.swapsCommand, e.isSilent, e.leavesFlowOn = oneIn(3), oneIn(8), oneIn(3)
	e.workerDies = s.OnConnect && oneIn(3)
	return e
}

// trait is a drawn circumstance, and a row of the table.
type trait struct {
	name    string
	applies bool
}

func (e ending) traits() []trait {
	isLost := !e.isPlanned
	return []trait{
		{"planned", e.isPlanned},
		{"failover", isLost},
		{"unprepared", isLost && e.stateAge == 0},
		{"state file", e.stateAge > 0},
		{"cutover", isLost && (e.stateAge > 0) != e.swapsCommand},
		{"two addresses", isLost && e.input == flows.TwoAddresses},
		{"syncs on the target", isLost && e.scenario.KeepsSyncsOnTarget},
		{"idle groups", isLost && e.idle > 0},
		{"backlog", e.backlog > 0},
		{"flow left running", e.leavesFlowOn && !e.workerDies},
		{"worker lost", e.workerDies},
		{"silent port", e.isSilent},
	}
}

func (e ending) String() string {
	var names []string
	for _, t := range e.traits() {
		if t.applies {
			names = append(names, t.name)
		}
	}
	if e.isCured {
		names = append(names, fmt.Sprint("cured at ", e.scenario.CuredAt()))
	}
	if e.fault != "" {
		names = append(names, fmt.Sprintf("%s: the target %s", e.brokenRequest, e.fault))
	}
	return fmt.Sprintf("%s\n  at %s: %s", e.scenario, e.at, strings.Join(names, ", "))
}
