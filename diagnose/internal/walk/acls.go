package walk

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// principal returns that of the client which has the need, or "".
func (t *test) principal() string {
	switch own, hasOwn := t.ownLogin(); {
	case hasOwn:
		return own
	case t.usesConnectorCredentials():
		return PrincipalOn(t.flow, t.Cluster)
	case t.Client == steps.Worker:
		return t.worker.Principal
	}
	return t.worker.ProducerPrincipal
}

func (t *test) usesConnectorCredentials() bool {
	if _, hasOwn := t.ownLogin(); hasOwn {
		return false
	}
	return t.Client == steps.Connector || t.flow.Mode == mm2.ModeDedicated || t.flow.Mode == mm2.ModeStrimzi
}

// hasSameCredentials reports whether the brokers treat mm2doctor as they treat the client that has the need.
func (t *test) hasSameCredentials() bool {
	isSamePrincipal := t.principal() != "" && t.principal() == t.Cluster.Principal
	return (isSamePrincipal || t.usesConnectorCredentials() && SharesPrincipal(t.flow, t.Cluster)) && !areCredentialsInDoubt(t.flow)
}

func (t *test) acl() State {
	t.Principal = t.principal()
	if t.Cluster.Acls.Absent() {
		return Met
	}
	op := t.operation()
	isAllowed := t.isAllowed(op)
	if t.Operation == "CREATE" {
		a := t.answer()
		switch onCluster := t.isAllowed(access.CreateAnyTopic); {
		case a.refuses(steps.ACL) && !a.isFromLog:
			isAllowed, t.MayBeAllowed = tristate.No, false
		case a.isAccepted && t.hasSameCredentials(), isAllowed == tristate.Yes, onCluster == tristate.Yes:
			isAllowed = tristate.Yes
		case a.refuses(steps.ACL):
			isAllowed, t.MayBeAllowed = tristate.No, false
		case onCluster == tristate.Unknown:
			isAllowed = tristate.Unknown
		}
	}
	if isAllowed == tristate.No {
		t.Denied = append(t.Denied, op)
	}
	if isUse := t.Operation == "READ" || t.Operation == "WRITE"; isUse && t.isAllowed(op.ImpliedDescribe()) == tristate.No {
		t.Denied = append(t.Denied, op.ImpliedDescribe())
	}
	if len(t.Denied) == 0 {
		return metIf(isAllowed == tristate.Yes)
	}
	return Unmet
}

// idempotentWrite can suspect a missing ACL although the principal is unknown.
func (t *test) idempotentWrite() State {
	if !t.Cluster.BrokerRelease().Lacks(mm2.IdempotenceWithoutACL) || t.flow.PossibleReleases().Version.Lacks(mm2.IdempotentByDefault) {
		return notNeeded
	}
	state := t.acl()
	if acls := aclsOf(t.flow, t.Cluster).authorizerFor; state == Untested && acls != nil && acls(t.operation()).AllowsNobody(t.operation()) {
		return t.suspect("no ACL on %s allows IdempotentWrite on the cluster, which brokers before 2.8 require for the offset syncs", t.Cluster.Alias)
	}
	return state
}

// isAllowed asks the brokers' own answers first, and then the ACLs.
func (t *test) isAllowed(op access.Operation) tristate.Value {
	f, c := t.flow, t.Cluster
	if answer := brokersAnswer(f, c, op); answer != tristate.Unknown && t.hasSameCredentials() {
		return answer
	}
	if t.usesConnectorCredentials() && IsDeniedToMM2(f, c, op) {
		return tristate.No
	}
	acls := aclsOf(f, c)
	if acls.authorizerFor == nil || t.Principal == "" || IsPrincipalInDoubt(f, c) || t.isProducerInDoubt() {
		return tristate.Unknown
	}
	authorizer := acls.authorizerFor(op)
	if authorizer.DependsOnHost(t.Principal, op) {
		return tristate.Unknown
	}
	if authorizer.Authorize(t.Principal, op) != access.Denied {
		return tristate.Yes
	}
	if mayBeSuperUser := c.HidesSetting(access.KeySuperUsers) && !acls.isNamed[t.Principal]; mayBeSuperUser || !acls.denies(t.Principal, op) {
		return tristate.Unknown
	}
	t.MayBeAllowed = t.MayBeAllowed || authorizer.MayAllowEveryone(op)
	return tristate.No
}

// isProducerInDoubt reports whether the worker's producer has just written a checkpoint that the ACLs appear to deny it.
func (t *test) isProducerInDoubt() bool {
	f := t.flow
	isOfWorker := t.Client == steps.TaskProducer && t.Principal == t.worker.ProducerPrincipal
	hasJustWritten := isRecentWrite(f.Model.SnapshotEndMs-f.LastCheckpointTime(), standing.DeadlinesOf(f).Checkpoint)
	return isOfWorker && hasJustWritten && aclsOf(f, t.Cluster).denies(t.Principal, access.TopicOperation("WRITE", f.CheckpointsTopic))
}

var answersCache flow.Cache[map[clusterOperation]bool]

// brokersAnswer says whether the brokers allow an operation to mm2doctor. No client reads or writes what it may not
// describe.
func brokersAnswer(f *flow.Flow, c *flow.Cluster, op access.Operation) tristate.Value {
	answers := answersCache.PerFlow(f, indexAnswers)
	isAllowed, isKnown := answers[clusterOperation{c.Alias, op}]
	if !isKnown && (op.Operation == "READ" || op.Operation == "WRITE") {
		isDescribable, wasAsked := answers[clusterOperation{c.Alias, op.ImpliedDescribe()}]
		isKnown = wasAsked && !isDescribable
	}
	if !isKnown {
		return tristate.Unknown
	}
	return tristate.Of(isAllowed)
}

func indexAnswers(f *flow.Flow) map[clusterOperation]bool {
	answers := map[clusterOperation]bool{}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		for _, p := range c.Permissions {
			for _, name := range slices.Concat(p.Allowed, p.Denied) {
				op := access.Operation{Operation: name, Resource: p.Resource, Name: cmp.Or(p.Name, access.ClusterResourceName)}
				answers[clusterOperation{c.Alias, op}] = slices.Contains(p.Allowed, name)
			}
		}
	}
	return answers
}

// Operations returns what the steps do with a named resource.
func Operations(on steps.Resource, name string, ids ...steps.ID) (operations []access.Operation) {
	for _, op := range steps.Operations(on, ids...) {
		operations = append(operations, access.Operation{Operation: op, Resource: on.ACLType(), Name: name})
	}
	return operations
}
