package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var internalNoLeader = check.Check{Code: codes.PartitionLeaderless, Granularity: finding.PerFlow, OptionalFacts: finding.InternalTopics | finding.OtherTargetGroups,
	Applies: flow.HasGroupPartitions, Run: findInternalNoLeader, Fixes: bringLeaderBack}

var noLeader = check.Check{Code: codes.PartitionLeaderless, Granularity: finding.PerPartition,
	Applies: flow.ShouldBeReplicated, Run: findNoLeader, Fixes: bringLeaderBack}

// coordinatedBy returns the flow's groups whose offsets are stored in the given __consumer_offsets partitions. It omits groups whose
// coordinator is already reported as unavailable (MM2D-607).
func coordinatedBy(f *flow.Flow, c *flow.Cluster, parts []int32) []string {
	seen := map[string]bool{}
	var out []string
	if !c.Groups().Known() {
		return nil
	}
	for _, row := range f.GroupPartitions {
		if seen[row.Group] {
			continue
		}
		seen[row.Group] = true
		if g := c.Group(row.Group); g != nil && (isCoordinatorUnavailable(g.State.Reason()) || isCoordinatorUnavailable(g.Offsets.Reason())) {
			continue
		}
		if part, _ := f.Model.CoordinatorPartitionAndLeader(c, row.Group); slices.Contains(parts, part) {
			out = append(out, row.Group)
		}
	}
	slices.Sort(out)
	return out
}

func isCoordinatorUnavailable(unknown *snapshot.UnknownReason) bool {
	return unknown != nil && unknown.Code == flow.ReasonCoordinatorUnavailable
}

func leaderlessPartitions(t *snapshot.Topic) []int32 {
	var out []int32
	for _, p := range t.Partitions {
		if p.Leader < 0 {
			out = append(out, p.ID)
		}
	}
	return out
}

// findInternalNoLeader reports leaderless partitions of internal topics. In __consumer_offsets, only those holding the flow's groups count.
func findInternalNoLeader(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var fd *finding.Finding
	for _, i := range f.OffsetTranslationTopics() {
		t, st := f.LookupInternalTopic(i.Cluster, i.Name).Get()
		if st != snapshot.Known {
			continue
		}
		parts := leaderlessPartitions(t)
		what := "it cannot be read or written"
		if i.Name == flow.ConsumerOffsetsTopic && len(parts) > 0 {
			groups := coordinatedBy(f, i.Cluster, parts)
			if len(groups) == 0 {
				continue
			}
			what = "the offsets of " + flow.JoinTruncated(groups, 5) + " cannot be read or committed there"
		} else if i.Name != flow.ConsumerOffsetsTopic && !slices.Contains(parts, 0) {
			continue // MirrorMaker 2 uses only partition 0 of its internal topics
		}
		if len(parts) == 0 {
			continue
		}
		because := fmt.Sprintf("%s of %s on %s has no leader: %s", partitionsText(parts), i.Name, i.Cluster.Alias, what)
		if fd != nil {
			fd.Cause += "; " + because
			fd.AddEvidence(i.Name+" on "+i.Cluster.Alias, partitionsText(parts))
			continue
		}
		fd = leaderFinding(i.Cluster, i.Name, because, parts)
		fd.Consequence = "Offset translation for " + f.Name() + " is interrupted: offsets are not translated or not committed until the partition has a leader again."
	}
	return fd
}

func findNoLeader(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	for _, side := range []struct {
		c    *flow.Cluster
		name string
		t    snapshot.Fact[*snapshot.Topic]
	}{{f.Src, s.Topic, s.Row.SourceTopic()}, {f.Dst, s.Row.TargetTopicName, s.Row.TargetTopic()}} {
		t, st := side.t.Get()
		if st != snapshot.Known || !slices.Contains(leaderlessPartitions(t), s.Row.Part) {
			continue
		}
		fd := leaderFinding(side.c, side.name, fmt.Sprintf("%s-%d on %s has no leader: it cannot be read or written", side.name, s.Row.Part, side.c.Alias), []int32{s.Row.Part})
		fd.Consequence = "The partition is not replicated, and its offsets cannot be compared, until it has a leader again."
		return fd
	}
	return nil
}

func partitionsText(parts []int32) string {
	names := make([]string, len(parts))
	for i, p := range parts {
		names[i] = fmt.Sprint(p)
	}
	if len(parts) == 1 {
		return "partition " + names[0]
	}
	return "partitions " + flow.JoinTruncated(names, 10)
}

func leaderFinding(c *flow.Cluster, topic, because string, parts []int32) *finding.Finding {
	return &finding.Finding{Detail: leaderlessPartition{c, topic, parts[0]},
		Observed:        finding.NamedValues{{Name: topic + " on " + c.Alias, Value: partitionsText(parts)}, {Name: "leader", Value: "none"}},
		Cause:           because,
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: c.Alias, Command: repair.TopicsCommand(c, "--describe --unavailable-partitions"), LookFor: "Leader: none, and the brokers that hold replicas"}},
	}
}

type leaderlessPartition struct {
	c     *flow.Cluster
	topic string
	part  int32
}

func bringLeaderBack(x check.MergedFinding) []repair.Fix {
	l := x.Finding.Detail.(leaderlessPartition)
	return repair.KafkaFix("Start the brokers that host the partition's replicas (Replicas in the command above), beginning with the one that was last in sync; MirrorMaker 2 resumes automatically. Only if none of them can be recovered: elect an out-of-sync replica, which loses the records that it lacks.", 60_000,
		repair.ManualStep{Text: "last resort: elect an out-of-sync replica", Command: fmt.Sprintf("kafka-leader-election.sh --bootstrap-server %s --election-type unclean --topic %s --partition %d", repair.BootstrapArgsWithConfigFlag(l.c, "--admin.config"), finding.ShellQuote(l.topic), l.part), Destructive: true, Undo: "none: records are lost"})
}
