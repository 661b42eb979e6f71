package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// nextCommand suggests the next command whose output the user should paste: the one that supplies the first missing data. It returns nil if
// the input was not pasted.
func nextCommand(d *causes.Diagnosis, findings []finding.Finding) *finding.SuggestedCommand {
	model := d.Model
	if !model.IsFromPaste() {
		return nil
	}
	if len(findings) > 0 {
		switch first := &findings[0]; {
		case first.IsLikely:
			return &first.ConfirmCommands[0]
		case len(d.Results) == 0 && first.Log != "" && first.Severity == finding.Error:
			return nil // the log has named the fault, and the groups' offsets would add nothing
		}
	}
	for _, ask := range []func(*flow.Flow) *finding.SuggestedCommand{suggestSourceGroups, suggestTargetGroups, suggestCheckpoints, suggestOffsetSyncs, suggestLogEnds, suggestWorkerState} {
		for _, f := range model.Flows {
			if c := ask(f); c != nil {
				return c
			}
		}
	}
	return nil
}

func firstPartitionWhere(f *flow.Flow, lacks func(flow.GroupPartition) bool) (flow.GroupPartition, bool) {
	at := slices.IndexFunc(f.GroupPartitions, func(row flow.GroupPartition) bool {
		return row.Part >= 0 && row.PassesCheckpointFilters().ValueOr(true) && lacks(row)
	})
	if at < 0 {
		return flow.GroupPartition{}, false
	}
	return f.GroupPartitions[at], true
}

func describeAllGroupsCommand(c *flow.Cluster, shows string) *finding.SuggestedCommand {
	return &finding.SuggestedCommand{Cluster: c.Alias, Command: repair.ConsumerGroupsCommand(c, "--describe --all-groups"), LookFor: shows}
}

func suggestSourceGroups(f *flow.Flow) *finding.SuggestedCommand {
	isCut := slices.ContainsFunc(f.Src.Groups().ValueOr(nil), func(g snapshot.Group) bool { return g.Partial != nil && f.IsGroupSelected(g.ID) })
	hasRows := slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool { return row.Part >= 0 })
	if (hasRows || len(f.GroupPartitions) == 0 && len(f.SkippedGroups) > 0) && (!isCut || f.CheckpointSummary.Unknown()) {
		return nil
	}
	return describeAllGroupsCommand(f.Src, "the groups' committed offsets on "+f.Source)
}

func suggestTargetGroups(f *flow.Flow) *finding.SuggestedCommand {
	if _, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool { return row.TargetOffset().Unknown() || row.TargetGroup().Unknown() }); !lacks {
		return nil
	}
	return describeAllGroupsCommand(f.Dst, "the groups' offsets on the target, and whether consumers are active there")
}

func suggestCheckpoints(f *flow.Flow) *finding.SuggestedCommand {
	if _, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool { return row.Checkpoint().Unknown() }); !lacks {
		return nil
	}
	return suggestRecords(f, f.Dst, f.CheckpointsTopic, "CheckpointFormatter", "the checkpoints. A group without one is excluded by a filter, not discovered yet, "+
		"or has no task or no offset sync; if a checkpoint is not committed on the target, sync.group.offsets.enabled is false or the commit is rejected")
}

func suggestOffsetSyncs(f *flow.Flow) *finding.SuggestedCommand {
	isPart := f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partial != nil
	if _, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool {
		return row.SyncSummary().Unknown() || isPart && row.SourceOffset().ValueOr(0) < row.SyncSummary().ValueOr(&snapshot.PartitionSyncs{}).Oldest.Upstream
	}); !lacks {
		return nil
	}
	return suggestRecords(f, f.OffsetSyncsCluster(), f.SyncsTopic, "OffsetSyncFormatter", "the offset syncs, which show whether an offset points at the right record")
}

// suggestRecords returns a command that prints a MirrorMaker 2 internal topic, without auto-creating the topic if it is missing.
func suggestRecords(f *flow.Flow, on *flow.Cluster, topic, formatter, shows string) *finding.SuggestedCommand {
	if f.Mode == mm2.ModeDiscovered && on.Topic(topic) == nil && !on.TopicsComplete.ValueOr(false) {
		return new(repair.ListTopicsCommand(on, "the names of MirrorMaker 2's internal topics; its configuration file shows them too. The next step is to read "+shows))
	}
	return new(repair.ConsumeWholeTopicCommand(on, topic, formatter, shows))
}

func suggestLogEnds(f *flow.Flow) *finding.SuggestedCommand {
	endUnknown := func(p snapshot.Fact[snapshot.Partition]) bool {
		return p.Unknown() || p.Known() && p.OrZero().End.Unknown()
	}
	if _, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool { return row.TargetTopic().Unknown() }); lacks {
		return new(repair.ListTopicsCommand(f.Dst, "whether the target topics exist"))
	}
	if row, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool { return endUnknown(row.TargetPartition()) }); lacks {
		return new(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offsets of the target topic"))
	}
	if row, lacks := firstPartitionWhere(f, func(row flow.GroupPartition) bool { return endUnknown(row.SourcePartition()) }); lacks {
		return new(repair.GetOffsetsCommand(f.Src, row.Topic, "", "the log end offsets of the source topic"))
	}
	if row, lacks := firstPartitionWhere(f, mayBeBelowLogStart); lacks && !slices.ContainsFunc(f.GroupPartitions, awaitsWorker) {
		return new(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, " --time -2", "whether the target still has the unconsumed records"))
	}
	if command := suggestSourceTopic(f); command != nil && !slices.ContainsFunc(f.GroupPartitions, awaitsWorker) {
		return command
	}
	if slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool { return row.Part < 0 }) {
		return describeAllGroupsCommand(f.Src, "the offsets of the groups that are listed only by name")
	}
	return nil
}

// awaitsWorker reports whether a checkpoint or its commit is missing, which matters more than where a log starts.
func awaitsWorker(row flow.GroupPartition) bool {
	isExpected := row.Part >= 0 && row.PassesCheckpointFilters().ValueOr(true)
	return isExpected && (row.Checkpoint().Absent() || flow.AwaitsGroupOffsetSync(row.Flow.Model, flow.CheckSubject{Flow: row.Flow, Row: row}))
}

// propagationDelayMs returns how long, in ms, a commit on the source may take to reach the target: the sum of the offset flush, checkpoint
// and group offset sync intervals. Each DeadlineMs method returns 2 * interval + DeadlineMarginMs; the formula undoes that.
func propagationDelayMs(f *flow.Flow) int64 {
	return (f.OffsetFlushDeadlineMs() + f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs() - 3*flow.DeadlineMarginMs) / 2
}

func suggestWorkerState(f *flow.Flow) *finding.SuggestedCommand {
	_, unassigned := firstPartitionWhere(f, func(row flow.GroupPartition) bool {
		return row.Checkpoint().Absent() && row.IsAssignedToCheckpointTask().Unknown()
	})
	behind, waits := firstPartitionWhere(f, func(row flow.GroupPartition) bool {
		return flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row})
	})
	switch {
	case f.Settings().UnknownReason != nil:
		return new(repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "the effective settings; you can add the configuration file instead"))
	case unassigned:
		return new(repair.ShowAssignedGroupsCommand(f))
	case waits:
		c := repair.DescribeGroupCommand(f.Dst, behind.Group)
		c.LookFor = "whether the checkpoint has been committed, if you wait " + finding.FormatAge(propagationDelayMs(f)) + " before you run it again (the flush, emit and sync intervals). " +
			"If it has not, add MirrorMaker 2's log (MM2D-304)"
		return &c
	case f.Tasks.Unknown():
		return new(repair.CheckpointConnectorStatusCommand(f))
	}
	return nil
}
