package walk

import (
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// aclIndex spares each question a search through all ACLs of a cluster.
type aclIndex struct {
	authorizerFor func(access.Operation) access.Authorizer // nil if the ACLs cannot be evaluated
	isNamed       map[string]bool                          // the principals to which an ACL allows something
}

var sourceACLsCache, targetACLsCache flow.Cache[aclIndex]

func aclsOf(f *flow.Flow, c *flow.Cluster) aclIndex {
	cache := &sourceACLsCache
	if c.Alias == f.Target {
		cache = &targetACLsCache
	}
	return cache.PerFlow(f, func(*flow.Flow) aclIndex {
		index := aclIndex{isNamed: map[string]bool{}}
		if authorizer, reason := c.Authorizer(); reason == nil {
			index.authorizerFor = authorizer.ByResource()
		}
		for _, a := range c.Acls.OrZero() {
			index.isNamed[a.Principal] = index.isNamed[a.Principal] || a.Permission == "ALLOW"
		}
		return index
	})
}

// denies is false if the principal or the ACLs are unknown. It is also false for a client without a login: a cluster that admits those
// mostly makes them super users, or opens the resources without ACLs to everyone, and the brokers withhold both settings.
func (x aclIndex) denies(principal string, op access.Operation) bool {
	return principal != "" && principal != access.Anonymous && x.authorizerFor != nil && x.authorizerFor(op).Authorize(principal, op) == access.Denied
}
