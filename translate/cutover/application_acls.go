package cutover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
)

// applications returns the input for the comparison of ACLs: the groups being moved, the topics that they use, and the
// names of those topics on the target. It lists the principals of mm2doctor and MirrorMaker 2 as tools, so that they
// are not taken for applications.
func (r *route) applications(
	ctx context.Context, ready *Readiness, view *sourceView, source *flow.Cluster,
) access.Applications {
	apps := access.Applications{
		Groups:                ready.Groups,
		TopicsOf:              map[string][]string{},
		TargetNames:           map[string]string{},
		Tools:                 []string{source.Principal},
		AreMoving:             true,
		CommitsInTransactions: map[string]bool{},
		Rename:                r.nameOnTarget,
	}

	for _, f := range r.Session.AllFlows() {
		apps.Tools = append(apps.Tools, f.Principal.Source, f.Principal.Target)
	}
	for _, t := range topicMoves(ready.plan) {
		apps.TargetNames[t.Topic] = t.TargetTopic
		if r.roleOf(t.Topic) != history.ProducersMove {
			apps.StayingTopics = append(apps.StayingTopics, t.Topic)
		}
	}

	for _, id := range ready.Groups {
		apps.TopicsOf[id] = view.topicsOf[id]
		apps.CommitsInTransactions[id] = len(view.outputs[id]) > 0
		for _, topic := range view.usedBy(id) {
			if apps.TargetNames[topic] == "" { // it is not replicated, but the application uses it all the same
				apps.TargetNames[topic] = r.nameOnTarget(topic)
			}
		}
	}

	if !r.isSourceLost() {
		reader := inventory.NewReader(r.from.client)
		apps.HasNoTransactions = reader.TopicsWithoutTransactions(ctx, r.movingTopics(ready.Topics))
	}
	return apps
}

// nameOnTarget returns the name that a source topic has on the target. In a move from a to b with
// DefaultReplicationPolicy, "orders" becomes "a.orders", and "b.orders", which was replicated from b, becomes "orders".
func (r *route) nameOnTarget(topic string) string {
	flows := r.enabledFlows()
	if len(flows) == 0 {
		return topic
	}
	policy := flows[0].ReplicationPolicy(mm2.Version{})
	if !policy.PrefixesNames() {
		return topic
	}
	// Policy.OriginOn would not recognize an alias that contains the separator.
	targetPrefix, _ := policy.FormatRemoteTopic(r.toInfo.Alias, "")
	if origin, isReplica := strings.CutPrefix(topic, targetPrefix); isReplica {
		return origin
	}
	return policy.TargetTopicName(r.fromInfo.Alias, topic)
}

// compareACLs returns an obstacle (a reason not to move yet) if the applications need a permission that they have on
// the source and lack on the target. It stores all missing permissions, needed or not, in r.MissingACLs, and adds notes
// on what could not be compared.
func (r *Readiness) compareACLs(apps access.Applications, source, target *flow.Cluster) []Obstacle {
	onSource, sourceReason := source.Authorizer()
	onTarget, targetReason := target.Authorizer()
	switch {
	case targetReason != nil && targetReason.Code == snapshot.ReasonNoAuthorizer:
		if len(source.Acls.ValueOr(nil))+len(target.Acls.ValueOr(nil)) > 0 {
			r.noteUncheckedACLs(": its brokers do not name their authorizer")
		}
	case targetReason != nil:
		r.noteUncheckedACLs(": %s", targetReason)
	case sourceReason != nil:
		r.noteUncheckedACLs(", because %q does not show their principals: %s", source.Alias, sourceReason)
	}
	if sourceReason != nil || targetReason != nil {
		return nil
	}

	compared := apps.Compare(onSource, onTarget)
	r.MissingACLs = compared.Gaps
	r.noteUncompared(compared, source.Alias)
	if len(compared.Gaps.Needed()) > 0 {
		mayNameTool := slices.Contains(apps.Tools, "")
		return []Obstacle{applicationACLsObstacle(compared.Gaps, source, target, mayNameTool)}
	}
	if len(compared.Gaps) > 0 {
		r.notef("The applications have permissions on %q that they lack on %q. mm2doctor cannot see "+
			"whether they need these: %s.", source.Alias, target.Alias, repair.DescribeGaps(compared.Gaps))
	}
	return nil
}

// noteUncheckedACLs sets r.HasUncheckedACLs and adds a note. format continues the note's sentence, and so must begin
// with a space or a punctuation mark.
func (r *Readiness) noteUncheckedACLs(format string, args ...any) {
	r.HasUncheckedACLs = true
	r.note(fmt.Sprintf("The applications' ACLs on %q were not checked", r.To.Alias) + fmt.Sprintf(format, args...))
}

// noteUncompared adds notes on the clients that the comparison of ACLs could not cover: those that no ACL on the source
// names, and those whose permissions depend on their host.
func (r *Readiness) noteUncompared(c access.Comparison, source string) {
	if groups := c.Unnamed.Consumers; len(groups) > 0 {
		r.noteUncheckedACLs(" for %s: no ACL on %q names a principal for them", flow.JoinTruncated(groups, 5), source)
	}
	if topics := c.Unnamed.Producers; len(topics) > 0 {
		r.noteUncheckedACLs(" for the producers of %s: no ACL on %q names a principal for them",
			flow.JoinTruncated(topics, 5), source)
	}
	if groups := c.Unnamed.TransactionalIDs; len(groups) > 0 {
		r.noteUncheckedACLs(" for the transactions of %s: their principals have no ACL on %q that "+
			"names a transactional id",
			flow.JoinTruncated(groups, 5), source)
	}
	if len(c.HostBound) > 0 {
		r.noteUncheckedACLs(" in full. Make sure that the clients' addresses fit: %s", repair.DescribeGaps(c.HostBound))
	}
}

// applicationACLsObstacle describes the permissions that the applications need and lack. mayNameTool is set if a
// principal of MirrorMaker 2 or mm2doctor is unknown, and so may have been taken for an application.
func applicationACLsObstacle(gaps access.Gaps, source, target *flow.Cluster, mayNameTool bool) Obstacle {
	needed := gaps.Needed()
	fix := repair.ApplicationACLsFix(target, gaps, fmt.Sprintf("Grant the missing permissions, "+
		"as a principal that may alter ACLs. The commands grant all that has no remark in parentheses, "+
		"and no more than on %q.", source.Alias))
	o := Obstacle{
		ID:    ApplicationACLs,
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
