package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NewFlow says where a flow that a fix deploys will be found.
type NewFlow struct {
	Connector     string // the name of its source connector
	Resource      string // the name of its KafkaMirrorMaker2 resource; empty without Strimzi
	ExportCommand string // prints that resource; empty if mm2doctor reads resources from Kubernetes itself
}

func describeNewFlow(f snapshot.Flow) *NewFlow {
	created := &NewFlow{Connector: f.SourceConnector}
	if f.Resource == nil {
		return created
	}
	created.Resource = f.Resource.Name
	if f.Resource.Live == nil {
		created.ExportCommand = repair.KubectlCommand(modelOf(f), "get", "-o yaml")
	}
	return created
}

// flowsBetweenClusters returns the flows of the input between the route's two clusters, in either direction.
func (r *route) flowsBetweenClusters() (flows []snapshot.Flow) {
	for _, id := range []mm2.FlowID{r.direction(), r.direction().Reversed()} {
		if f, ok := r.Session.FindFlow(id); ok {
			flows = append(flows, f)
		}
	}
	return flows
}

func (r *route) enabledFlows() []snapshot.Flow {
	return slices.DeleteFunc(r.flowsBetweenClusters(), func(f snapshot.Flow) bool {
		return f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	})
}

// selectOwnFlow makes a session read only the flow in the direction of the move, and reports whether there is one. In a
// failback, --flow names the opposite flow, so the session has not selected this one.
func (r *route) selectOwnFlow(s *session.Session) bool {
	name := r.direction().String()
	if keepOnlyFlow(s, name) {
		return true
	}
	s.Request.Flows = slices.DeleteFunc(r.enabledFlows(), func(f snapshot.Flow) bool { return f.Name() != name })
	s.Request.UnselectedFlows = slices.DeleteFunc(s.Request.UnselectedFlows, func(f snapshot.Flow) bool { return f.Name() == name })
	return len(s.Request.Flows) > 0
}

// loopObstacles reports topics that are replicated in a loop between the route's clusters.
func (r *route) loopObstacles(ctx context.Context) ([]Obstacle, error) {
	report, err := r.diagnoseLoops(ctx)
	if err != nil {
		return nil, err
	}
	obstacles, _ := diagnosisObstacles(report, false)
	return obstacles, nil
}

// recheckDeployment stops a move that is resumed before its write, if a resource is not applied, or records loop or do not
// arrive. The steps that set up a return flow are taken between two runs, and so after the readiness check.
func (r *runner) recheckDeployment(ctx context.Context) error {
	if r.isSourceLost() || r.move.IsWritten() {
		return nil
	}
	r.readPair(ctx)
	loops, err := r.loopObstacles(ctx)
	if err != nil {
		return err
	}
	if err := r.stopOnObstacles(append(r.unappliedSpecObstacles(), loops...), nil); err != nil {
		return err
	}
	return r.recheckArrivals(ctx)
}

// withoutIDsOf returns the obstacles whose ID is not that of one in reported.
func withoutIDsOf(reported, obstacles []Obstacle) []Obstacle {
	return slices.DeleteFunc(obstacles, func(o Obstacle) bool {
		return slices.ContainsFunc(reported, func(x Obstacle) bool { return x.ID == o.ID })
	})
}
