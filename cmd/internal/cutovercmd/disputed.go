package cutovercmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// explainDisputedMove adds to such a refusal the command lines for a drill and for a real move.
func (o *cutoverRunOptions) explainDisputedMove(wave string, err error) error {
	disputed, isDisputed := errors.AsType[*cutover.DisputedMoveError](err)
	if !isDisputed {
		return err
	}
	move := disputed.Move
	ifReal := o.runCommandLine(wave, append(o.runArgs(), "--accept", cutover.AcceptRealMove)...)
	if !o.Reverse && !o.SourceLost { // the flag would then only confirm this run's wave, which may be another
		ifReal = o.runCommandLine(move.Wave, "--accept", cutover.AcceptRealMove)
	}
	goal := fmt.Sprintf("its offsets on %q would skip records. Fail over with the lower ones", move.To)
	ifDrill := o.runCommandLine(wave, append(o.runArgs(), "--accept", cutover.AcceptWasDrill)...)
	switch {
	case disputed.IsWayBack && o.SourceLost:
		goal = fmt.Sprintf("its groups are still on %q, and need no failover. Move any others", move.From)
		flags := o.runArgs()
		for _, group := range move.Groups {
			flags = append(flags, "--exclude-group", flow.QuotePattern(group))
		}
		ifDrill = o.runCommandLine(wave, flags...)
	case !o.SourceLost:
		goal = fmt.Sprintf("production is still on %q. Rewind %q instead", move.From, move.To)
		ifDrill = o.runCommandLine(move.Wave, "--drill", "--reverse", "--accept", cutover.AcceptWasDrill)
	}
	return problem.Errorf(problem.WriteRefused, "%w.\nIf that move was a drill, %s:\n  %s\nIf production has moved to %q:\n  %s",
		err, goal, ifDrill, move.To, ifReal)
}

// onlyConfirmsMove reports whether the run has --accept real-move, and no flag that asks for another move.
func (o *cutoverRunOptions) onlyConfirmsMove() bool {
	return o.accepts(cutover.AcceptRealMove) && !o.Reverse && !o.SourceLost && !o.Drill
}

func (o *cutoverRunOptions) accepts(id string) bool {
	return slices.ContainsFunc(o.Accept, func(given string) bool { return strings.EqualFold(given, id) })
}

// confirmMove records that a wave's move was no drill. It contacts no cluster, so it also works if one is lost.
func (o *cutoverRunOptions) confirmMove(wave string, isJSON bool) error {
	waves, err := o.History.Store.Waves()
	if err := cmp.Or(err, o.checkWaveExists(waves, wave)); err != nil {
		return err
	}
	if o.DryRun {
		return problem.Usagef("without --dry-run, this command only records that the move of wave %s was no drill", wave)
	}
	if err := o.History.Store.ConfirmMoves(wave, o.Now()); err != nil || isJSON {
		return err
	}
	out := layout.NewFieldWriter(o.Streams.OutScreen())
	out.Headline("DONE", term.StyleSuccess, fmt.Sprintf("the move of wave %s is recorded as real; no offset was written", wave))
	out.Field(layout.Field{Label: "next", Text: "See what is left to do:", Command: o.statusCommandLine()})
	return out.Flush(o.Streams.Out)
}
