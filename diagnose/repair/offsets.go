package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// NextCommitWaitMs returns the milliseconds a running checkpoint connector may need to write and commit a new checkpoint.
func NextCommitWaitMs(f *flow.Flow) int64 { return f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs() }

// RestartToFirstCommitMs returns the milliseconds from a connector start until its first checkpoints are committed.
func RestartToFirstCommitMs(f *flow.Flow) int64 { return f.TaskStartupMs() + NextCommitWaitMs(f) }

// CaptureSnapshotStep returns a step that saves a snapshot before a destructive step.
func CaptureSnapshotStep(f *flow.Flow) ManualStep {
	return ManualStep{Text: "capture a snapshot for later analysis", Command: "mm2doctor capture before.json " + MM2DoctorFlowArgs(f)}
}

// DeleteCheckpointsTopicStep returns a step that deletes the checkpoints topic. The checkpoint connector must be stopped.
func DeleteCheckpointsTopicStep(f *flow.Flow) ManualStep {
	return ManualStep{
		Text:        "delete the checkpoints topic; it is recreated on startup",
		Command:     DeleteTopicCommand(f.Dst, f.CheckpointsTopic),
		Destructive: true,
		Undo:        "none needed: MirrorMaker 2 rewrites it",
	}
}

// DeleteOffsetSyncsTopicStep returns a step that deletes the offset-syncs topic. The connectors must be stopped.
func DeleteOffsetSyncsTopicStep(f *flow.Flow) ManualStep {
	return ManualStep{
		Text:        "delete the offset-syncs topic; it is recreated on startup",
		Command:     DeleteTopicCommand(f.OffsetSyncsCluster(), f.SyncsTopic),
		Destructive: true,
		Undo:        "none: the old offset syncs are lost",
	}
}

func DeleteTopicCommand(c *flow.Cluster, topic string) string {
	return TopicsCommand(c, "--delete --topic "+ShellQuotedTopicRegex(topic))
}

// RebuildCheckpointsFix returns a fix that deletes the wrong target offsets. It also deletes the checkpoints, which MirrorMaker 2 3.7.1+
// would reload at startup. needsUpgrade adds an upgrade step, because releases up to 3.4.0 would compute the same wrong offsets again.
func RebuildCheckpointsFix(f *flow.Flow, rows []flow.GroupPartition, needsUpgrade bool) Fix {
	who := "MirrorMaker 2"
	if f.RunsOnConnect() {
		who = "the checkpoint connector"
	}
	fix := Fix{WaitMs: RestartToFirstCommitMs(f), Text: fmt.Sprintf("Stop %s, delete its checkpoints and the wrong offsets of idle groups on %s, then start it again.", who, f.Target)}
	steps := append([]Step{DeleteCheckpointsTopicStep(f)}, DeleteTargetOffsetsSteps(f, rows)...)
	if v := f.PossibleReleases().Version; needsUpgrade && (v.IsZero() || v.Before(3, 7, 1)) {
		fix.Text = "Upgrade: versions before 3.4.1 would compute the wrong offset again. " + fix.Text +
			" Use " + mm2.RecommendedRelease.String() + " or newer, which also keeps its offset sync history across restarts."
		steps = append([]Step{UpgradeStep(mm2.RecommendedRelease)}, steps...)
	}
	fix.Steps = WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, steps...)
	return fix
}

// DeleteTargetOffsetsFix returns a fix that deletes target offsets so that MirrorMaker 2 recommits them; it never lowers existing ones.
func DeleteTargetOffsetsFix(f *flow.Flow, rows []flow.GroupPartition) Fix {
	return Fix{
		Mode:   mm2.ModeKafka,
		Text:   fmt.Sprintf("If the committed offset on %s is correct: delete the group's offsets for the target topic while the group is empty on %s; MirrorMaker 2 then commits its checkpoint. Do not stop anything else.", f.Source, f.Target),
		Steps:  DeleteTargetOffsetsSteps(f, rows),
		WaitMs: NextCommitWaitMs(f),
	}
}

// DeleteTargetOffsetsSteps returns one step per group and topic that deletes the target offsets of the given partitions only.
func DeleteTargetOffsetsSteps(f *flow.Flow, rows []flow.GroupPartition) []Step {
	var out []Step
	for _, ofTopic := range groupBy(rows, func(row flow.GroupPartition) [2]string { return [2]string{row.Group, row.TargetTopicName} }) {
		if ofTopic = slices.DeleteFunc(ofTopic, func(row flow.GroupPartition) bool { return row.TargetOffset().Absent() }); len(ofTopic) > 0 {
			out = append(out, ManualStep{
				Text:        "delete the group's offsets for the target topic on " + f.Target + "; the group must be empty there",
				Destructive: true,
				Command:     deleteCommand(ofTopic...),
				Undo:        restoreCommand(ofTopic...),
			})
		}
	}
	return out
}

func groupBy[K comparable](rows []flow.GroupPartition, key func(flow.GroupPartition) K) (out [][]flow.GroupPartition) {
	at := map[K]int{}
	for _, row := range rows {
		i, seen := at[key(row)]
		if !seen {
			i = len(out)
			at[key(row)], out = i, append(out, nil)
		}
		out[i] = append(out[i], row)
	}
	return out
}

// deleteCommand returns the command that deletes a group's target offsets for the given partitions, which must be of one topic.
func deleteCommand(rows ...flow.GroupPartition) string {
	parts := make([]string, len(rows))
	for i, row := range rows {
		parts[i] = fmt.Sprint(row.Part)
	}
	row := rows[0]
	return ConsumerGroupsCommand(row.Flow.Dst, "--delete-offsets --group "+finding.ShellQuote(row.Group)+" --topic "+finding.ShellQuote(row.TargetTopicName+":"+strings.Join(parts, ",")))
}

// restoreCommand returns the command that restores a group's target offsets from the snapshot. The partitions must be of one topic.
func restoreCommand(rows ...flow.GroupPartition) string {
	row := rows[0]
	switch {
	case slices.ContainsFunc(rows, func(row flow.GroupPartition) bool { return row.TargetOffset().Unknown() }):
		return "record the offsets beforehand, because they could not be read: " + DescribeGroupCommand(row.Flow.Dst, row.Group).Command
	case row.TargetOffset().Absent():
		return deleteCommand(rows...)
	case len(rows) == 1:
		return ResetTargetOffsetCommand(row, ToOffsetFlag(row.TargetOffset().ValueOr(0)))
	}
	lines := make([]string, len(rows))
	for i, row := range rows {
		lines[i] = finding.ShellQuote(fmt.Sprintf("%s,%d,%d", row.TargetTopicName, row.Part, row.TargetOffset().ValueOr(0)))
	}
	// Write a real file: kafka-consumer-groups.sh reads --from-file twice, so a pipe would not work.
	return `printf '%s\n' ` + strings.Join(lines, " ") + " > undo.csv && " +
		ConsumerGroupsCommand(row.Flow.Dst, "--reset-offsets --group "+finding.ShellQuote(row.Group)+" --from-file undo.csv --execute")
}

// SetExactOffsetsSteps returns the mm2doctor translate steps that find and commit exact target offsets. It skips groups with members on the target.
// Groups that consume the same topics share a command.
func SetExactOffsetsSteps(f *flow.Flow, rows []flow.GroupPartition, flags ...string) (out []Step) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool {
		return !row.KnownToPassCheckpointFilters() || row.ActiveOnTarget() || row.SourceOffset().ValueOr(-1) < 0
	})
	topicsOf := map[string]string{}
	for _, ofTopic := range groupBy(rows, func(row flow.GroupPartition) [2]string { return [2]string{row.Group, row.Topic} }) {
		topicsOf[ofTopic[0].Group] += " --topic " + finding.ShellQuote(flow.QuotePattern(ofTopic[0].Topic))
	}
	for _, alike := range groupBy(rows, func(row flow.GroupPartition) string { return topicsOf[row.Group] }) {
		var groups []string
		for _, ofGroup := range groupBy(alike, func(row flow.GroupPartition) string { return row.Group }) {
			groups = append(groups, "--group", flow.QuotePattern(ofGroup[0].Group))
		}
		command := strings.Join(append([]string{TranslateCommand(f, groups...) + topicsOf[alike[0].Group]}, flags...), " ")
		out = append(out, ManualStep{Text: "review the plan; nothing is written", Command: command},
			ManualStep{Text: "apply the plan; confirm by typing the alias of the cluster being written to, or pass --yes",
				Command: command + " --apply", Undo: "mm2doctor translate rollback with the journal named in the output"})
	}
	return out
}

// AllGroupsOnPartitions returns a GroupPartition for every group that consumes one of the given partitions.
func AllGroupsOnPartitions(f *flow.Flow, rows []flow.GroupPartition) (out []flow.GroupPartition) {
	for _, same := range groupBy(rows, func(row flow.GroupPartition) string { return fmt.Sprint(row.Topic, " ", row.Part) }) {
		out = append(out, f.GroupsOnPartition(same[0].Topic, same[0].Part)...)
	}
	return out
}

// ResetTargetOffsetCommand returns the command that resets a group's offset on the target. to is "--to-earliest" or "--to-offset N".
func ResetTargetOffsetCommand(row flow.GroupPartition, to string) string {
	return moveTo(row.Flow.Dst, row, row.TargetTopicName, to)
}

func ResetSourceOffsetCommand(row flow.GroupPartition, to string) string {
	return moveTo(row.Flow.Src, row, row.Topic, to)
}

func moveTo(c *flow.Cluster, row flow.GroupPartition, topic, to string) string {
	return ConsumerGroupsCommand(c, fmt.Sprintf("--reset-offsets --group %s --topic %s %s --execute", finding.ShellQuote(row.Group), finding.ShellQuote(fmt.Sprintf("%s:%d", topic, row.Part)), to))
}

func ToOffsetFlag(offset int64) string { return fmt.Sprintf("--to-offset %d", offset) }

func ResetToEarliestSteps(rows []flow.GroupPartition, text string) []Step {
	out := make([]Step, len(rows))
	for i, row := range rows {
		out[i] = ManualStep{Text: text, Command: ResetTargetOffsetCommand(row, "--to-earliest"), Undo: restoreCommand(row)}
	}
	return out
}

// RecommitOffsetStep returns a step that commits a group's current target offset again, unchanged.
func RecommitOffsetStep(row flow.GroupPartition, offset int64) ManualStep {
	return ManualStep{
		Text:    "commit the offset again on " + row.Flow.Target,
		Command: ResetTargetOffsetCommand(row, ToOffsetFlag(offset)),
		Undo:    "none needed: the offset is unchanged",
	}
}

func AlterTopicConfigCommand(c *flow.Cluster, topic, setting string) string {
	return "kafka-configs.sh --bootstrap-server " + BootstrapArgs(c) + " --alter --entity-type topics --entity-name " + finding.ShellQuote(topic) + " --add-config " + finding.ShellQuote(setting)
}

// SetBrokerConfigStep returns a step that changes a read-only broker setting, which requires a rolling restart.
func SetBrokerConfigStep(c *flow.Cluster, key string, was, value any) ManualStep {
	return ManualStep{
		Text:       fmt.Sprintf("set it on every broker of %s and restart them one at a time: it is not a dynamic config. If an operator manages the brokers, set it in that operator's resource (Strimzi: spec.kafka.config of the Kafka resource)", c.Alias),
		File:       "server.properties of each broker",
		Properties: finding.NamedValues{{Name: key, Value: fmt.Sprint(value)}},
		Interrupts: []string{"one broker of " + c.Alias + " at a time"},
		Undo:       fmt.Sprintf("set it back to %v and restart the brokers one at a time", was),
	}
}

// ByteArrayConverterSettings sets the key, value and header converters to ByteArrayConverter. Dedicated mode does this automatically.
var ByteArrayConverterSettings = finding.NamedValues{
	{Name: mm2.KeyKeyConverter, Value: mm2.ByteArrayConverterClass},
	{Name: mm2.KeyValueConverter, Value: mm2.ByteArrayConverterClass},
	{Name: mm2.KeyHeaderConverter, Value: mm2.ByteArrayConverterClass},
}
