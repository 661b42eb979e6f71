package worker

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var applicationACLs = check.Check{
	Code:       codes.ApplicationACLMissing,
	Applies:    mayServeFailover,
	SkipReason: accessUndecidedReason,
}.OnFlow(findRefusedApplications)

// mayServeFailover is false for a flow without checkpoints, which replicates only records.
func mayServeFailover(_ *flow.Model, s flow.CheckSubject) bool {
	replicatesOnlyRecords := isDisabled(s.Flow, flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled)
	return wereACLsRequested(s.Flow.Dst) && !replicatesOnlyRecords
}

func accessUndecidedReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if compared := failoverAccessOf(s.Flow); len(compared.Refused) == 0 {
		return compared.Undecided
	}
	return nil
}

// findRefusedApplications reports the principals that may use a group or topic on the source, and not on the target.
func findRefusedApplications(f *flow.Flow) check.Problem {
	refused := failoverAccessOf(f).Refused
	if len(refused) == 0 {
		return nil
	}
	return refusedApplications{flow: f, principals: slices.Sorted(maps.Keys(refused)), refused: refused}
}

type refusedApplications struct {
	flow       *flow.Flow
	principals []string
	refused    map[string][]access.Operation
}

// maxListedPrincipals limits the principals for which a finding has evidence and commands.
const maxListedPrincipals = 10

func (p refusedApplications) listed() []string {
	return p.principals[:min(len(p.principals), maxListedPrincipals)]
}

func (p refusedApplications) Finding() *finding.Finding {
	f, first := p.flow, p.principals[0]
	fd := &finding.Finding{
		Subject: finding.Subject{Cluster: f.Target},
		Cause: fmt.Sprintf("the ACLs on %s do not grant %s %s, although this principal has that access on %s",
			f.Target, first, operationsText(p.refused[first], 3), f.Source),
		Consequence: "After a failover, an application that authenticates to " + f.Target +
			" as " + first + " is denied access",
	}
	if others := p.principals[1:]; len(others) > 0 {
		fd.Cause += "; likewise " + flow.JoinTruncated(others, 3)
	}
	if f.Dst.HidesSetting(access.KeySuperUsers) {
		fd.Consequence += ", unless that principal is in " + access.KeySuperUsers + ", which the brokers do not show"
	}
	fd.Consequence += "."
	for _, principal := range p.listed() {
		fd.AddEvidence("missing for "+principal, operationsText(p.refused[principal], 10))
	}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		fd.Confirm(finding.SuggestedCommand{
			Cluster: c.Alias,
			Command: listACLsCommand(c) + " --principal " + finding.ShellQuote(first),
			LookFor: "Read on the groups, and Read or Write on the topics",
		})
	}
	return fd
}

func operationsText(operations []access.Operation, limit int) string {
	var names []string
	for _, operation := range operations {
		names = append(names, operation.String())
	}
	return flow.JoinTruncated(names, limit)
}

func (p refusedApplications) Fixes(check.MergedFinding) []repair.Fix {
	target := p.flow.Dst
	text := "Grant the missing ACLs on " + target.Alias + ", now or as a step of your failover. " +
		"MirrorMaker 2 does not sync Write ACLs or group ACLs."
	if rest := len(p.principals) - len(p.listed()); rest > 0 {
		text += " Then diagnose again for " + finding.CountWithNoun(rest, "more principal") + "."
	}
	authorizer, _ := target.Authorizer()
	aclsOf := authorizer.ByResource()
	var steps []repair.Step
	for _, principal := range p.listed() {
		add, remove := repair.PlanACLChanges(target, aclsOf, principal, p.refused[principal], false)
		for _, step := range append(remove, repair.GrantACLsFixes(target, principal, "", add)[0].Steps...) {
			if !slices.Contains(steps, step) { // one DENY for User:* can concern several principals
				steps = append(steps, step)
			}
		}
	}
	return repair.KafkaFix(text, 0, steps...)
}
