package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Direction is a flow without a MirrorMaker 2: it only names the way in which something else copies.
func Direction(source, target string) snapshot.Flow {
	f := NewFlow(FlowSettings{Source: source, Target: target, PolicyClass: mm2.IdentityPolicyClass})
	f.Mode = "discovered"
	return f
}
