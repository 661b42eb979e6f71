package cutovercmd

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// explainDisputedMove adds to such a refusal the command lines for a drill and for a real move.
func (o *cutoverRunOptions) explainDisputedMove(err error) error {
	disputed, isDisputed := errors.AsType[*cutover.DisputedMoveError](err)
	if !isDisputed {
		return err
	}
	afterDrill := o.runCommandLine(disputed.Wave, append(o.runArgs(), "--allow-rewind")...)
	wave, flags, goal := disputed.Wave, o.runArgs(), "continue it"
	if disputed.WaveForOthers != "" {
		wave, goal = disputed.WaveForOthers, "move only the other groups"
	} else {
		if at := slices.Index(flags, "--state"); at >= 0 {
			flags = slices.Delete(flags, at, at+2)
		}
		flags = append(flags, "--state", disputed.StateOfMove)
	}
	return problem.Errorf(problem.WriteRefused, "%w.\n"+
		"If that move was a drill, its offsets can skip records. To fail over now, stop its consumers on %q, and set the offsets again:\n  %s\n"+
		"If that move is still under way, %s:\n  %s", err, disputed.To, afterDrill, goal, o.runCommandLine(wave, flags...))
}
