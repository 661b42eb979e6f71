package operations

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// judgeOverwrite makes an outcome partial if MirrorMaker 2 replaces its offsets with ones that skip records. The
// operator may have stopped MirrorMaker 2 since the plan was made, so the clusters are read again.
func (e *Executor) judgeOverwrite(ctx context.Context, p *plan.Plan, out *apply.Outcome) {
	if out == nil || out.Result == apply.ResultRefused || e.IsDrill || !slices.ContainsFunc(out.Groups, isThreatened) {
		return
	}
	f := e.readSyncFlow(ctx, p)
	groupsAt, worst := map[plan.OverwriteRisk][]string{}, plan.NoOverwrite
	for _, g := range out.Groups {
		if isThreatened(g) {
			risk := planner.RecheckSkippingCommit(f, g.TargetGroup, g.SkippingCommit, !out.DryRun)
			groupsAt[risk], worst = append(groupsAt[risk], g.TargetGroup), max(worst, risk)
		}
	}
	if worst == plan.NoOverwrite {
		return
	}
	var groups []string
	for risk := plan.OverwriteIfRunning; risk <= worst; risk++ {
		groups = append(groups, groupsAt[risk]...)
	}
	slices.Sort(groups)
	out.Overwrite = &apply.Overwrite{Risk: worst, Code: codes.WillBeOverwritten, Groups: groups, Reason: describeOverwrite(worst, groups)}
	if worst.IsExpected() {
		out.Result, out.Partial = apply.ResultPartial, true
	} else {
		out.Caveat = mayOverwriteCaveat
	}
}

const mayOverwriteCaveat = "MirrorMaker 2 may overwrite the offsets"

func isThreatened(g apply.GroupOutcome) bool {
	isSet := g.State == apply.StateWritten || g.State == apply.StateAlreadyCorrect || g.State == apply.StatePartlyWritten
	return isSet && g.SkippingCommit != nil
}

func describeOverwrite(risk plan.OverwriteRisk, groups []string) string {
	const maxListed = 3
	harm := fmt.Sprintf("the offsets of %s with ones that can skip records", flow.JoinTruncated(groups, maxListed))
	switch risk {
	case plan.OverwriteSeen:
		return "MirrorMaker 2 has already begun to overwrite " + harm
	case plan.OverwriteByRunning:
		return "MirrorMaker 2 is running, and will overwrite " + harm
	case plan.OverwriteUnlessStopped:
		return "MirrorMaker 2 was running when the plan was made. Unless it has been stopped, which could not be checked, " +
			"it will overwrite " + harm
	}
	return "MirrorMaker 2 was not seen to run. If it does, it will overwrite " + harm
}

// readSyncFlow returns the flow that syncs group offsets to the plan's target, or nil if it cannot be read. If the flow
// has heartbeats, it is read twice, with time for a new one in between.
func (e *Executor) readSyncFlow(ctx context.Context, p *plan.Plan) *flow.Flow {
	const longestWait = 15 * time.Second
	s := e.Session
	if len(s.Request.Flows) == 0 && e.DiscoverFlows != nil {
		discovered, err := e.DiscoverFlows(ctx)
		if err != nil {
			return nil
		}
		defer discovered.Close()
		s = discovered
	}
	if !s.IsLive() || len(s.Request.Flows) == 0 {
		return nil
	}
	if p.Direction == "reverse" {
		s.IncludeReverseFlow(mm2.ParseFlowID(p.Flow))
	}

	first, err := s.TakeSnapshot(ctx)
	if err != nil {
		return nil
	}
	f := syncFlowIn(first, p)
	if f == nil {
		return nil
	}
	_, intervalMs, hasHeartbeats := activity.HeartbeatAgeAndIntervalMs(f)
	wait := 2*time.Duration(intervalMs)*time.Millisecond + time.Second
	if !hasHeartbeats || wait > longestWait {
		return f
	}
	if e.wait(ctx, wait, fmt.Sprintf("waiting %s to see whether MirrorMaker 2 is running", wait)) != nil {
		return nil
	}
	second, err := s.TakeSnapshotWithPrevious(ctx, first)
	if err != nil {
		return nil
	}
	return syncFlowIn(second, p)
}

func syncFlowIn(snap *snapshot.Snapshot, p *plan.Plan) *flow.Flow {
	return lists.FindOrZero(flow.NewModel(snap).Flows, func(f *flow.Flow) bool {
		return f.Source == p.From.Alias && f.Target == p.To.Alias
	})
}
