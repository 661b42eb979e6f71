package causes

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// whenPartition builds the condition of a possibleCause that tests the effect's group partition. It is false if the effect has no group partition.
func whenPartition(holds func(flow.GroupPartition) bool) func(cause, effect *candidate) bool {
	return func(_, effect *candidate) bool { return effect.subject.Row.IsSet() && holds(effect.subject.Row) }
}

// isNoPastGap keeps a gap a finding of its own: it stays when its cause is corrected, and is accepted by itself.
func isNoPastGap(_, effect *candidate) bool { return effect.finding.Kind != check.KindGap }

// mayDropRejectedRecords is false for too few in-sync replicas: the producer retries those records, and none is dropped.
func mayDropRejectedRecords(cause, effect *candidate) bool {
	return isNoPastGap(cause, effect) && cause.finding.Slug != slugs.NotEnoughReplicas
}

// mayBringCheckpointsTopic reports whether mending the source connector may also create that topic. Only a start of the checkpoint
// connector does, so a topic that was deleted stays missing while the process runs on.
func mayBringCheckpointsTopic(_, effect *candidate) bool {
	f := effect.subject.Flow
	return f == nil || activity.StatusOf(f).IsProcessMissing() || !f.HasStandbyOffsets()
}

// isConnectorMissing reports whether the effect is a missing checkpoint connector. Disabled offset syncs can cause that: since 3.9.0, they
// make the connector's configuration invalid (KAFKA-16254).
func isConnectorMissing(_, effect *candidate) bool {
	return effect.finding.Slug == slugs.CheckpointConnectorMissing
}

// isAboutAcceptedRecords reports whether the effect only predicts rejections, which the cause shows to have begun.
func isAboutAcceptedRecords(cause, effect *candidate) bool {
	isByLimit := cause.finding.Slug == slugs.RecordTooLarge || cause.finding.Slug == slugs.TimestampRejected
	return isByLimit && effect.finding.Slug == slugs.TargetAcceptsLess
}

// mayEndWithSourceFix reports whether mending the source connector may also mend the checkpoint connector. Connectors
// are paused, stopped and resumed one by one, so a restart resumes neither, and resuming one leaves the other as it is.
func mayEndWithSourceFix(_, effect *candidate) bool {
	f := effect.subject.Flow
	if f == nil {
		return true
	}
	if slug := effect.finding.Slug; slug == slugs.CheckpointConnectorMissing || slug == slugs.CheckpointsDisabled {
		return false // a mistake in the configuration outlasts any restart
	}
	isSourceHalted := activity.PausedOrStoppedState(f, flow.SourceConnectorClass) != ""
	isCheckpointHalted := activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass) != ""
	isCheckpointDown := activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != ""
	return !isCheckpointHalted && (!isSourceHalted || !isCheckpointDown)
}

// mayGetSyncOnceReplicating reports whether records wait in the effect's partition. Only a replicated record brings an offset
// sync, so ending a stop does nothing for an idle partition. An effect that does no harm needs no fix of its own.
func mayGetSyncOnceReplicating(cause, effect *candidate) bool {
	row := effect.subject.Row
	if !row.IsSet() || standing.ScopeOf(row.Flow.Model).IsForMove { // a move keeps the obstacle that operators accept by its ID
		return true
	}
	return isEffectOnlyInfo(cause, effect) || !activity.Progress(row).Waiting.IsZeroCount()
}

// hasTwoSyncWriters reports whether the partition's offset syncs rewind so often that two connectors must be writing them.
func hasTwoSyncWriters(row flow.GroupPartition) bool {
	ps, st := row.SyncSummary().Get()
	return st == snapshot.Known && syncs.HaveTwoTargets(ps)
}

func wereSyncsDeleted(cause, _ *candidate) bool {
	return cause.subject.Flow.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Start > 0
}

// isBeforeOldestSync reports whether the source offset precedes the oldest remaining offset sync, and earlier records were replicated.
func isBeforeOldestSync(row flow.GroupPartition) bool {
	ps, st := row.SyncSummary().Get()
	return st == snapshot.Known && ps.Oldest.Downstream > 0 && row.SourceOffset().ValueOr(flow.UnboundedOffset) < ps.Oldest.Upstream
}

func wereNeededSyncsDeleted(cause, effect *candidate) bool {
	return wereSyncsDeleted(cause, effect) && whenPartition(isBeforeOldestSync)(cause, effect)
}

func isPastNewestSync(row flow.GroupPartition) bool {
	ps, st := row.SyncSummary().Get()
	return st == snapshot.Known && row.SourceOffset().ValueOr(-1) > ps.Newest.Upstream
}

func haveSyncsRewound(row flow.GroupPartition) bool {
	_, ok := syncs.LastSyncRewind(row)
	return ok || syncs.IsSplitByPolicy(row)
}

// isFaultAfterRewind leaves the question whether a group needs an offset to itself, whatever the rewind does to other groups.
func isFaultAfterRewind(cause, effect *candidate) bool {
	return !effect.finding.AsksIfOffsetIsNeeded() && whenPartition(lostSyncsInRewind)(cause, effect)
}

// lostSyncsInRewind reports whether the offset syncs that the group needs were discarded when the connector re-read the source partition.
func lostSyncsInRewind(row flow.GroupPartition) bool {
	b, ok := syncs.LastSyncRewind(row)
	return ok && b.UpstreamDecreased && row.SourceOffset().ValueOr(flow.UnboundedOffset) < b.After.Upstream
}

func hasLostRecords(row flow.GroupPartition) bool { return outcome.Predict(row).LacksRecords() }

func refersToDeletedTargetTopic(row flow.GroupPartition) bool {
	b, ok := syncs.LastSyncRewind(row)
	return ok && b.DownstreamDecreased && syncs.IsGroupAffectedBySyncRewind(row, b)
}

func isBeforeFirstReplicatedRecord(row flow.GroupPartition) bool {
	first, _, ok := replication.FirstReplicatedOffset(row)
	return ok && row.SourceOffset().ValueOr(flow.UnboundedOffset) < first || isInGapOfRecreatedSource(row)
}

// isInGapOfRecreatedSource reports whether the group has begun anew in a recreated topic, which looks like a rewind.
func isInGapOfRecreatedSource(row flow.GroupPartition) bool {
	missing, _ := row.MissingAfterRecreation()
	return missing != nil
}

// isCoordinatorLeaderless reports whether the group's __consumer_offsets partition has no leader on either of the clusters.
func isCoordinatorLeaderless(_, effect *candidate) bool {
	f := effect.subject.Flow
	_, onTarget := f.Model.CoordinatorPartitionAndLeader(f.Dst, effect.subject.Group)
	_, onSource := f.Model.CoordinatorPartitionAndLeader(f.Src, effect.subject.Group)
	return onTarget == -1 || onSource == -1
}

func isSyncsTopicBelowMinISR(cause, _ *candidate) bool {
	f := cause.subject.Flow
	return syncs.IsInternalPartitionBelowMinISR(f, f.OffsetSyncsCluster(), f.SyncsTopic, 0)
}

func isConsumerOffsetsBelowMinISR(_, effect *candidate) bool {
	f := effect.subject.Flow
	part, _ := f.Model.CoordinatorPartitionAndLeader(f.Dst, effect.subject.Group)
	return syncs.IsInternalPartitionBelowMinISR(f, f.Dst, flow.ConsumerOffsetsTopic, part)
}

// isInternalTopicACL reports whether the missing ACLs are for MirrorMaker 2's internal topics rather than for a data topic or a group.
func isInternalTopicACL(cause, _ *candidate) bool { return cause.check.Granularity == finding.PerFlow }

// failedOnDenial reports whether the ACLs show which right a connector lacks that failed on an authorization error.
func failedOnDenial(cause, effect *candidate) bool {
	isDenial := func(t snapshot.TaskStatus) bool {
		found := mm2.MatchFailureCause(t.Trace)
		namesTopic := strings.Contains(t.Trace, cause.finding.Subject.Topic) // true for an ACL that is about no single topic
		return t.State == snapshot.Failed && found != nil && found.ID == mm2.CauseAclDenied && namesTopic
	}
	f := effect.subject.Flow
	return f != nil && cause.finding.Kind != mm2log.KindCauseKnown && isNotGroupACL(cause, effect) &&
		slices.ContainsFunc(f.Tasks.OrZero(), isDenial)
}

// isGroupACL reports whether the missing ACLs concern reading a group's offsets on the source.
func isGroupACL(cause, _ *candidate) bool { return cause.check.Granularity == finding.PerGroup }

func isNotGroupACL(cause, _ *candidate) bool { return cause.check.Granularity != finding.PerGroup }

func isCauseAnError(cause, _ *candidate) bool { return cause.finding.Severity == finding.Error }

// failedOnRejection reports whether a source task failed because a record was rejected. If the task states are unknown, the log decides.
func failedOnRejection(cause, effect *candidate) bool {
	tasks := cause.subject.Flow.Tasks.ValueOr(nil)
	isRejection := func(t snapshot.TaskStatus) bool {
		return t.Connector == flow.SourceConnectorClass && mm2.RejectionIn(t.Trace) != mm2.NotRejected
	}
	return effect.finding.Slug != slugs.MM2NotRunning && (len(tasks) == 0 || slices.ContainsFunc(tasks, isRejection))
}

func isEffectOnlyInfo(_, effect *candidate) bool { return effect.finding.Severity == finding.Info }

// bugExplains reports whether the cause is a known Kafka bug that is listed as producing the effect's finding code.
func bugExplains(cause, effect *candidate) bool {
	i := slices.IndexFunc(bugs.ReportingRules, func(x bugs.ReportingRule) bool { return "MM2D-601/"+x.ID == cause.finding.ID })
	return i >= 0 && cause.finding.Severity >= finding.Warning && slices.Contains(bugs.ReportingRules[i].ConsequenceCodes, effect.finding.Code)
}

// whenSettingDiffers returns a condition that holds if the cause lists key among the running settings that differ from the file.
func whenSettingDiffers(key string) func(cause, effect *candidate) bool {
	return func(cause, _ *candidate) bool {
		return slices.ContainsFunc(cause.finding.Observed, func(n snapshot.NameValue) bool { return n.Name == key })
	}
}

// whenJobIsOff returns a condition that holds if one of the intervals keeps its job from renewing the offsets of every group.
func whenJobIsOff(intervals ...string) func(cause, effect *candidate) bool {
	return func(cause, _ *candidate) bool {
		isNamed := func(n snapshot.NameValue) bool { return slices.Contains(intervals, n.Name) }
		return cause.finding.Kind == worker.KindFreezesAllGroups && slices.ContainsFunc(cause.finding.Observed, isNamed)
	}
}

// topicSelectionDiffers reports whether the running configuration selects or discovers topics differently from the file.
func topicSelectionDiffers(cause, _ *candidate) bool {
	keys := []string{mm2.KeyTopics, mm2.KeyTopicsExclude, "topics.blacklist", "refresh.topics.enabled", mm2.KeyRefreshTopics}
	return topicNamingDiffers(cause, nil) || slices.ContainsFunc(keys, func(key string) bool { return whenSettingDiffers(key)(cause, nil) })
}

// isolationDiffers reports whether the source is read with another isolation level than the file's.
func isolationDiffers(cause, _ *candidate) bool {
	return slices.ContainsFunc(cause.finding.Observed, func(n snapshot.NameValue) bool {
		return strings.HasSuffix(n.Name, "consumer."+mm2.KeyIsolation)
	})
}

// topicNamingDiffers reports whether the running configuration names topics differently from the file, which makes them appear to be missing.
func topicNamingDiffers(cause, _ *candidate) bool {
	return slices.ContainsFunc(worker.TopicNamingKeys, func(key string) bool { return whenSettingDiffers(key)(cause, nil) })
}

// isDisabledByRunningConfig reports whether checkpoints are disabled by a running setting that differs from the file.
func isDisabledByRunningConfig(cause, effect *candidate) bool {
	return effect.finding.Slug == slugs.CheckpointsDisabled && whenSettingDiffers(mm2.KeyEmitCheckpointsEnabled)(cause, effect)
}

func committedByOtherFlow(row flow.GroupPartition) bool {
	_, c := clues.CompetingFlow(row)
	t, st := row.TargetOffset().Get()
	return c != nil && st == snapshot.Known && t == c.Downstream
}

// losesSyncsOnRestart reports whether the cause is KAFKA-15905: up to 3.7.0, a task restart discards older offset syncs.
func losesSyncsOnRestart(cause, _ *candidate) bool {
	return slices.Contains(cause.finding.Bugs, "KAFKA-15905")
}

// concernsOnlyCauseTopic reports whether the effect concerns only the cause's topic. An effect that also concerns other topics must stay separate.
func concernsOnlyCauseTopic(cause, effect *candidate) bool {
	return !slices.ContainsFunc(effect.finding.Subjects, func(s finding.Subject) bool { return s.Topic != cause.finding.Subject.Topic })
}

// onlyAppearsRecreated reports whether a "topic was recreated" finding is a false alarm, caused by source and checkpoint connectors that
// name the target topic differently. Connectors with different aliases do not count, because they form separate flows.
func onlyAppearsRecreated(cause, effect *candidate) bool {
	return cause.finding.Slug != slugs.AliasMismatch && !accuracy.IsProvenByTopicID(effect.problem)
}

func hasForgottenCheckpoint(row flow.GroupPartition) bool {
	isForgotten := standing.ChainOf(row).Commit.Forgotten == tristate.Yes
	return isForgotten && !standing.ScopeOf(row.Flow.Model).IsForMove // a move keeps the obstacle that operators accept by its ID
}

func lacksCheckpoint(row flow.GroupPartition) bool { return !row.Checkpoint().Known() }

func hasCheckpointButNoTargetOffset(row flow.GroupPartition) bool {
	return row.Checkpoint().Known() && row.TargetOffset().Absent()
}

func isGroupInDrill(cause, effect *candidate) bool {
	return cause.subject.Flow.Drills.Of(effect.subject.Group).IsUnderWay()
}

func isMoveOfGroupDisputed(cause, effect *candidate) bool {
	return cause.subject.Flow.Moves.UnconfirmedMoveOf(effect.subject.Group).IsDisputed()
}

// needsOnlyNewerOffset is false if the target has deleted records that the group needs. No working MirrorMaker 2 brings them back.
func needsOnlyNewerOffset(row flow.GroupPartition) bool { return !outcome.Predict(row).LacksRecords() }

// endsWithRetention reports whether the cause's fix lengthens the target topic's retention, and the effect's group goes on consuming.
// MirrorMaker 2 then moves its offset past the log start offset, whereas a reset would only last until the next deletion.
func endsWithRetention(cause, effect *candidate) bool {
	row := effect.subject.Row
	if !row.IsSet() || !row.IsRunningOnSource() || cause.finding.Slug == slugs.TargetAcceptsLess {
		return false
	}
	return len(clues.CompareTopic(row.Flow, row.Topic).DifferencesWith(clues.DeletesSooner)) > 0
}

func isOfSameGroupOrEndsWithRetention(cause, effect *candidate) bool {
	return cause.finding.Subject.Group == effect.finding.Subject.Group || endsWithRetention(cause, effect)
}

func hasOverlappingConnectors(row flow.GroupPartition) bool {
	return row.Flow.IsReplicatedTwice(row.Topic)
}
