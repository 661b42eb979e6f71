package cutover

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// applications describes the groups and topics that the applications being moved use.
type applications struct {
	groups   []string
	topicsOf map[string][]string // by group, with their names on the source
	topics   []TopicMove
	tools    []string // the principals of mm2doctor and MirrorMaker 2, which do not move; "" for each that is unknown
}

// aclObstacles returns an obstacle for each principal that is allowed to consume or produce on the source, but lacks
// the corresponding ACLs on the target.
func (apps applications) aclObstacles(source, target *flow.Cluster) (obstacles []Obstacle, notes []string) {
	notChecked := func(format string, args ...any) {
		notes = append(notes, fmt.Sprintf("The applications' ACLs on %q were not checked", target.Alias)+fmt.Sprintf(format, args...))
	}
	onSource, sourceReason := source.Authorizer()
	onTarget, targetReason := target.Authorizer()
	switch {
	case targetReason != nil && targetReason.Code == "none":
		if len(source.Acls.ValueOr(nil))+len(target.Acls.ValueOr(nil)) > 0 {
			notChecked(": its brokers do not name their authorizer")
		}
	case targetReason != nil:
		notChecked(": %s", targetReason)
	case sourceReason != nil:
		notChecked(", because %q does not show their principals: %s", source.Alias, sourceReason)
	}
	if sourceReason != nil || targetReason != nil {
		return nil, notes
	}

	moving := access.Applications{
		Groups:      apps.groups,
		TopicsOf:    apps.topicsOf,
		TargetNames: map[string]string{},
		Tools:       apps.tools,
		AreMoving:   true,
	}
	for _, t := range apps.topics {
		moving.TargetNames[t.Topic] = t.TargetTopic
	}
	compared, aclsOf := moving.Compare(onSource, onTarget), onTarget.ByResource()
	for _, principal := range slices.Sorted(maps.Keys(compared.Missing)) {
		obstacles = append(obstacles, apps.obstacle(source, target, aclsOf, principal, compared.Missing[principal]))
	}
	if len(compared.UnnamedGroups) > 0 {
		notChecked(" for %s: no ACL on %q names a principal for them",
			flow.JoinTruncated(compared.UnnamedGroups, 5), source.Alias)
	}
	if len(compared.UnnamedTopics) > 0 {
		notChecked(" for the producers of %s: no ACL on %q names a principal for them",
			flow.JoinTruncated(compared.UnnamedTopics, 5), source.Alias)
	}
	if len(compared.HostBound) > 0 {
		notChecked(" in full for %s: some ACLs apply only to certain hosts", flow.JoinTruncated(compared.HostBound, 5))
	}
	return obstacles, notes
}

func (apps applications) obstacle(
	source, target *flow.Cluster, aclsOf aclLookup, principal string, missing []access.Operation,
) Obstacle {
	o := aclObstacle(target, aclsOf, principal, missing)
	o.ID, o.Title = ApplicationACLs, "An application lacks ACLs on the target"
	o.Cause = fmt.Sprintf("%s needs the listed groups or topics, judging by its ACLs on %q. The ACLs on %q do not "+
		"allow that access", principal, source.Alias, target.Alias)
	o.Impact = fmt.Sprintf("An application that logs in to %q as this principal would be refused", target.Alias)
	if target.HidesSetting(access.KeySuperUsers) {
		o.Impact += ", unless the principal is in super.users, which the brokers do not show"
	}
	o.Impact += "."
	if slices.Contains(apps.tools, "") {
		o.Impact += " If the principal belongs to MirrorMaker 2 or mm2doctor, accept this obstacle."
	}
	var bare []string // resources without any ACL
	isCertain := false
	for _, op := range missing {
		if aclsOf(op).MayAllowEveryone(op) {
			bare = append(bare, strings.ToLower(op.Resource)+" "+op.Name)
		} else {
			isCertain = true
		}
	}
	if len(bare) > 0 {
		o.Fix.Text = fmt.Sprintf("Look up %s on %q: it is set, but brokers do not show its value. If the value is "+
			"true, add no ACL for %s. Everyone may then use a resource that has no ACLs, and the first ACL locks "+
			"all other principals out. %s",
			access.KeyAllowIfNoACL, target.Alias, strings.Join(sortedSet(bare), ", "), o.Fix.Text)
	}
	if !isCertain {
		o.IsUnknown, o.Title = true, "An application may lack ACLs on the target"
		o.Impact = fmt.Sprintf("This matters only if %s is false. %s", access.KeyAllowIfNoACL, o.Impact)
	}
	return o
}
