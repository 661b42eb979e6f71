package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// recentWriteMaxAgeMs is how recent a successful write by MirrorMaker 2 must be to overrule ACLs that appear to deny
// it.
const recentWriteMaxAgeMs = 600_000

// minRevokedAgeMs is how long ago the last write must be before a right can count as revoked since then.
const minRevokedAgeMs = 60_000

// PrincipalOn returns the principal of the flow's connectors, or "".
func PrincipalOn(f *flow.Flow, c *flow.Cluster) string {
	principal := f.Principal.Target
	if c.Alias == f.Source {
		principal = f.Principal.Source
	}
	if principal == "" && areBothAnonymous(f, c) {
		return access.Anonymous
	}
	return principal
}

// SharesPrincipal reports whether the brokers know mm2doctor as the same principal as the flow's connectors.
func SharesPrincipal(f *flow.Flow, c *flow.Cluster) bool {
	return c.UsesMM2Credentials || PrincipalOn(f, c) == access.Anonymous
}

// areBothAnonymous reports whether the connectors use PLAINTEXT, and the cluster has admitted mm2doctor in the same way.
func areBothAnonymous(f *flow.Flow, c *flow.Cluster) bool {
	if !c.IsReadWithoutLogin() || c.ConnectionFailure != nil {
		return false
	}
	ownKey := "target.cluster.security.protocol"
	if c.Alias == f.Source {
		ownKey = "source.cluster.security.protocol"
	}
	for _, connector := range flow.SourceAndCheckpointConnectors {
		for _, key := range []string{"security.protocol", ownKey} {
			if !f.Setting(connector, key).Absent() && f.SettingEquals(connector, key, "PLAINTEXT") != tristate.Yes {
				return false
			}
		}
	}
	return true
}

// IsDenied reports whether the brokers or their ACLs deny an operation to the flow's connectors.
func IsDenied(f *flow.Flow, c *flow.Cluster, operation access.Operation) bool {
	return IsDeniedToMM2(f, c, operation) || isDeniedByACLs(f, c, operation)
}

func isDeniedByACLs(f *flow.Flow, c *flow.Cluster, operation access.Operation) bool {
	return aclsOf(f, c).denies(PrincipalOn(f, c), operation) && !isAllowedToMM2(f, c, operation)
}

func isAllowedToMM2(f *flow.Flow, c *flow.Cluster, operation access.Operation) bool {
	return brokersAnswer(f, c, operation) == tristate.Yes && SharesPrincipal(f, c) && !areCredentialsInDoubt(f)
}

// IsLockedOut reports whether a resource has ACLs, and they leave a principal out or, if that is "", everyone. Unlike IsDenied,
// it does not depend on allow.everyone.if.no.acl.found. A super user is never locked out, but the brokers may withhold who is one.
func IsLockedOut(f *flow.Flow, c *flow.Cluster, principal string, op access.Operation) bool {
	aclsFor := aclsOf(f, c).authorizerFor
	switch {
	case aclsFor == nil || len(aclsFor(op).ACLs()) == 0 || isAllowedToMM2(f, c, op):
		return false
	case principal == "":
		return aclsFor(op).DeniesEveryone(op)
	}
	return aclsFor(op).Authorize(principal, op) == access.Denied
}

// DeniedOperations returns those of the operations that are denied. CREATE on the cluster implies CREATE on a topic.
func DeniedOperations(f *flow.Flow, c *flow.Cluster, operations []access.Operation) (out []access.Operation) {
	for _, r := range operations {
		describe := r.ImpliedDescribe()
		switch {
		case IsDenied(f, c, r) && (r.Operation != "CREATE" || IsDenied(f, c, access.CreateAnyTopic)):
			out = append(out, r)
			if brokersAnswer(f, c, describe) == tristate.No && !slices.Contains(out, describe) {
				out = append(out, describe)
			}
		case r.Operation != "CREATE" && isDeniedByACLs(f, c, describe) && !slices.Contains(out, describe):
			out = append(out, describe)
		}
	}
	return out
}

// IsPrincipalInDoubt reports whether the ACLs appear to deny a write that MirrorMaker 2 has just made. If so, mm2doctor
// is checking the wrong principal (the broker may use mapping rules or a principal builder), and the ACLs prove
// nothing.
func IsPrincipalInDoubt(f *flow.Flow, c *flow.Cluster) bool {
	wasWrittenDespiteACLs := func(topic string, lastWrite int64, deadline standing.Deadline) bool {
		ageMs := f.Model.SnapshotEndMs - lastWrite
		if lastWrite == 0 || ageMs >= recentWriteMaxAgeMs || !aclsOf(f, c).denies(PrincipalOn(f, c), access.TopicOperation("WRITE", topic)) {
			return false
		}
		// Other ACLs show that the brokers know the name. The right may have been revoked since the last write.
		return isRecentWrite(ageMs, deadline) || !aclsOf(f, c).isNamed[PrincipalOn(f, c)]
	}
	if c == f.OffsetSyncsCluster() && wasWrittenDespiteACLs(f.SyncsTopic, f.LastSyncTime(), standing.DeadlinesOf(f).OffsetSync) {
		return true
	}
	return c == f.Dst && wasWrittenDespiteACLs(f.CheckpointsTopic, f.LastCheckpointTime(), standing.DeadlinesOf(f).Checkpoint)
}

// isRecentWrite reports whether a write of this age is recent enough for its right to be taken as still in force.
func isRecentWrite(ageMs int64, next standing.Deadline) bool {
	return ageMs <= minRevokedAgeMs || !next.IsExceededBy(ageMs)
}
