package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// These problems show that a plan is not between the intended clusters, or that apply could not confirm it.
type (
	sameCluster           struct{}
	stateOfOtherFlow      struct{}
	stateOfOtherTarget    struct{}
	snapshotOfOtherFlow   struct{}
	snapshotOfOtherTarget struct{ clusterID string }
	snapshotOfOtherSource struct{ clusterID string } // the snapshot and the state file have different sources
	unknownTargetID       struct{}
	outdatedData          struct{ ageMs int64 }
)

// checkClusters refuses the plan if the clusters, the saved files or the direction of replication are not the intended
// ones. It also warns of a plan that apply would refuse.
func (p *drafter) checkClusters() {
	d, targetID := p.draft, p.to.ID.OrZero()
	if targetID != "" && targetID == p.from.ID.OrZero() {
		d.refusePlan(sameCluster{})
	}
	if p.sel.SourceLost {
		d.refusePlan(p.checkStateFile())
		d.refusePlan(p.checkSavedSnapshot())
	}
	if p.sel.pairsByContent() {
		p.reportContentMatching()
	} else {
		d.refusePlan(p.checkDirection())
	}

	if targetID == "" {
		d.warn(unknownTargetID{})
	}
	if age := p.now - p.snap.TakenAt; age > plan.MaxAge.Milliseconds() {
		d.warn(outdatedData{age})
	}
}

// checkStateFile returns a problem if the state file was saved for another flow or another target cluster.
func (p *drafter) checkStateFile() problem {
	switch state := p.sel.State; {
	case state == nil:
	case state.Flow != p.flow.Name():
		return stateOfOtherFlow{}
	case IDsDiffer(state.TargetID, p.to.ID.OrZero()):
		return stateOfOtherTarget{}
	}
	return nil
}

// checkSavedSnapshot returns a problem if the saved snapshot lacks the flow, or was taken of other clusters. A lost
// source cannot report its cluster id, so the snapshot's source is compared with that of the state file.
func (p *drafter) checkSavedSnapshot() problem {
	saved := p.sel.SavedSnapshot
	if saved == nil {
		return nil
	}
	sourceID := flow.ClusterByAlias(saved, p.from.Alias).ID.OrZero()
	targetID := p.draft.capturedTarget().ID.OrZero()
	switch {
	case flowIn(saved, p.flow.Name()) == nil:
		return snapshotOfOtherFlow{}
	case IDsDiffer(targetID, p.to.ID.OrZero()):
		return snapshotOfOtherTarget{targetID}
	case p.sel.State != nil && IDsDiffer(sourceID, p.sel.State.SourceID):
		return snapshotOfOtherSource{sourceID}
	}
	return nil
}
