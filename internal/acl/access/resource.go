package access

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ByResource returns a function that narrows the authorizer to the ACLs that match an operation's resource. For that
// resource, the narrowed authorizer makes the same decisions, but need not search all ACLs of the cluster.
func (authorizer Authorizer) ByResource() func(Operation) Authorizer {
	byName := map[string][]snapshot.Acl{}
	for _, a := range authorizer.rules {
		byName[a.Name] = append(byName[a.Name], a)
	}
	known := map[Operation]Authorizer{}
	return func(r Operation) Authorizer {
		narrow, ok := known[r]
		if ok {
			return narrow
		}
		narrow = authorizer
		narrow.rules = slices.Clone(byName["*"])
		for n := range len(r.Name) + 1 {
			if prefix := r.Name[:n]; prefix != "*" {
				narrow.rules = append(narrow.rules, byName[prefix]...)
			}
		}
		narrow.rules = slices.DeleteFunc(narrow.rules, func(a snapshot.Acl) bool { return !matchesResource(a, r) })
		known[r] = narrow
		return narrow
	}
}

func (authorizer Authorizer) ACLs() []snapshot.Acl { return authorizer.rules }

// MayAllowEveryone reports whether the operation may be allowed although no ACL grants it. That is the case if no ACL
// matches its resource, so that allow.everyone.if.no.acl.found decides, and the brokers hide the value of that setting.
func (authorizer Authorizer) MayAllowEveryone(r Operation) bool {
	return authorizer.IsOpenToEveryone(r) == tristate.Unknown
}

// IsOpenToEveryone says whether allow.everyone.if.no.acl.found lets all principals use the operation's resource. Its first ACL
// ends that. For a prefix or the wildcard, the answer is about the names that no ACL matches yet.
func (authorizer Authorizer) IsOpenToEveryone(r Operation) tristate.Value {
	switch {
	case slices.ContainsFunc(authorizer.rules, func(a snapshot.Acl) bool { return matchesResource(a, r) }):
		return tristate.No
	case authorizer.hidesAllowIfNoACL:
		return tristate.Unknown
	}
	return tristate.Of(authorizer.allowIfNoACL)
}

// DependsOnHost reports whether the decision depends on the client's host, because a matching ACL applies to one host
// only.
func (authorizer Authorizer) DependsOnHost(principal string, r Operation) bool {
	return authorizer.Authorize(principal, r) == undecided
}

// AllowsNobody reports whether the resource has ACLs, and none of them allows the operation to any principal.
func (authorizer Authorizer) AllowsNobody(op Operation) bool {
	acls := slices.DeleteFunc(slices.Clone(authorizer.rules), func(a snapshot.Acl) bool { return !matchesResource(a, op) })
	return len(acls) > 0 && !slices.ContainsFunc(acls, func(a snapshot.Acl) bool { return aclAllowsOperation(a, op) })
}

// AllowedPrincipals returns the principals that an ACL names, and that may perform the operation from at least one host.
func (authorizer Authorizer) AllowedPrincipals(op Operation) (principals []string) {
	for _, a := range authorizer.rules {
		if !slices.Contains(principals, a.Principal) && authorizer.Grants(a.Principal, op) {
			principals = append(principals, a.Principal)
		}
	}
	return principals
}

// DeniesEveryone reports whether the operation is denied whatever the principal is, unless the brokers withhold a super user.
func (authorizer Authorizer) DeniesEveryone(op Operation) bool {
	return len(authorizer.superUsers) == 0 && authorizer.Authorize(everyone, op) == Denied && len(authorizer.AllowedPrincipals(op)) == 0
}
