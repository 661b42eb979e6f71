package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// applications returns the input for the comparison of ACLs: the groups being moved, the topics that they use, and the
// names of those topics on the target. It lists the principals of mm2doctor and MirrorMaker 2 as tools, so that they
// are not taken for applications.
func applications(
	s *situation.Situation, facts *situation.Access, groups []string, p *plan.Plan, view *situation.SourceView,
) access.Applications {
	apps := access.Applications{
		Groups:                groups,
		TopicsOf:              map[string][]string{},
		TargetNames:           map[string]string{},
		Tools:                 facts.Tools,
		HasNoTransactions:     facts.HasNoTransactions,
		AreMoving:             true,
		CommitsInTransactions: map[string]bool{},
		Rename:                func(topic string) string { return s.NameOnTarget(topic) },
	}

	for _, t := range ofplan.TopicMoves(p) {
		apps.TargetNames[t.Topic] = t.TargetTopic
		if producer.RoleOf(s, t.Topic) != history.ProducersMove {
			apps.StayingTopics = append(apps.StayingTopics, t.Topic)
		}
	}

	for _, id := range groups {
		apps.TopicsOf[id] = view.TopicsOf[id]
		apps.CommitsInTransactions[id] = len(view.Outputs[id]) > 0
		for _, topic := range view.UsedBy(id) {
			if apps.TargetNames[topic] == "" { // it is not replicated, but the application uses it all the same
				apps.TargetNames[topic] = s.NameOnTarget(topic)
			}
		}
	}

	return apps
}

// compareACLs adds an obstacle if the applications need a permission that they have on the source and lack on the target, and
// notes on what could not be compared.
func (v *AccessVerdict) compareACLs(apps access.Applications, source, target *flow.Cluster) {
	onSource, sourceReason := source.Authorizer()
	onTarget, targetReason := target.Authorizer()
	switch {
	case targetReason.HasCode(snapshot.ReasonNoAuthorizer):
		if len(source.Acls.ValueOr(nil))+len(target.Acls.ValueOr(nil)) > 0 {
			v.NoteUnchecked(target.Alias, ": its brokers do not name their authorizer")
		}
	case targetReason != nil:
		v.NoteUnchecked(target.Alias, ": %s", targetReason)
	case sourceReason != nil:
		v.NoteUnchecked(target.Alias, ", because %q does not show their principals: %s", source.Alias, sourceReason)
	}
	if sourceReason != nil || targetReason != nil {
		return
	}

	compared := apps.Compare(onSource, onTarget)
	v.Missing = compared.Gaps
	v.noteUncompared(compared, source.Alias, target.Alias)
	switch {
	case len(compared.Gaps.Needed()) > 0:
		mayNameTool := slices.Contains(apps.Tools, "")
		v.Obstacles = append(v.Obstacles, applicationACLs(compared.Gaps, source, target, mayNameTool))
	case len(compared.Gaps) > 0:
		v.Notes = append(v.Notes, fmt.Sprintf("The applications have permissions on %q that they lack on %q. mm2doctor cannot see "+
			"whether they need these: %s.", source.Alias, target.Alias, repair.DescribeGaps(compared.Gaps)))
	}
}

// noteUncompared adds notes on the clients that the comparison of ACLs could not cover: those that no ACL on the source
// names, and those whose permissions depend on their host.
func (v *AccessVerdict) noteUncompared(c access.Comparison, source, target string) {
	if groups := c.Unnamed.Consumers; len(groups) > 0 {
		v.NoteUnchecked(target, " for %s: no ACL on %q names a principal for them", flow.JoinTruncated(groups, 5), source)
	}
	if topics := c.Unnamed.Producers; len(topics) > 0 {
		v.NoteUnchecked(target, " for the producers of %s: no ACL on %q names a principal for them",
			flow.JoinTruncated(topics, 5), source)
	}
	if groups := c.Unnamed.TransactionalIDs; len(groups) > 0 {
		v.NoteUnchecked(target, " for the transactions of %s: their principals have no ACL on %q that "+
			"names a transactional id",
			flow.JoinTruncated(groups, 5), source)
	}
	if len(c.HostBound) > 0 {
		v.NoteUnchecked(target, " in full. Make sure that the clients' addresses fit: %s", repair.DescribeGaps(c.HostBound))
	}
}

// applicationACLs describes the permissions that the applications need and lack. mayNameTool is set if a
// principal of MirrorMaker 2 or mm2doctor is unknown, and so may have been taken for an application.
func applicationACLs(gaps access.Gaps, source, target *flow.Cluster, mayNameTool bool) cutover.Obstacle {
	needed := gaps.Needed()
	fix := repair.ApplicationACLsFix(target, gaps, fmt.Sprintf("Grant the missing permissions, "+
		"as a principal that may alter ACLs. The commands grant all that has no remark in parentheses, "+
		"and no more than on %q.", source.Alias))
	o := cutover.Obstacle{
		ID:    cutover.ApplicationACLs,
		Title: "Applications lack ACLs on the target",
		Cause: fmt.Sprintf("the ACLs on %q do not allow what %s would need, judging by the ACLs on %q",
			target.Alias, flow.JoinTruncated(needed.Principals(), 3), source.Alias),
		Impact:       fmt.Sprintf("An application that logs in to %q as such a principal would be refused", target.Alias),
		Fix:          repair.RenderFixes(nil, nil, []repair.Fix{fix})[0],
		IsAcceptable: true,
		IsUnknown:    true,
	}

	if target.HidesSetting(access.KeySuperUsers) {
		o.Impact += ", unless the principal is in super.users, which the brokers do not show"
	}
	o.Impact += "."
	if mayNameTool {
		o.Impact += " If only MirrorMaker 2 or mm2doctor is listed, accept this obstacle."
	}

	// The obstacle stays unknown only if allow.everyone.if.no.acl.found might allow every needed operation.
	authorizer, _ := target.Authorizer()
	aclsOf := authorizer.ByResource()
	for _, g := range needed {
		o.IsUnknown = o.IsUnknown && aclsOf(g.Operation).MayAllowEveryone(g.Operation)
		switch g.Resource {
		case "GROUP":
			o.Groups = append(o.Groups, g.Name)
		case "TOPIC":
			o.Topics = append(o.Topics, g.Name)
		}
	}

	o.Groups, o.Topics = sorted.Set(o.Groups), sorted.Set(o.Topics)
	if o.IsUnknown {
		o.Title = "Applications may lack ACLs on the target"
		o.Impact = fmt.Sprintf("This matters only if %s is false. %s", access.KeyAllowIfNoACL, o.Impact)
	}
	return o
}
