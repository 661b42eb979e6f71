package cutovercmd

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// takeDrillStep returns what the run does about a drill. --reverse ends one even without --drill, since nobody has moved who
// could move back. The end goes in the direction of the drill, so the flag is then cleared.
func (o *cutoverRunOptions) takeDrillStep(wave string) cutover.DrillStep {
	if !o.Reverse && o.Drill {
		return cutover.StartDrill
	}
	w, err := o.History.Store.Read(wave) // the run reports an error
	hasOnlyDrilled := err == nil && w.LastMove().IsDrill() && !o.hasGuestsOf(w)
	if !o.Reverse || !o.Drill && !hasOnlyDrilled {
		return cutover.NoDrill
	}
	o.Reverse = false
	if err == nil && o.SourceLost { // the state file may have both flows
		o.Flows = []string{w.LastMove().Direction().FlagValue()}
	}
	return cutover.EndDrill
}

// hasGuestsOf reports whether a real move of the wave has left groups away from their first cluster.
func (o *cutoverRunOptions) hasGuestsOf(w *history.Wave) bool {
	waves, _ := o.History.Store.Waves()
	h := history.New(o.History.Store, waves, mm2.ParseFlowID(w.Flow))
	return slices.ContainsFunc(h.GroupsOf(w), func(id string) bool { return h.Location(id) != h.Origin(id) })
}
