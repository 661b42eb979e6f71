package diagnosing

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// checkNotRetired returns a usage error if there is no flow to diagnose because a migration has ended. The diagnosis would advise
// enabling that flow again, and exit code 0 would promise a standby that the groups do not have.
func (o *Options) checkNotRetired(s *snapshot.Snapshot) error {
	if len(s.Flows) > 0 || len(s.UnresolvedFlows) != 1 || s.UnresolvedFlows[0].Slug != slugs.FlowNotEnabled {
		return nil
	}
	retired, err := o.History.Store.Retirements()
	if err != nil {
		return err
	}
	named := s.UnresolvedFlows[0].Flow
	for _, r := range retired {
		switch id := mm2.ParseFlowID(named); {
		case named == "":
			return problem.Usagef("%q is retired, and no flow is left to diagnose; to give the groups a standby, "+
				"enable a flow from the cluster on which they run", r.Cluster)
		case id.Source == r.Cluster, id.Target == r.Cluster:
			return problem.Usagef("%q is retired, so %s has ended; leave out --flow", r.Cluster, named)
		}
	}
	return nil
}
