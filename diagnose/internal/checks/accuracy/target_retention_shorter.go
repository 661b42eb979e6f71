package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

var retention = check.Check{
	Code:          codes.TargetRetentionShorter,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.SourceOffset | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findDeletedUnconsumedRecords)

// findDeletedUnconsumedRecords reports that the next record which the group would consume was deleted on the target but
// not on the source, usually because of shorter retention.
func findDeletedUnconsumedRecords(row flow.GroupPartition) check.Problem {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	logStart, hasLogStart := row.TargetPartition().OrZero().Start.Value()
	if sourceOffset < 0 || !hasLogStart {
		return nil
	}
	if sourceOffset < row.SourcePartition().OrZero().Start.OrZero() {
		return nil // deleted on the source too
	}
	deleted := offsetbounds.AbsentRecords(row).Deleted
	exactAtMost := logStart
	if syncs, hasSyncs := row.SyncSummary().Value(); hasSyncs {
		_, exactAtMost, _ = targetOffsetBounds(row, syncs, sourceOffset)
	}
	if exactAtMost >= logStart && outcome.Predict(row).LacksRecords() {
		exactAtMost = logStart - deleted.Min // compared records, or a state file, know more than the offset syncs
	}
	if exactAtMost >= logStart {
		return nil
	}
	compared := clues.CompareTopic(row.Flow, row.Topic)
	return deletedUnconsumedRecords{
		row:              row,
		exactAtMost:      exactAtMost,
		logStart:         logStart,
		deleted:          deleted,
		shorter:          compared.DifferencesWith(clues.DeletesSooner),
		isRetentionKnown: compared.UnreadOn == nil,
	}
}

type deletedUnconsumedRecords struct {
	row              flow.GroupPartition
	exactAtMost      int64 // the upper bound of the exact target offset
	logStart         int64 // on the target
	deleted          loss.Count
	shorter          []clues.SettingDifference
	isRetentionKnown bool
}

func (p deletedUnconsumedRecords) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group is at offset %d on %s, which maps to offset %d or lower in %s-%d, but that "+
			"partition now starts at %d",
			row.SourceOffset().OrZero(), f.Source, p.exactAtMost, row.TargetTopicName, row.Part, p.logStart),
		Consequence: fmt.Sprintf("At least %s offsets that the group has not consumed were deleted on %s. After a "+
			"failover they are never consumed.", finding.FormatCount(p.logStart-p.exactAtMost), f.Target),
	}
	if p.deleted.Min > 0 {
		fd.Consequence = fmt.Sprintf("%s records that the group has not consumed were deleted on %s. After a "+
			"failover they are never consumed.", finding.CountOf(p.deleted), f.Target)
	}
	addSourceOffset(fd, row)
	fd.AddEvidence("position at most", p.exactAtMost)
	fd.AddEvidence("log start of the copy", p.logStart)
	if offset, ok := row.TargetOffset().Value(); ok {
		fd.AddEvidence("T", offset)
	}
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, " --time -2", "the log start offset of each partition"))
	fd.Confirm(topicConfigsCommand(f.Dst, row.TargetTopicName, "retention.ms and retention.bytes"))
	fd.Confirm(topicConfigsCommand(f.Src, row.Topic, "the same settings of the source topic"))

	switch {
	case len(p.shorter) > 0:
		s := p.shorter[0]
		fd.Cause += fmt.Sprintf(". The topic's %s is %s on %s, but %s on %s",
			s.Key, s.OnTarget, f.Target, s.OnSource, f.Source)
		fd.AddEvidence(s.Key+" on "+f.Source, s.OnSource)
		fd.AddEvidence(s.Key+" on "+f.Target, s.OnTarget)
	case p.isRetentionKnown:
		fd.Cause += ". The target topic's retention is not " +
			"shorter than on " + f.Source + " now. Either it was shorter earlier, records were deleted manually, or " +
			"their timestamps differ"
	default:
		fd.Cause += ". The retention of the two topics is unknown"
	}
	return fd
}

func topicConfigsCommand(c *flow.Cluster, topic, lookFor string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: "kafka-configs.sh --bootstrap-server " + repair.BootstrapArgs(c) +
			" --describe --all --entity-type topics --entity-name " + finding.ShellQuote(topic),
		LookFor: lookFor,
	}
}

func (p deletedUnconsumedRecords) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	var steps []repair.Step
	if len(p.shorter) > 0 {
		steps = append(steps, matchSourceSettingsStep(p.row, p.shorter))
	}
	text := fmt.Sprintf("Before a failover, let the group keep consuming on %s until it is past the records that the "+
		"target has deleted. Give the target topic the same retention as the source topic. Do not delete records "+
		"from the target topic manually.", f.Source)
	if f.ServesOtherGroups(m.GroupPartitions()) {
		return repair.KafkaFix(text, repair.NextCommitWaitMs(f), steps...)
	}
	replicateAgain := repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, m.GroupPartitions()), steps...)
	replicateAgain.Text = "Do this only if the group cannot consume them on " + f.Source + ". " + replicateAgain.Text
	return append(repair.KafkaFix(text, repair.NextCommitWaitMs(f), steps...), replicateAgain)
}
