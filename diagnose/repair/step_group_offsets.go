package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Earliest stands for the log start offset in a ResetOffsetStep.
const Earliest = -2

// ResetOffsetStep sets a group's committed offset for one partition. Kafka refuses that while the group has members.
type ResetOffsetStep struct {
	Text          string
	Row           flow.GroupPartition
	To            int64 // an offset, or Earliest
	OnSource      bool  // by default, the offset is set on the target
	IsStreams     bool  // the group has the type streams (KIP-1071), for which there is another tool
	IsDestructive bool
}

func (s ResetOffsetStep) plan(*flowModel) action {
	previous, state := s.Row.TargetOffset().Get()
	if s.OnSource {
		previous, state = s.Row.SourceOffset().Get()
	}
	instruction := finding.FixStep{Text: s.Text, Command: s.command(s.To), Destructive: s.IsDestructive}
	switch {
	case state == snapshot.Known && previous == s.To:
		return action{}
	case state == snapshot.Known:
		instruction = withUndoCommand(instruction, s.command(previous))
	default:
		instruction = withRestoreOfTargetOffsets(instruction, s.Row)
	}
	return action{instructions: []finding.FixStep{instruction}}
}

func (ResetOffsetStep) apply(*flowModel) {} // the model holds no offsets

func (s ResetOffsetStep) command(to int64) string {
	cluster, topic := s.Row.Flow.Dst, s.Row.TargetTopicName
	if s.OnSource {
		cluster, topic = s.Row.Flow.Src, s.Row.Topic
	}
	tool, topicOption := "kafka-consumer-groups.sh", "--topic"
	if s.IsStreams {
		tool, topicOption = "kafka-streams-groups.sh", "--input-topic"
	}
	position := fmt.Sprintf("--to-offset %d", to)
	if to == Earliest {
		position = "--to-earliest"
	}
	return FailOnPrintedError(fmt.Sprintf("%s --bootstrap-server %s --reset-offsets --group %s %s %s %s --execute",
		tool, BootstrapArgs(cluster), finding.ShellQuote(s.Row.Group),
		topicOption, finding.ShellQuote(fmt.Sprintf("%s:%d", topic, s.Row.Part)), position), resetTableHeader)
}

// resetTableHeader is in the output of Kafka's group tools once they have tried to reset offsets.
const resetTableHeader = "NEW-OFFSET"

// ResetToEarliestSteps returns a step for each row that sets the group to the start of the target partition.
func ResetToEarliestSteps(rows []flow.GroupPartition, text string) []Step {
	steps := make([]Step, len(rows))
	for i, row := range rows {
		steps[i] = ResetOffsetStep{Text: text, Row: row, To: Earliest}
	}
	return steps
}

// RecommitOffsetStep returns a step that commits a group's present target offset again. That renews the commit's
// timestamp and drops its leader epoch.
func RecommitOffsetStep(row flow.GroupPartition, offset int64) ManualStep {
	return ManualStep{
		Text:    "commit the offset again on " + row.Flow.Target,
		Command: ResetOffsetStep{Row: row}.command(offset),
		Undo:    "none needed: the offset is unchanged",
	}
}

// deleteOffsetsStep deletes a group's offsets for some partitions of one target topic. Kafka refuses that while a
// member of the group subscribes to the topic.
type deleteOffsetsStep []flow.GroupPartition

func (rows deleteOffsetsStep) plan(*flowModel) action {
	return action{instructions: []finding.FixStep{withRestoreOfTargetOffsets(finding.FixStep{
		Text:        "delete the group's offsets for the target topic on " + rows[0].Flow.Target + "; the group must be empty there",
		Command:     deleteOffsetsCommand(rows),
		Destructive: true,
	}, rows...)}}
}

func (deleteOffsetsStep) apply(*flowModel) {} // the model holds no offsets

// deleteOffsetsCommand also succeeds if the group is gone, as it is after the deletion of its last offsets.
func deleteOffsetsCommand(rows []flow.GroupPartition) string {
	partitions := make([]string, len(rows))
	for i, row := range rows {
		partitions[i] = fmt.Sprint(row.Part)
	}
	first := rows[0]
	options := "--delete-offsets --group " + finding.ShellQuote(first.Group) +
		" --topic " + finding.ShellQuote(first.TargetTopicName+":"+strings.Join(partitions, ","))
	return FailOnPrintedError(ConsumerGroupsCommand(first.Flow.Dst, options), "Successful|group id does not exist")
}

// withRestoreOfTargetOffsets adds the undo that restores a group's offsets from the snapshot. The rows must be of one
// topic.
func withRestoreOfTargetOffsets(instruction finding.FixStep, rows ...flow.GroupPartition) finding.FixStep {
	first := rows[0]
	isUnknown := func(row flow.GroupPartition) bool { return row.TargetOffset().Unknown() }
	isNegative := func(row flow.GroupPartition) bool { return row.TargetOffset().OrZero() < 0 }
	switch {
	case slices.ContainsFunc(rows, isUnknown):
		instruction.Undo = "record the offsets beforehand, because they could not be read: " +
			DescribeGroupCommand(first.Flow.Dst, first.Group).Command
		return instruction
	case first.TargetOffset().Absent():
		return withUndoCommand(instruction, deleteOffsetsCommand(rows))
	}
	valid := slices.DeleteFunc(slices.Clone(rows), isNegative)
	switch len(valid) {
	case 0:
		instruction.Undo = "none needed: the offset was invalid"
		return instruction
	case 1:
		return withUndoCommand(instruction, ResetOffsetStep{Row: valid[0]}.command(valid[0].TargetOffset().OrZero()))
	}

	lines := make([]string, len(valid))
	for i, row := range valid {
		lines[i] = fmt.Sprintf("%s,%d,%d", row.TargetTopicName, row.Part, row.TargetOffset().OrZero())
	}
	// kafka-consumer-groups.sh reads --from-file twice, so a pipe would not work.
	reset := ConsumerGroupsCommand(first.Flow.Dst,
		"--reset-offsets --group "+finding.ShellQuote(first.Group)+" --from-file undo.csv --execute")
	return withUndoCommand(instruction, chain(printLines(lines)+" > undo.csv", FailOnPrintedError(reset, resetTableHeader)))
}

// DeleteTargetOffsetsSteps returns one step per group and topic that deletes the target offsets of the given partitions
// only.
func DeleteTargetOffsetsSteps(rows []flow.GroupPartition) (steps []Step) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool { return row.TargetOffset().Absent() })
	groupAndTopic := func(row flow.GroupPartition) [2]string { return [2]string{row.Group, row.TargetTopicName} }
	for _, ofTopic := range groupBy(rows, groupAndTopic) {
		steps = append(steps, deleteOffsetsStep(ofTopic))
	}
	return steps
}

// DeleteTargetOffsetsFix returns a fix that deletes target offsets so that MirrorMaker 2 commits them again. It would
// never lower an existing one.
func DeleteTargetOffsetsFix(f *flow.Flow, rows []flow.GroupPartition) Fix {
	return Fix{
		Mode: mm2.ModeKafka,
		Text: fmt.Sprintf("If the committed offset on %s is correct: delete the group's offsets for the target topic "+
			"while the group is empty on %s. MirrorMaker 2 then commits the checkpoint offset without a restart.",
			f.Source, f.Target),
		Steps:  DeleteTargetOffsetsSteps(rows),
		WaitMs: NextCommitWaitMs(f),
	}
}
