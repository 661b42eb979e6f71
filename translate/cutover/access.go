package cutover

import (
	"cmp"
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// accessFacts is what the clusters show of the permissions that a move and its applications need.
type accessFacts struct {
	// source is nil if it is lost, and the state file lacks its ACLs.
	source, target *flow.Cluster
	// deniedGroups and deniedTopics are those on which mm2doctor lacks READ on the target, which a commit needs. ownAccessError is
	// set if the target could not be asked.
	deniedGroups, deniedTopics []string
	ownAccessError             error
	// tools are the principals of mm2doctor and MirrorMaker 2, with "" for an unknown one.
	tools []string
	// hasNoTransactions has the source topics in which the brokers know of no transactional producer.
	hasNoTransactions map[string]bool
}

// checkAccess returns the obstacles for the ACLs that mm2doctor and the applications lack on the target. Anything that cannot
// be checked becomes a note.
func (r *route) checkAccess(ctx context.Context, found *checkResult, view *sourceView) []Obstacle {
	var judged accessVerdict
	bug := r.explain(ctx, "the ACLs", func(ctx context.Context) {
		judged = r.judgeAccess(r.readAccess(ctx, found.Set, found.plan), found.Groups, found.plan, view)
	})
	if bug != nil {
		judged.noteUnchecked(r.toInfo.Alias, ": %s", bug.Why)
	}
	found.MissingACLs, found.HasUncheckedACLs = judged.missing, judged.hasUnchecked
	found.note(judged.notes...)
	return judged.obstacles
}

// readAccess returns nil if the target has no authorizer.
func (r *route) readAccess(ctx context.Context, moving history.Set, p *plan.Plan) *accessFacts {
	source, target := r.readACLs(ctx)
	// Skip the checks only if the brokers answered SECURITY_DISABLED. A missing authorizer.class.name is not enough,
	// because a broker that is not Apache Kafka may enforce ACLs without that setting.
	if target.Acls.Absent() {
		return nil
	}
	facts := &accessFacts{source: source, target: target}
	r.addOwnAccess(ctx, facts, moving.Groups, p)
	if source == nil {
		return facts
	}

	facts.tools = []string{source.Principal}
	for _, f := range r.Session.AllFlows() {
		facts.tools = append(facts.tools, f.Principal.Source, f.Principal.Target)
	}
	if !r.isSourceLost() {
		facts.hasNoTransactions = inventory.NewReader(r.from.client).TopicsWithoutTransactions(ctx, r.movingTopics(moving.Topics))
	}
	return facts
}

// accessVerdict is what follows from the ACLs of both clusters.
type accessVerdict struct {
	obstacles    []Obstacle
	notes        []string
	missing      access.Gaps // all that the applications have on the source and lack on the target, needed or not
	hasUnchecked bool        // a note says which
}

// judgeAccess says whether mm2doctor may commit the groups' offsets, and whether their applications could run on the target.
// facts is nil if the target has no authorizer.
func (r *route) judgeAccess(facts *accessFacts, groups []string, p *plan.Plan, view *sourceView) (v accessVerdict) {
	if facts == nil {
		return v
	}
	if err := facts.ownAccessError; err != nil {
		v.notes = append(v.notes, fmt.Sprintf("mm2doctor could not check whether it is allowed to commit offsets on %q: %v",
			facts.target.Alias, err))
	}
	v.obstacles = commitDeniedObstacle(facts.target, facts.deniedGroups, facts.deniedTopics, r.Planning.Reverse)
	if facts.source == nil {
		v.noteUnchecked(r.toInfo.Alias, ": no state file has the ACLs of %q", r.fromInfo.Alias)
		return v
	}
	v.compareACLs(r.applications(facts, groups, p, view), facts.source, facts.target)
	return v
}

// readACLs returns both clusters with their ACLs. If the source is lost, its ACLs come from the state file; source is
// nil if they were not saved there.
func (r *route) readACLs(ctx context.Context) (source, target *flow.Cluster) {
	aliases := []string{r.toInfo.Alias}
	if !r.isSourceLost() {
		aliases = append(aliases, r.fromInfo.Alias)
	}
	acls := r.Session.ReadACLs(ctx, aliases...)
	if known := r.savedInventory(); r.isSourceLost() && known != nil && known.Access != nil {
		acls.Clusters = append(acls.Clusters, *known.Access)
	}
	clusters := flow.NewModel(acls).Clusters
	return clusters[r.fromInfo.Alias], clusters[r.toInfo.Alias]
}

// addOwnAccess asks the target whether mm2doctor has READ on the groups and their topics, which a commit needs.
func (r *route) addOwnAccess(ctx context.Context, facts *accessFacts, groups []string, p *plan.Plan) {
	var consumed []string
	for _, row := range p.Rows() {
		consumed = append(consumed, row.TargetTopic)
	}
	consumed = filter(sorted.Set(consumed), func(name string) bool { return name != "" })

	var groupErr, topicErr error
	facts.deniedGroups, groupErr = r.to.client.GroupsWithoutRead(ctx, groups)
	facts.deniedTopics, topicErr = r.to.client.TopicsWithoutRead(ctx, consumed)
	facts.ownAccessError = cmp.Or(groupErr, topicErr)
}

// aclLookup finds the ACLs of one resource.
type aclLookup = func(access.Operation) access.Authorizer

// maxACLCommands limits the ACL commands, one for each group or topic, that a fix lists. Above it, the fix refers to
// `mm2doctor acls` instead.
const maxACLCommands = 10

// commitDeniedObstacle returns an obstacle for the groups and topics on which mm2doctor lacks READ, if there are any.
func commitDeniedObstacle(target *flow.Cluster, groups, topics []string, isReverse bool) []Obstacle {
	missing := lists.Map(groups, func(id string) access.Operation { return access.GroupOperation("READ", id) })
	for _, name := range topics {
		missing = append(missing, access.TopicOperation("READ", name))
	}

	if len(missing) == 0 {
		return nil
	}
	principal := cmp.Or(target.Principal, "User:USER")
	acls, reason := target.Authorizer()
	o := aclObstacle(target, acls.ByResource(), principal, missing)
	o.ID, o.Title = CommitDenied, "mm2doctor is not allowed to commit offsets on the target"
	o.Cause = fmt.Sprintf("the brokers of %q report that %s lacks READ on the listed groups or topics",
		target.Alias, cmp.Or(target.Principal, "mm2doctor's user"))
	o.Impact = "Setting the offsets would fail after the applications have been stopped."

	isLong := len(missing) > maxACLCommands
	if isLong {
		purpose := "apply"
		if isReverse {
			purpose = "failback"
		}
		o.Fix = textFix("Add the ACLs that mm2doctor acls CONFIG --for %s --principal %s prints.",
			purpose, finding.ShellQuote(principal))
	}

	if target.Principal == "" {
		o.Fix.Text += " Replace USER by the name under which the brokers know mm2doctor."
	}
	if isLong || reason != nil || target.Principal == "" {
		o.Fix.Text += " Also remove any ACL that denies mm2doctor READ on these groups or topics."
	}
	return []Obstacle{o}
}

// aclObstacle returns an obstacle for the operations that a principal may not perform on the target. Its fix first
// removes the DENY ACLs, because no ALLOW overrides them, and then adds the ALLOW ACLs that are still missing.
func aclObstacle(target *flow.Cluster, aclsOf aclLookup, principal string, missing []access.Operation) Obstacle {
	o := Obstacle{IsAcceptable: true}
	for _, op := range missing {
		if op.Resource == "GROUP" {
			o.Groups = append(o.Groups, op.Name)
		} else {
			o.Topics = append(o.Topics, op.Name)
		}
	}

	add, remove := repair.PlanACLChanges(target, aclsOf, principal, missing, false)
	fix := repair.GrantACLsFixes(target, principal, "Change these ACLs, as a principal that is allowed to alter "+
		"ACLs.", add)[0]
	fix.Steps = append(remove, fix.Steps...)
	o.Fix = repair.RenderFixes(nil, nil, []repair.Fix{fix})[0]
	o.Groups, o.Topics = sorted.Set(o.Groups), sorted.Set(o.Topics)
	return o
}
