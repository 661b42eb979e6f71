package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var targetRecreated = check.Check{
	Code:        codes.TargetLacksRecords,
	Granularity: finding.PerPartition,
	SplitBy:     finding.PerTopic,
	Applies:     isJudgedWithoutGroups,
}.OnRow(findRecreatedTarget)

// isJudgedWithoutGroups takes the partitions of a flow for records that no group stands for. In a standby, a recreated topic
// is judged by what it does to the groups.
func isJudgedWithoutGroups(model *flow.Model, s flow.CheckSubject) bool {
	isForRecords := standing.Of(s.Flow).Role == standing.ForRecords && !standing.ScopeOf(model).IsForMove
	return isForRecords && isJudgedForGaps(model, s) && len(s.Flow.GroupsOnPartition(s.Topic, s.Row.Part)) == 0
}

// findRecreatedTarget reports a target partition that has lost records which the source still has.
func findRecreatedTarget(row flow.GroupPartition) check.Problem {
	lost := row.Recreation().LostFromTarget
	sourceStart, isStartKnown := row.SourcePartition().OrZero().Start.Value()
	if lost == nil || !isStartKnown || lost.Upstream < sourceStart || findEmptiedTarget(row) != nil {
		return nil
	}
	p := recreatedTarget{row: row, lost: *lost}
	if syncs := row.SyncSummary().OrZero(); *lost != syncs.Newest {
		p.next = &syncs.LastRewind.After
	}
	// Once retention has removed a later record from the target, it would have removed the lost ones too.
	if p.next != nil && p.next.Downstream < row.TargetPartition().OrZero().Start.OrZero() {
		return nil
	}
	return p
}

type recreatedTarget struct {
	row  flow.GroupPartition
	lost snapshot.Sync
	next *snapshot.Sync // the first after the loss; nil if replication has written none since
}

func (p recreatedTarget) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	end, _ := row.TargetLogEndOffset()
	since := fmt.Sprintf("%s-%d on %s now ends at %d", row.TargetTopicName, row.Part, f.Target, end)
	if p.next != nil {
		since = fmt.Sprintf("the later offset %d went to target offset %d", p.next.Upstream, p.next.Downstream)
	}
	fd := &finding.Finding{
		Kind: "target recreated",
		Cause: fmt.Sprintf("the target topic was recreated or truncated, or replication has changed to a new topic name. "+
			"Offset %d of %s-%d was replicated to target offset %d, but %s", p.lost.Upstream, row.Topic, row.Part, p.lost.Downstream, since),
		Consequence: fmt.Sprintf("%s on %s lacks records that %s still has. MirrorMaker 2 does not go back for them.",
			row.TargetTopicName, f.Target, f.Source),
	}
	fd.AddEvidence("sync", flow.FormatOffsetSync(p.lost))
	fd.AddEvidence("end of the copy", end)
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "missing records"))
	return fd
}

func (p recreatedTarget) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	accept := repair.Fix{
		Text: fmt.Sprintf("If %s does not need these records, list this finding under `ignore` in .mm2doctor.yaml. "+
			"Give the entry a date in `expires`, since it hides the next such loss too.", p.row.TargetTopicName),
	}
	return []repair.Fix{repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, m.GroupPartitions())), accept}
}
