package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/acl"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ApplicationACLsFix grants the applications what they lack on a cluster. It leaves the gaps with a caution to the
// operator, and names the needed ones among them.
func ApplicationACLsFix(c *flow.Cluster, gaps access.Gaps, text string) Fix {
	fix := Fix{Mode: mm2.ModeKafka, Text: text}
	if byHand := gaps.Where(func(g access.Gap) bool { return g.IsNeeded && g.Caution != "" }); len(byHand) > 0 {
		fix.Text += " These need your own decision, and no command grants them: " + DescribeGaps(byHand) + "."
	}
	plain := gaps.Where(func(g access.Gap) bool { return g.Caution == "" })
	for _, own := range plain.ByPrincipal() {
		grant := ACLGrant{Cluster: c, Principal: own[0].Principal, Missing: operationsOf(own)}
		fix.Steps = append(fix.Steps, grant.declaredIn(grantSteps(c, own))...)
	}
	return fix
}

// maxResourcesPerCommand keeps a command well below the limits on its length.
const maxResourcesPerCommand = 100

// grantSteps puts resources with the same operations into one command, since each command starts a JVM.
func grantSteps(c *flow.Cluster, own access.Gaps) (steps []Step) {
	principal := own[0].Principal
	for _, alike := range groupBy(grantsOf(own), func(g acl.Grant) string { return fmt.Sprint(g.Operations, g.Prefixed) }) {
		resources := lists.Map(alike, func(g acl.Grant) acl.Resource { return g.Resource })
		for part := range slices.Chunk(resources, maxResourcesPerCommand) {
			steps = append(steps, grantStep(c, principal, alike[0].Operations, part...))
		}
	}
	return steps
}

func grantsOf(gaps access.Gaps) []acl.Grant { return grants(operationsOf(gaps)) }

func operationsOf(gaps access.Gaps) []access.Operation {
	return lists.Map(gaps, func(g access.Gap) access.Operation { return g.Operation })
}

var cautionTexts = map[access.Caution]string{
	access.Wildcard:      "a wildcard",
	access.HostLimit:     "limited to certain hosts: ",
	access.DenyRule:      "a DENY applies: ",
	access.Narrower:      "allowed in part",
	access.ProducersStay: "some producers stay",
	access.PaddedName:    "a name begins or ends with a space",
}

func cautionOf(g access.Gap) string {
	if g.Caution == "" {
		return ""
	}
	return " (" + cautionTexts[g.Caution] + g.Rule + ")"
}

// DescribeGaps names the first few gaps, each with its principal.
func DescribeGaps(gaps access.Gaps) string {
	var texts []string
	for _, own := range gaps.ByPrincipal() {
		for _, permission := range PermissionTexts(own) {
			texts = append(texts, own[0].Principal+" "+permission)
		}
	}
	return flow.JoinTruncated(texts, 5)
}

// PermissionTexts words the gaps of one principal by resource, as in "READ/WRITE on topic orders".
func PermissionTexts(own access.Gaps) (texts []string) {
	for _, alike := range groupBy(own, cautionOf) {
		for _, g := range grantsOf(alike) {
			op := access.Operation{Operation: strings.Join(g.Operations, "/"), Resource: g.Kind, Name: g.Name, IsPrefix: g.Prefixed}
			texts = append(texts, op.String()+cautionOf(alike[0]))
		}
	}
	return texts
}
