package connectivity

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var evidenceDenied = check.Check{
	Code:        codes.EvidenceDenied,
	Granularity: finding.PerCluster,
}.OnSubject(findDeniedReads)

// findDeniedReads reports the requests that a cluster's ACLs denied to mm2doctor itself.
func findDeniedReads(model *flow.Model, s flow.CheckSubject) check.Problem {
	if p := findFailedConnection(s.Cluster, codes.EvidenceDenied); p != nil {
		return p
	}
	denied := failedReads(model, s.Cluster, snapshot.ReasonDenied)
	if len(denied) == 0 {
		return nil
	}
	return deniedReads{cluster: s.Cluster, requests: denied}
}

type deniedReads struct {
	cluster  *flow.Cluster
	requests []*snapshot.UnknownReason
}

func (p deniedReads) Finding() *finding.Finding {
	reasons := lists.Map(p.requests, func(r *snapshot.UnknownReason) string { return r.API + ": " + r.Why })
	reasons = sorted.Set(reasons)

	c := p.cluster
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s denied %d of mm2doctor's read requests (%s)",
			c.Alias, len(reasons), strings.Join(reasons[:min(3, len(reasons))], "; ")),
		Consequence: "Checks that need the denied information were skipped.",
	}
	fd.AddEvidence("refused", len(reasons))
	fd.AddEvidence("first", reasons[0])
	if c.Principal != "" {
		fd.AddEvidence("principal", c.Principal)
	}
	fd.Confirm(finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: "kafka-acls.sh --bootstrap-server " + repair.BootstrapArgs(c) + " --list",
		LookFor: "the ACLs of mm2doctor's principal",
	})
	return fd
}

func (p deniedReads) Fixes(check.MergedFinding) []repair.Fix {
	text := "Grant read access to mm2doctor's principal, or run mm2doctor as a principal that has it."
	principal := p.cluster.Principal
	if principal == "" {
		principal = "User:PRINCIPAL"
		text += " In the command, replace PRINCIPAL with the name that mm2doctor authenticates as."
	}
	permissions := lists.FlatMap(p.requests, permissionsFor)
	if len(permissions) == 0 {
		return repair.KafkaFix(text, 0)
	}
	return repair.GrantACLsFixes(p.cluster, principal, text, withWildcards(permissions))
}

// permissionsFor returns the ACL operations that a denied request needs. request.API holds the name of the request, a
// space, and the name of the group or topic.
func permissionsFor(request *snapshot.UnknownReason) []access.Operation {
	api, name, ok := strings.Cut(request.API, " ")
	if !ok {
		return nil
	}
	describe := func(resource, name string) access.Operation {
		return access.Operation{Operation: "DESCRIBE", Resource: resource, Name: name}
	}
	switch api {
	case "DescribeGroups", "OffsetFetch", "FindCoordinator", "ConsumerGroupDescribe":
		return []access.Operation{describe("GROUP", name)}
	case "Fetch", "ListOffsets", "Metadata":
		return []access.Operation{{Operation: "READ", Resource: "TOPIC", Name: name}, describe("TOPIC", name)}
	case "ListGroups": // mm2doctor goes on to describe the listed groups, so it needs that permission too
		return []access.Operation{describe("CLUSTER", access.ClusterResourceName), describe("GROUP", "*")}
	case "DescribeCluster":
		return []access.Operation{describe("CLUSTER", access.ClusterResourceName)}
	}
	return nil
}

// maxNamedResources is how many groups or topics a suggested kafka-acls.sh command may name.
const maxNamedResources = 5

// withWildcards replaces the names of groups or topics with "*" if there are too many for a readable command.
func withWildcards(permissions []access.Operation) []access.Operation {
	names := map[string]map[string]bool{} // by type of resource
	for _, p := range permissions {
		if names[p.Resource] == nil {
			names[p.Resource] = map[string]bool{}
		}
		names[p.Resource][p.Name] = true
	}
	var out []access.Operation
	for _, p := range permissions {
		if p.Resource != "CLUSTER" && len(names[p.Resource]) > maxNamedResources {
			p.Name = "*"
		}
		out = lists.AppendNew(out, p)
	}
	return out
}
