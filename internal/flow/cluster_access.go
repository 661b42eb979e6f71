package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// Authorizer returns the cluster's ACLs and authorizer settings, or the reason why they cannot be evaluated.
func (c *Cluster) Authorizer() (access.Authorizer, *snapshot.UnknownReason) {
	return access.NewAuthorizer(c.Alias, c.Acls, c.Settings)
}

// HidesSetting reports whether a broker setting is set to a value that the broker withholds. Kafka does so with every key that its own
// configuration does not define (KIP-226, 1.1), and thus with super.users and allow.everyone.if.no.acl.found.
func (c *Cluster) HidesSetting(key string) bool {
	return c.setting(collected.Broker, c.Settings, key).ValueOr(snapshot.ConfigEntry{}).Hidden
}

// DeniesToMM2Doctor reports whether a response showed that mm2doctor may not perform the operation. Read and Write
// imply Describe, so a principal that may not describe a topic has neither.
func (c *Cluster) DeniesToMM2Doctor(op access.Operation) bool {
	isDenial := func(r *snapshot.UnknownReason) bool { return r.HasCode(snapshot.ReasonDenied) }
	if op.Resource == "GROUP" {
		g := c.Group(op.Name)
		return g != nil && isDenial(g.State.Reason())
	}
	switch t := c.Topic(op.Name); {
	case t == nil:
		return false
	case op.Operation == "READ":
		return t.IsReadDenied || isDenial(t.UnknownReason)
	case op.Operation == "WRITE":
		return t.IsWriteDenied || isDenial(t.UnknownReason)
	default:
		return isDenial(t.Config.Reason())
	}
}

// MayDenyByACL is false only if the cluster is known to have no authorizer.
func (c *Cluster) MayDenyByACL() bool {
	_, unknown := c.Authorizer()
	return !unknown.HasCode(snapshot.ReasonNoAuthorizer)
}
