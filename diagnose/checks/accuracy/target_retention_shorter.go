package accuracy

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var retention = check.Check{Code: codes.TargetRetentionShorter, Granularity: finding.PerGroupPartition, RequiredFacts: finding.SourceOffset | finding.PartitionSyncs | finding.TargetLogOffsets, OptionalFacts: finding.TopicConfigs,
	Applies: flow.MayPassCheckpointFilters, Run: findRetention, Fixes: extendTargetRetention}

// isDeletedOnTarget reports whether the next record that the group would consume has been deleted from the target topic. It also returns
// the record's highest possible target offset and the target's log start offset.
func isDeletedOnTarget(row flow.GroupPartition) (high, start int64, lost bool) {
	sourceOffset, ust := row.SourceOffset().Get()
	ps, sst := row.SyncSummary().Get()
	dst, dk := row.TargetPartition().Get()
	if ust != snapshot.Known || sst != snapshot.Known || dk != snapshot.Known || sourceOffset < 0 {
		return 0, 0, false
	}
	if src, st := row.SourcePartition().Get(); st == snapshot.Known && sourceOffset < src.Start.ValueOr(0) {
		return 0, 0, false // deleted on the source too
	}
	start, st := dst.Start.Get()
	_, high, _ = targetOffsetBounds(row, ps, sourceOffset)
	return high, start, st == snapshot.Known && high < start
}

const (
	keyRetentionMs    = "retention.ms"
	keyRetentionBytes = "retention.bytes"
)

// findRetention reports unread records that were deleted on the target but not on the source, usually because of shorter retention.
func findRetention(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	high, start, lost := isDeletedOnTarget(row)
	if !lost {
		return nil
	}
	sourceOffset := row.SourceOffset().ValueOr(0)
	fd := &finding.Finding{
		Observed:    finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "position at most", Value: high}, {Name: "log start of the copy", Value: start}},
		Cause:       fmt.Sprintf("committed offset %d on %s corresponds to at most %d in %s-%d, whose log start offset is now %d", sourceOffset, f.Source, high, row.TargetTopicName, row.Part, start),
		Consequence: fmt.Sprintf("At least %d offsets that the group has not consumed were deleted on %s: after a failover they are never consumed.", start-high, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{
			repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, " --time -2", "the log start offset of each partition"),
			{Cluster: f.Target, Command: configsCommand(f.Dst, row.TargetTopicName), LookFor: "retention.ms and retention.bytes"},
			{Cluster: f.Source, Command: configsCommand(f.Src, row.Topic), LookFor: "the same settings of the source topic"}},
	}
	if t, st := row.TargetOffset().Get(); st == snapshot.Known {
		fd.AddEvidence("T", t)
	}
	key, there, here, known := shorterRetention(row)
	switch {
	case key != "":
		fd.Cause += fmt.Sprintf(": %s is %s there and %s on %s", key, here, there, f.Source)
		fd.AddEvidence(key+" on "+f.Source, there)
		fd.AddEvidence(key+" on "+f.Target, here)
	case known:
		fd.Cause += fmt.Sprintf("; its retention is not shorter than on %s, so records were deleted manually or their timestamps differ", f.Source)
	default:
		fd.Cause += "; the retention of the two topics is unknown"
	}
	return fd
}

func extendTargetRetention(x check.MergedFinding) []repair.Fix {
	row := x.FirstGroupPartition()
	var steps []repair.Step
	if key, there, here, _ := shorterRetention(row); key != "" {
		steps = []repair.Step{repair.TopicStep{Text: "match the source topic's " + key, Command: repair.AlterTopicConfigCommand(x.Flow.Dst, row.TargetTopicName, key+"="+there), Undo: repair.AlterTopicConfigCommand(x.Flow.Dst, row.TargetTopicName, key+"="+here)}}
	}
	readOn := repair.KafkaFix(fmt.Sprintf("Before a failover, let the group consume past the deleted records on %s. Retain the target topic as long as the source topic, and do not delete its records manually.", x.Flow.Source), 0, steps...)
	again := repair.ReplicateFromStartFix(x.Flow, repair.RecreatedTargetPartitions(x.Flow, x.GroupPartitions()), steps...)
	again.Text = "If that is not possible: " + again.Text
	return append(readOn, again)
}

// shorterRetention returns the retention setting that is lower on the target, followed by its source and target values. known is false if a
// setting could not be read.
func shorterRetention(row flow.GroupPartition) (key, sourceValue, targetValue string, known bool) {
	f := row.Flow
	known = true
	for _, k := range []string{keyRetentionMs, keyRetentionBytes} {
		a, b := f.TopicSetting(f.Src, row.Topic, k), f.TopicSetting(f.Dst, row.TargetTopicName, k)
		known = known && !a.Unknown() && !b.Unknown()
		sourceValue, targetValue = a.ValueOr(snapshot.ConfigEntry{}).Value, b.ValueOr(snapshot.ConfigEntry{}).Value
		if shorter(targetValue, sourceValue) {
			return k, sourceValue, targetValue, true
		}
	}
	return "", "", "", known
}

// shorter reports whether retention a is lower than b, where -1 means unlimited.
func shorter(a, b string) bool {
	x, err1 := strconv.ParseInt(strings.TrimSpace(a), 10, 64)
	y, err2 := strconv.ParseInt(strings.TrimSpace(b), 10, 64)
	return err1 == nil && err2 == nil && x >= 0 && (y < 0 || x < y)
}

func configsCommand(c *flow.Cluster, topic string) string {
	return "kafka-configs.sh --bootstrap-server " + repair.BootstrapArgs(c) + " --describe --all --entity-type topics --entity-name " + finding.ShellQuote(topic)
}
