package cutovercmd

import (
	"cmp"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// replayAnswer returns what --accept says about the records that a failback has passed, or "".
func (o *cutoverRunOptions) replayAnswer() snapshot.ReplayAnswer {
	switch {
	case o.accepts(cutover.AcceptReplayed):
		return snapshot.Replayed
	case o.accepts(cutover.AcceptNoReplay):
		return snapshot.ReplayDeclined
	}
	return ""
}

// recordReplay ticks off the last step of the way back. It contacts no cluster.
func (o *cutoverRunOptions) recordReplay(name string, isJSON bool) error {
	waves, err := o.History.Store.Waves()
	if err := cmp.Or(err, o.checkWaveExists(waves, name)); err != nil {
		return err
	}
	wave := waves[slices.IndexFunc(waves, func(w *history.Wave) bool { return w.Name == name })]
	answer := history.Replay{Answer: o.replayAnswer(), Operator: operatorName(), Time: o.Now().UTC()}
	left, err := o.History.Store.RecordReplay(wave, waves, answer)
	if err != nil || isJSON {
		return err
	}

	out := layout.NewFieldWriter(o.Streams.OutScreen())
	if left.Replay == snapshot.Replayed {
		out.Headline("DONE", term.StyleSuccess, "the replay is recorded on your word; nothing was written to Kafka")
	} else {
		out.Headline("DONE", term.StyleWarning, "the replay is recorded as declined; nothing was written to Kafka")
		out.Field(layout.Field{Label: "skipped", Text: finding.ListPassed(left.Passed, finding.MaxListedPassed)})
	}
	out.Field(layout.Field{Label: "next", Text: "See what is left to do:", Command: o.statusCommandLine()})
	return out.Flush(o.Streams.Out)
}
