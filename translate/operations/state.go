package operations

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// StateOf returns the state file for a plan, with the ledgers of the plan's topics.
func StateOf(p *plan.Plan, ledgers *fetch.Ledgers) *statefile.State {
	s, isPlanned := plan.StateFromPlan(p), map[string]bool{}
	for _, row := range p.Rows() {
		isPlanned[row.TargetTopic] = true
	}
	s.Ledgers = slices.DeleteFunc(ledgers.Export(), func(l statefile.Ledger) bool { return !isPlanned[l.TargetTopic] })
	return s
}

// checkLogs is fetch.CheckLogs for one of a session's clusters. With a stored snapshot, no election can be checked.
func checkLogs(ctx context.Context, s *session.Session, alias string, logs map[planner.SeenLog]statefile.LogVersion) planner.IntactLogs {
	client := wire.NewLostClient(alias)
	for _, c := range s.Request.Clusters {
		if c.Alias == alias {
			client = c.Client
		}
	}
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	return fetch.CheckLogs(reading, client, logs)
}

// FlowsWithUnsavedOffsets takes a snapshot after AddStoredProofs. It returns the readable flows in which the state file
// lacks a commit that MirrorMaker 2 does not translate.
func FlowsWithUnsavedOffsets(snap *snapshot.Snapshot) (names []string) {
	for _, f := range flow.NewModel(snap).Flows {
		hasUnsavedOffset := func(g snapshot.Group) bool {
			return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
				if !f.IsReplicatedFromTarget(o.Topic) {
					return false
				}
				return offsetbounds.SavedReturned(flow.ReturnedPartition{Row: f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)}) == nil
			})
		}
		if f.Dst.Groups().Known() && slices.ContainsFunc(f.Src.Groups().OrZero(), hasUnsavedOffset) {
			names = append(names, f.Name())
		}
	}
	return names
}
