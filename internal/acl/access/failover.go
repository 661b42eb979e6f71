package access

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Failover says what the target would refuse to applications that nobody has prepared for a move.
type Failover struct {
	Refused Gaps
	// Undecided are the principals that may have another name on the target, or depend on their host or on a hidden setting.
	Undecided     []string
	UnnamedGroups []string // no ACL on the source names a principal for them
}

// AfterFailover compares the ACLs of two clusters, and counts as refused only what nothing on the target may allow. The
// settings often do not show MirrorMaker 2's principal, so anyone who may write to one of mm2Topics counts as a tool.
func (apps Applications) AfterFailover(source, target Authorizer, mm2Topics []string) Failover {
	toolsOnTarget := slices.Concat(apps.Tools, target.writersOf(mm2Topics))
	apps.Tools = slices.Concat(apps.Tools, source.writersOf(mm2Topics))
	compared := apps.Compare(source, target)
	onTarget, isOnlyOnTarget := target.ByResource(), target.applicationPrincipals(toolsOnTarget)
	for _, a := range source.rules {
		delete(isOnlyOnTarget, a.Principal)
	}
	// An application may have another name on the target, as when the clusters authenticate differently. The sign of
	// that is an ACL for the same resource, for a principal that the source does not know.
	mayBeAllowed := func(op Operation) bool {
		isForOtherName := func(a snapshot.Acl) bool {
			return isOnlyOnTarget[a.Principal] && a.Name != "*" && aclAllowsOperation(a, op)
		}
		return onTarget(op).MayAllowEveryone(op) || slices.ContainsFunc(onTarget(op).ACLs(), isForOtherName)
	}
	result := Failover{Undecided: compared.HostBound.Principals(), UnnamedGroups: compared.Unnamed.Consumers}
	for _, gap := range compared.Gaps.Needed() {
		if mayBeAllowed(gap.Operation) {
			result.Undecided = append(result.Undecided, gap.Principal)
		} else {
			result.Refused = append(result.Refused, gap)
		}
	}
	result.Undecided = sorted.Set(result.Undecided)
	return result
}

func (authorizer Authorizer) writersOf(topics []string) (principals []string) {
	for _, topic := range topics {
		write := TopicOperation("WRITE", topic)
		for _, a := range authorizer.rules {
			if matchesResource(a, write) && aclAllowsOperation(a, write) {
				principals = append(principals, a.Principal)
			}
		}
	}
	return principals
}
