package repair

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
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
	instruction := finding.FixStep{Text: s.Text, Program: s.command(s.To), Destructive: s.IsDestructive}
	switch {
	case state == snapshot.Known && previous == s.To:
		return action{}
	case state == snapshot.Known:
		instruction = withUndoCommand(instruction, s.command(previous))
		if cluster, topic := s.location(); !s.IsStreams && s.To != Earliest {
			unchanged := expectNoProgress(cluster, s.Row.Group, topic, map[int32]int64{s.Row.Part: max(previous, s.To)})
			instruction.Program = chain(unchanged, instruction.Program)
		}
	default:
		instruction = withRestoreOfTargetOffsets(instruction, s.Row)
	}
	return action{series: "reset", instructions: []finding.FixStep{instruction}}
}

func (s ResetOffsetStep) apply(m *flowModel) {
	if s.OnSource {
		m.resetOnSource = append(m.resetOnSource, s.Row.Group)
	}
}

func (s ResetOffsetStep) location() (cluster *flow.Cluster, topic string) {
	if s.OnSource {
		return s.Row.Flow.Src, s.Row.Topic
	}
	return s.Row.Flow.Dst, s.Row.TargetTopicName
}

// expectNoProgress keeps a script from discarding what a group has committed since the diagnosis. highest holds the
// highest offset that each partition may have. kafka-consumer-groups.sh prints GROUP TOPIC PARTITION CURRENT-OFFSET, and
// the name of a group may have spaces.
func expectNoProgress(c *flow.Cluster, group, topic string, highest map[int32]int64) shell.Statement {
	var limits strings.Builder
	for _, partition := range slices.Sorted(maps.Keys(highest)) {
		fmt.Fprintf(&limits, "highest[%d] = %d; ", partition, highest[partition])
	}
	program := fmt.Sprintf(`BEGIN { %s} /CURRENT-OFFSET|does not exist|not found|no active members/ { read = 1 } `+
		`$%d == %q && $%d in highest && $%[5]d != "-" && $%[5]d > highest[$%[4]d] { moved = 1 } END { exit moved || !read }`,
		limits.String(), columnAfter(group, 1), topic, columnAfter(group, 2), columnAfter(group, 3))
	return shell.Expect{
		Goal:    group + " has not advanced on " + c.Alias,
		Test:    DescribeGroupCommand(AsAdmin(c), group).Command + " 2>&1 |\n  awk " + shell.Quote(program),
		Failure: group + " has advanced on " + c.Alias + ", or could not be read; run mm2doctor again for a new script",
	}
}

func columnAfter(group string, n int) int { return len(strings.Fields(group)) + n }

func (s ResetOffsetStep) command(to int64) shell.Statement {
	cluster, topic := s.location()
	tool, topicOption := "kafka-consumer-groups.sh", "--topic"
	if s.IsStreams {
		tool, topicOption = "kafka-streams-groups.sh", "--input-topic"
	}
	position := fmt.Sprintf("--to-offset %d", to)
	if to == Earliest {
		position = "--to-earliest"
	}
	reset := fmt.Sprintf("%s --bootstrap-server %s --reset-offsets --group %s %s %s %s --execute",
		tool, BootstrapArgs(AsAdmin(cluster)), finding.ShellQuote(s.Row.Group),
		topicOption, finding.ShellQuote(fmt.Sprintf("%s:%d", topic, s.Row.Part)), position)
	return shell.GroupTool{Command: reset, Success: resetTableHeader}
}

// resetTableHeader is in the output of Kafka's group tools once they have tried to reset offsets.
const resetTableHeader = "NEW-OFFSET"

// ResetToEarliestSteps returns a step for each row that sets the group to the start of the target partition.
func ResetToEarliestSteps(rows []flow.GroupPartition, text string) []Step {
	return lists.Map(rows, func(row flow.GroupPartition) Step { return ResetOffsetStep{Text: text, Row: row, To: Earliest} })
}

// RecommitOffsetStep returns a step that commits a group's present target offset again. That renews the commit's
// timestamp and drops its leader epoch.
func RecommitOffsetStep(row flow.GroupPartition, offset int64) Step {
	unchanged := expectNoProgress(row.Flow.Dst, row.Group, row.TargetTopicName, map[int32]int64{row.Part: offset})
	return repeatedStep{ManualStep{
		Text:    "commit the offset again on " + row.Flow.Target,
		Program: chain(unchanged, ResetOffsetStep{Row: row}.command(offset)),
		Undo:    "none needed: the offset is unchanged",
		Effects: OnGroups(gate.Set, row.Flow.Target, row.Group),
	}}
}

// deleteOffsetsStep deletes a group's offsets for some partitions of one target topic. Kafka refuses that while a
// member of the group subscribes to the topic.
type deleteOffsetsStep []flow.GroupPartition

func (rows deleteOffsetsStep) plan(m *flowModel) action {
	return action{series: "delete offsets", instructions: []finding.FixStep{withRestoreOfTargetOffsets(finding.FixStep{
		Text: fmt.Sprintf("delete the offsets of %s for %s on %s; the group must be empty there",
			rows[0].Group, rows[0].TargetTopicName, rows[0].Flow.Target),
		Program:     chain(rows.expectUnchanged(m), deleteOffsetsCommand(rows)),
		Destructive: true,
	}, rows...)}}
}

// expectUnchanged expects nothing if the fix stops the checkpoint connector, which advances the offsets until then.
func (rows deleteOffsetsStep) expectUnchanged(m *flowModel) shell.Statement {
	if m.Flow == nil || m.checkStopped([]string{flow.CheckpointConnectorClass}, "offsets") == nil {
		return nil
	}
	highest := map[int32]int64{}
	for _, row := range rows {
		if offset, isKnown := row.TargetOffset().Value(); isKnown {
			highest[row.Part] = offset
		}
	}
	return expectNoProgress(rows[0].Flow.Dst, rows[0].Group, rows[0].TargetTopicName, highest)
}

func (deleteOffsetsStep) apply(*flowModel) {} // the model holds no offsets

// deleteOffsetsCommand also succeeds if the group is gone, as it is after the deletion of its last offsets.
func deleteOffsetsCommand(rows []flow.GroupPartition) shell.Statement {
	partitions := lists.Map(rows, func(row flow.GroupPartition) string { return fmt.Sprint(row.Part) })
	first := rows[0]
	options := "--delete-offsets --group " + finding.ShellQuote(first.Group) +
		" --topic " + finding.ShellQuote(first.TargetTopicName+":"+strings.Join(partitions, ","))
	return shell.GroupTool{Command: ConsumerGroupsCommand(AsAdmin(first.Flow.Dst), options), Success: "Successful|group id does not exist"}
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
			DescribeGroupCommand(AsAdmin(first.Flow.Dst), first.Group).Command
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
	reset := ConsumerGroupsCommand(AsAdmin(first.Flow.Dst),
		"--reset-offsets --group "+finding.ShellQuote(first.Group)+" --from-file undo.csv --execute")
	offsets := shell.File{Name: "group-offsets.csv", Lines: lines}
	return withUndoCommand(instruction,
		chain(offsets, shell.Pipeline(offsets.Print()+" > undo.csv"), shell.GroupTool{Command: reset, Success: resetTableHeader}))
}

// DeleteTargetOffsetsSteps returns one step per group and topic that deletes the target offsets of the given partitions
// only.
func DeleteTargetOffsetsSteps(rows []flow.GroupPartition) []Step {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool { return row.TargetOffset().Absent() })
	groupAndTopic := func(row flow.GroupPartition) [2]string { return [2]string{row.Group, row.TargetTopicName} }
	return lists.Map(groupBy(rows, groupAndTopic), func(ofTopic []flow.GroupPartition) Step { return deleteOffsetsStep(ofTopic) })
}

// DeleteTargetOffsetsFix returns a fix that deletes target offsets so that MirrorMaker 2 commits them again. It would
// never lower an existing one.
func DeleteTargetOffsetsFix(f *flow.Flow, rows []flow.GroupPartition) Fix {
	return Fix{
		Mode: mm2.ModeKafka,
		Text: fmt.Sprintf("If the offsets on %s are correct, delete those on %s while the group is empty there. "+
			"MirrorMaker 2 then commits its checkpoints.", f.Source, f.Target),
		Steps:  DeleteTargetOffsetsSteps(rows),
		WaitMs: NextCommitWaitMs(f),
	}
}
