package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/acl"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// aclStep adds or removes ACLs with kafka-acls.sh.
type aclStep struct{ text, command, undo string }

func (s aclStep) plan(m *flowModel) action {
	return action{
		series:       s.text,
		instructions: []finding.FixStep{withUndoCommand(finding.FixStep{Text: s.text, Program: shell.Run(s.command)}, shell.Run(s.undo))},
		note: m.operatorNote("If the principal is a KafkaUser, add the ACL to its spec.authorization.acls instead: " +
			"the User Operator removes ACLs that it does not manage."),
	}
}

func (aclStep) apply(*flowModel) {} // the model holds no ACLs

// PlanACLChanges returns the missing permissions that need an ALLOW ACL, and the steps that remove the DENY ACLs, which no ALLOW overrides.
// aclsOf gives at least the ACLs of an operation's resource. A DENY for one host stays unless removesHostDenials is set.
func PlanACLChanges(c *flow.Cluster, aclsOf func(access.Operation) access.Authorizer, principal string, missing []access.Operation,
	removesHostDenials bool) (add []access.Operation, remove []Step) {
	isRemoved := map[string]bool{}
	for _, op := range missing {
		acls := aclsOf(op)
		denying := slices.DeleteFunc(acls.DenyACLs(principal, op), func(a snapshot.Acl) bool { return a.Host != "*" && !removesHostDenials })
		for _, a := range denying {
			if command := removeDenyACLCommand(c, a); !isRemoved[command] {
				isRemoved[command] = true
				remove = append(remove, aclStep{
					text:    "remove the DENY ACL on " + c.Alias,
					command: command,
					undo:    strings.Replace(command, " --remove --force ", " --add ", 1),
				})
			}
		}
		if len(denying) == 0 || acls.WithoutACLs(denying).Authorize(principal, op) == access.Denied {
			add = append(add, op)
		}
	}
	return add, remove
}

func removeDenyACLCommand(c *flow.Cluster, a snapshot.Acl) string {
	cmd := aclCommand(c, a.Principal, []string{a.Operation}, acl.Resource{Kind: a.Resource, Name: a.Name})
	cmd = strings.Replace(cmd, " --add --allow-principal ", " --remove --force --deny-principal ", 1)
	if a.Host != "*" && a.Host != "" {
		cmd += " --deny-host " + finding.ShellQuote(a.Host)
	}
	if a.Pattern == "PREFIXED" {
		cmd += " --resource-pattern-type prefixed"
	}
	return cmd
}

func aclCommand(c *flow.Cluster, principal string, operations []string, resources ...acl.Resource) string {
	return acl.GrantCommand(strings.Join(c.Bootstrap, ","), adminFile(c), principal, operations, resources...)
}

func grantStep(c *flow.Cluster, principal string, operations []string, resources ...acl.Resource) Step {
	command := aclCommand(c, principal, operations, resources...)
	return aclStep{
		text:    "add the ACLs on " + c.Alias,
		command: command,
		undo:    strings.Replace(command, " --add ", " --remove --force ", 1),
	}
}

func isWiderThan(pattern, op access.Operation) bool {
	coversName := pattern.Name == acl.Wildcard || strings.HasPrefix(op.Name, pattern.Name)
	return pattern != op && pattern.Operation == op.Operation && pattern.Resource == op.Resource && coversName
}

// WithoutCovered leaves out the operations that a prefix or the wildcard among them covers.
func WithoutCovered(ops []access.Operation) []access.Operation {
	patterns := slices.DeleteFunc(slices.Clone(ops), func(op access.Operation) bool { return !op.IsPrefix && op.Name != acl.Wildcard })
	return slices.DeleteFunc(slices.Clone(ops), func(op access.Operation) bool {
		return slices.ContainsFunc(patterns, func(pattern access.Operation) bool { return isWiderThan(pattern, op) })
	})
}

func grants(rs []access.Operation) (out []acl.Grant) {
	for _, r := range rs {
		out = append(out, acl.Grant{Resource: acl.Resource{Kind: r.Resource, Name: r.Name, Prefixed: r.IsPrefix}, Operations: []string{r.Operation}})
	}
	return acl.MergeGrants(out)
}

// ACLGrant is what one principal is to be allowed on one cluster.
type ACLGrant struct {
	Cluster   *flow.Cluster
	Principal string
	Missing   []access.Operation
	Untested  []access.Operation // their ACLs may exist already, so an undo must not remove them
}

func (g ACLGrant) steps() (steps []Step) {
	for _, missing := range grants(g.Missing) {
		steps = append(steps, grantStep(g.Cluster, g.Principal, missing.Operations, missing.Resource))
	}
	for _, untested := range grants(without(g.Untested, g.Missing)) {
		steps = append(steps, repeatedStep{ManualStep{
			Text:    "add the ACLs that could not be tested on " + g.Cluster.Alias,
			Program: shell.Run(aclCommand(g.Cluster, g.Principal, untested.Operations, untested.Resource)),
			Undo:    "remove those of the ACLs that the principal did not have before",
		}})
	}
	return g.declaredIn(steps)
}

// declaredIn lets the first of the steps that add the ACLs declare them all, so that the gate judges them before any is added.
func (g ACLGrant) declaredIn(steps []Step) []Step {
	if len(steps) > 0 {
		steps[0] = grantingStep{steps[0], g}
	}
	return steps
}

type grantingStep struct {
	step  Step
	grant ACLGrant
}

func (s grantingStep) plan(m *flowModel) action {
	a, g := m.actionOf(s.step), s.grant
	authorizer, whyUnknown := g.Cluster.Authorizer()
	aclsOf := authorizer.ByResource()
	for i, op := range slices.Concat(g.Missing, g.Untested) {
		// A resource on which a request has been denied is not open to everyone, even if its ACLs cannot be read.
		isDenied := i < len(g.Missing) && !op.IsPrefix && op.Name != acl.Wildcard
		facts := gate.Facts{IsOpenToEveryone: aclsOf(op).IsOpenToEveryone(op)}
		if whyUnknown != nil && whyUnknown.Code != snapshot.ReasonNoAuthorizer && !isDenied {
			facts.IsOpenToEveryone = tristate.Unknown
		}
		resource := gate.Object{Kind: gate.KindACL, Cluster: g.Cluster.Alias, Name: op.Name, IsPrefix: op.IsPrefix}
		a.declare(gate.Effect{Action: gate.Grant, Object: resource, Field: op.Resource, Value: op.Operation}, facts)
	}
	return a
}

func (grantingStep) apply(*flowModel) {} // the model holds no ACLs

// GrantACLsFixes is GrantOnClustersFixes for operations that one cluster is known to deny.
func GrantACLsFixes(c *flow.Cluster, principal, text string, missing []access.Operation) []Fix {
	return GrantOnClustersFixes(text, ACLGrant{Cluster: c, Principal: principal, Missing: missing})
}

// GrantOnClustersFixes returns two alternative fixes that add ACLs: with kafka-acls.sh, or in a Strimzi KafkaUser resource. The second is needed
// because the User Operator removes ACLs that the resource does not list.
func GrantOnClustersFixes(text string, all ...ACLGrant) []Fix {
	byTool, byOperator := Fix{Mode: mm2.ModeKafka, Text: text}, Fix{Mode: mm2.ModeStrimzi}
	var aliases []string
	for _, g := range all {
		rules := lists.Map(grants(slices.Concat(g.Missing, g.Untested)), acl.Grant.KafkaUserRule)
		user := acl.KafkaUserName(g.Principal)
		if len(all) > 1 {
			user += " of " + g.Cluster.Alias
		}
		aliases = append(aliases, g.Cluster.Alias)
		byTool.Steps = append(byTool.Steps, g.steps()...)
		byOperator.Steps = append(byOperator.Steps, g.declaredIn(kafkaUserSteps(user, rules))...)
	}
	byOperator.Text = "With the Strimzi User Operator on " + strings.Join(aliases, " and ") + ": add these ACLs to " +
		"spec.authorization.acls of the KafkaUser; the operator removes ACLs that kafka-acls.sh created for its users."
	return []Fix{byTool, byOperator}
}

// kafkaUserSteps returns a step for each rule or, if there are many, one for all.
func kafkaUserSteps(user string, rules []string) (steps []Step) {
	perStep, what, undo := 1, "this ACL", "remove that element"
	if len(rules) > longestListedSeries {
		perStep, what, undo = len(rules), "these ACLs", "remove those elements"
	}
	for part := range slices.Chunk(rules, perStep) {
		step := ManualStep{
			Text:       "add " + what + " to the KafkaUser " + user,
			Properties: finding.NamedValues{{Name: "spec.authorization.acls[]", Value: strings.Join(part, ", ")}},
			Fragment:   []string{"# spec.authorization.acls"},
			Undo:       undo,
		}
		for _, rule := range part {
			step.Fragment = append(step.Fragment, "- "+rule)
		}
		steps = append(steps, step)
	}
	return steps
}
