// Package access answers what the ACLs of a cluster allow, and what applications would be refused on another one.
package access

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Operation is an operation on a resource that an ACL can allow or deny, spelled as in kafka-acls.sh.
type Operation struct {
	Operation string `json:"operation"` // READ, WRITE, CREATE, DESCRIBE, DESCRIBE_CONFIGS
	Resource  string `json:"resource"`  // TOPIC, GROUP, TRANSACTIONAL_ID, CLUSTER
	Name      string `json:"name"`      // the topic name or group ID, or "kafka-cluster" if Resource is CLUSTER
	// IsPrefix is set if the operation is on every name that begins with Name, which may be empty.
	IsPrefix bool `json:"prefixed,omitempty"`
}

// ImpliedDescribe returns the DESCRIBE operation on the same resource. An ACL that allows Read or Write implies it, but
// a DENY overrides that, and no client works without it.
func (a Operation) ImpliedDescribe() Operation {
	a.Operation = "DESCRIBE"
	return a
}

func (a Operation) String() string {
	if a.Resource == "CLUSTER" {
		return a.Operation + " on the cluster"
	}
	if a.IsPrefix {
		a.Name += "*"
	}
	return a.Operation + " on " + strings.ToLower(a.Resource) + " " + a.Name
}

// Anonymous is the principal of every client of a PLAINTEXT listener.
const Anonymous = "User:ANONYMOUS"

const ClusterResourceName = "kafka-cluster"

// authorizers are the authorizer classes that this package can evaluate. All three apply the same rules: SimpleAclAuthorizer (up to 2.3),
// AclAuthorizer (ZooKeeper) and StandardAuthorizer (KRaft).
var authorizers = []string{
	"org.apache.kafka.metadata.authorizer.StandardAuthorizer",
	"kafka.security.authorizer.AclAuthorizer",
	"kafka.security.auth.SimpleAclAuthorizer",
}

// Authorizer evaluates a cluster's ACLs by the rules of Kafka's built-in authorizers.
type Authorizer struct {
	rules             []snapshot.Acl
	allowIfNoACL      bool     // allow.everyone.if.no.acl.found
	hidesAllowIfNoACL bool     // allow.everyone.if.no.acl.found is set, but the brokers withhold its value
	superUsers        []string // super.users
}

// NewAuthorizer takes a cluster's ACLs and broker settings, or returns the reason why they cannot be evaluated. The reason is ReasonNoAuthorizer
// if the cluster has no authorizer.
func NewAuthorizer(alias string, acls snapshot.Fact[[]snapshot.Acl], settings snapshot.Fact[[]snapshot.ConfigEntry]) (Authorizer, *snapshot.UnknownReason) {
	rules, st := acls.Get()
	switch st {
	case snapshot.Absent:
		return Authorizer{}, &snapshot.UnknownReason{Code: snapshot.ReasonNoAuthorizer, Why: "the cluster has no authorizer"}
	case snapshot.Unknown:
		notAsked := &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Cluster: alias, API: "DescribeAcls", Why: "not requested"}
		return Authorizer{}, cmp.Or(acls.Reason(), notAsked)
	}
	if !settings.Known() {
		notAsked := &snapshot.UnknownReason{
			Code:    snapshot.ReasonNotAsked,
			Cluster: alias,
			API:     "DescribeConfigs broker",
			Why:     "the authorizer's settings were not requested",
		}
		return Authorizer{}, cmp.Or(settings.Reason(), notAsked)
	}
	entries := settings.OrZero()
	entry := func(key string) snapshot.ConfigEntry {
		if i := slices.IndexFunc(entries, func(e snapshot.ConfigEntry) bool { return e.Key == key }); i >= 0 {
			return entries[i]
		}
		return snapshot.ConfigEntry{}
	}
	setting := func(key string) string { return strings.TrimSpace(entry(key).Value) }
	name := setting("authorizer.class.name")
	if name == "" {
		return Authorizer{}, &snapshot.UnknownReason{Code: snapshot.ReasonNoAuthorizer, Why: "the cluster has no authorizer"}
	}
	if !slices.Contains(authorizers, name) {
		return Authorizer{}, &snapshot.UnknownReason{
			Code:    snapshot.ReasonUndetermined,
			Cluster: alias,
			Why:     fmt.Sprintf("the authorizer %q applies its own rules", name),
		}
	}
	authorizer := Authorizer{rules: rules, allowIfNoACL: strings.EqualFold(setting(KeyAllowIfNoACL), "true"),
		hidesAllowIfNoACL: entry(KeyAllowIfNoACL).Hidden}
	for u := range strings.SplitSeq(setting(KeySuperUsers), ";") {
		if u = strings.TrimSpace(u); u != "" {
			authorizer.superUsers = append(authorizer.superUsers, u)
		}
	}
	return authorizer, nil
}

const (
	KeySuperUsers   = "super.users"
	KeyAllowIfNoACL = "allow.everyone.if.no.acl.found"
)

// impliedBy maps an operation to the operations whose ALLOW also grants it. A DENY applies only to the operation it names.
var impliedBy = map[string][]string{
	"DESCRIBE":         {"READ", "WRITE", "DELETE", "ALTER"},
	"DESCRIBE_CONFIGS": {"ALTER_CONFIGS"},
}

// verdict is the result of an ACL evaluation. It is undecided if a matching ACL applies to specific hosts only.
type verdict int

const (
	undecided verdict = iota
	allowed
	Denied
)

// Authorize evaluates the ACLs as Kafka's authorizers do: super users are always allowed, a matching DENY beats a matching ALLOW, and
// allow.everyone.if.no.acl.found decides for a resource that has no ACLs.
func (authorizer Authorizer) Authorize(principal string, r Operation) verdict {
	if slices.Contains(authorizer.superUsers, principal) {
		return allowed
	}
	any, allow, maybe := false, false, false
	for _, a := range authorizer.rules {
		if !matchesResource(a, r) {
			continue
		}
		any = true
		if a.Principal != principal && a.Principal != "User:*" {
			continue
		}
		deny := a.Permission == "DENY"
		namesOperation := a.Operation == r.Operation || a.Operation == "ALL"
		if !namesOperation && (deny || !slices.Contains(impliedBy[r.Operation], a.Operation)) {
			continue
		}
		switch {
		case !isForAllHosts(a):
			maybe = true // the ACL applies to one host only, and mm2doctor does not know MirrorMaker 2's host
		case deny:
			return Denied
		default:
			allow = true
		}
	}
	switch {
	case maybe:
		return undecided
	case allow || !any && authorizer.allowIfNoACL:
		return allowed
	}
	return Denied
}

// Grants reports whether an ACL allows the operation from at least one host. Unlike Authorize, it ignores super.users
// and allow.everyone.if.no.acl.found.
func (authorizer Authorizer) Grants(principal string, r Operation) bool {
	return Authorizer{rules: authorizer.rules}.Authorize(principal, r) != Denied
}

// DenyACLs returns the DENY ACLs that match the principal and operation. No ALLOW can override them.
func (authorizer Authorizer) DenyACLs(principal string, r Operation) (out []snapshot.Acl) {
	for _, a := range authorizer.rules {
		namesPrincipal := a.Principal == principal || a.Principal == "User:*"
		namesOperation := a.Operation == r.Operation || a.Operation == "ALL"
		if a.Permission == "DENY" && namesPrincipal && namesOperation && matchesResource(a, r) {
			out = append(out, a)
		}
	}
	return out
}

func (authorizer Authorizer) WithoutACLs(rules []snapshot.Acl) Authorizer {
	authorizer.rules = slices.DeleteFunc(slices.Clone(authorizer.rules), func(a snapshot.Acl) bool { return slices.Contains(rules, a) })
	return authorizer
}

func matchesResource(a snapshot.Acl, r Operation) bool {
	if a.Resource != r.Resource {
		return false
	}
	if a.Pattern == "PREFIXED" {
		return strings.HasPrefix(r.Name, a.Name)
	}
	return a.Name == r.Name && !r.IsPrefix || a.Name == "*"
}

func isForAllHosts(a snapshot.Acl) bool { return a.Host == "*" || a.Host == "" }
