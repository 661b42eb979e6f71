package access

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var (
	someNames      = []string{"a", "app", "app-", "app-x-changelog", "app-y-repartition", "orders", "or", "out"}
	someResources  = []string{"TOPIC", "TOPIC", "GROUP", "TRANSACTIONAL_ID"}
	someOperations = []string{"READ", "WRITE", "CREATE", "DELETE"}
)

func randomACLs(r *rand.Rand, count int) (acls []snapshot.Acl) {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	for range count {
		a := snapshot.Acl{
			Principal: pick("User:u", "User:u", "User:u", everyone), Host: pick("*", "*", "*", "*", "h1"),
			Resource: pick(someResources...), Name: pick(someNames...), Pattern: pick("LITERAL", "PREFIXED"),
			Operation: pick(pick(someOperations...), "ALL"), Permission: pick("ALLOW", "ALLOW", "ALLOW", "ALLOW", "DENY"),
		}
		if r.IntN(10) == 0 {
			a.Name, a.Pattern = "*", "LITERAL"
		}
		acls = append(acls, a)
	}
	return acls
}

// brokerAllows decides one request of User:u, without the code under test.
func brokerAllows(acls []snapshot.Acl, host, operation, resource, name string) (isAllowed bool) {
	for _, a := range acls {
		namesIt := a.Name == name || a.Name == "*" || a.Pattern == "PREFIXED" && strings.HasPrefix(name, a.Name)
		if !namesIt || a.Resource != resource || a.Host != "*" && a.Host != host || a.Operation != "ALL" && a.Operation != operation {
			continue
		}
		if a.Permission == "DENY" {
			return false
		}
		isAllowed = true
	}
	return isAllowed
}

func TestGrantingTheGapsIsEnoughAndNoWider(t *testing.T) {
	isPlain := func(g Gap) bool { return g.Caution == "" }
	for seed := range uint64(600) {
		r, replicaPrefix := rand.New(rand.NewPCG(seed, 0)), []string{"", "a."}[seed%2]
		ownGroup := snapshot.Acl{Principal: "User:u", Host: "*", Resource: "GROUP", Name: "app", Operation: "READ", Permission: "ALLOW"}
		source, target := append(randomACLs(r, 10), ownGroup), randomACLs(r, 3)
		apps := Applications{
			Groups: []string{"app"}, TopicsOf: map[string][]string{"app": {"orders", "app-y-repartition"}}, TargetNames: map[string]string{},
			AreMoving: true, Rename: func(name string) string { return replicaPrefix + name },
		}
		for _, topic := range []string{"orders", "out", "app-x-changelog", "app-y-repartition"} {
			apps.TargetNames[topic] = apps.Rename(topic)
		}
		var granted []snapshot.Acl
		for _, g := range apps.Compare(Authorizer{rules: source}, Authorizer{rules: target}).Gaps.Where(isPlain) {
			granted = append(granted, snapshot.Acl{Principal: g.Principal, Host: "*", Resource: g.Resource, Name: g.Name,
				Pattern: map[bool]string{true: "PREFIXED"}[g.IsPrefix], Operation: g.Operation.Operation, Permission: "ALLOW"})
		}
		if left := apps.Compare(Authorizer{rules: source}, Authorizer{rules: slices.Concat(target, granted)}).Gaps.Where(isPlain); left != nil {
			t.Fatalf("seed %d: a second attempt would grant %v", seed, left)
		}
		for range 200 {
			host, name := []string{"h1", "h2"}[r.IntN(2)], someNames[r.IntN(len(someNames))]+[]string{"", "z"}[r.IntN(2)]
			operation, resource := someOperations[r.IntN(4)], someResources[r.IntN(4)]
			wasAllowed := brokerAllows(source, host, operation, resource, name)
			onReplica := replicaPrefix != "" && resource == "TOPIC" && brokerAllows(granted, host, operation, resource, replicaPrefix+name)
			if !wasAllowed && (onReplica || brokerAllows(granted, host, operation, resource, name)) || onReplica && operation != "READ" {
				t.Fatalf("seed %d: %s on %s %s from %s is wider than on the source: %v", seed, operation, resource, name, host, granted)
			}
		}
	}
}
