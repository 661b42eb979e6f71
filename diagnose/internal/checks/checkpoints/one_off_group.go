package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// isOneOffWithoutFault takes a partition whose offset is below every usable offset sync. It reports whether nobody may need the
// group, and Kafka's ordinary work explains that: compaction has removed the earlier offset syncs, or a restart has sent records again
// or has dropped the offset syncs (KAFKA-15905).
func isOneOffWithoutFault(row flow.GroupPartition) bool {
	topic, syncs, offset := row.Flow.Syncs.OrZero(), row.SyncSummary().OrZero(), row.SourceOffset().OrZero()
	if !standing.GroupOf(row.Flow, row.Group).MayBeOneOff || syncs.DownstreamRewinds > 0 || outcome.Predict(row).LacksRecords() {
		return false
	}
	isCompacted := topic.Start == 0 && topic.Records < topic.End && offset < syncs.Oldest.Upstream
	losesSyncsAtRestart := row.Flow.PossibleReleases().LoseSyncsAtRestart()
	return isCompacted || losesSyncsAtRestart || syncs.LastRewind != nil && offset < syncs.LastRewind.After.Upstream
}

// isOneOffBehindNextTask reports whether waiting for a stopped group to be discovered is in vain. That restarts the checkpoint tasks,
// which then translate nothing below the newest offset sync (KAFKA-15905).
func isOneOffBehindNextTask(row flow.GroupPartition) bool {
	awaitsDiscovery := row.Flow.PossibleReleases().LoseSyncsAtRestart() && !row.IsAssignedToCheckpointTask().ValueOr(true)
	isInLog := row.SourceOffset().OrZero() >= row.SourcePartition().OrZero().Start.OrZero()
	return awaitsDiscovery && isInLog && row.SourceOffset().OrZero() < row.SyncSummary().OrZero().Newest.Upstream && isOneOffWithoutFault(row)
}

// oneOffGroup is a group that gets no offset, and that somebody may have made to look at a few records.
type oneOffGroup struct {
	row        flow.GroupPartition
	oldestSync *snapshot.Sync // nil if it is unknown which offset syncs the task has loaded
}

func (p oneOffGroup) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity: finding.Warning,
		Kind:     finding.KindQuestion,
		Title:    "{group} {gets|get} no offset on {target}, and may need none",
		Cause: fmt.Sprintf("%s has no members and has never had a checkpoint. Its offset %d in %s-%d is ",
			row.Group, row.SourceOffset().OrZero(), row.Topic, row.Part),
		Consequence: "If it is started on " + f.Target + ", auto.offset.reset decides where it begins.",
	}
	if p.oldestSync == nil {
		fd.Cause += "probably below the offset sync with which the checkpoint task has started (KAFKA-15905)"
	} else {
		fd.Cause += fmt.Sprintf("below the oldest usable offset sync (source offset %d)", p.oldestSync.Upstream)
		fd.AddEvidence("oldest usable sync", flow.FormatOffsetSync(*p.oldestSync))
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (oneOffGroup) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	groups := sorted.Set(lists.Map(rows, func(row flow.GroupPartition) string { return row.Group }))
	they, their, them := "it", "its", "it"
	if len(groups) > 1 {
		they, their, them = "they", "their", "them"
	}
	fixes := repair.KafkaFix("Will "+they+" be started again? Then set "+their+" offsets.", 0, repair.SetExactOffsetsSteps(f, rows)...)
	if line := repair.IgnoreOneOffGroupsLine(f, groups); line != "" {
		fixes = append(fixes, repair.KafkaFix("If not, delete "+them+" (-v), or put this in .mm2doctor.yaml: "+line+".", 0)...)
	}
	deletions := lists.Map(groups, func(group string) repair.Step {
		return repair.DeleteGroupStep(f.Src, "kafka-consumer-groups.sh", group, "delete "+group+" and its offsets on "+f.Source)
	})
	return append(fixes, repair.KafkaFix("If nobody needs "+their+" offsets on "+f.Source+", delete "+them+".", 0, deletions...)...)
}
