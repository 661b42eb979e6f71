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

// remoteConfigurationRisk is why a configuration from a Connect worker or from Kubernetes is not enough for a failover.
const remoteConfigurationRisk = "This command needs the Connect worker or the Kubernetes API, which a disaster may take away."

// standInObstacle is for a rehearsal whose configuration is remote, if the state file could not stand in for it.
func (r *route) standInObstacle() []Obstacle {
	trial := r.StandIn
	if trial == nil || trial.HasPassed || trial.Err == nil || !trial.IsConfigurationRemote {
		return nil
	}
	return []Obstacle{{
		ID:     NeedsConfiguration,
		Title:  "The state file cannot stand in for the configuration",
		Cause:  trial.Err.Error(),
		Impact: remoteConfigurationRisk,
		Fix: textFix("Rehearse with what reaches %q from this host: --target-config, "+
			"and --target for another address.", r.toInfo.Alias),
		IsAcceptable: true,
	}}
}

// standInNotes describe each result of that trial which is no obstacle.
func (r *route) standInNotes() (NoteKind, []string) {
	const localRisk = "Keep the configuration, and the secrets that it names, on a host that survives the source."
	switch trial := r.StandIn; {
	case trial == nil || len(r.standInObstacle()) > 0:
		return NotePlain, nil
	case trial.HasPassed:
		return NoteRehearsal, []string{fmt.Sprintf("%q was also reached with the state file in place of the configuration, so a "+
			"failover needs no Connect worker and no Kubernetes API.", r.toInfo.Alias)}
	case trial.Err != nil:
		return NotePlain, []string{fmt.Sprintf("%s The state file cannot stand in for it: %v.", localRisk, trial.Err)}
	case trial.IsConfigurationRemote:
		return NotePlain, []string{remoteConfigurationRisk + " A state file of this release can stand in for them."}
	}
	return NotePlain, []string{localRisk}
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
