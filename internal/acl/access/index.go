package access

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// index answers questions about one resource or principal without a search through all ACLs of the cluster.
type index struct {
	of          func(Operation) Authorizer
	byPrincipal map[string][]snapshot.Acl
	denials     map[string][]snapshot.Acl // by principal
}

func newIndex(authorizer Authorizer) index {
	x := index{of: authorizer.ByResource(), byPrincipal: map[string][]snapshot.Acl{}, denials: map[string][]snapshot.Acl{}}
	for _, a := range authorizer.rules {
		if a.Permission == "DENY" {
			x.denials[a.Principal] = append(x.denials[a.Principal], a)
		} else {
			x.byPrincipal[a.Principal] = append(x.byPrincipal[a.Principal], a)
		}
	}
	return x
}

func (x index) allows(principal string, op Operation) bool {
	mayCreateAny := op.Operation == "CREATE" && x.of(CreateAnyTopic).Authorize(principal, CreateAnyTopic) == allowed
	return mayCreateAny || x.of(op).Authorize(principal, op) == allowed
}

func (x index) allowsFromSomeHosts(principal string, op Operation) bool {
	return !x.allows(principal, op) && x.of(op).DependsOnHost(principal, op) && len(x.allowing(principal, op)) > 0
}

// allowing returns the ACLs by which the principal may perform op from at least one host.
func (x index) allowing(principal string, op Operation) (found []snapshot.Acl) {
	if op.Operation == "CREATE" && op != CreateAnyTopic {
		found = x.allowing(principal, CreateAnyTopic)
	}
	acls := x.of(op)
	if !acls.Grants(principal, op) {
		return found
	}
	for _, a := range acls.ACLs() {
		if (a.Principal == principal || a.Principal == everyone) && aclAllowsOperation(a, op) {
			found = append(found, a)
		}
	}
	return found
}

// allowsPartOf reports whether the principal may perform op on some of the names that begin with its prefix.
func (x index) allowsPartOf(principal string, op Operation) bool {
	return slices.ContainsFunc(x.byPrincipal[principal], func(a snapshot.Acl) bool {
		return aclAllowsOperation(a, op) && liesWithin(a, op) && !matchesResource(a, op)
	})
}

// findDeny describes a DENY that concerns op for any of its names, from any host.
func (x index) findDeny(principal string, op Operation) (rule string, isFound bool) {
	touches := func(a snapshot.Acl) bool {
		namesOperation := a.Operation == op.Operation || a.Operation == "ALL" || a.Operation == "DESCRIBE" && needsDescribe(op)
		return namesOperation && (matchesResource(a, op) || liesWithin(a, op))
	}
	for _, denials := range [][]snapshot.Acl{x.denials[principal], x.denials[everyone]} {
		if i := slices.IndexFunc(denials, touches); i >= 0 {
			return operationOn(denials[i], denials[i].Operation).String(), true
		}
	}
	return "", false
}

// hostRules describes those of the ACLs that apply to one host, as in "ALLOW from 10.0.0.1".
func hostRules(acls []snapshot.Acl) string {
	var rules []string
	for _, a := range acls {
		if !isForAllHosts(a) {
			rules = append(rules, a.Permission+" from "+a.Host)
		}
	}
	return strings.Join(sorted.Set(rules), ", ")
}

// hostRulesFor returns the limits on hosts that apply to a permission.
func (x index) hostRulesFor(principal string, op Operation) string {
	return hostRules(slices.Concat(x.allowing(principal, op), x.of(op).DenyACLs(principal, op)))
}

func liesWithin(a snapshot.Acl, op Operation) bool {
	return op.IsPrefix && a.Resource == op.Resource && strings.HasPrefix(a.Name, op.Name)
}

// aclAllowsOperation reports whether a is an ALLOW ACL for the operation of op. It ignores implied operations, such as
// DESCRIBE by READ.
func aclAllowsOperation(a snapshot.Acl, op Operation) bool {
	return a.Permission == "ALLOW" && (a.Operation == op.Operation || a.Operation == "ALL")
}
