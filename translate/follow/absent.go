package follow

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// absentStatus returns the zero value unless the target is certain to lack records that it should have. The group's offset
// is written all the same, since no other would lead to them.
func (f *Follower) absentStatus(g *group, r *plan.Row, a *planner.TranslationResult) GroupStatus {
	var code finding.Code
	absent := r.Absent()
	switch {
	case absent.Deleted.Min > 0:
		code = codes.TargetRetentionShorter
	case absent.Dropped.Min > 0 && a.ExpectsEveryRecord():
		code = codes.RecordsDropped
	default:
		return GroupStatus{}
	}
	status := GroupStatus{
		State: StateRecordsMissing,
		Code:  code,
		Reason: fmt.Sprintf("%s-%d lacks %s, which a failover would lose",
			r.TargetTopic, r.Partition, finding.CountOf(absent.Total()).WithNoun("unconsumed record")),
		Fix: "let the group consume past them on the source; mm2doctor diagnose --records shows the cause",
	}
	if r.MissingSinceFailover == absent.Total().Min {
		status.Reason += ". An earlier failover left them behind"
		deletion := gate.OnGroups(gate.Delete, f.source.base.Alias, g.id)
		status.Fix = "let the group consume past them on the source, or " + gate.Advise("delete it if it is no longer needed", f.gateFacts(), deletion...)
	}
	return status
}

// withLoss adds the result of absentStatus. It keeps the reason why offsets are not written, which needs its own fix.
func (s GroupStatus) withLoss(absent GroupStatus) GroupStatus {
	if s.State == StateRefused && absent.State != "" {
		absent.Reason, absent.Fix = absent.Reason+". Also: "+s.Reason, absent.Fix+". Also: "+s.Fix
	}
	s.worsen(absent)
	return s
}

// hasSameRecordsOnBoth reports whether the group's commit lies below both log starts, and those hold the same record.
func hasSameRecordsOnBoth(r *plan.Row) bool {
	return r.Verdict == exactness.DeletedOnTarget && r.DeletedOnBoth > 0 && r.Absent().Deleted.Max == 0
}

// recheckBelowNewHoles makes idle groups due as well: their offsets stay right, but no longer lead to every record.
func (f *Follower) recheckBelowNewHoles() {
	holes := f.syncs.NewHoles()
	if len(holes) == 0 {
		return
	}
	isBelowHole := func(t translation) bool { return t.Offset < holes[t.from()] }
	for _, g := range f.groups {
		g.isDue = g.isDue || slices.ContainsFunc(g.translations, isBelowHole)
	}
}

// absent totals the records that a failover would lose. A group that has run on the target has its own progress there.
func (g *group) absent() (sum loss.Count) {
	if g.status.State.isOnTarget() {
		return sum
	}
	for i := range g.translations {
		sum = sum.Plus(g.translations[i].Harm.Absent().Total())
	}
	return sum
}
