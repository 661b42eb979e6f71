package read

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// returnFlowCodes are the diagnostic checks that apply to a return flow, which replicates records back for a failback.
// Such a flow starts in the middle of its topics and syncs no group offsets.
var returnFlowCodes = []finding.Code{
	codes.ClusterUnreachable,
	codes.AuthenticationFailed,
	codes.EvidenceDenied,
	codes.SourceConnectorNotWorking,
	codes.RecordsRejected,
	codes.AbortedRecordsReplicated,
	codes.SameCluster,
	codes.FailbackReinjects,
}

// Diagnosis runs the checks of the diagnose command on the flow in the move's direction. It returns nil if the move needs no
// such flow, or the input lacks it.
func (r *Reader) Diagnosis(ctx context.Context, s *situation.Situation, groups []string, usesReturnFlow bool) (*finding.Report, error) {
	fork := r.SessionFor(groups)
	defer fork.Close()
	needsFlow := s.Previous == nil || usesReturnFlow
	if !needsFlow || !selectOwnFlow(s, fork) {
		return nil, nil
	}
	fork.Request.AllReplicatedTopics = true
	result, err := diagnose.Run(ctx, fork, r.diagnosisOptions(s.IsFirstMove(groups)))
	if err != nil {
		return nil, err
	}

	report := result.Report
	if len(s.Wave.Selection.Groups) > 0 { // naming a group says where it lives
		report.Findings = nameset.Filter(report.Findings, func(f finding.Finding) bool { return f.Code != codes.GroupHomeUnknown })
	}
	return report, nil
}

// diagnosisOptions returns r.diagnosing with the measuring of replication lag switched on. Unless runsAllChecks is set,
// the checks are limited to returnFlowCodes.
func (r *Reader) diagnosisOptions(runsAllChecks bool) diagnose.Options {
	o := r.diagnosing
	o.LoadEngineOptions = func() (engine.Options, error) {
		options, err := r.diagnosing.LoadEngineOptions()
		options.MeasureLag, options.IsForMove = true, true
		if !runsAllChecks {
			options.OnlyCodes = returnFlowCodes
		}
		return options, err
	}
	return o
}

// MayLoop reports whether both clusters can be read, and flows may lead both ways between them.
func (r *Reader) MayLoop(s *situation.Situation) bool {
	if !r.isConnectedToBoth(s) {
		return false
	}
	for _, f := range s.Flows {
		if f.ReverseFlow() != nil || activity.HasTraceOfOppositeFlow(f) {
			return true
		}
	}
	return false
}

// Loops returns a report with only the findings of diagnose about loops between the two clusters. It reads
// the running configuration of both flows, because an exclusion that is only in a file or a resource stops no loop.
func (r *Reader) Loops(ctx context.Context, s *situation.Situation) (*finding.Report, error) {
	if !r.MayLoop(s) {
		return &finding.Report{}, nil
	}
	options, err := r.diagnosing.LoadEngineOptions()
	if err != nil {
		return nil, err
	}

	fork := r.session.Fork()
	defer fork.Close()
	needsGroups := s.KnownLoop().Exists() // they decide which flow the fix cuts
	fork.Request.Flows, fork.Request.UnselectedFlows = s.EnabledFlows(), nil
	fork.Request.GroupFilter = func(string) bool { return needsGroups }
	fork.Request.AllReplicatedTopics = true
	snap, err := fork.TakeSnapshot(ctx)
	if err != nil {
		return nil, err
	}

	options.OnlyCodes, options.FindingsOnly = []finding.Code{codes.FailbackReinjects}, true
	report, _ := engine.Run(snap, options)
	report.Findings = slices.DeleteFunc(report.Findings, func(f finding.Finding) bool {
		return f.Code != codes.FailbackReinjects
	})
	return report, nil
}

// UnappliedSpecs returns those signs for the flows between the two clusters.
func (r *Reader) UnappliedSpecs(s *situation.Situation) (specs []situation.UnappliedSpec) {
	for _, f := range s.Described {
		for _, sign := range r.session.UnappliedSpec(f) {
			specs = append(specs, situation.UnappliedSpec{Flow: situation.ModelOf(f), Sign: sign})
		}
	}
	return specs
}
