package connectivity

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
)

// A few resources are listed by name; more are replaced by one wildcard. Each resource type is counted separately.
func TestManyResourcesBecomeWildcard(t *testing.T) {
	var rs []access.Operation
	for _, g := range []string{"a", "b", "c", "d", "e"} {
		rs = append(rs, access.Operation{Operation: "DESCRIBE", Resource: "GROUP", Name: g})
	}
	rs = append(rs, access.Operation{Operation: "READ", Resource: "TOPIC", Name: "t"}, access.Operation{Operation: "DESCRIBE", Resource: "CLUSTER", Name: access.ClusterResourceName})
	if got := withWildcards(rs); !slices.Equal(got, rs) {
		t.Errorf("%v", got)
	}
	want := []access.Operation{{Operation: "DESCRIBE", Resource: "GROUP", Name: "*"}, {Operation: "READ", Resource: "TOPIC", Name: "t"}, {Operation: "DESCRIBE", Resource: "CLUSTER", Name: access.ClusterResourceName}}
	if got := withWildcards(append([]access.Operation{{Operation: "DESCRIBE", Resource: "GROUP", Name: "f"}}, rs...)); !slices.Equal(got, want) {
		t.Errorf("%v", got)
	}
}
