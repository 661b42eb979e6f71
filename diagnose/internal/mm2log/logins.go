package mm2log

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file compares the failed connections in the log with mm2doctor's own, if both have the same settings.

func IsReadWithMM2Settings(f *flow.Flow, c *flow.Cluster) bool {
	return c.CommandConfig == "" && (f.FileConfig.Known() || f.RunningConfig.Known())
}

func (g *ErrorGroup) IsFailedConnectionTo(f *flow.Flow, c *flow.Cluster) bool {
	namesCluster := func(x snapshot.LogError) bool {
		if role, isKnown := mm2.ClientRoles[x.Client]; isKnown {
			return role.UsesSource == (c.Alias == f.Source)
		}
		return x.Broker == "" || slices.Contains(c.Bootstrap, x.Broker)
	}
	return g.Known != nil && g.Known.Family == mm2.FamilyConnection && slices.ContainsFunc(g.Entries, namesCluster)
}

// AdviceFor returns the fix of a logged cause. It does not blame credentials with which mm2doctor has just logged in.
func AdviceFor(f *flow.Flow, cause *mm2.FailureCause) string {
	hasWorked := func(c *flow.Cluster) bool { return IsReadWithMM2Settings(f, c) && c.ConnectionFailure == nil }
	haveAllWorked := hasWorked(f.Src) && hasWorked(f.Dst) && (f.Src.UsesMM2Credentials || f.Dst.UsesMM2Credentials)
	if cause.ID != mm2.CauseCredentials || !haveAllWorked {
		return cause.Fix
	}
	return "The credentials that mm2doctor took from the configuration have just worked, so the client that fails has others, or " +
		"earlier ones. Correct its sasl.jaas.config: each connector has its own, as do the worker and the prefixes producer., consumer. and admin."
}
