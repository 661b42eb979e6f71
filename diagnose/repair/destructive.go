package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// This file decides when a fix may destroy or repeat data. The cause must be confirmed: where anything else could explain
// the same signs, the fix begins with the command that tells them apart. And the fault of some groups is never a reason to
// delete what other groups depend on.

// Doubt is another explanation of a finding's signs, with which a destructive step would do harm.
type Doubt struct {
	Alternative string // follows "rule out that"
	Command     string // only reads
	GoOnIf      string // what the command shows if the finding's cause is the true one
}

func (d Doubt) step() Step {
	return ManualStep{
		Text:    "rule out that " + d.Alternative + ": go on only if " + d.GoOnIf,
		Command: d.Command,
		Undo:    finding.UndoNotNeeded,
		GoOnIf:  d.GoOnIf,
	}
}

// destructiveStep is a step that destroys or repeats data.
type destructiveStep interface {
	doubts(f *flow.Flow) []Doubt
}

func doubtsAbout(step Step, f *flow.Flow) []Doubt {
	if destructive, isDestructive := step.(destructiveStep); isDestructive {
		return destructive.doubts(f)
	}
	return nil
}

// withConfirmation returns the steps after those that settle their doubts, and the sentence that says so.
func withConfirmation(f *flow.Flow, steps []Step) (all []Step, warning string) {
	var alternatives []string
	for _, step := range steps {
		for _, d := range doubtsAbout(step, f) {
			if !slices.Contains(alternatives, d.Alternative) {
				alternatives = append(alternatives, d.Alternative)
				all = append(all, d.step())
			}
		}
	}
	if len(alternatives) == 0 {
		return steps, ""
	}
	return append(all, steps...), "First rule out that " + strings.Join(alternatives, ", and that ") + "."
}

// JudgedStep is a destructive step whose cause only the operator can confirm.
type JudgedStep struct {
	Step
	Doubt Doubt
}

func (s JudgedStep) plan(m *flowModel) action { return m.actionOf(s.Step) }

func (s JudgedStep) doubts(f *flow.Flow) []Doubt { return append(doubtsAbout(s.Step, f), s.Doubt) }

// Duplicates cannot be taken back, so a file does not vouch for the running connector here.
func (s deleteSourceOffsetsStep) doubts(f *flow.Flow) (doubts []Doubt) {
	if f.Settings().Running == nil || mayBeRerouted(s.partitions...) {
		doubts = append(doubts, reroutingDoubt(f))
	}
	topics := distinct(slices.DeleteFunc(slices.Clone(s.partitions), isTargetEmptyOrNew), topicOfRow)
	if len(topics) > 0 { // a truncated log, or another flow's offset syncs, look like a recreated topic
		doubts = append(doubts, Doubt{
			Alternative: f.Target + " still has all records",
			Command:     compareCommand(f, topics...),
			GoOnIf:      "some are missing, and you need them despite the duplicates",
		})
	}
	return doubts
}

// compareCommand also succeeds if it finds differences, so that a script goes on to its question.
func compareCommand(f *flow.Flow, topics ...string) string {
	command := CompareTopicCommand(f, topics[0], "").Command
	for _, topic := range topics[1:] {
		command += " --topic " + finding.ShellQuote(topic)
	}
	return command + " || [ $? -eq 1 ]"
}

func isTargetEmptyOrNew(row flow.GroupPartition) bool {
	end, isKnown := row.TargetLogEndOffset()
	return row.TargetTopic().Absent() || isKnown && end == 0 || row.Recreation().TargetID != nil
}

func (rows deleteOffsetsStep) doubts(*flow.Flow) []Doubt {
	isValid := func(row flow.GroupPartition) bool { return row.TargetOffset().OrZero() >= 0 }
	if slices.ContainsFunc(rows, isValid) && mayBeRerouted(rows...) {
		return []Doubt{reroutingDoubt(rows[0].Flow)}
	}
	return nil
}

func (s ResetOffsetStep) doubts(f *flow.Flow) []Doubt {
	switch {
	case !s.IsDestructive:
	case s.OnSource && s.Row.Recreation().SourceID == nil:
		return []Doubt{{
			Alternative: s.Row.Topic + " was only truncated on " + f.Source,
			Command:     compareCommand(f, s.Row.Topic),
			GoOnIf:      "the source topic begins with other records than the target topic",
		}}
	case !s.OnSource && mayBeRerouted(s.Row):
		return []Doubt{reroutingDoubt(f)}
	}
	return nil
}

// Undecodable records were read from the topic itself. Any other reason to delete it rests on the target topics' names.
func (s deleteInternalTopicStep) doubts(f *flow.Flow) []Doubt {
	badRecords := f.CheckpointSummary.OrZero().BadCount
	if _, topic := s.location(f); topic == f.SyncsTopic {
		badRecords = f.Syncs.OrZero().BadCount
	}
	if badRecords == 0 && mayReroute(f) {
		return []Doubt{reroutingDoubt(f)}
	}
	return nil
}

func (s UncleanElectionStep) doubts(*flow.Flow) []Doubt {
	return []Doubt{{
		Alternative: "an in-sync replica can return",
		Command:     DescribeTopicCommand(s.Cluster, s.Topic, "").Command,
		GoOnIf:      "the partition still has no leader, and its brokers cannot be recovered",
	}}
}

// mayReroute reports whether records may go to another topic than mm2doctor reads. Offset syncs do not name it.
func mayReroute(f *flow.Flow) bool {
	_, isNameKnown := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, "topic")
	areTransformsUnknown := len(f.EffectiveConfigs().Source) == 0 || f.Setting(flow.SourceConnectorClass, mm2.KeyTransforms).Unknown()
	return f.HasTransforms() || areTransformsUnknown || !isNameKnown
}

func mayBeRerouted(rows ...flow.GroupPartition) bool {
	return slices.ContainsFunc(rows, func(row flow.GroupPartition) bool { return mayReroute(row.SourceConnector()) })
}

func reroutingDoubt(f *flow.Flow) Doubt {
	var commands []string
	for _, own := range f.PerConnector(flow.SourceConnectorClass) {
		commands = append(commands, ShowConnectorConfigCommand(own, flow.SourceConnectorClass, "").Command)
	}
	return Doubt{
		Alternative: "the source connector renames or drops the records",
		Command:     strings.Join(slices.Compact(commands), " &&\n"),
		GoOnIf:      "no transform does so, and its policy gives the topic names in this report",
	}
}
