package access

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const everyone = "User:*"

func TopicOperation(operation, topic string) Operation {
	return Operation{Operation: operation, Resource: "TOPIC", Name: topic}
}

func GroupOperation(operation, group string) Operation {
	return Operation{Operation: operation, Resource: "GROUP", Name: group}
}

// Applications describes the groups and topics that applications will use on the target. Brokers do not reveal the
// principal of a client, so the applications' principals are inferred from the source's ACLs for these groups and
// topics.
type Applications struct {
	Groups      []string
	TopicsOf    map[string][]string // by group, with their names on the source
	TargetNames map[string]string   // of all topics, by their names on the source
	Tools       []string            // the principals of mm2doctor and MirrorMaker 2; "" for each that is unknown
	// AreMoving is set for a cutover, which must cover everyone who may use the groups and topics. Otherwise a renamed
	// target topic counts as a read-only replica, and only the likeliest principals of a group count.
	AreMoving bool
}

// Comparison says what the applications may do on the source and not on the target.
type Comparison struct {
	Missing       map[string][]Operation // on the target, by principal
	HostBound     []string               // principals that the target allows something only from certain hosts
	UnnamedGroups []string               // no ACL on the source names a principal for them
	UnnamedTopics []string               // no ACL on the source names a producer for them
}

// Compare compares the ACLs of two clusters.
func (apps Applications) Compare(source, target Authorizer) Comparison {
	c := Comparison{Missing: map[string][]Operation{}}
	var needs map[string][]Operation
	needs, c.UnnamedGroups, c.UnnamedTopics = apps.needs(source)
	onTarget := target.ByResource()
	for principal, operations := range needs {
		for _, op := range operations {
			describe := op.ImpliedDescribe()
			switch acls := onTarget(op); {
			case acls.Authorize(principal, op) == allowed:
				if acls.Authorize(principal, describe) == Denied && !slices.Contains(c.Missing[principal], describe) {
					c.Missing[principal] = append(c.Missing[principal], describe)
				}
			case acls.DependsOnHost(principal, op) && mayUse(acls, principal, op):
				c.HostBound = append(c.HostBound, principal)
			default:
				c.Missing[principal] = append(c.Missing[principal], op)
			}
		}
	}
	c.HostBound = sortedSet(c.HostBound)
	return c
}

// needs returns the operations that each application's principal must be allowed on the target. It also returns the
// groups and topics for which the source's ACLs name no consumer or producer.
func (apps Applications) needs(source Authorizer) (
	needs map[string][]Operation, unnamedGroups, unnamedTopics []string,
) {
	isApplication, onSource := source.applicationPrincipals(apps.Tools), source.ByResource()
	// holders returns the applications' principals that an ALLOW ACL on the source names for an operation. An ACL for
	// the resource name "*" counts only if countsWildcard is set.
	holders := func(op Operation, countsWildcard bool) (principals []string) {
		for _, a := range onSource(op).ACLs() {
			if aclAllowsOperation(a, op) && isApplication[a.Principal] && (countsWildcard || a.Name != "*") {
				principals = append(principals, a.Principal)
			}
		}
		return principals
	}
	// Producers keep the topic's name. A topic has a shorter name on the target only if it was replicated from there
	// and so carries that cluster's prefix. Applications do not produce to such a topic.
	isProducedOnTarget := func(topic string) bool {
		name := apps.TargetNames[topic]
		return name == topic || apps.AreMoving && len(name) >= len(topic)
	}

	needs = map[string][]Operation{}
	type need struct {
		principal string
		op        Operation
	}
	seen := map[need]bool{}
	carryOver := func(principal string, before Operation, names ...string) (wasAllowed bool) {
		key := need{principal, before}
		if wasAllowed, ok := seen[key]; ok {
			return wasAllowed
		}
		if seen[key] = mayUse(onSource(before), principal, before); seen[key] {
			for _, name := range slices.Compact(names) {
				needs[principal] = append(needs[principal], Operation{before.Operation, before.Resource, name})
			}
		}
		return seen[key]
	}
	for _, id := range apps.Groups {
		readGroup := GroupOperation("READ", id)
		topics, consumers := sortedSet(apps.TopicsOf[id]), holders(readGroup, false)
		// A wildcard ACL for groups does not show that a principal uses this group. Such a principal counts only if it
		// also has an ACL that names one of the topics of the group.
		if apps.AreMoving || len(consumers) == 0 {
			for _, topic := range topics {
				consumers = append(consumers, holders(TopicOperation("READ", topic), false)...)
			}
		}
		consumers = slices.DeleteFunc(sortedSet(consumers), func(principal string) bool {
			return !carryOver(principal, readGroup, id)
		})
		if len(consumers) == 0 {
			unnamedGroups = append(unnamedGroups, id)
		}
		for _, principal := range consumers {
			for _, topic := range topics {
				names := []string{apps.TargetNames[topic]}
				if isProducedOnTarget(topic) {
					names = append(names, topic)
				}
				carryOver(principal, TopicOperation("READ", topic), names...)
			}
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(apps.TargetNames)) {
		if !isProducedOnTarget(topic) {
			continue
		}
		// MirrorMaker 2's ACL sync leaves out ALLOW WRITE, and turns ALLOW ALL into READ (KIP-382).
		write, hasProducer := TopicOperation("WRITE", topic), false
		for _, principal := range holders(write, true) {
			hasProducer = carryOver(principal, write, topic) || hasProducer
		}
		if !hasProducer {
			unnamedTopics = append(unnamedTopics, topic)
		}
	}
	return needs, unnamedGroups, unnamedTopics
}

// applicationPrincipals returns the principals that an ALLOW ACL names for certain groups or topics, except tools. A
// principal that has only wildcard ACLs is assumed to be an administrator or a tool.
func (authorizer Authorizer) applicationPrincipals(tools []string) map[string]bool {
	principals := map[string]bool{}
	for _, a := range authorizer.rules {
		isNamed := (a.Resource == "GROUP" || a.Resource == "TOPIC") && a.Name != "*" && a.Principal != everyone
		if isNamed && a.Permission == "ALLOW" && !slices.Contains(tools, a.Principal) {
			principals[a.Principal] = true
		}
	}
	return principals
}

// aclAllowsOperation reports whether a is an ALLOW ACL for the operation of op. It is correct only for READ and WRITE,
// because it ignores implied operations, such as DESCRIBE by READ.
func aclAllowsOperation(a snapshot.Acl, op Operation) bool {
	return a.Permission == "ALLOW" && (a.Operation == op.Operation || a.Operation == "ALL")
}

// mayUse reports whether the ACLs of op's resource allow the principal to perform op from at least one host.
func mayUse(acls Authorizer, principal string, op Operation) bool {
	isAllowing := func(a snapshot.Acl) bool {
		return (a.Principal == principal || a.Principal == everyone) && aclAllowsOperation(a, op)
	}
	return slices.ContainsFunc(acls.ACLs(), isAllowing) && acls.Grants(principal, op)
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
