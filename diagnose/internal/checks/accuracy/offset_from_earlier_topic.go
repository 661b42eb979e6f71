package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var recreatedTopic = check.Check{
	Code:          codes.OffsetFromEarlierTopic,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.SourceOffset | finding.PartitionSyncs | finding.SourceLogOffsets | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
	SplitBy:       finding.PerTopic,
}.OnRow(findRecreatedTopic)

// findRecreatedTopic reports a recreated topic. Offset syncs and checkpoints name topics without their ID, so
// MirrorMaker 2 applies those of the deleted topic to the new one.
func findRecreatedTopic(row flow.GroupPartition) check.Problem {
	evidence := row.Recreation()
	if !evidence.HasSyncsOfOldSource() && !evidence.HasSyncsOfOldTarget() {
		return nil
	}
	return partitionOfRecreatedTopic{
		row:      row,
		evidence: evidence,
		stale:    findStaleOffsets(row, evidence),
		resumes:  outcome.Predict(row).Outcome == finding.OutcomeResumes,
	}
}

// needsLostRecord reports whether the group has yet to consume a record that was deleted with the target topic, and that the
// source still has. No offset on the target gives it that record.
func needsLostRecord(row flow.GroupPartition, evidence flow.Recreation) bool {
	lost := evidence.LostFromTarget
	commit, hasCommit := row.SourceOffset().Value()
	start, hasStart := row.SourcePartition().OrZero().Start.Value()
	return lost != nil && hasCommit && hasStart && max(commit, start) <= lost.Upstream
}

// staleOffsets says which of a group's offsets provably refer to the earlier, deleted version of a recreated topic.
type staleOffsets struct {
	sourceBeyondEnd      bool
	targetBeyondEnd      bool
	targetSkips          *snapshot.Sync // an offset sync of the new topic whose record the target offset skips
	checkpointBeyondEnd  bool
	translationBeyondEnd int64 // the offset that the next checkpoint would have; 0 if it is not beyond the end
}

func findStaleOffsets(row flow.GroupPartition, evidence flow.Recreation) (stale staleOffsets) {
	sourceOffset, hasSourceOffset := row.SourceOffset().Value()
	if end, ok := row.SourcePartition().OrZero().End.Value(); ok && hasSourceOffset && evidence.HasSyncsOfOldSource() {
		stale.sourceBeyondEnd = sourceOffset > end
	}
	end, ok := row.TargetLogEndOffset()
	if !ok || !evidence.HasSyncsOfOldTarget() {
		return stale
	}

	targetOffset, hasTargetOffset := row.TargetOffset().Value()
	stale.targetBeyondEnd = hasTargetOffset && targetOffset > end
	if hasSourceOffset && hasTargetOffset && !stale.targetBeyondEnd {
		if skipped, skips := firstSkippedSync(row, targetOffset, sourceOffset); skips {
			stale.targetSkips = &skipped
		}
	}

	stale.checkpointBeyondEnd = row.HasCheckpointBeyondLogEnd()
	if hasSourceOffset && !stale.checkpointBeyondEnd {
		if next, ok := row.NextTranslation(sourceOffset); ok && next > end {
			stale.translationBeyondEnd = next
		}
	}
	return stale
}

type partitionOfRecreatedTopic struct {
	row      flow.GroupPartition
	evidence flow.Recreation
	stale    staleOffsets
	resumes  bool // the group is known to resume correctly on the target
}

// IsProvenByTopicID reports whether p is a finding about a recreated topic that a changed topic ID proves. Evidence
// from offset syncs is weaker: syncs that describe a different topic look the same as those of a deleted one.
func IsProvenByTopicID(p check.Problem) bool {
	recreated, ok := p.(partitionOfRecreatedTopic)
	return ok && (recreated.evidence.SourceID != nil || recreated.evidence.TargetID != nil)
}

// Kinds of the finding about a recreated topic. Each kind needs a different fix.
const (
	kindOldSource = "of the old source" // an offset refers to the deleted source topic
	kindOldTarget = "of the old copy"   // an offset refers to the deleted target topic
	// kindLostRecords means that the group's offset is right, but it has yet to consume records that were deleted with the target topic.
	kindLostRecords = "unconsumed records are lost"
	// kindNotTranslated means that no offset provably belongs to the deleted topic, but the group is not known to
	// resume correctly either.
	kindNotTranslated = "not translated for the new topic"
)

func (p partitionOfRecreatedTopic) kind() string {
	switch hasStaleOffset := p.stale != (staleOffsets{}); {
	case hasStaleOffset && p.evidence.HasSyncsOfOldTarget():
		return kindOldTarget
	case hasStaleOffset:
		return kindOldSource
	case !p.resumes:
		return kindNotTranslated
	case needsLostRecord(p.row, p.evidence):
		return kindLostRecords
	}
	return ""
}

func (p partitionOfRecreatedTopic) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{Severity: finding.Warning, Kind: p.kind()}
	describeRecreation(fd, row, p.evidence)
	fd.AddEvidence("U", row.SourceOffset().ValueOr(-1))
	fd.Observed = append(fd.Observed, flow.TargetOffsetEvidence(row.TargetOffset().Value()))
	if c, ok := row.Checkpoint().Value(); ok {
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	}
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(logEndsCommand(f.Src, row.Topic), logEndsCommand(f.Dst, row.TargetTopicName))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))

	switch fd.Kind {
	case kindOldSource, kindOldTarget:
		fd.Severity = finding.Error
		fd.Cause += ". Also, " + p.stale.describe(row)
		fd.Consequence = "The group's offsets refer to records that no longer exist. A consumer that starts from " +
			"them is out of range, or skips the records written until the log has grown past its offset."
	case kindLostRecords:
		fd.Severity = finding.Error
		fd.Cause += fmt.Sprintf(". The group has not consumed offset %d, which only %s still has", p.evidence.LostFromTarget.Upstream, f.Source)
		fd.Consequence = "After a failover, the group would not get the records that were deleted with the target topic."
	case kindNotTranslated:
		if row.BacklogOfOldSource().Most > 0 && outcome.Predict(row).Obstacle != nil {
			fd.Cause += ". The group may not have consumed the last records of the old topic, which only " + f.Target + " still has"
		}
		fd.Consequence = "The group's offset on " + f.Target + " is not known to refer to the new topic, so a " +
			"failover may skip records or repeat them."
	default:
		fd.Severity = finding.Info // nothing is skipped, and only time ends it
		fd.Consequence = "The group's offsets for this partition already refer to the new topic. Offset syncs and " +
			"checkpoints of the old topic still exist, and may be used to translate a group that arrives later."
	}
	return fd
}

func (s staleOffsets) describe(row flow.GroupPartition) string {
	f, sourceOffset, targetOffset := row.Flow, row.SourceOffset().OrZero(), row.TargetOffset().OrZero()
	var parts []string
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	if s.sourceBeyondEnd {
		add("a group still has offset %d on %s from the old source topic, but the partition now ends at %d",
			sourceOffset, f.Source, row.SourcePartition().OrZero().End.ValueOr(-1))
	}
	if s.targetBeyondEnd {
		end, _ := row.TargetLogEndOffset()
		add("a group still has offset %d on %s from the old target topic, but the partition now ends at "+
			"%d", targetOffset, f.Target, end)
	}
	if s.targetSkips != nil {
		add("offset %d on %s belongs to the old target topic: offset sync %s maps %d to at most %d",
			targetOffset, f.Target, flow.FormatSyncOffsets(*s.targetSkips), sourceOffset, s.targetSkips.Downstream)
	}
	if s.checkpointBeyondEnd {
		add("checkpoint offset %d is past the end of the target topic", row.Checkpoint().OrZero().Downstream)
	}
	if s.translationBeyondEnd != 0 {
		add("MirrorMaker 2 translates source offset %d to %d, beyond the log end offset of the target topic",
			sourceOffset, s.translationBeyondEnd)
	}
	return strings.Join(parts, ". In addition, ")
}

func (p partitionOfRecreatedTopic) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	switch p.kind() {
	case kindOldSource:
		return resetOnSourceFix(f, rows)
	case kindOldTarget:
		return []repair.Fix{repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, rows))}
	case kindLostRecords:
		return consumeOrReplicateAgainFixes(f, rows)
	case kindNotTranslated:
		if slices.ContainsFunc(check.ProblemsOfType[partitionOfRecreatedTopic](m), partitionOfRecreatedTopic.hasLostRecordsWithTarget) {
			return consumeOrReplicateAgainFixes(f, rows)
		}
		text := fmt.Sprintf("Do not fail over yet. Once the records of the new topic are on %s, set the group's "+
			"offset with mm2doctor translate, while the group is empty there.", f.Target)
		return repair.WithHomeFirst(rows, repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(f, rows, "--allow-rewind")...))
	}
	text := fmt.Sprintf("Do not change this group. The finding clears once %s-%d has grown past the old offset "+
		"syncs. Until then, make sure that any group that arrives later has its offset in the new topic on %s "+
		"before it fails over.", p.row.Topic, p.row.Part, f.Source)
	return repair.MM2Fix(text, 0)
}

// hasLostRecordsWithTarget reports whether replication has gone on in the new target topic from above the group's commit.
func (p partitionOfRecreatedTopic) hasLostRecordsWithTarget() bool {
	syncs := p.row.SyncSummary().OrZero()
	if syncs == nil || syncs.LastRewind == nil {
		return false
	}
	isOnlyOfTarget := p.evidence.HasSyncsOfOldTarget() && !p.evidence.HasSyncsOfOldSource()
	return isOnlyOfTarget && p.row.SourceOffset().OrZero() < syncs.LastRewind.After.Upstream
}

func consumeOrReplicateAgainFixes(f *flow.Flow, rows []flow.GroupPartition) []repair.Fix {
	text := fmt.Sprintf("Let the group consume on %s before it moves to %s. The records of the deleted topic come back "+
		"only if you replicate the topic again.", f.Source, f.Target)
	again := repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, rows))
	return append(repair.KafkaFix(text, repair.NextCommitWaitMs(f)), again)
}

func resetOnSourceFix(f *flow.Flow, rows []flow.GroupPartition) []repair.Fix {
	var steps []repair.Step
	for _, row := range rows {
		steps = append(steps, repair.ResetOffsetStep{
			Text:          "reset the group to the start of the new topic on " + f.Source + "; the group must be empty there",
			Row:           row,
			To:            repair.Earliest,
			OnSource:      true,
			IsDestructive: true,
		})
	}
	steps = append(steps, repair.DeleteTargetOffsetsSteps(rows)...)
	text := fmt.Sprintf("Give the groups that are not consuming the new topic on %s an offset in it, and delete "+
		"their old offsets on %s. MirrorMaker 2 then commits the translation of the new offsets.", f.Source, f.Target)
	return repair.KafkaFix(text, repair.NextCommitWaitMs(f), steps...)
}
