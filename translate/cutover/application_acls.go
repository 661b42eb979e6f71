package cutover

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const everyone = "User:*"

// applications describes the groups and topics that the applications being moved use. Brokers do not reveal the
// principal of a client, so the applications' principals are inferred from the source's ACLs for these groups and
// topics.
type applications struct {
	groups   []string
	topicsOf map[string][]string // by group, with their names on the source
	topics   []TopicMove
	tools    []string // the principals of mm2doctor and MirrorMaker 2, which do not move; "" for each that is unknown
}

// aclObstacles returns an obstacle for each principal that is allowed to consume or produce on the source, but lacks
// the corresponding ACLs on the target.
func (apps applications) aclObstacles(model *flow.Model, source, target *flow.Cluster) (obstacles []Obstacle, notes []string) {
	notChecked := func(format string, args ...any) {
		notes = append(notes, fmt.Sprintf("The applications' ACLs on %q were not checked", target.Alias)+fmt.Sprintf(format, args...))
	}
	onSource, sourceReason := newACLIndex(model, source)
	onTarget, targetReason := newACLIndex(model, target)
	switch {
	case targetReason != nil && targetReason.Code == "none":
		if len(source.Acls().ValueOr(nil))+len(target.Acls().ValueOr(nil)) > 0 {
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

	needs, unnamedGroups, unnamedTopics := apps.needs(onSource)
	var hostBound []string
	for _, principal := range slices.Sorted(maps.Keys(needs)) {
		var missing []flow.ACLOperation
		for _, op := range needs[principal] {
			switch acls := onTarget.of(op); {
			case acls.Authorize(principal, op) == flow.ACLDenied:
				missing = append(missing, op)
			case !acls.DependsOnHost(principal, op):
			case mayUse(acls, principal, op):
				hostBound = append(hostBound, principal)
			default: // only a DENY names a host
				missing = append(missing, op)
			}
		}
		if len(missing) > 0 {
			obstacles = append(obstacles, apps.obstacle(source, target, onTarget, principal, missing))
		}
	}
	if len(unnamedGroups) > 0 {
		notChecked(" for %s: no ACL on %q names a principal for them", flow.JoinTruncated(unnamedGroups, 5), source.Alias)
	}
	if len(unnamedTopics) > 0 {
		notChecked(" for the producers of %s: no ACL on %q names one", flow.JoinTruncated(unnamedTopics, 5), source.Alias)
	}
	if len(hostBound) > 0 {
		notChecked(" in full for %s: some apply only to certain hosts", flow.JoinTruncated(sortedSet(hostBound), 5))
	}
	return obstacles, notes
}

// needs returns the operations that each application's principal must be allowed on the target. It also returns the
// groups and topics for which the source's ACLs name no consumer or producer.
func (apps applications) needs(source aclIndex) (needs map[string][]flow.ACLOperation, unnamedGroups, unnamedTopics []string) {
	// A principal that has only wildcard ACLs is assumed to be an administrator or a tool, not an application.
	isApplication := map[string]bool{}
	for _, a := range source.all {
		isNamed := (a.Resource == "GROUP" || a.Resource == "TOPIC") && a.Name != "*" && a.Principal != everyone
		if isNamed && a.Permission == "ALLOW" && !slices.Contains(apps.tools, a.Principal) {
			isApplication[a.Principal] = true
		}
	}
	// holders returns the applications' principals that an ALLOW ACL on the source names for an operation. An ACL for
	// the resource name "*" counts only if countsWildcard is set.
	holders := func(op flow.ACLOperation, countsWildcard bool) (principals []string) {
		for _, a := range source.of(op).ACLs() {
			if aclAllowsOperation(a, op) && isApplication[a.Principal] && (countsWildcard || a.Name != "*") {
				principals = append(principals, a.Principal)
			}
		}
		return principals
	}
	targetNames := map[string]string{}
	for _, t := range apps.topics {
		targetNames[t.Topic] = t.TargetTopic
	}
	// A topic has a shorter name on the target only if it was replicated from there and so carries that cluster's
	// prefix. Applications do not produce to such a topic.
	isReplica := func(topic string) bool { return len(targetNames[topic]) < len(topic) }

	needs = map[string][]flow.ACLOperation{}
	type need struct {
		principal string
		op        flow.ACLOperation
	}
	seen := map[need]bool{}
	carryOver := func(principal string, before flow.ACLOperation, names ...string) (wasAllowed bool) {
		key := need{principal, before}
		if wasAllowed, ok := seen[key]; ok {
			return wasAllowed
		}
		if seen[key] = mayUse(source.of(before), principal, before); seen[key] {
			for _, name := range slices.Compact(names) {
				needs[principal] = append(needs[principal], flow.ACLOperation{Operation: before.Operation, Resource: before.Resource, Name: name})
			}
		}
		return seen[key]
	}
	for _, id := range apps.groups {
		topics, consumers := sortedSet(apps.topicsOf[id]), holders(readGroupOperation(id), false)
		// A wildcard ACL for groups does not show that a principal uses this group. Such a principal counts only if it
		// also has an ACL that names one of the topics of the group.
		for _, topic := range topics {
			consumers = append(consumers, holders(topicOperation("READ", topic), false)...)
		}
		consumers = slices.DeleteFunc(sortedSet(consumers), func(principal string) bool { return !carryOver(principal, readGroupOperation(id), id) })
		if len(consumers) == 0 {
			unnamedGroups = append(unnamedGroups, id)
		}
		for _, principal := range consumers {
			for _, topic := range topics {
				if isReplica(topic) {
					carryOver(principal, topicOperation("READ", topic), targetNames[topic])
				} else { // producers keep the topic's name, so consumers read that as well as the replicated one
					carryOver(principal, topicOperation("READ", topic), targetNames[topic], topic)
				}
			}
		}
	}
	for _, t := range apps.topics {
		if isReplica(t.Topic) {
			continue
		}
		// MirrorMaker 2's ACL sync leaves out ALLOW WRITE, and turns ALLOW ALL into READ (KIP-382).
		write, hasProducer := topicOperation("WRITE", t.Topic), false
		for _, principal := range holders(write, true) {
			hasProducer = carryOver(principal, write, t.Topic) || hasProducer
		}
		if !hasProducer {
			unnamedTopics = append(unnamedTopics, t.Topic)
		}
	}
	return needs, unnamedGroups, unnamedTopics
}

// aclAllowsOperation reports whether a is an ALLOW ACL for the operation of op. It is correct only for READ and WRITE,
// because it ignores implied operations, such as DESCRIBE by READ.
func aclAllowsOperation(a snapshot.Acl, op flow.ACLOperation) bool {
	return a.Permission == "ALLOW" && (a.Operation == op.Operation || a.Operation == "ALL")
}

// mayUse reports whether the ACLs of op's resource allow the principal to perform op from at least one host.
func mayUse(acls flow.Authorizer, principal string, op flow.ACLOperation) bool {
	isAllowing := func(a snapshot.Acl) bool {
		return (a.Principal == principal || a.Principal == everyone) && aclAllowsOperation(a, op)
	}
	return slices.ContainsFunc(acls.ACLs(), isAllowing) && acls.Grants(principal, op)
}

func (apps applications) obstacle(source, target *flow.Cluster, acls aclIndex, principal string, missing []flow.ACLOperation) Obstacle {
	o := aclObstacle(target, acls, principal, missing)
	o.ID, o.Title = ApplicationACLs, "An application lacks ACLs on the target"
	o.Cause = fmt.Sprintf("%s needs them, judging by its ACLs on %q, but those on %q do not allow it", principal, source.Alias, target.Alias)
	o.Impact = fmt.Sprintf("An application that logs in to %q under this name would be refused", target.Alias)
	if target.HidesSetting(flow.KeySuperUsers) {
		o.Impact += ", unless it is in super.users, which the brokers do not show"
	}
	o.Impact += "."
	if slices.Contains(apps.tools, "") {
		o.Impact += " If it is the principal of MirrorMaker 2 or mm2doctor, accept this."
	}
	var bare []string // resources without any ACL
	isCertain := false
	for _, op := range missing {
		if acls.of(op).MayAllowEveryone(op) {
			bare = append(bare, strings.ToLower(op.Resource)+" "+op.Name)
		} else {
			isCertain = true
		}
	}
	if len(bare) > 0 {
		o.Fix.Text = fmt.Sprintf("Look up %s on %q: it is set, but brokers do not show its value. If it is true, leave out %s: everyone may use "+
			"a resource without ACLs, and its first ACL locks all others out. %s",
			flow.KeyAllowIfNoACL, target.Alias, strings.Join(sortedSet(bare), ", "), o.Fix.Text)
	}
	if !isCertain {
		o.IsUnknown, o.Title = true, "An application may lack ACLs on the target"
		o.Impact = fmt.Sprintf("This matters only if %s is false. %s", flow.KeyAllowIfNoACL, o.Impact)
	}
	return o
}
