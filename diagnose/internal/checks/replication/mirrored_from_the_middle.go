package replication

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var startedMidLog = check.Check{
	Code:               codes.ReplicatedFromTheMiddle,
	Granularity:        finding.PerPartition,
	RequiredFacts:      finding.PartitionSyncs | finding.SourceLogOffsets,
	Applies:            flow.MayBeReplicatedPartition,
	SkipReason:         lateStartUnknownReason,
	RequiredForVerdict: true,
}.OnRow(findLateStart)

// startedPastGroup checks whether replication began after a group's committed offset. It covers a target topic that had
// records before replication began, where the offset syncs alone do not show that source records were left out.
var startedPastGroup = check.Check{
	Code:        codes.ReplicatedFromTheMiddle,
	Granularity: finding.PerGroupPartition,
	Applies:     flow.MayPassCheckpointFilters,
}.OnRow(findStartPastGroup)

// findLateStart reports a partition whose replication began after the source's log start offset. Compaction or
// read_committed can explain such a gap; in those cases it is reported only if auto.offset.reset=latest.
func findLateStart(row flow.GroupPartition) check.Problem {
	first, logStart, ok := FirstReplicatedOffset(row)
	if !ok || first-logStart <= 1 { // one offset may be a transaction marker
		return nil
	}
	if findProvenRecreatedSource(row) != nil {
		return nil // the oldest offset sync is of the earlier topic
	}
	setting, isLatest := startsAtLatest(row.SourceConnector())
	if !isLatest && (row.SourceConnector().UsesReadCommitted() || isSourceCompacted(row).ValueOr(true)) {
		return nil
	}
	if !isLatest && continuesEarlierFeed(row.Flow, row.Topic) {
		return nil
	}
	return lateStart{row: row, first: first, logStart: logStart, offsetReset: setting, isDueToSetting: isLatest}
}

func findStartPastGroup(row flow.GroupPartition) check.Problem {
	if offsetbounds.RecordComparison(row) == nil || !outcome.Predict(row).LacksRecords() {
		return nil
	}
	first, isMissing := offsetbounds.MissingBeforeStart(row)
	if !isMissing {
		return nil
	}
	return startPastGroup{row: row, first: first}
}

// FirstReplicatedOffset returns the source offset of the first record ever replicated, and the source's log start offset.
// It needs the offset sync with downstream offset 0. ok is false if that sync is gone, or if replication began at or
// before the log start.
func FirstReplicatedOffset(row flow.GroupPartition) (first, logStart int64, ok bool) {
	syncs, hasSyncs := row.SyncSummary().Value()
	logStart, hasStart := row.SourcePartition().OrZero().Start.Value()
	if !hasSyncs || !hasStart || syncs.Oldest.Downstream != 0 {
		return 0, 0, false
	}
	if syncs.Rewinds > 0 {
		return 0, 0, false // after offset syncs went backwards (MM2D-106), the oldest may describe a deleted topic
	}
	return syncs.Oldest.Upstream, logStart, logStart < syncs.Oldest.Upstream
}

func isSetToLatest(offsetReset snapshot.ConfigEntry) bool {
	return strings.EqualFold(strings.TrimSpace(offsetReset.Value), "latest")
}

// startsAtLatest returns the source consumer's auto.offset.reset, and whether "latest" is in effect. Up to 3.6.1 the
// setting is ignored (KAFKA-13988).
func startsAtLatest(f *flow.Flow) (snapshot.ConfigEntry, bool) {
	setting := f.SourceConsumerSetting(mm2.KeyOffsetReset).OrZero()
	return setting, isSetToLatest(setting) && usesResetPolicyForNewPartitions(f)
}

// usesResetPolicyForNewPartitions reports whether auto.offset.reset decides where a partition without a stored offset
// starts. Before 3.6.2 (KAFKA-13988), the source task seeks to offset 0.
func usesResetPolicyForNewPartitions(f *flow.Flow) bool {
	possible := f.PossibleReleases()
	if possible.Version.IsZero() {
		return possible.TranslationGenerations == mm2.GenerationsOf(mm2.Gen371)
	}
	return possible.Version.AtLeast(3, 6, 2)
}

func isSourceCompacted(row flow.GroupPartition) snapshot.Fact[bool] {
	policy := row.Flow.Src.TopicSetting(row.Topic, "cleanup.policy")
	if policy.Unknown() {
		return snapshot.UnknownFact[bool](policy.Reason())
	}
	return snapshot.KnownFact(kafka.IsCompacted(policy.OrZero().Value))
}

// lateStartUnknownReason returns a reason if the source's log start offset or cleanup.policy is needed but unknown.
func lateStartUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if partition, ok := s.Row.SourcePartition().Value(); ok && partition.Start.Unknown() {
		return partition.Start.Reason()
	}
	if first, logStart, ok := FirstReplicatedOffset(s.Row); !ok || first-logStart <= 1 {
		return nil
	}
	if _, isLatest := startsAtLatest(f); isLatest || f.UsesReadCommitted() {
		return nil
	}
	isCompacted := isSourceCompacted(s.Row)
	if !isCompacted.Unknown() {
		return nil
	}
	return cmp.Or(isCompacted.Reason(), &snapshot.UnknownReason{
		Code:    snapshot.ReasonNotAsked,
		Cluster: f.Source,
		API:     "DescribeConfigs topic",
		Why:     "the topic's cleanup.policy was not requested",
	})
}

// lateStart is a partition whose oldest source records were never replicated.
type lateStart struct {
	row             flow.GroupPartition
	first, logStart int64 // source offsets
	offsetReset     snapshot.ConfigEntry
	isDueToSetting  bool
}

func (p lateStart) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	groups, lowest := row.GroupsCommittedBelow(p.first)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("replication into %s-%d began at source offset %d, although the log on %s starts at "+
			"offset %d", row.TargetTopicName, row.Part, p.first, f.Source, p.logStart),
		Consequence: fmt.Sprintf("Offsets %d to %d were not replicated to %s, and no committed offset in that range "+
			"can be translated.", p.logStart, p.first-1, f.Target),
	}
	if standing.Of(f).Judged == standing.ByRecordsAlone { // no group shows the harm, and the records are all that the flow is for
		fd.Severity = finding.Error
	}
	fd.AddEvidence("first record mirrored", p.first)
	fd.AddEvidence("log start on "+f.Source, p.logStart)
	fd.AddEvidence("offsets without a copy", p.first-p.logStart)
	fd.AddEvidence("groups before it", len(groups))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.GetOffsetsCommand(f.Src, row.Topic, " --time -2", "the log start offset"))
	if len(groups) > 0 {
		fd.AddEvidence("least position", lowest)
		fd.Consequence += fmt.Sprintf(" Groups in that range (%s): %s. The group furthest behind would miss offsets "+
			"%d to %d after a failover.", finding.FormatCount(len(groups)), flow.JoinTruncated(groups, 5), lowest, p.first-1)
	}
	if setting := p.offsetReset; p.isDueToSetting {
		fd.Cause += fmt.Sprintf(". MirrorMaker 2's consumer has auto.offset.reset=latest (%s)",
			flow.ConfigOrigin(setting))
		fd.AddEvidence(setting.Key, setting.Value)
		fd.Subject = row.FindingSubject()
		fd.Subject.File, fd.Subject.Line, fd.Subject.Key = setting.File, setting.Line, setting.Key
	}
	return fd
}

func (p lateStart) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	var steps []repair.Step
	if isSetToLatest(p.offsetReset) { // change it even if this version may ignore it
		steps = append(steps, startAtEarliestStep(f))
	}
	replicateAgain := repair.ReplicateFromStartFix(f, m.GroupPartitions(), steps...)
	replicateAgain.Text = fmt.Sprintf("Do the following only if %s needs the older records. %s",
		f.Target, replicateAgain.Text)
	if f.ToleratesErrors() {
		replicateAgain.Text = "With errors.tolerance=all the target may have rejected these records, and would do so " +
			"again. Set errors.tolerance=none first (MM2D-119). " + replicateAgain.Text
	}
	accept := repair.Fix{
		Text: fmt.Sprintf("If the gap is intended, let each group consume past offset %d on %s before a failover. "+
			"Then list this finding under `ignore` in .mm2doctor.yaml.", p.first, f.Source),
	}
	if standing.Of(f).Judged == standing.ByRecordsAlone {
		entry := finding.IgnoreEntry{Rule: codes.ReplicatedFromTheMiddle.String(), Flow: f.Name(), Reason: "not-needed"}
		accept.Text = "If the gap is intended, put this in .mm2doctor.yaml: " + finding.IgnoreLine(entry) + "."
	}
	return []repair.Fix{replicateAgain, accept}
}

// startPastGroup is a group with unconsumed records from before the first replicated one.
type startPastGroup struct {
	row   flow.GroupPartition
	first int64 // source offset
}

func (p startPastGroup) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity: finding.Error,
		Kind:     "past a group",
		Cause:    "replication began after the group's committed offset: " + outcome.Predict(row).Why,
		Consequence: "If the group's consumers move to " + f.Target + " now, they never receive the records that " +
			"were not replicated.",
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("first record mirrored", p.first)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

// Fixes does not lower the connector's offsets, which would replicate the later records a second time.
func (startPastGroup) Fixes(m check.MergedFinding) []repair.Fix {
	return consumeBeforeMovingFix(m.Flow)
}

func consumeBeforeMovingFix(f *flow.Flow) []repair.Fix {
	text := fmt.Sprintf("Let the group consume these records on %s before it moves to %s.", f.Source, f.Target)
	return repair.KafkaFix(text, 0)
}
