package cutovercmd

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
)

// rehearseWithoutConfiguration tries whether the state file and the survivor's client file are enough.
func (o *cutoverOptions) rehearseWithoutConfiguration(ctx context.Context, q request.Request) *cutover.StandInTrial {
	trial := &cutover.StandInTrial{IsConfigurationRemote: o.NeedsRemoteConfiguration(q.Session.Flows())}
	if q.State == nil || q.State.Deployment == nil {
		return trial
	}
	// The credentials go to the saved address only once the file is known to be about the configured cluster.
	if trial.Err = check.Survivor(ctx, q.Session, q.State); trial.Err != nil {
		return trial
	}
	alone := o.CommonOptions
	s, err := alone.ConnectToSaved(ctx, q.State.Deployment)
	if err == nil {
		defer s.Close()
		err = check.Survivor(ctx, s, q.State)
	}
	trial.HasPassed, trial.Err = err == nil, err
	return trial
}
