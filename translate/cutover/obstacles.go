package cutover

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Obstacle is a reason not to move a wave (a set of consumer groups that move together) yet.
type Obstacle struct {
	ID        string      `json:"id"` // a finding's code, or a name such as SharedTopics; --accept takes it
	Title     string      `json:"title"`
	Cause     string      `json:"cause"`
	Impact    string      `json:"impact,omitempty"`
	Groups    []string    `json:"groups,omitempty"`
	Topics    []string    `json:"topics,omitempty"`
	Fix       finding.Fix `json:"fix,omitzero"`
	FixScript             // never set for an accepted obstacle
	// Alternative is set if the obstacle is a choice, of which Fix is the other side.
	Alternative string `json:"alternative,omitempty"`
	// IsAcceptable is set if --accept can override the obstacle. IsFailoverOnly is set if the obstacle concerns only
	// the group offsets that MirrorMaker 2 syncs, which a planned cutover does not rely on.
	IsAcceptable   bool `json:"acceptable"`
	IsFailoverOnly bool `json:"failoverOnly,omitempty"`
	IsUnknown      bool `json:"unknown,omitempty"` // something could not be checked, which does not show that it is wrong
	// FixOffersAccept is set if the fix says when to use --accept.
	FixOffersAccept bool `json:"-"`

	// FlowToCreate is a flow that Fix deploys outside the input.
	FlowToCreate *NewFlow `json:"-"`
	// NeedsReturnFlow is set if Fix sets up the flow of a failback, and SetsUpFeed if it lets a flow take the place of another.
	NeedsReturnFlow bool `json:"-"`
	SetsUpFeed      bool `json:"-"`
}

// Record converts the obstacle to the form that is stored in the wave's history file.
func (o Obstacle) Record() history.Obstacle {
	return history.Obstacle{
		ID:             o.ID,
		Title:          o.Title,
		Cause:          o.Cause,
		Impact:         o.Impact,
		Groups:         o.Groups,
		Topics:         o.Topics,
		Fix:            o.Fix,
		IsAcceptable:   o.IsAcceptable,
		IsFailoverOnly: o.IsFailoverOnly,
		IsUnknown:      o.IsUnknown,
	}
}

func recorded(obstacles []Obstacle) []history.Obstacle {
	return lists.Map(obstacles, Obstacle.Record)
}

// textFix returns a fix that consists of advice only, and suits every deployment mode.
func textFix(format string, args ...any) finding.Fix {
	return finding.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf(format, args...)}
}

// obstacleOf converts a finding into an obstacle. It uses the finding's first fix that suits the deployment mode of
// MirrorMaker 2.
func obstacleOf(f *finding.Finding, mode mm2.DeploymentMode) Obstacle {
	o := Obstacle{ID: f.Code.String(), Cause: f.Cause, Impact: f.Consequence, IsUnknown: f.IsInconclusive()}
	if info := finding.LookupCode(f.Code); info != nil {
		o.Title = info.Title
	}
	for _, s := range append(slices.Clone(f.Subjects), f.Subject) {
		o.Groups = append(o.Groups, s.Group)
		o.Topics = append(o.Topics, s.Topic)
	}
	isEmpty := func(name string) bool { return name == "" }
	o.Groups = sorted.Set(slices.DeleteFunc(o.Groups, isEmpty))
	o.Topics = sorted.Set(slices.DeleteFunc(o.Topics, isEmpty))
	o.Fix = fixFor(f.Fixes, mode)
	return o
}

// fixFor returns the first fix that suits the deployment mode or, if none does, the first of all.
func fixFor(fixes []finding.Fix, mode mm2.DeploymentMode) finding.Fix {
	if len(fixes) == 0 {
		return finding.Fix{}
	}
	for _, fix := range fixes {
		suitsAnyMode := fix.Mode == mm2.ModeKafka || fix.Mode == ""
		if fix.Mode == mode || suitsAnyMode {
			return fix
		}
	}
	return fixes[0]
}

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
func (r *route) withOverwriteFix(obstacles []Obstacle, f *flow.Flow) []Obstacle {
	for i := range obstacles {
		o := &obstacles[i]
		if !isOverwrite(*o) {
			continue
		}
		switch {
		case f == nil:
			o.FixOffersAccept = true
			text := fmt.Sprintf("Stop the group offset sync of %s, then accept this obstacle with --accept.", r.direction())
			stop := gate.Effect{Action: gate.Stop, Object: gate.Connector(r.direction().String(), flow.CheckpointConnectorClass)}
			o.Fix = textFix("%s", gate.Advise(text, gate.FactsOfMove(r.fromInfo.Alias, r.toInfo.Alias), stop))
		case r.isSourceLost():
			o.Fix, o.FixOffersAccept = stopFix(f), true
			o.Fix.Text = "Stop " + f.Name() + ", and keep it stopped. If it is stopped already, add " +
				"--accept " + codes.WillBeOverwritten.String() + "." + oldCheckpointTaskWarning(f)
		default:
			o.Fix = renderFix(f, repair.ExcludeGroupsFix(f, o.Groups, "Add the groups to groups.exclude (needed "+
				"after the move anyway)"))
		}
	}
	return obstacles
}

// splitAccepted separates the obstacles that the operator has accepted (ids) from those that remain. The remaining
// ones are sorted by rank.
func splitAccepted(all []Obstacle, ids []string) (remaining, accepted []Obstacle) {
	remaining = []Obstacle{}
	for _, o := range all {
		if o.IsAcceptable && slices.Contains(ids, o.ID) {
			accepted = append(accepted, o)
		} else {
			remaining = append(remaining, o)
		}
	}
	slices.SortStableFunc(remaining, func(a, b Obstacle) int { return cmp.Compare(rank(a), rank(b)) })
	return remaining, accepted
}

// rank returns the obstacle's sort key. Proven obstacles sort before unknown ones, and within each kind, those that
// concern only a failover come last.
func rank(o Obstacle) int {
	switch {
	case o.IsUnknown && o.IsFailoverOnly:
		return 3
	case o.IsUnknown:
		return 2
	case o.IsFailoverOnly:
		return 1
	}
	return 0
}

func hasObstacle(obstacles []Obstacle, id string) bool {
	return slices.ContainsFunc(obstacles, func(o Obstacle) bool { return o.ID == id })
}

// withoutIDsOf returns the obstacles whose ID is not that of one in reported. It filters obstacles in place.
func withoutIDsOf(reported, obstacles []Obstacle) []Obstacle {
	return slices.DeleteFunc(obstacles, func(o Obstacle) bool { return hasObstacle(reported, o.ID) })
}
