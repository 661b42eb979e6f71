package flow

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// releaseEvidence is what the newest offset syncs and checkpoints reveal about the MirrorMaker 2 release that wrote them. Every release
// counts as possible until a record rules it out.
type releaseEvidence struct {
	set        mm2.TranslationGenerationSet
	emissions  mm2.SyncEmissionRuleSet
	minVersion mm2.Version // earliest possible release; zero if unbounded
	evidence   []string
	LagMax     int64 // offset.lag.max inferred from the spacing of offset syncs; -1 if unknown

	Before341, Since341, Since370, Since371 *VersionEvidence
	Upgraded                                *snapshot.CheckpointWithSync // the last checkpoint written before an upgrade to 3.4.1 or later; nil if no upgrade was seen
}

// VersionEvidence is a pattern in the internal topics that rules out some MirrorMaker 2 releases.
type VersionEvidence struct {
	At          int64 // timestamp of the newest record that shows the pattern, Unix ms
	Count       int64
	Description string
}

func (e releaseEvidence) allows(v mm2.Version) bool {
	return e.set.Has(v.TranslationGeneration()) && e.emissions.Has(v.SyncEmissionRule()) && (e.minVersion.IsZero() || v.Compare(e.minVersion) >= 0)
}

func (e *releaseEvidence) addEvidence(format string, args ...any) {
	e.evidence = append(e.evidence, fmt.Sprintf(format, args...))
}

// MinOccurrencesToInferRelease is how often a pattern must occur to count as evidence, if a single occurrence could be a coincidence.
const MinOccurrencesToInferRelease = 3

// inferRelease narrows down the MirrorMaker 2 release from how checkpoints relate to offset syncs, how far apart the syncs are, and whether
// the checkpoint task used syncs from before its start.
func inferRelease(f *Flow) releaseEvidence {
	e := releaseEvidence{set: mm2.AllGenerations, emissions: mm2.AllSyncEmissionRules, LagMax: -1}
	sy, st := f.Syncs().Get()
	if st != snapshot.Known {
		e.checkTopicNames(f, false, false)
		return e
	}
	e.checkTranslationRule(&sy)
	e.checkSyncSpacing(&sy)
	switch {
	case e.Before341 != nil && (e.Since341 == nil || e.Before341.At > e.Since341.At):
		if f.restartedSince(e.Before341.At) {
			e.addEvidence("%s, but MirrorMaker 2 was started after that, and versions up to 3.4.0 would have written another such record within %d s", e.Before341.Description, f.CheckpointDeadlineMs()/1000)
			break
		}
		e.set, e.emissions = mm2.GenerationsOf(mm2.Gen24, mm2.Gen33), mm2.SyncEmissionRuleSetOf(mm2.Emission24)
		e.addEvidence("%s (3.4.0 or older)", e.Before341.Description)
		e.checkUntranslatedOffsets(f, sy.FirstRecordTime)
	case e.Since341 != nil:
		e.set, e.emissions = mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371), mm2.SyncEmissionRuleSetOf(mm2.Emission341, mm2.Emission37)
		e.addEvidence("%s (3.4.1 or newer)", e.Since341.Description)
		e.checkCommitSyncs(f, sy.Spacing)
		e.checkSyncHistory(f, &sy)
	}
	e.checkTopicNames(f, sy.Records > 0, sy.SyncPlusOne+sy.Extrapolated > 0)
	return e
}

// checkTranslationRule looks for checkpoints that were extrapolated from the newest offset sync (up to 3.4.0), and for checkpoints one
// offset past a sync (from 3.4.1, KAFKA-12468).
func (e *releaseEvidence) checkTranslationRule(sy *snapshot.OffsetSyncSummary) {
	linear := sy.Extrapolated
	if sy.Records < sy.End-sy.Start && linear < MinOccurrencesToInferRelease {
		linear = 0 // the offset-syncs topic was compacted, so these few checkpoints may only look extrapolated because their real sync is gone
	}
	if linear > 0 {
		e.Before341 = &VersionEvidence{sy.ExtrapolatedLast, linear, fmt.Sprintf("%d checkpoints are extrapolated from their offset sync%s", linear, formatExample(sy.ExtrapolatedExample))}
	}
	if sy.SyncPlusOne > 0 {
		e.Since341 = &VersionEvidence{sy.SyncPlusOneLast, sy.SyncPlusOne, fmt.Sprintf("%d checkpoints are one offset past their offset sync%s", sy.SyncPlusOne, formatExample(sy.SyncPlusOneExample))}
		if linear > 0 && sy.ExtrapolatedLast < sy.SyncPlusOneLast {
			e.Upgraded = sy.ExtrapolatedExample
		}
	}
}

func formatExample(e *snapshot.CheckpointWithSync) string {
	if e == nil {
		return ""
	}
	return fmt.Sprintf(", most recently %d -> %d from offset sync %d -> %d", e.Checkpoint.Upstream, e.Checkpoint.Downstream, e.Sync.Upstream, e.Sync.Downstream)
}

// checkSyncSpacing looks for an offset sync every offset.lag.max+1 records (from 3.4.1). Older releases emit one only at an offset gap or
// when the task starts.
func (e *releaseEvidence) checkSyncSpacing(sy *snapshot.OffsetSyncSummary) {
	r := sy.Spacing
	if !isSpacingConclusive(r) || r.FullSteps < MinOccurrencesToInferRelease {
		return
	}
	e.LagMax = r.Step - 1
	p := &VersionEvidence{r.FullStepsLast, r.FullSteps, fmt.Sprintf("%d offset syncs are %d records after an earlier one, as with offset.lag.max=%d", r.FullSteps, r.Step, r.Step-1)}
	if e.Since341 == nil || e.Since341.At < p.At {
		if e.Since341 != nil {
			p.Description = e.Since341.Description + "; " + p.Description
		}
		e.Since341 = p
	}
}

// isSpacingConclusive reports whether the distances between offset syncs can identify the MirrorMaker 2 release. That needs a regular
// distance (offset.lag.max+1) of at least 10. If offset.lag.max is not known, the syncs must show that distance repeatedly.
func isSpacingConclusive(r *snapshot.SyncSpacing) bool {
	return r != nil && r.Step >= 10 && (r.StepKnown || r.ConsecutiveFullSteps >= MinOccurrencesToInferRelease && r.ConsecutiveFullSteps > r.AdjacentSyncs)
}

// checkCommitSyncs looks for the extra offset syncs that 3.7.0 and later emit at each source offset commit (KAFKA-15906).
func (e *releaseEvidence) checkCommitSyncs(f *Flow, r *snapshot.SyncSpacing) {
	if !isSpacingConclusive(r) {
		return
	}
	cs := f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{})
	// Task restarts also cause extra offset syncs. Up to 3.7.0, they cause repeated checkpoints too. So if the uncompacted part of the
	// checkpoints topic has no repeats, restarts do not explain the extra syncs.
	never := cs.Unchanged == 0 && cs.Records >= int64(2*len(cs.Newest)+20) && cs.FirstRecordTime < r.FrequentShortStepsLast
	switch {
	case r.ShortStepsSinceStart >= 2 && f.targetHasOnlyReplicas():
		e.Since370 = &VersionEvidence{r.ShortStepsLast, r.ShortStepsSinceStart, fmt.Sprintf("%d offset syncs since the source tasks started are fewer than %d records after the previous one%s", r.ShortStepsSinceStart, r.Step, formatExampleSyncs(r.CommitExample))}
	case r.StepsWithCommits >= MinOccurrencesToInferRelease:
		e.Since370 = &VersionEvidence{r.StepsWithCommitsLast, r.StepsWithCommits, fmt.Sprintf("in %d cases, extra offset syncs appear between two that are %d records apart%s", r.StepsWithCommits, r.Step, formatExampleSyncs(r.CommitExample))}
	case r.FrequentShortSteps > 0 && never:
		e.Since370 = &VersionEvidence{r.FrequentShortStepsLast, r.FrequentShortSteps, fmt.Sprintf("8 offset syncs of one partition within an hour are fewer than %d records after the previous one, and no task start explains them%s", r.Step, formatExampleSyncs(r.CommitExample))}
	}
	switch {
	case e.Since370 != nil:
		e.set, e.emissions = e.set&mm2.GenerationsOf(mm2.Gen352, mm2.Gen371), mm2.SyncEmissionRuleSetOf(mm2.Emission37)
		e.addEvidence("%s (3.7.0 or newer: offset syncs on source offset commits)", e.Since370.Description)
		if r.CommitInterval > 0 {
			e.addEvidence("the shortest interval between offset syncs on source offset commits is %d s (offset.flush.interval.ms)", r.CommitInterval/1000)
		}
	case r.DelayedSteps >= MinOccurrencesToInferRelease && r.StepsWithCommits+r.FrequentShortSteps == 0 && (r.ShortStepsSinceStart == 0 || !f.targetHasOnlyReplicas()) && r.DelayedStepsLast > r.SourceTaskStart:
		e.set, e.emissions = e.set&mm2.GenerationsOf(mm2.Gen341, mm2.Gen352), mm2.SyncEmissionRuleSetOf(mm2.Emission341)
		e.addEvidence("in %d cases, more than %d s passed between offset syncs %d records apart with none written in between%s (3.6.2 or older: no offset syncs on source offset commits)", r.DelayedSteps, r.DelayThreshold/1000, r.Step, formatExampleSyncs(r.DelayedStepExample))
	}
}

// targetHasOnlyReplicas reports whether exactly-once and IdentityReplicationPolicy are both off. Either can put extra offsets on the
// target, which can hide a source offset gap. The offset sync for that gap would then look like one that only 3.7.0 and later emit.
func (f *Flow) targetHasOnlyReplicas() bool {
	return f.settingEquals(WorkerComponent, "exactly.once.source.support", "enabled") == tristate.No && f.Policy.Class != mm2.IdentityPolicyClass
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

// workerClockSlackMs allows for clock skew between workers, and for the delay between a status record and the task's actual start.
const workerClockSlackMs = 5000

// checkSyncHistory looks for checkpoints that used offset syncs from before the checkpoint task's start, which implies 3.7.1 or later. Up
// to 3.7.0, a starting task keeps only the newest sync of each partition (KAFKA-15905).
func (e *releaseEvidence) checkSyncHistory(f *Flow, sy *snapshot.OffsetSyncSummary) {
	start, ok := f.LastCheckpointTaskStartTime()
	if !ok || sy.TaskStart != start {
		return
	}
	var last *snapshot.Checkpoint
	var n int64
	all := f.snapshotFlow.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest
	var topic string
	var known bool
	for k := range all {
		c := &all[k]
		if k == 0 || c.Topic != all[k-1].Topic {
			topic, known = f.SourceTopicNameOf(c.Topic, mm2.Version{})
		}
		ps := f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: c.Partition}]
		hasHistory := known && ps != nil && ps.Rewinds == 0 && len(ps.TwoPointerSlotsSinceStart) > 0
		if !hasHistory || c.Time < start+workerClockSlackMs {
			continue
		}
		oldest := ps.TwoPointerSlotsSinceStart[len(ps.TwoPointerSlotsSinceStart)-1].Sync
		if c.Upstream >= oldest.Upstream || oldest.Offset == ps.Oldest.Offset {
			continue
		}
		n++
		if last == nil || cmp.Or(cmp.Compare(c.Time, last.Time), cmp.Compare(c.Offset, last.Offset)) > 0 {
			last = c
		}
	}
	if n < 2 {
		return
	}
	e.Since371 = &VersionEvidence{last.Time, n, fmt.Sprintf("%d checkpoints since the checkpoint task started are for committed offsets older than the newest offset sync at the time, most recently %d -> %d for %s", n, last.Upstream, last.Downstream, last.Group)}
	e.set, e.emissions = e.set&mm2.GenerationsOf(mm2.Gen371), e.emissions&mm2.SyncEmissionRuleSetOf(mm2.Emission37)
	e.addEvidence("%s (3.7.1 or newer)", e.Since371.Description)
}

// checkUntranslatedOffsets looks for a checkpoint whose downstream offset equals its upstream offset and exceeds the target's log end
// offset. Only 3.2.3 and older write such checkpoints, for partitions without offset syncs (KAFKA-12635).
func (e *releaseEvidence) checkUntranslatedOffsets(f *Flow, since int64) {
	for _, c := range f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest {
		topic, known := f.SourceTopicNameOf(c.Topic, mm2.Version{})
		hasSync := f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: c.Partition}] != nil
		writtenAsItIs := c.Upstream == c.Downstream && c.Downstream != 0
		if !known || hasSync || !writtenAsItIs || c.Time < since {
			continue
		}
		p, st := LookupPartition(f.Model.LookupTopic(f.Dst, c.Topic), c.Partition).Get()
		end, ok := p.End.Get()
		if st == snapshot.Known && ok == snapshot.Known && c.Downstream > end {
			e.set = mm2.GenerationsOf(mm2.Gen24)
			e.addEvidence("%s has checkpoint %d -> %d for %s-%d, which has no offset sync and ends at %d (3.2.3 or older)", c.Group, c.Upstream, c.Downstream, topic, c.Partition, end)
			return
		}
	}
}

// checkTopicNames derives a minimum release from the offset-syncs topic's name and location. A topic on the target might belong to the
// reverse flow, so its location counts only if one of its syncs matches a checkpoint of this flow (the last argument).
func (e *releaseEvidence) checkTopicNames(f *Flow, syncs, explains bool) {
	p := f.Policy
	separatorOfItsOwn := p.InternalSeparator != mm2.DefaultSeparator && p.InternalSeparator != ""
	kafkasPolicy := p.Class == "" || p.Class == mm2.DefaultPolicyClass || p.Class == mm2.IdentityPolicyClass
	switch {
	case syncs && separatorOfItsOwn && kafkasPolicy:
		e.minVersion = mm2.SeparatorInInternalNames.Since
		e.addEvidence("%s is named with the custom separator (3.1.0 or newer)", f.SyncsTopic)
	case explains && f.SyncsCluster == f.Target && f.Source != f.Target:
		e.minVersion = mm2.OffsetSyncsOnTarget.Since
		e.addEvidence("the offset syncs are on the target (3.0.0 or newer)")
	}
}

// restartedSince reports whether the checkpoint task started after the given time and has run long enough to emit checkpoints.
func (f *Flow) restartedSince(at int64) bool {
	start, ok := f.LastCheckpointTaskStartTime()
	return ok && start > at && f.Model.SnapshotEndMs-start > f.CheckpointDeadlineMs()
}
