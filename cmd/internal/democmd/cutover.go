package democmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cutovercmd"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

const cutoverDemoName = "cutover"

// cutover runs demo cutover: it starts two healthy demo clusters and moves all consumer groups from one to the other.
func (o *demoOptions) cutover(ctx context.Context) error {
	if o.Fixed || o.Keep || len(o.Args) > 0 {
		return problem.Usagef("demo cutover takes no flags; to try cutover yourself, start the clusters with mm2doctor demo shop --keep")
	}
	p, err := startClusters(ctx, demo.ShopScenarioName, false)
	if err != nil {
		return err
	}
	defer p.Close()
	// The wave's files go next to mm2.properties, and are removed with it.
	if err := cmp.Or(os.Chdir(filepath.Dir(p.PropertiesPath)), p.StartConsumer(ctx, demo.Source, demo.ShopGroup)); err != nil {
		return problem.Wrap(problem.Incomplete, err)
	}
	file := filepath.Base(p.PropertiesPath)
	o.say("demo cutover: consumers move from cluster a to cluster b; the demo stops and starts them when it is asked to")
	if err := o.show(ctx, "Are the groups ready to move?", "cutover check", cutovercmd.NewCheck(o.streams), file); err != nil {
		return err
	}
	if err := o.moveWave(ctx, p, file); err != nil {
		return err
	}
	if err := o.show(ctx, "Where does each group run now?", "cutover status", cutovercmd.NewStatus(o.streams), file); err != nil {
		return err
	}
	if err := p.ExcludeAllGroups(ctx); err != nil {
		return problem.Wrap(problem.Incomplete, err)
	}
	const afterFix = "The demo applies that fix, and skips the wait. Is anything left to do?"
	if err := o.show(ctx, afterFix, "cutover status", cutovercmd.NewStatus(o.streams), file, "-q"); err != nil {
		return err
	}
	fmt.Fprintln(o.streams.Err, "\nThe demo clusters and the wave's files are gone.\nTo try it yourself: mm2doctor demo shop --keep")
	return nil
}

// moveWave runs cutover run on the demo clusters, and stops and starts the demo's consumers when that command asks for
// it.
func (o *demoOptions) moveWave(ctx context.Context, p *demo.ClusterPair, file string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var failure error
	play := func(action func(context.Context, demo.Side, string) error, side demo.Side, groups []string) {
		for _, id := range groups {
			if failure = cmp.Or(failure, action(ctx, side, id)); failure != nil {
				cancel() // the run would wait for this group forever
			}
		}
	}
	var stopped []string
	run := cutovercmd.NewRun(o.streams, func(e cutover.Event) {
		if i := slices.IndexFunc(e.Waits, func(w cutover.Wait) bool { return w.Kind == cutover.WaitConsumers }); i >= 0 {
			stopped = append(stopped, e.Waits[i].Names...)
			play(p.StopConsumers, demo.Source, e.Waits[i].Names)
		}
		if e.Kind == cutover.EventWritten {
			play(p.ResumeConsumer, demo.Target, stopped)
		}
	})
	err := o.show(ctx, "Move them.", "cutover run", run, "wave-1", file, "--yes", "--quiet-period", "1s")
	if failure != nil {
		return problem.Wrap(problem.Incomplete, failure)
	}
	return err
}

// simulateConsumers polls the files that cutover run writes, and stops and starts the demo's consumers as each wave
// requires, until ctx ends. Those consumers run inside this process, where the user cannot stop or start them, so
// cutover run would otherwise wait forever.
func (o *demoOptions) simulateConsumers(ctx context.Context, p *demo.ClusterPair) error {
	store := history.Store{Dir: filepath.Join(filepath.Dir(p.PropertiesPath), history.DefaultDir)}
	isStopped := map[string]bool{}
	play := func(m *history.Move, id string, isInDrill bool) error {
		if isInDrill {
			if err := o.playTestConsumer(ctx, p, m, id); err != nil {
				return err
			}
		}
		if m.IsDrill() {
			return nil
		}
		if m.IsWritten() {
			if !isStopped[id] {
				return nil
			}
			delete(isStopped, id)
			fmt.Fprintf(o.streams.Out, "Starting the consumer of %s on %q.\n", id, m.To.Alias)
			return p.ResumeConsumer(ctx, demo.SideOf(m.To.Alias), id)
		}
		if isRunning, err := p.HasConsumers(ctx, demo.SideOf(m.From.Alias), id); !isRunning {
			return err
		}
		isStopped[id] = true
		fmt.Fprintf(o.streams.Out, "Stopping the consumer of %s on %q.\n", id, m.From.Alias)
		return p.StopConsumers(ctx, demo.SideOf(m.From.Alias), id)
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(2 * time.Second):
		}
		waves, _ := store.Waves() // cutover itself reports a file that it cannot read
		for _, w := range waves {
			h := history.New(store, waves, mm2.ParseFlowID(w.Flow))
			for _, g := range w.LastMove().Groups {
				if err := play(w.LastMove(), g.ID, h.IsInDrill(g.ID)); err != nil && ctx.Err() == nil {
					return problem.Wrap(problem.Incomplete, err)
				}
			}
		}
	}
}

// playTestConsumer runs a group on the standby from the start of a drill until a move waits for it to stop.
func (o *demoOptions) playTestConsumer(ctx context.Context, p *demo.ClusterPair, m *history.Move, id string) error {
	standby := demo.SideOf(m.To.Alias)
	isRunning, err := p.HasConsumers(ctx, standby, id)
	switch {
	case err != nil:
		return err
	case isRunning && m.IsPending():
		fmt.Fprintf(o.streams.Out, "Stopping the test consumer of %s on %q.\n", id, m.To.Alias)
		return p.StopConsumers(ctx, standby, id)
	case !isRunning && m.IsDrill() && m.IsWritten() && !m.IsFinished():
		fmt.Fprintf(o.streams.Out, "Starting a test consumer of %s on %q.\n", id, m.To.Alias)
		return p.ResumeConsumer(ctx, standby, id)
	}
	return nil
}
