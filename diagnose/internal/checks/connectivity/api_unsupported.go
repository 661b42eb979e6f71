package connectivity

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var apiUnsupported = check.Check{
	Code:        codes.APIUnsupported,
	Granularity: finding.PerCluster,
}.OnSubject(findUnsupportedReads)

// findUnsupportedReads reports requests that the brokers do not offer in any version that mm2doctor can use.
func findUnsupportedReads(model *flow.Model, s flow.CheckSubject) check.Problem {
	if tooOld := findFailedConnection(s.Cluster, codes.APIUnsupported); tooOld != nil {
		return tooOld
	}
	requests := failedReads(model, s.Cluster, snapshot.ReasonUnsupported)
	if len(requests) == 0 {
		return nil
	}
	return unsupportedReads{cluster: s.Cluster, requests: requests}
}

type unsupportedReads struct {
	check.NoFixes
	cluster  *flow.Cluster
	requests []*snapshot.UnknownReason
}

func (p unsupportedReads) Finding() *finding.Finding {
	var apis []string
	for _, r := range p.requests {
		api, _, _ := strings.Cut(r.API, " ")
		apis = append(apis, api)
	}
	apis = sorted.Set(apis)

	release := p.cluster.Version.ValueOr("version not identifiable from their APIs")
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the brokers of %s (%s) are too old for %s, or have it disabled: %s",
			p.cluster.Alias, release, flow.JoinTruncated(apis, 3), p.requests[0].Why),
		Consequence: "Checks that need the unsupported request are listed as not checked. The rest of the diagnosis " +
			"is unaffected.",
	}
	fd.AddEvidence("brokers", release)
	fd.AddEvidence("not answered", strings.Join(apis, ", "))
	fd.AddEvidence("facts not known", len(p.requests))
	fd.Confirm(apiVersionsCommand(p.cluster, "the versions of "+flow.JoinTruncated(apis, 3)))
	return fd
}
