package cutovercmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// recordRetirement ends a migration. It contacts no cluster.
func (o *cutoverRunOptions) recordRetirement(name string, events io.Writer, isJSON bool) error {
	store := o.History.Store
	waves, err := store.Waves()
	if err := cmp.Or(err, o.checkWaveExists(waves, name)); err != nil {
		return err
	}
	wave := waves[slices.IndexFunc(waves, func(w *history.Wave) bool { return w.Name == name })]
	left, err := store.LeftCluster(wave, waves)
	if err != nil {
		return err
	}
	retirement := history.Retirement{Cluster: left, Operator: operatorName(), Time: o.Now().UTC()}
	if err := store.Retire(retirement); err != nil {
		return err
	}
	if isJSON {
		list := render.Checklist{IsJSON: true, Out: events}
		list.Print(cutover.Event{Time: retirement.Time, Kind: cutover.EventAnswered, Wave: wave})
		return nil
	}
	out := layout.NewFieldWriter(o.Streams.OutScreen())
	out.Headline("DONE", term.StyleSuccess, fmt.Sprintf("%q is recorded as retired; nothing was written to Kafka", left))
	out.Field(layout.Field{Label: "next", Text: "See what protects the groups now:", Command: o.statusCommandLine()})
	return out.Flush(o.Streams.Out)
}
