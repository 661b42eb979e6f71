package engine

import (
	"math/rand/v2"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The simulation knows how many records wait. The measured lag also counts the offsets of gaps among them, and is 0 only for a few.
func TestLagAgreesWithSimulation(t *testing.T) {
	known, all := 0, 0
	for seed := range pace.Size[uint64](12, 60) {
		random := rand.New(rand.NewPCG(seed, 29))
		version := []mm2.Version{mm2.V(3, 3, 1), mm2.V(3, 6, 2), mm2.V(3, 9, 1)}[seed%3]
		sim := flows.NewSim(version, 1, 1000*int64(seed%4), nil)
		sim.Run()
		p, produced := sim.Parts[0], 0
		var gapBefore []int64 // by record
		for range 20 {
			n, gap := 1+random.IntN(300), int64(seed%2)*random.Int64N(5)
			if produced == 0 {
				gap = 0
			}
			sim.Produce(p, n, gap)
			produced, gapBefore = produced+n, append(append(gapBefore, gap), make([]int64, n-1)...)
			sim.Replicate(p, random.IntN(330), false)
			sim.Tick(30_000)
			s := sim.Collect(func() {})
			r, _ := Run(s, Options{MeasureLag: true})
			all++
			if len(r.Lag) != 1 {
				t.Fatalf("seed %d: %+v", seed, r.Lag)
			}
			if !r.Lag[0].IsKnown {
				if version.AtLeast(3, 4, 1) {
					t.Errorf("seed %d: the lag is unknown on %s", seed, version)
				}
				continue
			}
			known++
			records, offsets := int64(produced-len(p.Down)), int64(0)
			for _, g := range gapBefore[len(p.Down):] {
				offsets += 1 + g
			}
			progress := activity.Progress(flow.NewModel(s).Flows[0].ResolveGroupPartition("", "orders", 0))
			if got := r.Lag[0]; progress.Offsets() != offsets || got.Records != offsets && (got.Records != 0 || records > 100) {
				t.Errorf("seed %d, %s: %+v, but %d records wait in %d offsets", seed, version, got, records, offsets)
			}
		}
	}
	t.Logf("known in %d of %d snapshots", known, all)
}
