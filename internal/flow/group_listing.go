package flow

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ListGroupsError says why groups may be missing from the list: a broker's request failed, or some groups have no
// coordinator. It is nil otherwise. Groups that ACLs hide are not covered, because the broker omits them silently.
func (c *Cluster) ListGroupsError() *snapshot.UnknownReason {
	unknown := c.GroupsComplete.Reason()
	if unknown == nil {
		return nil
	}
	lacksCoordinator := unknown.API == "ListGroups" && unknown.Code == snapshot.ReasonFailed
	if lacksCoordinator || strings.HasPrefix(unknown.API, snapshot.ListGroupsOfBrokerPrefix) {
		return unknown
	}
	return nil
}

func (f *Flow) SourceListGroupsError() *snapshot.UnknownReason { return f.Src.ListGroupsError() }

// SilentGroupOmission says why the list may lack groups although no broker has failed to list them. It is nil otherwise.
// Without Describe on the cluster, a principal sees only the groups that it may describe.
func (c *Cluster) SilentGroupOmission() *snapshot.UnknownReason {
	unknown := c.GroupsComplete.Reason()
	if unknown == nil || !c.Groups().Known() || c.ListGroupsError() != nil {
		return nil
	}
	isPermissionUnknown := unknown.API == "DescribeCluster" && !c.Acls.Absent()
	if unknown.Code == snapshot.ReasonDenied || isPermissionUnknown {
		return unknown
	}
	return nil
}

// NeedsGroupList reports whether the values of --group depend on the list of groups. A name is looked up directly.
func NeedsGroupList(patterns []string) bool {
	return len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool { return !IsLiteralPattern(pattern) })
}

// HasNoCommits reports whether a complete list of the source's groups shows no committed offset in any topic.
func (f *Flow) HasNoCommits() bool {
	mayHaveCommitted := func(g snapshot.Group) bool {
		return g.UsesConsumerProtocol() && (g.Offsets.Unknown() || len(g.Offsets.OrZero()) > 0)
	}
	isComplete := f.Src.Groups().Known() && f.Src.GroupsComplete.OrZero() && !f.Model.IsFromPaste()
	return isComplete && !slices.ContainsFunc(f.Src.Groups().OrZero(), mayHaveCommitted)
}
