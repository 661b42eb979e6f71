package flow

import (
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
