package flow

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// releaseEvidence is what the newest offset syncs and checkpoints reveal about the MirrorMaker 2 release that wrote
// them. Every release counts as possible until a record rules it out.
type releaseEvidence struct {
	generations mm2.TranslationGenerationSet
	emissions   mm2.SyncEmissionRuleSet
	minVersion  mm2.Version // earliest possible release; zero if unbounded
	evidence    []string
	LagMax      int64 // offset.lag.max inferred from the spacing of offset syncs; -1 if unknown

	// Before341 is the evidence for a release before 3.4.1. Since341, Since370 and Since371 are the evidence for at
	// least 3.4.1, 3.7.0 and 3.7.1. Each is nil if the records show no such evidence.
	Before341 *VersionEvidence
	Since341  *VersionEvidence
	Since370  *VersionEvidence
	Since371  *VersionEvidence

	// Upgraded is the last checkpoint written before an upgrade to 3.4.1 or later. It is nil if no upgrade was seen.
	Upgraded *snapshot.CheckpointWithSync
}

// VersionEvidence is a pattern in the internal topics that rules out some MirrorMaker 2 releases.
type VersionEvidence struct {
	At          int64 // timestamp of the newest record that shows the pattern, Unix ms
	Count       int64
	Description string
}

// allows reports whether release v can have written the records.
func (e releaseEvidence) allows(v mm2.Version) bool {
	isNewEnough := e.minVersion.IsZero() || v.Compare(e.minVersion) >= 0
	return e.generations.Has(v.TranslationGeneration()) && e.emissions.Has(v.SyncEmissionRule()) && isNewEnough
}

func (e *releaseEvidence) addEvidence(format string, args ...any) {
	e.evidence = append(e.evidence, fmt.Sprintf(format, args...))
}

// MinOccurrencesToInferRelease is how often a pattern must occur to count as evidence, if a single occurrence could be
// a coincidence.
const MinOccurrencesToInferRelease = 3

// inferRelease narrows down the MirrorMaker 2 release from how checkpoints relate to offset syncs, how far apart the
// syncs are, and whether the checkpoint task used syncs from before its start.
func inferRelease(f *Flow) releaseEvidence {
	e := releaseEvidence{generations: mm2.AllGenerations, emissions: mm2.AllSyncEmissionRules, LagMax: -1}
	syncs, state := f.Syncs.Get()
	if state != snapshot.Known {
		return e
	}
	e.checkTranslationRule(&syncs)
	e.checkSyncSpacing(&syncs)
	switch {
	case e.Before341 != nil && (e.Since341 == nil || e.Before341.At > e.Since341.At):
		e.narrowToBefore341(f, &syncs)
	case e.Since341 != nil:
		e.narrowToSince341(f, &syncs)
	}
	e.checkSyncsTopicNameAndLocation(f, &syncs)
	return e
}

// narrowToBefore341 rules out 3.4.1 and later, unless MirrorMaker 2 has restarted since the last extrapolated
// checkpoint and so may have been upgraded.
func (e *releaseEvidence) narrowToBefore341(f *Flow, syncs *snapshot.OffsetSyncSummary) {
	if f.restartedSince(e.Before341.At) {
		e.addEvidence("%s, but MirrorMaker 2 was started after that, "+
			"and versions up to 3.4.0 would have written another such record within %d s",
			e.Before341.Description, f.CheckpointDeadlineMs()/1000)
		return
	}
	e.generations = mm2.KeepsOnlyNewestSync
	e.emissions = mm2.SyncEmissionRuleSetOf(mm2.Emission24)
	e.addEvidence("%s (3.4.0 or older)", e.Before341.Description)
	e.checkUntranslatedOffsets(f, syncs.FirstRecordTime)
}

// narrowToSince341 rules out the releases before 3.4.1. It then looks for offset syncs emitted at source offset commits
// (3.7.0 and later), and for checkpoints that use syncs from before the task's start (3.7.1 and later).
func (e *releaseEvidence) narrowToSince341(f *Flow, syncs *snapshot.OffsetSyncSummary) {
	e.generations = mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371)
	e.emissions = mm2.SyncEmissionRuleSetOf(mm2.Emission341, mm2.Emission37)
	e.addEvidence("%s (3.4.1 or newer)", e.Since341.Description)
	e.checkCommitSyncs(f, syncs.Spacing)
	e.checkSyncHistory(f, syncs)
}

// checkTranslationRule looks for checkpoints that were extrapolated from the newest offset sync (up to 3.4.0), and for
// checkpoints one offset past a sync (from 3.4.1, KAFKA-12468).
func (e *releaseEvidence) checkTranslationRule(syncs *snapshot.OffsetSyncSummary) {
	extrapolated := syncs.Extrapolated
	wasCompacted := syncs.Records < syncs.End-syncs.Start
	if wasCompacted && extrapolated < MinOccurrencesToInferRelease {
		extrapolated = 0 // these few checkpoints may only look extrapolated, because their real offset sync is gone
	}
	if extrapolated > 0 {
		e.Before341 = &VersionEvidence{
			At:    syncs.ExtrapolatedLast,
			Count: extrapolated,
			Description: fmt.Sprintf("%d checkpoints are extrapolated from their offset sync%s",
				extrapolated, formatExampleCheckpoint(syncs.ExtrapolatedExample)),
		}
	}
	if syncs.SyncPlusOne > 0 {
		e.Since341 = &VersionEvidence{
			At:    syncs.SyncPlusOneLast,
			Count: syncs.SyncPlusOne,
			Description: fmt.Sprintf("%d checkpoints are one offset past their offset sync%s",
				syncs.SyncPlusOne, formatExampleCheckpoint(syncs.SyncPlusOneExample)),
		}
		if extrapolated > 0 && syncs.ExtrapolatedLast < syncs.SyncPlusOneLast {
			e.Upgraded = syncs.ExtrapolatedExample
		}
	}
}

func formatExampleCheckpoint(e *snapshot.CheckpointWithSync) string {
	if e == nil {
		return ""
	}
	return fmt.Sprintf(", most recently %d -> %d from offset sync %d -> %d",
		e.Checkpoint.Upstream, e.Checkpoint.Downstream, e.Sync.Upstream, e.Sync.Downstream)
}

// checkSyncSpacing looks for an offset sync every offset.lag.max+1 records (from 3.4.1). Older releases emit one only
// at an offset gap or when the task starts.
func (e *releaseEvidence) checkSyncSpacing(syncs *snapshot.OffsetSyncSummary) {
	spacing := syncs.Spacing
	if !isSpacingConclusive(spacing) || spacing.FullSteps < MinOccurrencesToInferRelease {
		return
	}
	e.LagMax = spacing.Step - 1
	found := &VersionEvidence{
		At:    spacing.FullStepsLast,
		Count: spacing.FullSteps,
		Description: fmt.Sprintf("%d offset syncs are %d records after an earlier one, as with offset.lag.max=%d",
			spacing.FullSteps, spacing.Step, e.LagMax),
	}
	if e.Since341 == nil || e.Since341.At < found.At {
		if e.Since341 != nil {
			found.Description = e.Since341.Description + "; " + found.Description
		}
		e.Since341 = found
	}
}

// isSpacingConclusive reports whether the distances between offset syncs can identify the MirrorMaker 2 release. That
// needs a regular distance (offset.lag.max+1) of at least 10. If offset.lag.max is not known, the syncs must show that
// distance repeatedly.
func isSpacingConclusive(spacing *snapshot.SyncSpacing) bool {
	if spacing == nil || spacing.Step < 10 {
		return false
	}
	isStepRepeated := spacing.ConsecutiveFullSteps >= MinOccurrencesToInferRelease &&
		spacing.ConsecutiveFullSteps > spacing.AdjacentSyncs
	return spacing.StepKnown || isStepRepeated
}

// checkCommitSyncs looks for the extra offset syncs that 3.7.0 and later emit at each source offset commit
// (KAFKA-15906).
func (e *releaseEvidence) checkCommitSyncs(f *Flow, spacing *snapshot.SyncSpacing) {
	if !isSpacingConclusive(spacing) {
		return
	}
	e.Since370 = findCommitSyncs(f, spacing)
	switch {
	case e.Since370 != nil:
		e.generations &= mm2.GenerationsOf(mm2.Gen352, mm2.Gen371)
		e.emissions = mm2.SyncEmissionRuleSetOf(mm2.Emission37)
		e.addEvidence("%s (3.7.0 or newer: offset syncs on source offset commits)", e.Since370.Description)
		if spacing.CommitInterval > 0 {
			e.addEvidence("the shortest interval between offset syncs on source offset commits is %d s "+
				"(offset.flush.interval.ms)", spacing.CommitInterval/1000)
		}
	case lacksCommitSyncs(f, spacing):
		e.generations &= mm2.GenerationsOf(mm2.Gen341, mm2.Gen352)
		e.emissions = mm2.SyncEmissionRuleSetOf(mm2.Emission341)
		e.addEvidence("in %d cases, more than %d s passed between offset syncs %d records apart "+
			"with none written in between%s (3.6.2 or older: no offset syncs on source offset commits)",
			spacing.DelayedSteps, spacing.DelayThreshold/1000, spacing.Step,
			formatExampleSyncs(spacing.DelayedStepExample))
	}
}

// findCommitSyncs returns the evidence that source tasks emit an offset sync when they commit their offsets, or nil.
func findCommitSyncs(f *Flow, spacing *snapshot.SyncSpacing) *VersionEvidence {
	// Task restarts also cause extra offset syncs. Up to 3.7.0, they cause repeated checkpoints too. So if the
	// uncompacted part of the checkpoints topic has no repeats, restarts do not explain the extra syncs.
	checkpoints := f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{})
	hasCheckpointHistory := checkpoints.Records >= int64(2*len(checkpoints.Newest)+20) &&
		checkpoints.FirstRecordTime < spacing.FrequentShortStepsLast
	areRestartsRuledOut := checkpoints.Unchanged == 0 && hasCheckpointHistory

	example := formatExampleSyncs(spacing.CommitExample)
	switch {
	case spacing.ShortStepsSinceStart >= 2 && f.targetHasOnlyReplicas():
		return &VersionEvidence{
			At:    spacing.ShortStepsLast,
			Count: spacing.ShortStepsSinceStart,
			Description: fmt.Sprintf("%d offset syncs since the source tasks started "+
				"are fewer than %d records after the previous one%s",
				spacing.ShortStepsSinceStart, spacing.Step, example),
		}
	case spacing.StepsWithCommits >= MinOccurrencesToInferRelease:
		return &VersionEvidence{
			At:    spacing.StepsWithCommitsLast,
			Count: spacing.StepsWithCommits,
			Description: fmt.Sprintf("in %d cases, extra offset syncs appear between two that are %d records apart%s",
				spacing.StepsWithCommits, spacing.Step, example),
		}
	case spacing.FrequentShortSteps > 0 && areRestartsRuledOut:
		return &VersionEvidence{
			At:    spacing.FrequentShortStepsLast,
			Count: spacing.FrequentShortSteps,
			Description: fmt.Sprintf("8 offset syncs of one partition within an hour "+
				"are fewer than %d records after the previous one, and no task start explains them%s",
				spacing.Step, example),
		}
	}
	return nil
}

// lacksCommitSyncs reports whether the running source tasks are known to commit their offsets without emitting an
// offset sync: several times no sync was written for longer than two flush intervals, and no sync looks like one that
// a commit caused.
func lacksCommitSyncs(f *Flow, spacing *snapshot.SyncSpacing) bool {
	if spacing.DelayedSteps < MinOccurrencesToInferRelease || spacing.StepsWithCommits+spacing.FrequentShortSteps != 0 {
		return false
	}
	hasUnexplainedShortSteps := spacing.ShortStepsSinceStart != 0 && f.targetHasOnlyReplicas()
	return !hasUnexplainedShortSteps && spacing.DelayedStepsLast > spacing.SourceTaskStart
}

// targetHasOnlyReplicas reports whether exactly-once and IdentityReplicationPolicy are both off. Either can put extra
// offsets on the target, which can hide a source offset gap. The offset sync for that gap would then look like one that
// only 3.7.0 and later emit.
func (f *Flow) targetHasOnlyReplicas() bool {
	return f.SettingEquals(WorkerComponent, "exactly.once.source.support", "enabled") == tristate.No &&
		f.Policy.Class != mm2.IdentityPolicyClass
}

func formatExampleSyncs(s *snapshot.OffsetSyncExample) string {
	if s == nil {
		return ""
	}
	out := fmt.Sprintf(", most recently for %s-%d:", s.Topic, s.Partition)
	for _, x := range s.Syncs {
		out += fmt.Sprintf(" %d -> %d", x.Upstream, x.Downstream)
	}
	return out
}

// workerClockSlackMs allows for clock skew between workers, and for the delay between a status record and the task's
// actual start.
const workerClockSlackMs = 5000

// checkSyncHistory looks for checkpoints that used offset syncs from before the checkpoint task's start, which implies
// 3.7.1 or later. Up to 3.7.0, a starting task keeps only the newest sync of each partition (KAFKA-15905).
func (e *releaseEvidence) checkSyncHistory(f *Flow, syncs *snapshot.OffsetSyncSummary) {
	start, ok := f.LastCheckpointTaskStartTime()
	if !ok || syncs.TaskStart != start {
		return
	}
	count, last := f.countCheckpointsFromOlderSyncs(start)
	if count < 2 {
		return
	}
	e.Since371 = &VersionEvidence{
		At:    last.Time,
		Count: count,
		Description: fmt.Sprintf("%d checkpoints since the checkpoint task started are for committed offsets "+
			"older than the newest offset sync at the time, most recently %d -> %d for %s",
			count, last.Upstream, last.Downstream, last.Group),
	}
	e.generations &= mm2.GenerationsOf(mm2.Gen371)
	e.emissions &= mm2.SyncEmissionRuleSetOf(mm2.Emission37)
	e.addEvidence("%s (3.7.1 or newer)", e.Since371.Description)
}

// countCheckpointsFromOlderSyncs counts the checkpoints that were written after the checkpoint task started, and that
// need an offset sync older than the one that was newest at that start. It also returns the last of them.
func (f *Flow) countCheckpointsFromOlderSyncs(taskStart int64) (count int64, last *snapshot.Checkpoint) {
	all := f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest
	var topic string
	var isReplicated bool
	for i := range all {
		c := &all[i]
		if i == 0 || c.Topic != all[i-1].Topic {
			topic, isReplicated = f.SourceTopicNameOf(c.Topic, mm2.Version{})
		}
		syncs := f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: c.Partition}]
		if !isReplicated || c.Time < taskStart+workerClockSlackMs || !needsSyncFromBeforeStart(c, syncs) {
			continue
		}
		count++
		if last == nil || cmp.Or(cmp.Compare(c.Time, last.Time), cmp.Compare(c.Offset, last.Offset)) > 0 {
			last = c
		}
	}
	return count, last
}

// needsSyncFromBeforeStart reports whether a checkpoint can only have been translated with an offset sync that a
// checkpoint task up to 3.7.0 would have discarded when it started.
func needsSyncFromBeforeStart(c *snapshot.Checkpoint, syncs *snapshot.PartitionSyncs) bool {
	if syncs == nil || syncs.Rewinds != 0 || len(syncs.TwoPointerSlotsSinceStart) == 0 {
		return false
	}
	oldestKept := syncs.TwoPointerSlotsSinceStart[len(syncs.TwoPointerSlotsSinceStart)-1].Sync
	return c.Upstream < oldestKept.Upstream && oldestKept.Offset != syncs.Oldest.Offset
}

// checkUntranslatedOffsets looks for a checkpoint whose downstream offset equals its upstream offset and exceeds the
// target's log end offset. Only 3.2.3 and older write such checkpoints, for partitions without offset syncs
// (KAFKA-12635).
func (e *releaseEvidence) checkUntranslatedOffsets(f *Flow, since int64) {
	for _, c := range f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
		topic, known := f.SourceTopicNameOf(c.Topic, mm2.Version{})
		hasSync := f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: c.Partition}] != nil
		looksUntranslated := !hasSync && c.Upstream == c.Downstream && c.Downstream != 0
		if !known || !looksUntranslated || c.Time < since {
			continue
		}
		p, st := LookupPartition(f.Dst.LookupTopic(c.Topic), c.Partition).Get()
		end, ok := p.End.Get()
		if st == snapshot.Known && ok == snapshot.Known && c.Downstream > end {
			e.generations = mm2.GenerationsOf(mm2.Gen24)
			e.addEvidence("%s has checkpoint %d -> %d for %s-%d, "+
				"which has no offset sync and ends at %d (3.2.3 or older)",
				c.Group, c.Upstream, c.Downstream, topic, c.Partition, end)
			return
		}
	}
}

// checkSyncsTopicNameAndLocation derives a minimum release from the name of the offset-syncs topic, or from the cluster
// that holds it.
func (e *releaseEvidence) checkSyncsTopicNameAndLocation(f *Flow, syncs *snapshot.OffsetSyncSummary) {
	isOnTarget := f.SyncsCluster == f.Target && f.Source != f.Target
	// An offset-syncs topic on the target might belong to the reverse flow. It is known to belong to this flow only if
	// a checkpoint of this flow was translated from one of its offset syncs.
	belongsToFlow := syncs.SyncPlusOne+syncs.Extrapolated > 0
	switch {
	case syncs.Records > 0 && f.hasCustomInternalSeparator():
		e.minVersion = mm2.SeparatorInInternalNames.Since
		e.addEvidence("%s is named with the custom separator (3.1.0 or newer)", f.SyncsTopic)
	case isOnTarget && belongsToFlow:
		e.minVersion = mm2.OffsetSyncsOnTarget.Since
		e.addEvidence("the offset syncs are on the target (3.0.0 or newer)")
	}
}

// hasCustomInternalSeparator reports whether one of Kafka's own replication policies names the flow's internal topics
// with a separator other than ".".
func (f *Flow) hasCustomInternalSeparator() bool {
	p := f.Policy
	isCustomSeparator := p.InternalSeparator != mm2.DefaultSeparator && p.InternalSeparator != ""
	isBuiltInPolicy := p.Class == "" || p.Class == mm2.DefaultPolicyClass || p.Class == mm2.IdentityPolicyClass
	return isCustomSeparator && isBuiltInPolicy
}

// restartedSince reports whether the checkpoint task started after the given time and has run long enough to emit
// checkpoints.
func (f *Flow) restartedSince(at int64) bool {
	start, ok := f.LastCheckpointTaskStartTime()
	return ok && start > at && f.Model.SnapshotEndMs-start > f.CheckpointDeadlineMs()
}
