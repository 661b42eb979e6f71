package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// recentWriteMaxAgeMs is how recent a successful write by MirrorMaker 2 must be to overrule ACLs that appear to deny
// it.
const recentWriteMaxAgeMs = 600_000

// minRevokedAgeMs is how long ago the last write must be before a right can count as revoked since then.
const minRevokedAgeMs = 60_000

// PrincipalOn returns the principal of the flow's connectors, or "".
func PrincipalOn(f *flow.Flow, c *flow.Cluster) string {
	if c == f.Src || c.Alias == f.Source {
		return f.Principal.Source
	}
	return f.Principal.Target
}

// IsDenied reports whether the brokers or their ACLs deny an operation to the flow's connectors.
func IsDenied(f *flow.Flow, c *flow.Cluster, operation access.Operation) bool {
	return IsDeniedToMM2(f, c, operation) || isDeniedByACLs(f, c, operation)
}

func isDeniedByACLs(f *flow.Flow, c *flow.Cluster, operation access.Operation) bool {
	return aclsOf(f, c).denies(PrincipalOn(f, c), operation)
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
	wasWrittenDespiteACLs := func(topic string, lastWrite, intervalMs int64) bool {
		ageMs := f.Model.SnapshotEndMs - lastWrite
		if lastWrite == 0 || ageMs >= recentWriteMaxAgeMs || !IsDenied(f, c, access.TopicOperation("WRITE", topic)) {
			return false
		}
		// Other ACLs show that the brokers know the name. The right may have been revoked since the last write.
		return ageMs <= max(intervalMs, minRevokedAgeMs) || !aclsOf(f, c).isNamed[PrincipalOn(f, c)]
	}
	if c == f.OffsetSyncsCluster() && wasWrittenDespiteACLs(f.SyncsTopic, f.LastSyncTime(), f.OffsetFlushDeadlineMs()) {
		return true
	}
	return c == f.Dst && wasWrittenDespiteACLs(f.CheckpointsTopic, f.LastCheckpointTime(), f.CheckpointDeadlineMs())
}
