package follow

import (
	"fmt"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Origins tells each Follower which groups the opposite flow has followed. A consumer that uses assign() and commits no
// leader epoch leaves no trace at its home, so after a test on the standby only this shows which offsets are the real ones.
// The zero value is empty. It is safe for concurrent use.
type Origins struct {
	mu      sync.Mutex
	pending map[origin]bool // until the opposite flow's Follower has it in its memory of the group
}

type origin struct{ sourceID, targetID, group string }

// Add notes that a group's offsets are followed from one cluster to another.
func (o *Origins) Add(from, to plan.Cluster, group string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.pending == nil {
		o.pending = map[origin]bool{}
	}
	o.pending[origin{from.ID, to.ID, group}] = true
}

// takeOrigin reports whether the group was followed from the target since the last call.
func (f *Follower) takeOrigin(g *group) bool {
	from, to := f.Clusters()
	o, key := f.config.Origins, origin{to.ID, from.ID, g.id}
	o.mu.Lock()
	defer o.mu.Unlock()
	defer delete(o.pending, key)
	return o.pending[key]
}

// shareOrigins must precede the commits, so that the opposite flow never sees those without knowing their origin.
func (f *Follower) shareOrigins(p *plan.Plan) {
	from, to := f.Clusters()
	for i := range p.Groups {
		if g := &p.Groups[i]; f.isTwoWay && g.Group == g.TargetGroup {
			f.config.Origins.Add(from, to, g.Group)
		}
	}
}

// restoreOrigins adds the groups that the opposite flow began to follow after this flow's last round, as happens with
// --once. Those that this flow has seen are in its own state, which must have been restored.
func (f *Follower) restoreOrigins(view *flow.Flow, opposite *statefile.State) {
	from, to := f.Clusters()
	if !f.isTwoWay || opposite == nil || !opposite.IsBetween(to.ID, from.ID) {
		return
	}
	for i := range opposite.Positions {
		e := &opposite.Positions[i]
		isNew := f.groups[e.Group] == nil || len(f.groups[e.Group].translations) == 0
		isInTopicOfTarget := view.IsReplicatedFromTarget(e.TargetTopic)
		if isNew && isInTopicOfTarget && !slices.Contains(opposite.UsedOnTarget, e.Group) {
			f.config.Origins.Add(to, from, e.Group)
		}
	}
}

func heldAtOriginStatus(v *flow.Flow) GroupStatus {
	because := fmt.Sprintf("it may live on %s, and its offsets on %s may be those of a test, so they are not written back",
		v.Target, v.Source)
	fix := fmt.Sprintf("%s; only if that was a test, also delete the group on %s", declareHomeHint, v.Source)
	return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, fix}
}
