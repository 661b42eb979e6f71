package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

var growing = check.Check{
	Code:        codes.ReplicationLagging,
	Granularity: finding.PerPartition,
	Applies:     flow.MayBeReplicatedPartition,
}.OnRow(findGrowingLag)

// findGrowingLag reports a partition whose producers outrun the source connector.
func findGrowingLag(row flow.GroupPartition) check.Problem {
	if activity.Progress(row).State != lag.Growing {
		return nil
	}
	return growingLag{row}
}

type growingLag struct{ row flow.GroupPartition }

func (p growingLag) Finding() *finding.Finding {
	f, load := p.row.Flow, activity.LoadOf(p.row.Flow)
	fd := &finding.Finding{
		Kind:  finding.KindGrowingLag,
		Title: "The replication lag of {topic} keeps growing",
		Cause: fmt.Sprintf("%s. The lagging partitions get about %s records a minute, more than MirrorMaker 2 replicates",
			describeBacklog(p.row), finding.FormatCount(int64(load.Produced*60))),
		Consequence: "If you fail over, the unreplicated records are missing on " + f.Target + ".",
	}
	if activity.Progress(p.row).IsStarved { // a quota explains that, but does not excuse it
		fd.Severity = finding.Error
	}
	fd.AddEvidence("replication lag", activity.Progress(p.row).Records)
	fd.Confirm(sourceOffsetsCommand(p.row, "the log end offset"))
	fd.Confirm(targetOffsetsCommand(p.row, "the log end offset, which grows more slowly"))
	noteQuotas(f, fd)
	return fd
}

func (growingLag) Fixes(m check.MergedFinding) []repair.Fix {
	if fixes := raiseQuotasFix(m.Flow); fixes != nil { // nothing else helps while the quota stands
		return fixes
	}
	return raiseThroughputFix(m.Flow, "To raise the throughput,")
}
