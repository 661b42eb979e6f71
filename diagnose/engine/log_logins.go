package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file compares the failed connections in MirrorMaker 2's log with mm2doctor's own, if both have the same settings.

func isReadWithMM2Settings(f *flow.Flow, c *flow.Cluster) bool {
	return c.CommandConfig == "" && (f.FileConfig.Known() || f.RunningConfig.Known())
}

// confirmRefusedLogin turns a refused login into a fault of the flow, if MirrorMaker 2 cannot connect to that cluster either.
// The other troubles in the log then follow from it, and their advice would mislead.
func (e *engine) confirmRefusedLogin(f *flow.Flow, c *flow.Cluster) {
	isRefusal := func(x *candidate) bool {
		return x.finding.Code == codes.AuthenticationFailed && x.finding.Subject.Cluster == c.Alias
	}
	at := slices.IndexFunc(e.candidates, isRefusal)
	if at < 0 || !isReadWithMM2Settings(f, c) {
		return
	}
	logged := slices.IndexFunc(e.logFindings, func(x *candidate) bool {
		return x.subject.Flow == f && x.finding.Severity > finding.Info && x.logged.isFailedConnectionTo(f, c)
	})
	if logged < 0 {
		return
	}
	fd := e.candidates[at].finding
	fd.Kind, fd.Title, fd.Log = finding.KindSharedByMM2, "MirrorMaker 2 cannot log in to "+c.Alias, e.logFindings[logged].finding.Log
	fd.Consequence = "What needs that login does not reach " + f.Target + "."
	for _, x := range e.candidates {
		if x.subject.Flow == f && x.finding.Code == codes.TroubleInLog {
			x.finding.Severity = finding.Info
		}
	}
}

func (g *errorGroup) isFailedConnectionTo(f *flow.Flow, c *flow.Cluster) bool {
	namesCluster := func(x snapshot.LogError) bool {
		if role, isKnown := mm2.ClientRoles[x.Client]; isKnown {
			return role.UsesSource == (c.Alias == f.Source)
		}
		return x.Broker == "" || slices.Contains(c.Bootstrap, x.Broker)
	}
	return g.cause != nil && g.cause.Family == mm2.FamilyConnection && slices.ContainsFunc(g.entries, namesCluster)
}

// adviceFor returns the fix of a logged cause. It does not blame credentials with which mm2doctor has just logged in.
func adviceFor(f *flow.Flow, cause *mm2.FailureCause) string {
	hasWorked := func(c *flow.Cluster) bool { return isReadWithMM2Settings(f, c) && c.ConnectionFailure == nil }
	haveAllWorked := hasWorked(f.Src) && hasWorked(f.Dst) && (f.Src.UsesMM2Credentials || f.Dst.UsesMM2Credentials)
	if cause.ID != mm2.CauseCredentials || !haveAllWorked {
		return cause.Fix
	}
	return "The credentials that mm2doctor took from the configuration have just worked, so the client that fails has others, or " +
		"earlier ones. Correct its sasl.jaas.config: each connector has its own, as do the worker and the prefixes producer., consumer. and admin."
}
