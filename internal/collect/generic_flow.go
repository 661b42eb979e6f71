package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NonMM2Flow returns a flow for a replicator other than MirrorMaker 2: just the two aliases and the identity replication policy.
func NonMM2Flow(source, target string) snapshot.Flow {
	f := NewFlow(TopicNamingSettings{Source: source, Target: target, PolicyClass: mm2.IdentityPolicyClass})
	f.Mode = mm2.ModeDiscovered
	return f
}
