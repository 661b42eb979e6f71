package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
)

// UnmetNeed is the cause that the walk of a flow has found.
type UnmetNeed struct {
	Flow    *flow.Flow
	Results walk.Results // of one kind, on one cluster
}

func (p UnmetNeed) Finding() *finding.Finding {
	f, r := p.Flow, p.Results[0]
	fd := &finding.Finding{
		Title:       "MirrorMaker 2 cannot " + r.Step.Action,
		Severity:    finding.Error,
		Cause:       r.Detail,
		Consequence: "Records or group offsets do not reach " + f.Target + ", and waiting will not change that.",
	}
	fd.AddEvidence("step", r.Step.Action)
	switch {
	case r.Kind == steps.ACL:
		fd.Cause = p.describeDenial(fd)
	case r.On.ACLType() == "TOPIC":
		fd.Confirm(repair.DescribeTopicCommand(r.Cluster, r.Name, "whether the topic exists, its replicas and its settings"))
	case r.Kind == steps.BrokersTopic:
		fd.Confirm(repair.DescribeBrokerConfigsCommand(r.Cluster, r.Settings[0].Key))
	}
	if others := p.names()[1:]; len(others) > 0 && r.Kind != steps.ACL {
		fd.Cause += ". It also fails at " + flow.JoinTruncated(others, 3)
	}
	if r.IsOpposite {
		fd.Cause += fmt.Sprintf(". This fails the worker of %s->%s, which ends the whole process unless it is started with --clusters %[1]s",
			f.Target, f.Source)
	}
	switch {
	case r.Step.Role == steps.WorkerStart:
		fd.Consequence = "The worker does not start, so neither records nor offsets are replicated."
	case r.Step.ID == steps.StoreOffsets:
		fd.Consequence = "After each restart, every topic is replicated again from its beginning."
	case r.Step.ID == steps.ReportStatus:
		fd.Consequence = "Nobody can see whether a task has failed."
	case r.MayBeHarmless:
		fd.Title = "MirrorMaker 2 could not replicate " + cmp.Or(r.SourceTopic, r.Name) + ", which may be unused"
		fd.Consequence = "If " + cmp.Or(r.SourceTopic, r.Name) + " is in use on " + f.Source + ", now or later, it is not replicated."
	}
	if r.MayBeHarmless {
		fd.Severity = finding.Warning
	}
	return fd
}

func (p UnmetNeed) names() []string {
	return slices.Compact(lists.Map(p.Results, func(r walk.Result) string { return r.Name }))
}

func (p UnmetNeed) denied() (operations []access.Operation) {
	isListed := map[access.Operation]bool{}
	for _, r := range p.Results {
		for _, op := range r.Denied {
			if !isListed[op] {
				operations, isListed[op] = append(operations, op), true
			}
		}
	}
	return operations
}

func (p UnmetNeed) describeDenial(fd *finding.Finding) string {
	r, denied := p.Results[0], p.denied()
	c, principal := r.Cluster, cmp.Or(r.Principal, unknownPrincipal)
	addDenialEvidence(fd, c, principal, denied)
	text := fmt.Sprintf("%s lacks %s on %s", cmp.Or(r.Principal, "its principal"), operationsText(denied, 4), c.Alias)
	if !c.UsesMM2Credentials {
		text += hiddenExceptionsText(c, denied)
	}
	return text
}

// IsReportedBy reports whether a check has found the same fault, so that its finding can stand for this one.
func (p UnmetNeed) IsReportedBy(other check.Problem) bool {
	r := p.Results[0]
	switch other := other.(type) {
	case commitDenial:
		return p.IsReportedBy(other.aclDenial)
	case aclDenial:
		named := other.onTarget
		if r.Cluster == p.Flow.Src {
			named = other.onSource
		}
		return r.Kind == steps.ACL && slices.Contains(named, r.Denied[0]) && r.Principal == walk.PrincipalOn(p.Flow, r.Cluster)
	case unusableStorageTopic:
		return other.name == r.Name && r.Step.ID == steps.VerifyStorage
	}
	return false
}
