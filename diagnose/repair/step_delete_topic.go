package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// deleteInternalTopicStep deletes a topic that MirrorMaker 2 creates again when it starts.
type deleteInternalTopicStep struct {
	text, undo string
	location   func(*flow.Flow) (*flow.Cluster, string)
	users      []string // the connectors that must be stopped
}

// DeleteCheckpointsTopicStep returns a step that deletes the checkpoints topic. The checkpoint connector must be stopped.
func DeleteCheckpointsTopicStep() Step {
	return deleteInternalTopicStep{
		text:     "delete the checkpoints topic; it is recreated on startup",
		undo:     "none needed: MirrorMaker 2 rewrites it",
		location: func(f *flow.Flow) (*flow.Cluster, string) { return f.Dst, f.CheckpointsTopic },
		users:    []string{flow.CheckpointConnectorClass},
	}
}

// DeleteOffsetSyncsTopicStep returns a step that deletes the offset-syncs topic. Both connectors must be stopped.
func DeleteOffsetSyncsTopicStep() Step {
	return deleteInternalTopicStep{
		text:     "delete the offset-syncs topic; it is recreated on startup",
		undo:     "none: the old offset syncs are lost",
		location: func(f *flow.Flow) (*flow.Cluster, string) { return f.OffsetSyncsCluster(), f.SyncsTopic },
		users:    flow.SourceAndCheckpointConnectors,
	}
}

func (s deleteInternalTopicStep) plan(m *flowModel) action {
	cluster, topic := s.location(m.Flow)
	deletion := guard(m.allStopped(s.users), deleteTopicCommand(cluster, topic))
	return action{
		objection: m.checkStopped(s.users, topic),
		instructions: []finding.FixStep{{
			Text:        s.text,
			Program:     unlessTopicWasDeleted(cluster, topic, deletion),
			Destructive: true,
			Undo:        s.undo,
		}},
	}
}

// apply holds no list of topics, since MirrorMaker 2 creates this one again.
func (s deleteInternalTopicStep) apply(m *flowModel) {
	_, topic := s.location(m.Flow)
	m.hasDeletedCheckpoints = m.hasDeletedCheckpoints || topic == m.CheckpointsTopic
}

// DeleteUnusedTopicStep deletes a topic that nothing should write or read any more.
type DeleteUnusedTopicStep struct {
	Text    string
	Undo    string
	Cluster *flow.Cluster
	Topic   string
}

func (s DeleteUnusedTopicStep) plan(m *flowModel) action {
	if readers := groupsWithOffsets(s.Cluster, s.Topic); len(readers) > 0 {
		return action{note: fmt.Sprintf("Do not delete %s yet: it is read by %s.", s.Topic, flow.JoinTruncated(readers, 3))}
	}
	deletion := guard([]condition{isIdle(s.Cluster, s.Topic)}, deleteTopicCommand(s.Cluster, s.Topic))
	return action{instructions: []finding.FixStep{{
		Text:        s.Text,
		Program:     unlessTopicWasDeleted(s.Cluster, s.Topic, deletion),
		Destructive: true,
		Undo:        s.Undo,
	}}}
}

func (DeleteUnusedTopicStep) apply(*flowModel) {} // the model holds no list of topics

// DeleteReturnedTopicSteps deletes a topic that a loop has brought back to the flow's source, and then its replica. It keeps
// both while either is read: MirrorMaker 2 would recreate a replica whose source topic is left.
func DeleteReturnedTopicSteps(f *flow.Flow, topic string) []Step {
	deletion := func(c *flow.Cluster, name string) DeleteUnusedTopicStep {
		return DeleteUnusedTopicStep{Text: "delete " + name + " on " + c.Alias, Undo: "none: it holds only replicas of replicas", Cluster: c, Topic: name}
	}
	returned, replica := deletion(f.Src, topic), deletion(f.Dst, f.TargetTopicName(topic))
	switch {
	case returned.isRead(), f.Dst.Topic(replica.Topic) == nil:
		return []Step{returned}
	case replica.isRead():
		return []Step{replica} // it only says who reads it
	}
	return []Step{returned, replica}
}

func (s DeleteUnusedTopicStep) isRead() bool { return len(groupsWithOffsets(s.Cluster, s.Topic)) > 0 }

func groupsWithOffsets(c *flow.Cluster, topic string) (ids []string) {
	isOfTopic := func(o snapshot.CommittedOffset) bool { return o.Topic == topic }
	for _, group := range c.Groups().ValueOr(nil) {
		if slices.ContainsFunc(group.Offsets.ValueOr(nil), isOfTopic) {
			ids = append(ids, group.ID)
		}
	}
	return ids
}

// isIdle holds if a topic's newest record is more than ten minutes old. The tool prints an offset for each partition
// that has a record since then.
func isIdle(c *flow.Cluster, topic string) condition {
	const quietSeconds = 600
	read := fmt.Sprintf("kafka-get-offsets.sh --bootstrap-server %s --topic %s --time $(($(date +%%s) - %d))000",
		BootstrapArgs(AsAdmin(c)), ShellQuotedTopicRegex(topic), quietSeconds)
	showsUse := `grep -q -e '^[^ ]*:[0-9]*:[0-9][0-9]*$' -e '` + skippedPartition + `'`
	return condition{
		Goal:    topic + " is idle",
		Test:    "{ recent=$(" + read + ` 2>&1) && ! printf '%s\n' "$recent" | ` + showsUse + "; }",
		Failure: topic + " has received records in the last ten minutes, or could not be read",
	}
}

func deleteTopicCommand(c *flow.Cluster, topic string) shell.Statement {
	return shell.Run(TopicsCommand(AsAdmin(c), "--delete --if-exists --topic "+ShellQuotedTopicRegex(topic)))
}

// unlessTopicWasDeleted runs a command only while a topic is still the one that was diagnosed. A topic of the same name
// that was created later has another ID (KIP-516, Kafka 2.8).
func unlessTopicWasDeleted(c *flow.Cluster, topic string, command shell.Statement) shell.Statement {
	id := c.TopicID(topic)
	if id == "" {
		return command
	}
	return unlessDone(TopicsCommand(AsAdmin(c), "--describe --if-exists --topic "+ShellQuotedTopicRegex(topic)),
		`printf %s "$now" | grep -qF -e `+finding.ShellQuote(id), topic+" has been deleted since the diagnosis", command)
}
