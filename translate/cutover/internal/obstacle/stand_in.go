package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// remoteConfigurationRisk is why a configuration from a Connect worker or from Kubernetes is not enough for a failover.
const remoteConfigurationRisk = "This command needs the Connect worker or the Kubernetes API, which a disaster may take away."

// StandIn is for a rehearsal whose configuration is remote, if the state file could not stand in for it.
func StandIn(s *situation.Situation) []cutover.Obstacle {
	trial := s.StandIn
	if trial == nil || trial.HasPassed || trial.Err == nil || !trial.IsConfigurationRemote {
		return nil
	}
	return []cutover.Obstacle{{
		ID:     cutover.NeedsConfiguration,
		Title:  "The state file cannot stand in for the configuration",
		Cause:  trial.Err.Error(),
		Impact: remoteConfigurationRisk,
		Fix: advice.TextFix("Rehearse with what reaches %q from this host: --target-config, "+
			"and --target for another address.", s.To.Alias),
		IsAcceptable: true,
	}}
}

// StandInNotes describe each result of that trial which is no obstacle.
func StandInNotes(s *situation.Situation) (cutover.NoteKind, []string) {
	const localRisk = "Keep the configuration, and the secrets that it names, on a host that survives the source."
	switch trial := s.StandIn; {
	case trial == nil || len(StandIn(s)) > 0:
		return cutover.NotePlain, nil
	case trial.HasPassed:
		return cutover.NoteRehearsal, []string{fmt.Sprintf("%q was also reached with the state file in place of the configuration, so a "+
			"failover needs no Connect worker and no Kubernetes API.", s.To.Alias)}
	case trial.Err != nil:
		return cutover.NotePlain, []string{fmt.Sprintf("%s The state file cannot stand in for it: %v.", localRisk, trial.Err)}
	case trial.IsConfigurationRemote:
		return cutover.NotePlain, []string{remoteConfigurationRisk + " A state file of this release can stand in for them."}
	}
	return cutover.NotePlain, []string{localRisk}
}
