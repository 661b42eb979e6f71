package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var applicationACLs = check.Check{
	Code:       codes.ApplicationACLMissing,
	Applies:    func(_ *flow.Model, s flow.CheckSubject) bool { return wereACLsRequested(s.Flow.Dst) },
	SkipReason: accessUndecidedReason,
}.OnFlow(findRefusedApplications)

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
	return refusedApplications{flow: f, refused: refused}
}

type refusedApplications struct {
	flow    *flow.Flow
	refused access.Gaps
}

// maxListedPrincipals limits the principals for which a finding has evidence.
const maxListedPrincipals = 10

func (p refusedApplications) Finding() *finding.Finding {
	f, first, byPrincipal := p.flow, p.refused[0].Principal, p.refused.ByPrincipal()
	fd := &finding.Finding{
		Kind:    finding.KindQuestion, // the principal is inferred, and the failover may have a step that grants the ACLs
		Subject: finding.Subject{Cluster: f.Target},
		Cause: fmt.Sprintf("the ACLs on %s do not grant %s %s, although this principal has that access on %s",
			f.Target, first, flow.JoinTruncated(repair.PermissionTexts(byPrincipal[0]), 3), f.Source),
		Consequence: "After a failover, an application that authenticates to " + f.Target +
			" as " + first + " is denied access",
	}
	if others := p.refused.Principals()[1:]; len(others) > 0 {
		fd.Cause += "; likewise " + flow.JoinTruncated(others, 3)
	}
	if f.Dst.HidesSetting(access.KeySuperUsers) {
		fd.Consequence += ", unless that principal is in " + access.KeySuperUsers + ", which the brokers do not show"
	}
	fd.Consequence += "."
	for _, own := range byPrincipal[:min(len(byPrincipal), maxListedPrincipals)] {
		fd.AddEvidence("missing for "+own[0].Principal, flow.JoinTruncated(repair.PermissionTexts(own), 10))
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
	return flow.JoinTruncated(lists.Map(operations, access.Operation.String), limit)
}

func (p refusedApplications) Fixes(check.MergedFinding) []repair.Fix {
	target := p.flow.Dst
	text := "Grant the missing ACLs on " + target.Alias + ". MirrorMaker 2 does not sync Write ACLs or group ACLs."
	entry := finding.IgnoreEntry{Rule: codes.ApplicationACLMissing.String(), Flow: p.flow.Name(), Reason: "granted-at-failover"}
	accept := repair.Fix{Text: "If a step of your failover grants them, put this in .mm2doctor.yaml: " + finding.IgnoreLine(entry) + "."}
	return []repair.Fix{repair.ApplicationACLsFix(target, p.refused, text), accept}
}
