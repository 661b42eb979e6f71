package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const consumerOffsetsTopic = "__consumer_offsets"

var errOffsetsTopicHidden = errors.New(consumerOffsetsTopic + " is not visible")

const maxRecentCommitBytes = 64 << 20

// transactionEvidence links groups to topics by producer id. A producer that commits offsets in a transaction (KIP-98)
// is an active producer of the group's partition of __consumer_offsets, and of the topics that it writes.
type transactionEvidence struct {
	groupsOn    map[int32][]string // by partition of __consumer_offsets
	producersOn map[int32][]int64  // by partition of __consumer_offsets
	outputsOf   map[int64][]string
	committed   map[groupProducer]bool // seen in a commit record
}

type groupProducer struct {
	group    string
	producer int64
}

// pipelines finds the pipelines among all application groups and topics of the cluster, sorted by group. A group with
// both certain and uncertain outputs has two entries, the certain one first. An application that uses no transactions
// is not found. If only some partitions cannot be described, it returns what the others show, and an error.
func (r *Reader) pipelines(ctx context.Context, groups, topics []string) ([]saved.Pipeline, error) {
	groupsOn, err := r.groupsByOffsetsPartition(ctx, groups)
	if err != nil {
		return nil, err
	}
	e := transactionEvidence{groupsOn: groupsOn}
	e.producersOn, err = r.committingProducers(ctx, slices.Sorted(maps.Keys(groupsOn)))
	if len(e.producersOn) == 0 {
		return nil, err
	}
	var outputsErr error
	e.outputsOf, outputsErr = r.topicsByProducer(ctx, topics)
	r.lookUpNewProducers(ctx, e)
	e.committed = r.committed
	return e.pipelines(), cmp.Or(err, outputsErr)
}

func (r *Reader) groupsByOffsetsPartition(ctx context.Context, groups []string) (map[int32][]string, error) {
	metadata, err := r.client.Metadata(ctx, []string{consumerOffsetsTopic})
	if err != nil {
		return nil, err
	}
	topic, _ := metadata.Topic(consumerOffsetsTopic)
	switch {
	case len(groups) == 0:
		return nil, nil
	case topic.Err != nil: // with groups the topic exists, but some services hide it
		return nil, errOffsetsTopicHidden
	case !kafka.HashesGroupsLikeKafka(metadata.ClusterID):
		return nil, errors.New("the cluster is Redpanda, which assigns groups to the partitions of " +
			consumerOffsetsTopic + " differently from Kafka")
	}
	groupsOn := map[int32][]string{}
	for _, group := range groups {
		partition := kafka.ConsumerOffsetsPartitionFor(group, int32(max(len(topic.Partitions), 1)))
		groupsOn[partition] = append(groupsOn[partition], group)
	}
	return groupsOn, nil
}

// committingProducers returns the active producers of those partitions of __consumer_offsets that have any. A commit
// outside a transaction has no producer id.
func (r *Reader) committingProducers(ctx context.Context, ids []int32) (_ map[int32][]int64, err error) {
	var partitions []kafka.TopicPartition
	for _, id := range ids {
		partitions = append(partitions, kafka.TopicPartition{Topic: consumerOffsetsTopic, Partition: id})
	}
	producersOn := map[int32][]int64{}
	for _, active := range r.client.DescribeProducers(ctx, partitions) {
		if err = cmp.Or(err, active.Err); len(active.IDs) > 0 {
			producersOn[active.Partition] = active.IDs
		}
	}
	return producersOn, err
}

func (r *Reader) activeProducers(ctx context.Context, topics []string) ([]wire.ActiveProducers, error) {
	metadata, err := r.client.Metadata(ctx, append([]string{}, topics...)) // nil would ask for all topics
	if err != nil {
		return nil, err
	}
	var partitions []kafka.TopicPartition
	for _, topic := range metadata.Topics {
		err = cmp.Or(err, topic.Err)
		for _, p := range topic.Partitions {
			partitions = append(partitions, kafka.TopicPartition{Topic: topic.Name, Partition: p.ID})
		}
	}
	return r.client.DescribeProducers(ctx, partitions), err
}

// TopicsWithoutTransactions returns those of the topics in which the brokers remember no transactional producer. A topic
// that cannot be described is not among them.
func (r *Reader) TopicsWithoutTransactions(ctx context.Context, topics []string) map[string]bool {
	all, _ := r.activeProducers(ctx, topics)
	hasNone := map[string]bool{}
	for _, active := range all {
		if soFar, isListed := hasNone[active.Topic]; soFar || !isListed {
			hasNone[active.Topic] = active.Err == nil && !active.HasTransactions
		}
	}
	return hasNone
}

// isOfMirrorMaker is true for the topics that no application writes, and that mm2doctor may have no permission to read.
func isOfMirrorMaker(topic string) bool {
	isInternal, _ := mm2.NewPolicy(mm2.PolicyConfig{}, mm2.Version{}).IsInternal(topic, mm2.Version{})
	return isInternal || topic == mm2.HeartbeatsTopic || strings.HasSuffix(topic, "."+mm2.HeartbeatsTopic)
}

func (r *Reader) topicsByProducer(ctx context.Context, topics []string) (map[int64][]string, error) {
	all, err := r.activeProducers(ctx, topics)
	topicsOf := map[int64][]string{}
	for _, active := range all {
		if active.Err != nil && isOfMirrorMaker(active.Topic) {
			continue
		}
		err = cmp.Or(err, active.Err)
		for _, id := range active.IDs {
			topicsOf[id] = lists.AppendNew(topicsOf[id], active.Topic)
		}
	}
	return topicsOf, err
}

// lookUpNewProducers reads which groups the producers have committed for. A failed read is no error: it leaves pipelines
// uncertain.
func (r *Reader) lookUpNewProducers(ctx context.Context, e transactionEvidence) {
	var groups []string
	writers := map[int64]bool{}
	for partition, producers := range e.producersOn {
		for _, id := range producers {
			if writers[id] = len(e.outputsOf[id]) > 0; writers[id] && !r.lookedUp[id] {
				groups = append(groups, e.groupsOn[partition]...)
			}
		}
	}
	if len(groups) > 0 {
		r.client.ReadRecentCommits(ctx, sorted.Set(groups), maxRecentCommitBytes, wire.ConsumerOffsetsHandlers{
			OnCommit:     func(c wire.OffsetCommitRecord) { r.committed[groupProducer{c.Group, c.ProducerID}] = true },
			OnGroupState: func(wire.GroupStateRecord) {},
		})
	}
	maps.DeleteFunc(r.committed, func(x groupProducer, _ bool) bool { return !writers[x.producer] })
	if ctx.Err() == nil {
		r.lookedUp = writers
	}
}

func (e transactionEvidence) pipelines() (found []saved.Pipeline) {
	for partition, producers := range e.producersOn {
		found = append(found, e.pipelinesAmong(e.groupsOn[partition], producers)...)
	}
	slices.SortStableFunc(found, func(a, b saved.Pipeline) int { return cmp.Compare(a.Group, b.Group) })
	return found
}

// pipelinesAmong matches the groups and the producers of one partition of __consumer_offsets. Even a group that is
// alone there is certain only with a commit record, because the producer may be that of a deleted group.
func (e transactionEvidence) pipelinesAmong(groups []string, producers []int64) (found []saved.Pipeline) {
	certain := map[string][]string{}
	for _, group := range groups {
		var outputs []string
		for _, id := range producers {
			if e.committed[groupProducer{group, id}] {
				outputs = append(outputs, e.outputsOf[id]...)
			}
		}
		if len(outputs) > 0 {
			certain[group] = sorted.Set(outputs)
			found = append(found, saved.Pipeline{Group: group, Outputs: certain[group], IsCertain: true})
		}
	}

	// A producer that writes nothing but the outputs of one certain pipeline is taken as an instance of it. Earlier
	// instances stay active producers long after their commits have left the records that were read.
	var unexplained []string
	for _, id := range producers {
		explains := func(p saved.Pipeline) bool { return len(topicsNotIn(e.outputsOf[id], p.Outputs)) == 0 }
		if !slices.ContainsFunc(found, explains) {
			unexplained = append(unexplained, e.outputsOf[id]...)
		}
	}
	for _, group := range groups {
		if outputs := topicsNotIn(unexplained, certain[group]); len(outputs) > 0 {
			found = append(found, saved.Pipeline{Group: group, Outputs: sorted.Set(outputs)})
		}
	}
	return found
}

func topicsNotIn(topics, others []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return slices.Contains(others, topic) })
}
