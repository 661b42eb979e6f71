package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Shortfall is what a flow's configuration needs of one principal on one cluster, less what the principal is known to have.
// It includes the steps that MirrorMaker 2 has never reached, so that one restart is enough.
type Shortfall struct {
	Denied   []access.Operation
	Untested []access.Operation
	// StopsReplication is set if records or group offsets depend on an operation that is certain to be denied.
	StopsReplication bool
	// MayLackACLSync stands for Alter on the cluster. That is in neither list, because its holder can grant any permission.
	MayLackACLSync bool
}

// permission is an ACL need of one resource, or of all whose names begin with a prefix.
type permission struct {
	*test
	isPattern bool // it stands for an entry of topics or groups that matches many names
}

// ShortfallOf tests every ACL need of the principal, which is "" if its name is unknown.
func ShortfallOf(f *flow.Flow, c *flow.Cluster, principal string) (s Shortfall) {
	permissions := testPermissions(f, c, principal)
	// A principal that has access to some names was given them one by one. A pattern would widen what is replicated.
	isGrantedByName := map[steps.Resource]bool{}
	for _, p := range permissions {
		isGrantedByName[p.On] = isGrantedByName[p.On] || p.State == Met && p.Operation != "CREATE" && p.SourceTopic != f.HeartbeatsTopic
	}
	isListed := map[access.Operation]bool{}
	for _, p := range permissions {
		op := p.operation()
		if p.State == Met || isListed[op] || p.isPattern && isGrantedByName[p.On] {
			continue
		}
		isListed[op] = true
		switch {
		case p.Step.ID == steps.SyncACLs && p.On == steps.TargetCluster:
			s.MayLackACLSync = true
		case p.State == Unmet:
			s.Denied = append(s.Denied, op)
			s.StopsReplication = s.StopsReplication || p.stopsReplication()
		default:
			s.Untested = append(s.Untested, op)
		}
	}
	// Without a login, the resources that have no ACL are mostly open to all, and their first ACL would lock the others out.
	if principal == access.Anonymous {
		s.Untested = nil
	}
	return s
}

// isEssential reports whether the present records and group offsets depend on the permission.
func (p permission) isEssential() bool {
	isOfMainStep := p.Step.Role == steps.WorkerStart || p.Step.Role == steps.Replication && p.Step.ID != steps.AddPartitions
	return isOfMainStep && !p.IsOptional && !p.isPattern
}

func (p permission) stopsReplication() bool {
	return p.isEssential() && !p.MayBeAllowed && !hasTrace(p.flow, p.Step)
}

func testPermissions(f *flow.Flow, c *flow.Cluster, principal string) (tested []permission) {
	names := replicatedNames{topics: replicatedTopics(f), groups: replicatedGroups(f)}
	for i := range steps.Table {
		step := &steps.Table[i]
		for _, need := range step.Needs {
			if need.Kind != steps.ACL {
				continue
			}
			for _, p := range permissionsFor(f, step, need, names) {
				if p.Cluster != c || p.Name == "" || p.principal() != principal {
					continue
				}
				if p.State = p.evaluate(); p.State != notNeeded {
					tested = append(tested, p)
				}
			}
		}
	}
	return tested
}

// evaluate takes a step's trace for the permission where the ACLs leave it open.
func (p permission) evaluate() State {
	if p.Operation == "CREATE" && !p.isPattern && p.topic().Known() {
		return notNeeded
	}
	state := p.run()
	isOpen := state == Untested || state == Unmet && p.MayBeAllowed
	isHidden := p.hasSameCredentials() && brokersAnswer(p.flow, p.Cluster, p.operation().ImpliedDescribe()) == tristate.No
	if isOpen && !isHidden && hasTrace(p.flow, p.Step) {
		return Met
	}
	// The first ACL of a resource may lock all others out. In a flow that works, a mere suspicion is not worth that.
	if state == Unmet && p.MayBeAllowed && hasTrace(p.flow, steps.WriteCheckpoints.Step()) {
		return notNeeded
	}
	return state
}

// hasTrace is false for AddPartitions: equal partition counts do not show that any was ever added.
func hasTrace(f *flow.Flow, step *steps.Step) bool {
	isTraced := func(v Visit) bool { return v.Step == step && v.HasTrace == tristate.Yes }
	return step.ID != steps.AddPartitions && slices.ContainsFunc(Of(f), isTraced)
}
