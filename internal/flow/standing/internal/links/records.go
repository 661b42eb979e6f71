package links

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// Records judges whether the partition's records arrive on the target. Package lag measures that, also for the collector and the
// state file.
func Records(row flow.GroupPartition) Link {
	p := activity.Progress(row)
	awaitsStart := p.WasNeverReplicated && activity.IsInFirstStart(row.Flow)
	isOld := p.AgeMs.OrZero() > activity.ReplicationDeadlines(row.Flow).StandstillMs && !awaitsStart
	switch {
	case p.State == lag.Stalled, p.State == lag.Growing:
		return Link{State: Late}
	case activity.IsRefusedByTarget(row):
		return Link{State: Off}
	case p.Records > 0 && isOld && !p.HasAdvanced && row.TargetPartition().Known():
		return inDoubt("records have waited for longer than under ordinary traffic")
	case p.NextUnknown != nil:
		return unknown(p.NextUnknown)
	case p.Records > 0, row.TargetPartition().Absent():
		return Link{State: Waiting}
	}
	return Link{State: Renewed}
}
