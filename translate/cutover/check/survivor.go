package check

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Survivor checks that a session can reach the cluster to which a failover would go, the target of the state
// file's flow, and that its cluster ID is the saved one. The state file must include a deployment, which describes the
// clusters and flows.
func Survivor(ctx context.Context, s *session.Session, state *statefile.State) error {
	c, err := read.OpenCluster(s, mm2.ParseFlowID(state.Flow).Target)
	if err != nil {
		return err
	}
	id, err := c.ID(ctx)
	if err == nil && id != state.TargetID {
		return fmt.Errorf("the address of %q leads to cluster %s, but the state file is for %s",
			c.Alias, id, state.TargetID)
	}
	return err
}
