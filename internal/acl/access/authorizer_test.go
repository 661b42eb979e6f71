package access

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func acl(permission, operation, resource, name, pattern string) snapshot.Acl {
	return snapshot.Acl{Principal: "User:mm2", Host: "*", Permission: permission, Operation: operation, Resource: resource, Name: name, Pattern: pattern}
}

// TestACLEvaluation covers deny before allow, prefixes, wildcards, implied operations, hosts, and the result without any ACL.
func TestACLEvaluation(t *testing.T) {
	other := acl("ALLOW", "READ", "TOPIC", "a.orders", "LITERAL")
	other.Principal = "User:app"
	host := acl("ALLOW", "READ", "TOPIC", "a.orders", "LITERAL")
	host.Host = "10.0.0.7"
	everyone := acl("ALLOW", "READ", "TOPIC", "*", "LITERAL")
	everyone.Principal = "User:*"
	read, describe := TopicOperation("READ", "a.orders"), TopicOperation("DESCRIBE", "a.orders")
	for _, c := range []struct {
		name string
		book Authorizer
		r    Operation
		want verdict
	}{
		{"no rule", Authorizer{}, read, Denied},
		{"no rule, everyone may", Authorizer{allowIfNoACL: true}, read, allowed},
		{"a rule for somebody else ends that", Authorizer{allowIfNoACL: true, rules: []snapshot.Acl{other}}, read, Denied},
		{"a rule on another topic does not", Authorizer{allowIfNoACL: true, rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "x", "LITERAL")}}, read, allowed},
		{"super user", Authorizer{superUsers: []string{"User:mm2"}, rules: []snapshot.Acl{acl("DENY", "ALL", "TOPIC", "*", "LITERAL")}}, read, allowed},
		{"literal", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "a.orders", "LITERAL")}}, read, allowed},
		{"a literal is no prefix", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "a.", "LITERAL")}}, read, Denied},
		{"prefix", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "a.", "PREFIXED")}}, read, allowed},
		{"wildcard", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "*", "LITERAL")}}, read, allowed},
		{"a prefix * is a name", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "*", "PREFIXED")}}, read, Denied},
		{"everyone's rule", Authorizer{rules: []snapshot.Acl{everyone}}, read, allowed},
		{"all operations", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "ALL", "TOPIC", "a.orders", "LITERAL")}}, read, allowed},
		{"read implies describe", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "a.orders", "LITERAL")}}, describe, allowed},
		{"describe does not imply read", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "DESCRIBE", "TOPIC", "a.orders", "LITERAL")}}, read, Denied},
		{"another resource", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "GROUP", "a.orders", "LITERAL")}}, read, Denied},
		{"deny beats allow", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "READ", "TOPIC", "a.orders", "LITERAL"), acl("DENY", "READ", "TOPIC", "a.", "PREFIXED")}}, read, Denied},
		{"a denied read leaves describe", Authorizer{rules: []snapshot.Acl{acl("ALLOW", "WRITE", "TOPIC", "a.orders", "LITERAL"), acl("DENY", "READ", "TOPIC", "a.orders", "LITERAL")}}, describe, allowed},
		{"from one host only", Authorizer{rules: []snapshot.Acl{host}}, read, undecided},
	} {
		if got := c.book.Authorize("User:mm2", c.r); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
