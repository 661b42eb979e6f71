package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// IsOverwrite reports whether the obstacle is that MirrorMaker 2 would overwrite the new offsets.
func IsOverwrite(o cutover.Obstacle) bool { return o.ID == codes.WillBeOverwritten.String() }

// overwrittenGroups returns all groups whose offsets MirrorMaker 2 may overwrite. A finding names only the first ones.
func overwrittenGroups(p *plan.Plan) (groups []string) {
	for _, g := range p.Groups {
		if g.Persistence.MayBeOverwritten() {
			groups = append(groups, g.Group)
		}
	}
	return groups
}

// withOverwriteFix replaces, in place, the fix of each obstacle MM2D-710 (MirrorMaker 2 would overwrite the new
// offsets). In a planned move, replication must go on, so the fix adds the groups to groups.exclude. In a failover, the
// fix stops the flow, because MirrorMaker 2 cannot apply a new setting without its source. f is that flow, or nil.
func withOverwriteFix(s *situation.Situation, obstacles []cutover.Obstacle, f *flow.Flow) []cutover.Obstacle {
	for i := range obstacles {
		o := &obstacles[i]
		if !IsOverwrite(*o) {
			continue
		}
		switch {
		case f == nil:
			o.FixOffersAccept = true
			text := fmt.Sprintf("Stop the group offset sync of %s, then accept this obstacle with --accept.", s.Direction())
			stop := gate.Effect{Action: gate.Stop, Object: gate.Connector(s.Direction().String(), flow.CheckpointConnectorClass)}
			o.Fix = advice.TextFix("%s", gate.Advise(text, gate.FactsOfMove(s.From.Alias, s.To.Alias), stop))
		case s.IsSourceLost():
			o.Fix, o.FixOffersAccept = advice.StopFix(f), true
			o.Fix.Text = "Stop " + f.Name() + ", and keep it stopped. If it is stopped already, add " +
				"--accept " + codes.WillBeOverwritten.String() + "." + advice.OldCheckpointTaskWarning(f)
		default:
			o.Fix = advice.RenderFix(f, repair.ExcludeGroupsFix(f, o.Groups, "Add the groups to groups.exclude (needed "+
				"after the move anyway)"))
		}
	}
	return obstacles
}
