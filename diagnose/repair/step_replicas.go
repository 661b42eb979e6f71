package repair

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// AddReplicasStep gives each partition of a topic with one replica up to three, spread across the brokers.
type AddReplicasStep struct {
	Cluster *flow.Cluster
	Topic   *snapshot.Topic
}

func (s AddReplicasStep) plan(m *flowModel) action {
	return action{
		note: m.operatorNote(topicOperatorNote),
		instructions: []finding.FixStep{{
			Text:        "add replicas to " + s.Topic.Name,
			Program:     s.reassign(mm2.RecommendedReplicationFactor, "add-replicas.json"),
			Undo:        "remove the added replicas",
			UndoProgram: s.reassign(1, "remove-replicas.json"),
		}},
	}
}

func (AddReplicasStep) apply(*flowModel) {} // the model holds no replicas

// reassign keeps the leader of each partition.
func (s AddReplicasStep) reassign(replicas int, file string) shell.Statement {
	brokers := s.Cluster.Brokers.OrZero()
	var parts []string
	for _, p := range s.Topic.Partitions[:min(len(s.Topic.Partitions), 100)] {
		ids := []string{fmt.Sprint(p.Leader)}
		for k := range brokers {
			if b := brokers[(k+int(p.ID))%len(brokers)]; b.ID != p.Leader && len(ids) < replicas {
				ids = append(ids, fmt.Sprint(b.ID))
			}
		}
		parts = append(parts, fmt.Sprintf(`{"topic":%q,"partition":%d,"replicas":[%s]}`, s.Topic.Name, p.ID, strings.Join(ids, ",")))
	}
	assignment := `{"version":1,"partitions":[` + strings.Join(parts, ",") + "]}"
	return chain(
		shell.Pipeline("printf '%s' "+shell.Quote(assignment)+" > "+file),
		shell.Run("kafka-reassign-partitions.sh --bootstrap-server "+BootstrapArgs(AsAdmin(s.Cluster))+
			" --reassignment-json-file "+file+" --execute"))
}

// UncleanElectionStep makes an out-of-sync replica the leader. Kafka leaves a partition that has a leader as it is.
type UncleanElectionStep struct {
	Cluster   *flow.Cluster
	Topic     string
	Partition int32
}

func (s UncleanElectionStep) plan(*flowModel) action {
	elect := fmt.Sprintf("kafka-leader-election.sh --bootstrap-server %s --election-type unclean --topic %s --partition %d",
		BootstrapArgsWithConfigFlag(AsAdmin(s.Cluster), "--admin.config"), finding.ShellQuote(s.Topic), s.Partition)
	return action{instructions: []finding.FixStep{{
		Text:        "last resort: elect an out-of-sync replica",
		Program:     shell.Run(elect),
		Destructive: true,
		Undo:        "none: records are lost",
	}}}
}

func (UncleanElectionStep) apply(*flowModel) {} // the model holds no leaders
