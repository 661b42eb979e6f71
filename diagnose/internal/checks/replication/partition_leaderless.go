package replication

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var internalNoLeader = check.Check{
	Code:    codes.PartitionLeaderless,
	Applies: flow.MayHaveGroupPartitions,
}.OnFlow(findLeaderlessInternalTopics)
var noLeader = check.Check{
	Code:        codes.PartitionLeaderless,
	Granularity: finding.PerPartition,
	Applies:     flow.ShouldBeReplicated,
}.OnRow(findLeaderlessPartition)

// findLeaderlessInternalTopics reports leaderless partitions that offset translation needs: partition 0 of MirrorMaker
// 2's internal topics, which is the only one that it uses, and those of __consumer_offsets that hold the flow's groups.
func findLeaderlessInternalTopics(f *flow.Flow) check.Problem {
	p := leaderlessInternalTopics{flow: f}
	for _, internal := range f.OffsetTranslationTopics() {
		topic := leaderlessTopic{
			cluster:    internal.Cluster,
			name:       internal.Name,
			partitions: leaderlessPartitions(internal.Cluster.LookupTopic(internal.Name)),
		}
		isNeeded := slices.Contains(topic.partitions, 0)
		if topic.name == flow.ConsumerOffsetsTopic && len(topic.partitions) > 0 {
			topic.groups = groupsStoredIn(f, topic.cluster, topic.partitions)
			isNeeded = len(topic.groups) > 0
		}
		if isNeeded {
			p.topics = append(p.topics, topic)
		}
	}
	if len(p.topics) == 0 {
		return nil
	}
	return p
}

func findLeaderlessPartition(row flow.GroupPartition) check.Problem {
	partitions := []int32{row.Part}
	switch {
	case slices.Contains(leaderlessPartitions(row.SourceTopic()), row.Part):
		return leaderlessPartition{leaderlessTopic{cluster: row.Flow.Src, name: row.Topic, partitions: partitions}}
	case slices.Contains(leaderlessPartitions(row.TargetTopic()), row.Part):
		return leaderlessPartition{leaderlessTopic{cluster: row.Flow.Dst, name: row.TargetTopicName, partitions: partitions}}
	}
	return nil
}

func leaderlessPartitions(topic snapshot.Fact[*snapshot.Topic]) (ids []int32) {
	t, ok := topic.Value()
	if !ok {
		return nil
	}
	for _, p := range t.Partitions {
		if p.Leader < 0 {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// groupsStoredIn returns the flow's groups whose offsets are stored in the given partitions of __consumer_offsets. It
// omits groups whose coordinator is already reported as unavailable (MM2D-607).
func groupsStoredIn(f *flow.Flow, c *flow.Cluster, partitions []int32) (groups []string) {
	if !c.Groups().Known() {
		return nil
	}
	seen := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if seen[row.Group] {
			continue
		}
		seen[row.Group] = true
		if isCoordinatorUnavailable(c.Group(row.Group)) {
			continue
		}
		if partition, _ := f.Model.CoordinatorPartitionAndLeader(c, row.Group); slices.Contains(partitions, partition) {
			groups = append(groups, row.Group)
		}
	}
	slices.Sort(groups)
	return groups
}

func isCoordinatorUnavailable(g *snapshot.Group) bool {
	isCause := func(r *snapshot.UnknownReason) bool { return r.HasCode(snapshot.ReasonNoCoordinator) }
	return g != nil && (isCause(g.State.Reason()) || isCause(g.Offsets.Reason()))
}

// leaderlessTopic lists the partitions of a topic that have no leader.
type leaderlessTopic struct {
	cluster    *flow.Cluster
	name       string
	partitions []int32
	groups     []string // whose offsets they hold; only for __consumer_offsets
}

func (t leaderlessTopic) partitionsText() string {
	if len(t.partitions) == 1 {
		return fmt.Sprint("partition ", t.partitions[0])
	}
	ids := lists.Map(t.partitions, func(id int32) string { return fmt.Sprint(id) })
	return "partitions " + flow.JoinTruncated(ids, 10)
}

func (t leaderlessTopic) newFinding() *finding.Finding {
	fd := &finding.Finding{}
	fd.AddEvidence(t.name+" on "+t.cluster.Alias, t.partitionsText())
	fd.AddEvidence("leader", "none")
	fd.Confirm(finding.SuggestedCommand{
		Cluster: t.cluster.Alias,
		Command: repair.TopicsCommand(t.cluster, "--describe --unavailable-partitions"),
		LookFor: "Leader: none, and the brokers that hold replicas",
	})
	return fd
}

func (t leaderlessTopic) Fixes(check.MergedFinding) []repair.Fix {
	text := "Start the brokers that host the partition's replicas, beginning with the one that was last in sync. " +
		"MirrorMaker 2 then resumes automatically. Elect an out-of-sync replica only if none of those brokers can be " +
		"recovered: the records that this replica lacks are lost."
	return repair.KafkaFix(text, 60_000, repair.UncleanElectionStep{Cluster: t.cluster, Topic: t.name, Partition: t.partitions[0]})
}

// leaderlessPartition is one partition of a replicated topic.
type leaderlessPartition struct{ leaderlessTopic }

func (p leaderlessPartition) Finding() *finding.Finding {
	fd := p.newFinding()
	fd.Cause = fmt.Sprintf("%s-%d on %s has no leader: it cannot be read or written", p.name, p.partitions[0], p.cluster.Alias)
	fd.Consequence = "The partition is not replicated, and its offsets cannot be compared, until it has a leader again."
	return fd
}

type leaderlessInternalTopics struct {
	flow   *flow.Flow
	topics []leaderlessTopic
}

func (p leaderlessInternalTopics) Finding() *finding.Finding {
	fd := p.topics[0].newFinding()
	for _, t := range p.topics[1:] {
		fd.AddEvidence(t.name+" on "+t.cluster.Alias, t.partitionsText())
	}
	var causes []string
	for _, t := range p.topics {
		effect := "it cannot be read or written"
		if len(t.groups) > 0 {
			effect = "the offsets of " + flow.JoinTruncated(t.groups, 5) + " cannot be read or committed there"
		}
		causes = append(causes, fmt.Sprintf("%s of %s on %s has no leader: %s", t.partitionsText(), t.name, t.cluster.Alias, effect))
	}
	fd.Cause = strings.Join(causes, "; ")
	fd.Consequence = "Offset translation for " + p.flow.Name() + " is interrupted: offsets are not translated or not " +
		"committed until the partition has a leader again."
	return fd
}

func (p leaderlessInternalTopics) Fixes(m check.MergedFinding) []repair.Fix {
	return p.topics[0].Fixes(m)
}
