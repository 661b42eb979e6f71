package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// accessObstacles names the ACLs that mm2doctor and the wave's applications lack on the target. What cannot be checked becomes a note.
func (r *route) accessObstacles(ctx context.Context, x *Readiness) (obstacles []Obstacle) {
	topics := topicMoves(x.plan)
	sourceNames, targetNames := (&Move{Topics: topics}).topicNames()
	aliases := []string{r.toInfo.Alias}
	if r.from != nil {
		aliases = append(aliases, r.fromInfo.Alias)
	}
	model := flow.NewModel(r.Session.ReadACLs(ctx, aliases, slices.Concat(sourceNames, targetNames), x.Groups))
	target := model.Clusters[r.toInfo.Alias]
	if _, reason := model.Authorizer(target); reason != nil && reason.Code == "none" {
		return nil
	}

	var consumed []string
	for _, row := range x.plan.Rows() {
		consumed = append(consumed, row.TargetTopic)
	}
	consumed = slices.DeleteFunc(sortedSet(consumed), func(name string) bool { return !slices.Contains(targetNames, name) })
	deniedGroups, groupErr := r.to.client.GroupsWithoutRead(ctx, x.Groups)
	deniedTopics, topicErr := r.to.client.TopicsWithoutRead(ctx, consumed)
	if err := cmp.Or(groupErr, topicErr); err != nil {
		x.Notes = append(x.Notes, fmt.Sprintf("It was not checked whether mm2doctor may commit offsets on %q: %v", target.Alias, err))
	}
	obstacles = commitDeniedObstacle(target, deniedGroups, deniedTopics)
	if r.from == nil {
		return obstacles
	}

	ignored := []string{model.Clusters[r.fromInfo.Alias].Principal} // mm2doctor and MirrorMaker 2 do not move
	for _, f := range slices.Concat(r.Session.Request.Flows, r.Session.Request.UnselectedFlows) {
		ignored = append(ignored, f.Principal.Source, f.Principal.Target)
	}
	missing, note := applicationACLObstacles(model, model.Clusters[r.fromInfo.Alias], target, x.Groups, topics, ignored)
	if note != "" {
		x.Notes = append(x.Notes, note)
	}
	return append(obstacles, missing...)
}

func readGroup(id string) flow.ACLOperation {
	return flow.ACLOperation{Operation: "READ", Resource: "GROUP", Name: id}
}

func onTopic(operation, name string) flow.ACLOperation {
	return flow.ACLOperation{Operation: operation, Resource: "TOPIC", Name: name}
}

// maxACLCommands is the number of commands, one for each group or topic, above which ACLs for a prefix serve better.
const maxACLCommands = 10

func commitDeniedObstacle(target *flow.Cluster, groups, topics []string) []Obstacle {
	var missing []flow.ACLOperation
	for _, id := range groups {
		missing = append(missing, readGroup(id))
	}
	for _, name := range topics {
		missing = append(missing, onTopic("READ", name))
	}
	if len(missing) == 0 {
		return nil
	}
	o := aclObstacle(target, cmp.Or(target.Principal, "User:USER"), missing)
	o.ID, o.Title = CommitDenied, "mm2doctor may not commit offsets on the target"
	o.Cause = fmt.Sprintf("the brokers of %q report that %s lacks READ on them", target.Alias, cmp.Or(target.Principal, "mm2doctor's user"))
	o.Impact = "The write would fail after the applications have been stopped."
	if len(missing) > maxACLCommands {
		o.Fix = advice("Add the ACLs that mm2doctor acls --for failback prints for your configuration.")
	}
	return []Obstacle{o}
}

func aclObstacle(target *flow.Cluster, principal string, missing []flow.ACLOperation) Obstacle {
	fixes := repair.GrantACLsFixes(target, principal, "Add these ACLs, and remove any that deny the same:", missing)
	o := Obstacle{IsAcceptable: true, Fix: repair.RenderFixes(nil, fixes)[0]}
	for _, m := range missing {
		if m.Resource == "GROUP" {
			o.Groups = append(o.Groups, m.Name)
		} else {
			o.Topics = append(o.Topics, m.Name)
		}
	}
	o.Groups, o.Topics = sortedSet(o.Groups), sortedSet(o.Topics)
	return o
}

// applicationACLObstacles returns an obstacle for each principal that may consume or produce on the source what it may not on the target.
// Brokers do not reveal an application's principal, so those count that an ACL of the source names for a group or topic of the wave.
func applicationACLObstacles(model *flow.Model, source, target *flow.Cluster, groups []string, topics []TopicMove, ignored []string) (
	obstacles []Obstacle, note string) {
	onSource, sourceReason := model.Authorizer(source)
	onTarget, targetReason := model.Authorizer(target)
	const notChecked = "The applications' ACLs on %q were not checked%s"
	if targetReason != nil {
		return nil, fmt.Sprintf(notChecked, target.Alias, ": "+targetReason.String())
	}
	if sourceReason != nil {
		return nil, fmt.Sprintf(notChecked, target.Alias, fmt.Sprintf(", because %q does not show their principals: %s", source.Alias, sourceReason))
	}
	hasPrincipal := map[string]bool{}
	for _, principal := range namedPrincipals(source.Acls().ValueOr(nil), ignored) {
		var missing []flow.ACLOperation
		carryOver := func(before, after flow.ACLOperation) (wasAllowed bool) {
			wasAllowed = onSource.Grants(principal, before)
			if wasAllowed && onTarget.Authorize(principal, after) == flow.ACLDenied {
				missing = append(missing, after)
			}
			return wasAllowed
		}
		isConsumer := false
		for _, id := range groups {
			if carryOver(readGroup(id), readGroup(id)) {
				isConsumer, hasPrincipal[id] = true, true
			}
		}
		for _, t := range topics {
			if isConsumer {
				carryOver(onTopic("READ", t.Topic), onTopic("READ", t.TargetTopic))
			}
			// A producer keeps its topic name. MirrorMaker 2's ACL sync leaves out ALLOW WRITE, and turns ALLOW ALL into READ (KIP-382).
			carryOver(onTopic("WRITE", t.Topic), onTopic("WRITE", t.Topic))
		}
		if len(missing) > 0 {
			o := aclObstacle(target, principal, missing)
			o.ID, o.Title = ApplicationACLs, "An application lacks ACLs on the target"
			o.Cause = fmt.Sprintf("%s may use them on %q, but not on %q", principal, source.Alias, target.Alias)
			o.Impact = fmt.Sprintf("An application that logs in to %q under this name would be refused.", target.Alias)
			obstacles = append(obstacles, o)
		}
	}
	if unnamed := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return hasPrincipal[id] }); len(unnamed) > 0 {
		note = fmt.Sprintf(notChecked, target.Alias, fmt.Sprintf(" for %s: no ACL on %q names a principal for them", flow.JoinTruncated(unnamed, 5), source.Alias))
	}
	return obstacles, note
}

// namedPrincipals returns the principals with an ACL for a certain group or topic. One that has only wildcard ACLs is taken for an
// administrator or a tool.
func namedPrincipals(acls []snapshot.Acl, ignored []string) (principals []string) {
	for _, a := range acls {
		isNamed := (a.Resource == "GROUP" || a.Resource == "TOPIC") && a.Name != "*" && a.Principal != "User:*"
		if isNamed && a.Permission == "ALLOW" && !slices.Contains(ignored, a.Principal) {
			principals = append(principals, a.Principal)
		}
	}
	return sortedSet(principals)
}
