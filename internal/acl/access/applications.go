package access

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

const everyone = "User:*"

func TopicOperation(operation, topic string) Operation {
	return Operation{Operation: operation, Resource: "TOPIC", Name: topic}
}

func GroupOperation(operation, group string) Operation {
	return Operation{Operation: operation, Resource: "GROUP", Name: group}
}

// CreateAnyTopic is the other way to be allowed to create a topic (KIP-277, 2.0).
var CreateAnyTopic = Operation{Operation: "CREATE", Resource: "CLUSTER", Name: ClusterResourceName}

// Applications describes the groups and topics that applications will use on the target. Brokers do not reveal the
// principal of a client, so the applications' principals are inferred from the source's ACLs for these groups and
// topics.
type Applications struct {
	Groups      []string
	TopicsOf    map[string][]string // by group, with their names on the source; changelogs need not be listed
	TargetNames map[string]string   // of all topics, by their names on the source
	Tools       []string            // the principals of mm2doctor and MirrorMaker 2; "" for each that is unknown
	// AreMoving is set for a cutover, which must cover everyone who may use the groups and topics. Otherwise a renamed
	// target topic counts as a read-only replica, and only the likeliest principals of a group count.
	AreMoving bool

	StayingTopics []string // those whose producers do not move, sorted
	// CommitsInTransactions has the groups that are seen to. HasNoTransactions has the topics in which the brokers know
	// no transactional producer. Where neither decides, the ACL for a transactional id is taken as a sign of its use.
	CommitsInTransactions, HasNoTransactions map[string]bool
	// Rename gives the target's name for a topic or prefix that is not in TargetNames. If it is nil, names are kept.
	Rename func(string) string
}

// Caution is why a person must decide about a permission. No script grants it.
type Caution string

const (
	Wildcard      Caution = "wildcard"       // it is for every name, or for a prefix that would cover more on the target
	HostLimit     Caution = "host-limit"     // the source allows it only from certain hosts
	DenyRule      Caution = "deny"           // a DENY on either cluster touches it
	Narrower      Caution = "narrower"       // the target allows some of these names, perhaps all that are in use
	ProducersStay Caution = "producers-stay" // the prefix covers a topic whose producers do not move
	PaddedName    Caution = "spaces"         // kafka-acls.sh would trim a name, and so grant something else
)

// Gap is a permission that a principal has on the source and lacks on the target.
type Gap struct {
	Principal string `json:"principal"`
	Operation        // as on the target
	// IsNeeded is set if the application's groups, topics or transactions show that it uses the permission.
	IsNeeded bool    `json:"needed"`
	Caution  Caution `json:"caution,omitempty"`
	Rule     string  `json:"rule,omitempty"` // the DENY or the hosts that the caution is about
}

// Gaps are sorted by principal.
type Gaps []Gap

func (gaps Gaps) Where(holds func(Gap) bool) Gaps {
	return lists.Filter(gaps, holds)
}

func (gaps Gaps) Needed() Gaps { return gaps.Where(func(g Gap) bool { return g.IsNeeded }) }

func (gaps Gaps) ByPrincipal() (parts []Gaps) {
	for i, g := range gaps {
		if i == 0 || gaps[i-1].Principal != g.Principal {
			parts = append(parts, nil)
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], g)
	}
	return parts
}

func (gaps Gaps) Principals() []string {
	return slices.Compact(lists.Map(gaps, func(g Gap) string { return g.Principal }))
}

// Comparison says what the applications may do on the source and not on the target.
type Comparison struct {
	Gaps      Gaps
	HostBound Gaps // what the target allows only from certain hosts
	Unnamed
}

// Unnamed is what could not be compared, because no ACL on the source names it.
type Unnamed struct {
	Consumers        []string // of these groups
	Producers        []string // of these topics
	TransactionalIDs []string // of these groups
}

// Compare compares the ACLs of two clusters.
func (apps Applications) Compare(source, target Authorizer) Comparison {
	uses := inferUses(apps, source)
	c, onTarget := Comparison{Unnamed: uses.unnamed}, newIndex(target)
	slices.SortStableFunc(uses.permissions, func(a, b Gap) int { return cmp.Compare(a.Principal, b.Principal) })
	isListed := map[Gap]bool{}
	for _, wanted := range uses.permissions {
		if onTarget.allowsFromSomeHosts(wanted.Principal, wanted.Operation) {
			wanted.Caution, wanted.Rule = HostLimit, onTarget.hostRulesFor(wanted.Principal, wanted.Operation)
			c.HostBound = append(c.HostBound, wanted)
		} else if gap, isMissing := onTarget.gapFor(wanted); isMissing && !isListed[gap] {
			c.Gaps, isListed[gap] = append(c.Gaps, gap), true
		}
	}
	return c
}

// gapFor returns what the cluster refuses of a permission.
func (x index) gapFor(wanted Gap) (_ Gap, isMissing bool) {
	principal, op, gap := wanted.Principal, wanted.Operation, wanted
	deny, hasDeny := x.findDeny(principal, op)
	if hasDeny {
		gap.Caution, gap.Rule = DenyRule, deny+" on the target"
	} else if op.Resource == transactionalID && x.allowsPartOf(principal, op) {
		gap.Caution, gap.Rule = Narrower, ""
	}
	switch {
	case !x.allows(principal, op):
	case needsDescribe(op) && x.of(op).Authorize(principal, op.ImpliedDescribe()) == Denied:
		gap.Operation = op.ImpliedDescribe()
	case op.IsPrefix && hasDeny && wanted.Caution != DenyRule: // for some of the names, which may not be in use
		gap.IsNeeded = false
	default:
		return Gap{}, false
	}
	return gap, true
}

func needsDescribe(op Operation) bool { return slices.Contains(impliedBy["DESCRIBE"], op.Operation) }
