package read

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
)

// Survey is a diagnosis of all enabled flows that a session has selected.
type Survey struct {
	Report *finding.Report // empty if no flow could be read
	Model  *flow.Model     // the flows of Report
}

// Survey leaves out the flows of clusters that are known not to answer, since waiting for them again would add nothing.
func (r *Reader) Survey(ctx context.Context, unread []string) (*Survey, error) {
	fork := r.session.Fork()
	defer fork.Close()
	fork.CoverWholeDeployment()
	enabled := r.session.EnabledFlows()
	fork.Request.Flows = nameset.Filter(fork.Request.Flows, func(f snapshot.Flow) bool {
		isEnabled := slices.ContainsFunc(enabled, func(other snapshot.Flow) bool { return other.Name() == f.Name() })
		return isEnabled || fork.AddressesOnly
	})
	for _, alias := range unread {
		fork.ForgetCluster(alias)
	}
	if len(fork.Request.Flows) == 0 {
		return &Survey{Report: &finding.Report{}, Model: flow.NewModel(&snapshot.Snapshot{})}, nil
	}
	result, err := diagnose.Run(ctx, fork, r.diagnosing)
	if err != nil {
		return nil, err
	}
	return &Survey{Report: result.Report, Model: flow.NewModel(result.Snapshot)}, nil
}

// Has reports whether a flow was diagnosed.
func (s *Survey) Has(id mm2.FlowID) bool {
	return slices.ContainsFunc(s.Model.Flows, func(f *flow.Flow) bool { return f.Name() == id.String() })
}
