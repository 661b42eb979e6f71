package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// hasRestartedSourceTasks reports whether the steps so far make a source task begin again at its stored offsets.
func (m *flowModel) hasRestartedSourceTasks() bool {
	const source = flow.SourceConnectorClass
	return !m.isDisabledByFix() && slices.ContainsFunc(append(m.perConnector(source), m), func(own *flowModel) bool {
		for key := range own.settings {
			if key.connector == source || key.connector == flow.WorkerComponent {
				return true
			}
		}
		return own.isUpgraded || own.states[source] != ""
	})
}

// hasRestartedCheckpointTasks reports whether the steps so far make a checkpoint task of the same release load the
// offset syncs again.
func (m *flowModel) hasRestartedCheckpointTasks() bool {
	const checkpoint = flow.CheckpointConnectorClass
	isSwitchedOff := m.isDisabledByFix() || m.settings[settingKey{checkpoint, mm2.KeyEmitCheckpointsEnabled}] == "false"
	if m.isUpgraded || isSwitchedOff {
		return false
	}
	return slices.ContainsFunc(append(m.perConnector(checkpoint), m), func(own *flowModel) bool {
		if state, isChanged := own.states[checkpoint]; isChanged {
			return state == snapshot.Running
		}
		for key := range own.settings {
			if key.connector == checkpoint || key.connector == flow.WorkerComponent {
				return true
			}
		}
		return false
	})
}

var checkpointRestartWarnings flow.Cache[string]

// CheckpointRestartWarning says what a restart of the checkpoint tasks costs lagging groups, or returns "". From 3.4.1
// to 3.7.0, a starting task keeps only the newest offset sync of each partition (KAFKA-15905).
func CheckpointRestartWarning(f *flow.Flow) string {
	return checkpointRestartWarnings.PerFlow(f, describeLostSyncs)
}

func describeLostSyncs(f *flow.Flow) string {
	possible, affected := f.PossibleReleases().TranslationGenerations, mm2.LosesSyncsAtRestart
	// A task that is down has lost them already.
	isDown := activity.MM2DownReason(f) != nil || activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != ""
	if possible&affected == 0 || isDown || !hasGroupBehindNewestSync(f) {
		return ""
	}
	const loss = "restart may freeze the checkpoints of lagging groups"
	// The records of 3.7.0 look like those of every later release. Beside newer brokers, it is too unlikely for a warning.
	isProbablyLater := f.PossibleReleases().Range.From.AtLeast(3, 7, 0) && f.Dst.BrokerRelease().AtLeast(3, 8, 0)
	switch {
	case possible&^affected == 0:
		return "The " + loss + " (KAFKA-15905)."
	case isProbablyLater:
		return ""
	}
	return "Before 3.7.1, a " + loss + "."
}

// hasGroupBehindNewestSync reports whether a group's translation rests on an older offset sync. The checkpoints
// stand in for the groups that --group leaves out.
func hasGroupBehindNewestSync(f *flow.Flow) bool {
	isBehind := func(row flow.GroupPartition, offset int64) bool {
		syncs := row.SyncSummary().OrZero()
		return syncs != nil && offset >= 0 && offset < syncs.Newest.Upstream
	}
	isSelectedBehind := func(row flow.GroupPartition) bool { return isBehind(row, row.SourceOffset().ValueOr(-1)) }
	isOtherBehind := func(c snapshot.Checkpoint) bool {
		topic, _ := f.SourceTopicOf(c.Topic)
		return !f.IsGroupSelected(c.Group) && isBehind(f.ResolveGroupPartition("", cmp.Or(topic, c.Topic), c.Partition), c.Upstream)
	}
	return slices.ContainsFunc(f.GroupPartitions, isSelectedBehind) || slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, isOtherBehind)
}

var restartWarnings flow.Cache[string]

// RestartWarning says what harm a start or restart of the source tasks may do, or returns "".
func RestartWarning(f *flow.Flow) string {
	return strings.TrimSpace(describeFailover(f) + " " + restartWarnings.PerFlow(f, describeUnstoredOffsets))
}

func describeFailover(f *flow.Flow) string {
	if standing.PairOf(f).Record != standing.FailedOver {
		return ""
	}
	return fmt.Sprintf("Groups have failed over along this flow, and starting its tasks may send them old records. If you "+
		"stopped it for that reason, keep it stopped: mm2doctor cutover status shows what is left on %s.", f.Source)
}

// describeUnstoredOffsets is empty unless the tasks are seen to be late in storing their offsets.
func describeUnstoredOffsets(f *flow.Flow) string {
	var partitions []string
	var records int64
	for _, syncs := range f.Syncs.OrZero().Partitions {
		if n := countOverdueOffsets(f, syncs); n > 0 {
			partitions = append(partitions, fmt.Sprintf("%s-%d", syncs.Topic, syncs.Partition))
			records += n
		}
	}
	if records == 0 {
		return ""
	}
	return fmt.Sprintf("MirrorMaker 2 has not stored its progress in %s, so a restart or a changed setting may "+
		"replicate about %s again.", flow.JoinTruncated(partitions, 2), finding.CountWithNoun(int(records), "record"))
}

// countOverdueOffsets counts the replicated offsets beyond the stored one, if a flush should have stored some of them.
// The stored offset of a healthy task trails too, but that task stores it when it stops.
func countOverdueOffsets(f *flow.Flow, syncs snapshot.PartitionSyncs) int64 {
	row := f.ResolveGroupPartition("", syncs.Topic, syncs.Partition)
	stored := f.LastReplicatedOffset(row.Topic, row.Part)
	resumesAt, hasStart := row.SourcePartition().OrZero().Start.Value()
	if stored.Unknown() || !hasStart || !f.IsReplicatedTopic(row.Topic) {
		return 0
	}
	if last, isStored := stored.Value(); isStored {
		resumesAt = max(resumesAt, last.Offset+1)
	}
	dueMs := f.Model.SnapshotEndMs - f.OffsetFlushIntervalMs() - 2*flow.DeadlineMarginMs
	isOld := func(ms int64) bool { return ms > 0 && ms < dueMs }
	isOverdue := func(s snapshot.Sync) bool {
		return s.Upstream >= resumesAt && isOld(s.Time) && s.Time > stored.OrZero().Time
	}
	progress := activity.Progress(row)
	wasBusyWithoutFlush := isOld(stored.OrZero().Time) && progress.HasDatedBacklog() && isOld(progress.OldestTimestampMs)
	if !isOverdue(syncs.Oldest) && !isOverdue(syncs.Newest) && !wasBusyWithoutFlush {
		return 0
	}
	return progress.Next - resumesAt
}
