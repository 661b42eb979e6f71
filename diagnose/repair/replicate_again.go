package repair

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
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
	fix := Fix{WaitMs: RestartToFirstCommitMs(f) + f.OffsetFlushDeadlineMs(), Steps: AppendWaitAfterConfigChange(f, first...),
		Text: fmt.Sprintf("Replicate %s again from the beginning: delete the source connector's stored offsets while it is stopped.",
			flow.JoinTruncated(slices.Compact(topics), 3))}
	if holdsRecords {
		fix.Text += " Records already in the target topic will be duplicated."
	}
	if len(kept) > 0 {
		fix.Text += fmt.Sprintf(" The offsets of %s on %s are not changed and may skip records: stop those consumers first, and set their offsets afterwards.",
			flow.JoinTruncated(slices.Compact(slices.Sorted(slices.Values(kept))), 3), f.Target)
	}
	stopped, steps := []string{flow.SourceConnectorClass}, []Step{deleteSourceOffsets(partitions)}
	if mapped {
		fix.Text += " Offset syncs and checkpoints are deleted too; group offsets for other topics are kept, and are synced again starting with their next record."
		fix.Steps = append([]Step{CaptureSnapshotStep(f)}, fix.Steps...)
		stopped, steps = flow.SourceAndCheckpointConnectors, append(steps, DeleteOffsetSyncsTopicStep(f), DeleteCheckpointsTopicStep(f))
	}
	fix.Steps = append(fix.Steps, WrapInStopAndStart(stopped, append(steps, DeleteTargetOffsetsSteps(f, committed)...)...)...)
	return fix
}

// AppendWaitAfterConfigChange appends a `sleep` step if any step changes settings. The wait is needed because a restarted dedicated
// MirrorMaker 2 briefly runs with the old settings stored in its config topic.
func AppendWaitAfterConfigChange(f *flow.Flow, steps ...Step) []Step {
	if !slices.ContainsFunc(steps, is[ConfigStep]) {
		return steps
	}
	return append(slices.Clone(steps), ManualStep{Text: "wait until the new setting takes effect", Command: fmt.Sprintf("sleep %d", f.TaskStartupMs()/1000)})
}

// SourcePartitionsWhere returns those partitions of the source topics that satisfy the predicate, even if no group consumes them.
func SourcePartitionsWhere(f *flow.Flow, topics []string, holds func(flow.GroupPartition) bool) (out []flow.GroupPartition) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(topics))) {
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

// deleteSourceOffsets is a Step that deletes the source connector's stored offsets. A stored 0 would make it resume at offset 1, not 0.
type deleteSourceOffsets []flow.GroupPartition

func (s deleteSourceOffsets) render(d *deployment, f *flow.Flow) []finding.FixStep {
	keys := make([]string, len(s))
	for i, p := range s {
		keys[i] = finding.JSONText(map[string]any{"cluster": f.Source, "partition": p.Part, "topic": p.Topic})
	}
	step := d.deleteSourceOffsets(f, keys)
	step.Text = "delete the stored source offsets" + step.Text
	step.Destructive, step.Undo = true, "none: the partitions are replicated again"
	return []finding.FixStep{step}
}

// deleteOffsetsByTombstone produces tombstones to the worker's offset storage topic. The keys must match byte for byte.
func deleteOffsetsByTombstone(f *flow.Flow, keys []string) finding.FixStep {
	records := make([]string, len(keys))
	for i, key := range keys {
		records[i] = finding.ShellQuote(fmt.Sprintf(`["%s",%s]|NULL`, f.ConnectorName(flow.SourceConnectorClass), key))
	}
	text, topic := " (requires the tool from Kafka 3.2 or newer)", finding.ShellQuote(WorkerStorageTopic(f, "offset"))
	if (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect) && !f.Setting(flow.WorkerComponent, "offset.storage.topic").Known() {
		text, topic = text+"; set OFFSETS_TOPIC to the worker's offset.storage.topic first", `"${OFFSETS_TOPIC:?}"`
	}
	return finding.FixStep{Text: text, Command: fmt.Sprintf(`printf '%%s\n' %s | kafka-console-producer.sh --bootstrap-server %s --topic %s`+
		` --property parse.key=true --property 'key.separator=|' --property null.marker=NULL`,
		strings.Join(records, " "), BootstrapArgsWithConfigFlag(f.Dst, "--producer.config"), topic)}
}

// deleteOffsetsByREST deletes stored offsets with PATCH /offsets (Connect 3.6+, KIP-875), or with tombstones on older workers.
func deleteOffsetsByREST(f *flow.Flow, keys []string) finding.FixStep {
	if yes, _ := workerAtLeast(f, 3, 6); !yes {
		return deleteOffsetsByTombstone(f, keys)
	}
	body := `{"offsets":[{"partition":` + strings.Join(keys, `,"offset":null},{"partition":`) + `,"offset":null}]}`
	return finding.FixStep{Command: "curl -fsS -X PATCH -H 'Content-Type: application/json' -d " + finding.ShellQuote(body) + " " +
		ShellQuotedConnectorURL(f, flow.SourceConnectorClass, "/offsets")}
}
