package cutover

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// StandInTrial is the result of trying to reach the target with the state file in place of MirrorMaker 2's
// configuration, which a disaster may make unavailable. If there is no state file, or it is too old to describe the
// clusters, HasPassed is false and Err is nil.
type StandInTrial struct {
	IsConfigurationRemote bool // it comes from a Connect worker or the Kubernetes API
	HasPassed             bool
	Err                   error
}

// report returns an obstacle (a reason not to be ready) if the trial failed and the configuration is remote. For any
// other result, it adds a note to ready. It does nothing if t is nil.
func (t *StandInTrial) report(ready *Readiness) []Obstacle {
	const remoteRisk = "This command needs the Connect worker or the Kubernetes API, which a disaster may take away."
	const localRisk = "Keep the configuration, and the secrets that it names, on a host that survives the source."
	switch {
	case t == nil:
	case t.HasPassed:
		ready.noteAs(NoteRehearsal, fmt.Sprintf("%q was also reached with the state file in place of the configuration, so a "+
			"failover needs no Connect worker and no Kubernetes API.", ready.To.Alias))
	case t.Err != nil && t.IsConfigurationRemote:
		return []Obstacle{{
			ID:     NeedsConfiguration,
			Title:  "The state file cannot stand in for the configuration",
			Cause:  t.Err.Error(),
			Impact: remoteRisk,
			Fix: textFix("Rehearse with what reaches %q from this host: --target-config, "+
				"and --target for another address.", ready.To.Alias),
			IsAcceptable: true,
		}}
	case t.Err != nil:
		ready.notef("%s The state file cannot stand in for it: %v.", localRisk, t.Err)
	case t.IsConfigurationRemote:
		ready.note(remoteRisk + " A state file of this release can stand in for them.")
	default:
		ready.note(localRisk)
	}
	return nil
}

// CheckSurvivor checks that a session can reach the cluster to which a failover would go, the target of the state
// file's flow, and that its cluster ID is the saved one. The state file must include a deployment, which describes the
// clusters and flows.
func CheckSurvivor(ctx context.Context, s *session.Session, state *statefile.State) error {
	c, err := openCluster(s, mm2.ParseFlowID(state.Flow).Target)
	if err != nil {
		return err
	}
	id, err := c.id(ctx)
	if err == nil && id != state.TargetID {
		return fmt.Errorf("the address of %q leads to cluster %s, but the state file is for %s",
			c.alias, id, state.TargetID)
	}
	return err
}
