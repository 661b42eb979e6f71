package cutovercmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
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

// lostClusterOf returns the source of --flow, which must lead between the clusters of a wave. Without the flag it returns "".
func (o *cutoverRunOptions) lostClusterOf(w *history.Wave) (string, error) {
	if len(o.Flows) == 0 {
		return "", nil
	}
	name, err := input.ParseFlowFlag(o.Flows[0])
	given, own := mm2.ParseFlowID(name), mm2.ParseFlowID(w.Flow)
	switch opposite := (mm2.FlowID{Source: own.Target, Target: own.Source}); {
	case err != nil:
		return "", err
	case len(o.Flows) > 1:
		return "", problem.Usagef("--flow: a wave moves along one flow")
	case given != own && given != opposite:
		return "", problem.Usagef("--flow %s: wave %s moves between %q and %q; correct or omit the flag", o.Flows[0], w.Name, own.Source, own.Target)
	}
	return given.Source, nil
}

// recordReplay ticks off the last step of the way back. It contacts no cluster.
func (o *cutoverRunOptions) recordReplay(name string, events io.Writer, isJSON bool) error {
	waves, err := o.History.Store.Waves()
	if err := cmp.Or(err, o.checkWaveExists(waves, name)); err != nil {
		return err
	}
	wave := waves[slices.IndexFunc(waves, func(w *history.Wave) bool { return w.Name == name })]
	lost, err := o.lostClusterOf(wave)
	if err != nil {
		return err
	}
	answer := history.Replay{Answer: o.replayAnswer(), Operator: operatorName(), Time: o.Now().UTC()}
	answered, err := o.History.Store.RecordReplay(wave, waves, lost, answer)
	switch {
	case err != nil:
		return err
	case isJSON:
		list := render.Checklist{IsJSON: true, Out: events}
		list.Print(cutover.Event{Time: answer.Time, Kind: cutover.EventAnswered, Wave: wave, Replay: answered})
		return nil
	}
	return o.printAnswer(answered)
}

var replacedAnswers = map[snapshot.ReplayAnswer]string{
	snapshot.Replayed:       "The replay had been recorded as done. If it was done, run this again with --accept replayed.",
	snapshot.ReplayDeclined: "The replay had been declined.",
}

func (o *cutoverRunOptions) printAnswer(answered *history.AnsweredReplay) error {
	out, left := layout.NewFieldWriter(o.Streams.OutScreen()), answered.LeftBehind
	if answered.Answer == snapshot.Replayed {
		out.Headline("DONE", term.StyleSuccess, "the replay is recorded on your word; nothing was written to Kafka")
	} else {
		out.Headline("DONE", term.StyleWarning, "the replay is recorded as declined; nothing was written to Kafka")
		out.Field(layout.Field{Label: "skipped", Text: finding.ListPassed(left.Passed, finding.MaxListedPassed)})
	}
	out.Field(layout.Field{Label: "records", Text: fmt.Sprintf("those that %s left on %q", finding.NameFailover(left), left.From)})
	if answered.Replaced != "" {
		out.Field(layout.Field{Label: "changed", Text: replacedAnswers[answered.Replaced]})
	}
	out.Field(layout.Field{Label: "next", Text: "See what is left to do:", Command: o.statusCommandLine()})
	return out.Flush(o.Streams.Out)
}
