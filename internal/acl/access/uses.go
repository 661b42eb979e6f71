package access

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

const transactionalID = "TRANSACTIONAL_ID"

// uses collects the permissions that the applications have on the source, under the names that they get on the target.
type uses struct {
	Applications
	source        index
	isApplication map[string]bool

	permissions []Gap // each is a gap unless the target allows it
	unnamed     Unnamed

	isAdded    map[permission]bool
	isConsumer map[string]bool
	// needsTransactionalID has all principals that move.
	needsTransactionalID map[string]bool
}

type permission struct {
	principal string
	op        Operation
}

// inferUses adds what is needed first, since each permission is added only once.
func inferUses(apps Applications, source Authorizer) *uses {
	u := &uses{
		Applications:         apps,
		source:               newIndex(source),
		isApplication:        source.applicationPrincipals(apps.Tools),
		isAdded:              map[permission]bool{},
		isConsumer:           map[string]bool{},
		needsTransactionalID: map[string]bool{},
	}
	topics := slices.Sorted(maps.Keys(apps.TargetNames))
	changelogs := map[string][]string{}
	for _, topic := range topics {
		if id, isChangelog := kafka.ChangelogOwner(topic, func(id string) bool { return apps.TopicsOf[id] != nil }); isChangelog {
			changelogs[id] = append(changelogs[id], topic)
		}
	}
	for _, id := range apps.Groups {
		u.addGroup(id, changelogs[id])
	}
	for _, topic := range topics {
		u.addProducers(topic)
	}
	for _, principal := range slices.Sorted(maps.Keys(u.needsTransactionalID)) {
		for _, op := range u.transactionalIDs(principal) {
			u.add(principal, op, u.needsTransactionalID[principal])
		}
		if apps.AreMoving && u.isConsumer[principal] {
			u.addOtherTopicACLs(principal)
		}
	}
	return u
}

func (u *uses) addGroup(id string, changelogs []string) {
	topics := sorted.Set(slices.Concat(u.TopicsOf[id], changelogs))
	consumers := u.consumersOf(id, topics)
	hasID := func(principal string) bool { return len(u.transactionalIDs(principal)) > 0 }
	if len(consumers) == 0 {
		u.unnamed.Consumers = append(u.unnamed.Consumers, id)
	} else if u.CommitsInTransactions[id] && !slices.ContainsFunc(consumers, hasID) {
		u.unnamed.TransactionalIDs = append(u.unnamed.TransactionalIDs, id)
	}
	for _, principal := range consumers {
		u.isConsumer[principal] = true
		u.noteTransactions(principal, u.CommitsInTransactions[id])
		u.add(principal, GroupOperation("READ", id), true)
		for _, topic := range topics {
			u.add(principal, TopicOperation("READ", topic), true)
			isRepartition := kafka.IsRepartitionTopic(topic, id)
			if isRepartition { // Kafka Streams purges the records that it has processed (KIP-204, 1.1)
				u.add(principal, TopicOperation("DELETE", topic), true)
			}
			if isInternal := isRepartition || slices.Contains(changelogs, topic); isInternal {
				u.add(principal, TopicOperation("WRITE", topic), true)
				// Kafka Streams creates the internal topics that it does not find under their own names.
				u.add(principal, TopicOperation("CREATE", topic), u.TargetNames[topic] != topic)
			}
		}
	}
}

// consumersOf returns the principals of a group. A wildcard ACL for groups does not show that a principal uses this one,
// so it counts only together with an ACL that names one of the group's topics.
func (u *uses) consumersOf(id string, topics []string) []string {
	read := GroupOperation("READ", id)
	consumers := u.holders(read, false)
	if u.AreMoving || len(consumers) == 0 {
		for _, topic := range topics {
			consumers = append(consumers, u.holders(TopicOperation("READ", topic), false)...)
		}
	}
	return u.allowedTo(read, consumers)
}

// addProducers is needed because MirrorMaker 2's ACL sync leaves out ALLOW WRITE, and turns ALLOW ALL into READ (KIP-382).
func (u *uses) addProducers(topic string) {
	write := TopicOperation("WRITE", topic)
	if !u.isProducedOnTarget(topic) || u.isOfStayingProducer(write) {
		return
	}
	producers := u.allowedTo(write, u.holders(write, true))
	if len(producers) == 0 {
		u.unnamed.Producers = append(u.unnamed.Producers, topic)
	}
	for _, principal := range producers {
		u.add(principal, write, true)
		u.noteTransactions(principal, !u.HasNoTransactions[topic])
	}
}

func (u *uses) noteTransactions(principal string, areUsed bool) {
	u.needsTransactionalID[principal] = u.needsTransactionalID[principal] || areUsed
}

// transactionalIDs returns the patterns of the principal's ACLs. The ids themselves may change with each start, as those
// of Kafka Streams do.
func (u *uses) transactionalIDs(principal string) (ops []Operation) {
	for _, a := range u.source.byPrincipal[principal] {
		if op := operationOn(a, "WRITE"); a.Resource == transactionalID && aclAllowsOperation(a, op) {
			ops = append(ops, op)
		}
	}
	return ops
}

// addOtherTopicACLs adds what no offset or transaction shows: an output without transactions, a global table, or an
// internal topic that the application has yet to create.
func (u *uses) addOtherTopicACLs(principal string) {
	for _, a := range u.source.byPrincipal[principal] {
		for _, operation := range []string{"READ", "WRITE", "CREATE", "DELETE", "DESCRIBE_CONFIGS"} {
			op := operationOn(a, operation)
			isHeld := (a.Resource == "TOPIC" || op == CreateAnyTopic) && aclAllowsOperation(a, op)
			if isHeld && (operation == "READ" || op.IsPrefix || !u.isOfStayingProducer(op)) {
				u.add(principal, op, false)
			}
		}
	}
}

// isOfStayingProducer reports whether an operation is on a topic that only MirrorMaker 2 is to write on the target.
func (u *uses) isOfStayingProducer(op Operation) bool {
	i, isNamed := slices.BinarySearch(u.StayingTopics, op.Name)
	return isNamed || op.IsPrefix && i < len(u.StayingTopics) && strings.HasPrefix(u.StayingTopics[i], op.Name)
}

// operationOn returns an operation on all that an ACL names.
func operationOn(a snapshot.Acl, operation string) Operation {
	op := Operation{Operation: operation, Resource: a.Resource, Name: a.Name, IsPrefix: a.Pattern == "PREFIXED"}
	if !op.IsPrefix && a.Name == "*" {
		op.Name, op.IsPrefix = "", true
	}
	return op
}

// add adds an operation, if the source allows it.
func (u *uses) add(principal string, onSource Operation, isNeeded bool) {
	allowing := u.source.allowing(principal, onSource)
	if len(allowing) == 0 {
		return
	}
	gap := Gap{Principal: principal, Operation: onSource, IsNeeded: isNeeded}
	switch deny, hasDeny := u.source.findDeny(principal, onSource); {
	case hasDeny:
		gap.Caution, gap.Rule = DenyRule, deny+" on the source"
	case !slices.ContainsFunc(allowing, isForAllHosts):
		gap.Caution, gap.Rule = HostLimit, hostRules(allowing)
	case strings.TrimSpace(principal) != principal, strings.TrimSpace(onSource.Name) != onSource.Name:
		gap.Caution = PaddedName
	case onSource.Name == "", onSource == CreateAnyTopic, u.coversMoreOnTarget(onSource):
		gap.Caution = Wildcard
	case onSource.Resource == "TOPIC" && onSource.Operation != "READ" && u.isOfStayingProducer(onSource):
		gap.Caution = ProducersStay
	}
	for _, name := range u.namesOnTarget(onSource) {
		gap.Name = name
		if key := (permission{principal, gap.Operation}); !u.isAdded[key] {
			u.permissions, u.isAdded[key] = append(u.permissions, gap), true
		}
	}
}

// coversMoreOnTarget is true for a prefix such as "eu" if the source's alias is "eu-west", which would cover all replicas.
// It is also true for a prefix of replicas, since that of their origins covers topics that were never replicated.
func (u *uses) coversMoreOnTarget(op Operation) bool {
	isTopicPrefix := op.Resource == "TOPIC" && op.IsPrefix
	return isTopicPrefix && (strings.HasPrefix(u.targetName(""), op.Name) || len(u.targetName(op.Name)) < len(op.Name))
}

// namesOnTarget gives Read both names of a topic, and all other operations only the name that the application writes.
func (u *uses) namesOnTarget(op Operation) (names []string) {
	if op.Resource != "TOPIC" || op.Name == "" {
		return []string{op.Name}
	}
	// The prefix of all replicas, such as "b.", would become that of every topic.
	if name := u.targetName(op.Name); op.Operation == "READ" && name != "" {
		names = append(names, name)
	}
	if u.isProducedOnTarget(op.Name) {
		names = append(names, op.Name)
	}
	return names
}

func (u *uses) targetName(topic string) string {
	switch name, isListed := u.TargetNames[topic]; {
	case isListed:
		return name
	case u.Rename != nil:
		return u.Rename(topic)
	}
	return topic
}

// isProducedOnTarget relies on producers keeping the topic's name. A topic has a shorter name on the target only if it was
// replicated from there and so carries that cluster's prefix. Applications do not produce to such a topic.
func (u *uses) isProducedOnTarget(topic string) bool {
	name := u.targetName(topic)
	return name == topic || u.AreMoving && len(name) >= len(topic)
}

// holders returns the applications' principals that an ALLOW ACL names for an operation. An ACL for the resource name
// "*" counts only if countsWildcard is set.
func (u *uses) holders(op Operation, countsWildcard bool) (principals []string) {
	for _, a := range u.source.of(op).ACLs() {
		if aclAllowsOperation(a, op) && u.isApplication[a.Principal] && (countsWildcard || a.Name != "*") {
			principals = append(principals, a.Principal)
		}
	}
	return principals
}

func (u *uses) allowedTo(op Operation, principals []string) []string {
	return slices.DeleteFunc(sorted.Set(principals), func(principal string) bool { return len(u.source.allowing(principal, op)) == 0 })
}

// applicationPrincipals returns the principals that an ALLOW ACL names for certain resources, except tools. A
// principal that has only wildcard ACLs is assumed to be an administrator or a tool.
func (authorizer Authorizer) applicationPrincipals(tools []string) map[string]bool {
	principals := map[string]bool{}
	for _, a := range authorizer.rules {
		isNamed := a.Resource != "CLUSTER" && a.Name != "*" && a.Principal != everyone
		if isNamed && a.Permission == "ALLOW" && !slices.Contains(tools, a.Principal) {
			principals[a.Principal] = true
		}
	}
	return principals
}
