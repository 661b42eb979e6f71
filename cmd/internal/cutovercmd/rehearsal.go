package cutovercmd

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// rehearseWithoutConfiguration tries whether the state file and the survivor's client file are enough, and returns a note.
func (o *cutoverOptions) rehearseWithoutConfiguration(ctx context.Context, q cutover.Request) string {
	risk := "Keep the configuration, and the secrets that it names, on a host that survives the source."
	if o.HasRemoteConfiguration() {
		risk = "This command needs the Connect worker or the Kubernetes API, which a disaster may take away."
	}
	if q.State == nil || q.State.Deployment == nil {
		return risk + " A state file of this release can stand in for the configuration."
	}
	target := q.State.Deployment.Target.Alias
	alone := o.CommonOptions
	s, err := alone.ConnectToSaved(ctx, q.State.Deployment)
	if err == nil {
		defer s.Close()
		err = cutover.CheckSurvivor(ctx, s, q.State)
	}
	if err != nil {
		return fmt.Sprintf("%s The state file cannot stand in for the configuration: %v.", risk, err)
	}
	return fmt.Sprintf("%q was also reached with the state file in place of the configuration, so a failover needs no "+
		"Connect worker and no Kubernetes API.", target)
}
