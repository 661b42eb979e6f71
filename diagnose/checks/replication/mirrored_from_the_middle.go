package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var startedMidLog = check.Check{Code: codes.ReplicatedFromTheMiddle, Granularity: finding.PerPartition, RequiredFacts: finding.PartitionSyncs | finding.SourceLogOffsets, OptionalFacts: finding.TopicConfigs,
	Applies: flow.MayBeReplicatedPartition, SkipReason: startedMidLogUnknown, RequiredForVerdict: true, Run: findStartedMidLog, Fixes: readBeforeFailover}

// startedPastGroup covers a target that had records before replication began, so that offset syncs alone show no loss.
var startedPastGroup = check.Check{Code: codes.ReplicatedFromTheMiddle, Granularity: finding.PerGroupPartition, OptionalFacts: finding.TopicConfigs | finding.TargetGroup,
	Applies: flow.MayPassCheckpointFilters, Run: findStartedPastGroup, Fixes: consumeBeforeFailover}

func findStartedPastGroup(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	start, yes := row.MissingBeforeStart()
	if !yes {
		return nil
	}
	return &finding.Finding{Severity: finding.Error, Kind: "past a group",
		Observed:        finding.NamedValues{{Name: "U", Value: row.SourceOffset().ValueOr(0)}, {Name: "first record mirrored", Value: start}},
		Cause:           "replication began after the group's committed offset: " + row.PredictFailover().Why,
		Consequence:     "If its consumers move to " + f.Target + " now, they never see these records.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)}}
}

// consumeBeforeFailover does not lower the connector's offsets, which would replicate the later records a second time.
func consumeBeforeFailover(x check.MergedFinding) []repair.Fix {
	return repair.KafkaFix(fmt.Sprintf("Let the group consume these records on %s before it moves to %s.", x.Flow.Source, x.Flow.Target), 0)
}

// FirstReplicatedOffset returns the source offset of the first record ever replicated, and the source's log start offset. It needs the
// offset sync with downstream offset 0. ok is false if that sync is gone, or if replication began at or before the log start.
func FirstReplicatedOffset(row flow.GroupPartition) (first, start int64, ok bool) {
	ps, st := row.SyncSummary().Get()
	p, pst := row.SourcePartition().Get()
	if st != snapshot.Known || pst != snapshot.Known || !p.Start.Known() || ps.Rewinds > 0 || ps.Oldest.Downstream != 0 {
		return 0, 0, false // after offset syncs went backwards (MM2D-106), the oldest sync may describe a deleted topic
	}
	return ps.Oldest.Upstream, p.Start.ValueOr(0), p.Start.ValueOr(0) < ps.Oldest.Upstream
}

// startsAtLatest reports whether auto.offset.reset=latest is in effect for the source connector. Up to 3.6.1 it is ignored (KAFKA-13988).
func startsAtLatest(f *flow.Flow) (e snapshot.ConfigEntry, yes bool) {
	e, st := f.SourceConsumerSetting(flow.KeyOffsetReset).Get()
	if st != snapshot.Known || strings.TrimSpace(strings.ToLower(e.Value)) != "latest" {
		return e, false
	}
	v := f.PossibleReleases().Version
	if v.IsZero() {
		g, one := f.PossibleReleases().TranslationGenerations.SingleMember()
		return e, one && g == mm2.Gen371
	}
	return e, v.AtLeast(3, 6, 2)
}

func compacted(f *flow.Flow, c *flow.Cluster, topic string) snapshot.Fact[bool] {
	e := f.TopicSetting(c, topic, "cleanup.policy")
	x, st := e.Get()
	if st == snapshot.Unknown {
		return snapshot.UnknownFact[bool](e.Reason())
	}
	return snapshot.KnownFact(strings.Contains(x.Value, "compact"))
}

// startedMidLogUnknown returns a reason if the source's log start offset or cleanup.policy is needed but unknown.
func startedMidLogUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if p, st := s.Row.SourcePartition().Get(); st == snapshot.Known && p.Start.Unknown() {
		return p.Start.Reason()
	}
	first, start, ok := FirstReplicatedOffset(s.Row)
	if !ok || first-start <= 1 {
		return nil
	}
	if _, latest := startsAtLatest(f); latest || f.UsesReadCommitted() {
		return nil
	}
	if c := compacted(f, f.Src, s.Topic); c.Unknown() {
		if c.Reason() == nil {
			return &snapshot.UnknownReason{Code: "not-asked", Cluster: f.Source, API: "DescribeConfigs topic", Why: "the topic's cleanup.policy was not requested"}
		}
		return c.Reason()
	}
	return nil
}

// findStartedMidLog reports a partition whose replication began after the source's log start offset. Compaction or read_committed can
// explain such a gap; in those cases it is reported only if auto.offset.reset=latest.
func findStartedMidLog(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	first, start, ok := FirstReplicatedOffset(s.Row)
	if !ok || first-start <= 1 {
		return nil
	}
	e, latest := startsAtLatest(f)
	if !latest {
		if f.UsesReadCommitted() || compacted(f, f.Src, s.Topic).ValueOr(true) {
			return nil
		}
	}
	groups, least := s.Row.GroupsCommittedBelow(first)
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "first record mirrored", Value: first}, {Name: "log start on " + f.Source, Value: start}, {Name: "offsets without a copy", Value: first - start}, {Name: "groups before it", Value: len(groups)}},
		Cause:           fmt.Sprintf("the first record of %s-%d is source offset %d, but the log on %s starts at %d: replication began in the middle of the log", s.Row.TargetTopicName, s.Row.Part, first, f.Source, start),
		Consequence:     fmt.Sprintf("Offsets %d to %d were not replicated to %s, and no committed offset in that range can be translated.", start, first-1, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.GetOffsetsCommand(f.Src, s.Topic, " --time -2", "the log start offset")},
	}
	if len(groups) > 0 {
		fd.AddEvidence("least position", least)
		fd.Consequence += fmt.Sprintf(" Groups in that range (%d): %s, the lowest at %d; if their consumers fail over, they never see the records from there to %d.", len(groups), flow.JoinTruncated(groups, 5), least, first-1)
	}
	if latest {
		fd.Cause += fmt.Sprintf(" (auto.offset.reset of its consumer is latest, %s)", flow.ConfigOrigin(e))
		fd.AddEvidence(e.Key, e.Value)
		fd.Subject = s.Row.FindingSubject()
		fd.Subject.File, fd.Subject.Line, fd.Subject.Key = e.File, e.Line, e.Key
	}
	return fd
}

func readBeforeFailover(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	first, _, _ := FirstReplicatedOffset(x.FirstGroupPartition())
	var fromStart []repair.Step
	if e, _ := startsAtLatest(f); strings.TrimSpace(e.Value) == "latest" { // change the setting even if this MirrorMaker 2 version may ignore it
		fromStart = append(fromStart, repair.SetSourceConnectorConfigStep(f, "source.consumer."+flow.KeyOffsetReset, "earliest"))
	}
	again := repair.ReplicateFromStartFix(f, x.GroupPartitions(), fromStart...)
	again.Text = fmt.Sprintf("Only if %s needs the older records: %s", f.Target, again.Text)
	if f.ToleratesErrors() {
		again.Text = "With errors.tolerance=all the target may have rejected these records, and would again: set it to none first (MM2D-119). " + again.Text
	}
	return []repair.Fix{again, {Text: fmt.Sprintf("If this is intended: let each group consume past %d on %s before a failover, and accept the finding "+
		"under ignore in .mm2doctor.yaml.", first, f.Source)}}
}
