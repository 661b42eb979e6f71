package repair

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// ReplicateFromStartFix returns a fix that replicates partitions again from the beginning, by deleting the source connector's stored
// offsets. It also deletes the old offset syncs, checkpoints and target offsets; otherwise the checkpoint task would commit outdated
// translations and never lower them. Any steps passed as arguments come first.
func ReplicateFromStartFix(f *flow.Flow, partitions []flow.GroupPartition, first ...Step) Fix {
	var topics, kept []string
	var committed []flow.GroupPartition
	mapped, holdsRecords := false, false
	for _, p := range partitions {
		topics = append(topics, p.Topic)
		end, _ := p.TargetLogEndOffset()
		mapped, holdsRecords = mapped || !p.SyncSummary().Absent(), holdsRecords || end > 0
		for _, row := range f.GroupsOnPartition(p.Topic, p.Part) {
			mapped = mapped || row.Checkpoint().Known()
			switch {
			case !row.TargetOffset().Known():
			case row.KnownToPassCheckpointFilters() && !row.ActiveOnTarget():
				committed = append(committed, row)
			default:
				kept = append(kept, row.Group)
			}
		}
	}
	topics = slices.Compact(topics)
	fix := Fix{WaitMs: RestartToFirstCommitMs(f) + f.OffsetFlushDeadlineMs(), Steps: WaitForNewSettings(first...),
		Text: fmt.Sprintf("Replicate %s again from the beginning.", flow.JoinTruncated(topics, 3))}
	if holdsRecords {
		fix.Text += " Records already in the target topic will be duplicated."
	}
	if len(kept) > 0 {
		fix.Text += fmt.Sprintf(" The offsets of %s on %s are not changed and may skip records: stop those consumers first, and set their offsets afterwards.",
			flow.JoinTruncated(sorted.Set(kept), 3), f.Target)
	}
	stopped, steps := []string{flow.SourceConnectorClass}, []Step{deleteSourceOffsetsStep{partitions: partitions, withOffsetSyncs: mapped}}
	if mapped {
		fix.Text += " Offsets in other topics are kept, but a group gets no checkpoint there until it consumes newly replicated records. " +
			"Set the offsets of lagging and idle groups with mm2doctor translate."
		isIgnored := func(group string) bool { return f.IgnoredGroups[group] != "" }
		unselected := UnselectedGroupsOf(f, topics...)
		if ignored := lists.Filter(unselected, isIgnored); len(ignored) > 0 {
			fix.Text += fmt.Sprintf(" This fix leaves out %s, which .mm2doctor.yaml ignores.", flow.JoinTruncated(ignored, 3))
		}
		if others := slices.DeleteFunc(unselected, isIgnored); len(others) > 0 {
			fix.Text = fmt.Sprintf("Run diagnose without --group first: this fix leaves out %s. %s", flow.JoinTruncated(others, 3), fix.Text)
		}
		fix.Steps = append([]Step{CaptureSnapshotStep(f)}, fix.Steps...)
		stopped, steps = flow.SourceAndCheckpointConnectors, append(steps, DeleteOffsetSyncsTopicStep(), DeleteCheckpointsTopicStep())
	}
	fix.Steps = append(fix.Steps, WrapInStopAndStart(stopped, append(steps, DeleteTargetOffsetsSteps(committed)...)...)...)
	return fix
}

// UnselectedGroupsOf returns the groups that --group or an ignore entry leaves out, and that have a checkpoint in one of the source topics.
func UnselectedGroupsOf(f *flow.Flow, topics ...string) []string {
	var groups []string
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		if f.IsGroupSelected(c.Group) {
			continue
		}
		if topic, _ := f.SourceTopicOf(c.Topic); slices.Contains(topics, cmp.Or(topic, c.Topic)) {
			groups = append(groups, c.Group)
		}
	}
	return sorted.Set(groups)
}

// SourcePartitionsWhere returns those partitions of the source topics that satisfy the predicate, even if no group consumes them.
func SourcePartitionsWhere(f *flow.Flow, topics []string, holds func(flow.GroupPartition) bool) (out []flow.GroupPartition) {
	for _, name := range sorted.Set(topics) {
		topic := f.Src.Topic(name)
		if topic == nil {
			continue
		}
		for _, p := range topic.Partitions {
			if row := f.ResolveGroupPartition("", name, p.ID); holds(row) {
				out = append(out, row)
			}
		}
	}
	return out
}

// RecreatedTargetPartitions extends rows with other partitions of the same topics whose offset syncs show a recreated target topic.
// All must be fixed at once, because the fix deletes the offset syncs that reveal the problem.
func RecreatedTargetPartitions(f *flow.Flow, rows []flow.GroupPartition) []flow.GroupPartition {
	named := map[string]map[int32]bool{}
	for _, row := range rows {
		if named[row.Topic] == nil {
			named[row.Topic] = map[int32]bool{}
		}
		named[row.Topic][row.Part] = true
	}
	return SourcePartitionsWhere(f, slices.Collect(maps.Keys(named)), func(p flow.GroupPartition) bool {
		syncs := p.SyncSummary().ValueOr(nil)
		end, known := p.TargetLogEndOffset()
		ofOldCopy := syncs != nil && (syncs.DownstreamRewinds > 0 || known && syncs.Newest.Downstream >= end)
		return named[p.Topic][p.Part] || ofOldCopy
	})
}

// WasReplicated reports whether the partition passes the topic filter and has been replicated before.
func WasReplicated(p flow.GroupPartition) bool {
	return p.Flow.CheckpointTopicFilterDecision(p.Topic).Passes && (p.SyncSummary().Known() || p.Flow.LastReplicatedOffset(p.Topic, p.Part).Known())
}
