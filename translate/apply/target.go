package apply

import (
	"cmp"
	"context"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Target is the cluster that a plan is applied to. The first four methods read; the others write. An error returned by a broker wraps a
// kafka.ErrorCode. After any other error, it is unknown whether a write took effect.
type Target interface {
	ClusterID(ctx context.Context) (string, error)
	// Groups returns the state, type, members and offsets of every requested group. For a share group, these are its start offsets.
	Groups(ctx context.Context, ids []string) map[string]LiveGroup
	Topics(ctx context.Context, names []string) map[string]LiveTopic
	// Epochs returns the end offset of each queried leader epoch (OffsetForLeaderEpoch), in order.
	Epochs(ctx context.Context, queries []EpochQuery) []EpochEnd

	// Commit sends one OffsetCommit without a member ID or generation. A positive keepMs sets the retention time.
	Commit(ctx context.Context, group string, values []PartitionCommit, keepMs int64) WriteResult
	// Delete deletes committed offsets. A missing offset is not an error.
	Delete(ctx context.Context, group string, places []kafka.TopicPartition) WriteResult
	// DeleteGroup deletes a group that has no members. A missing group is not an error.
	DeleteGroup(ctx context.Context, group string) error
	// AlterShare sets a share group's start offsets and discards its acknowledgements. It requires Kafka 4.2.
	AlterShare(ctx context.Context, group string, values []PartitionCommit) WriteResult
	// DeleteShare deletes a share group's start offsets for whole topics. Errors are reported under partition -1.
	DeleteShare(ctx context.Context, group string, topics []string) WriteResult
}

// Source is the cluster that a plan's offsets were translated from. It is nil if that cluster is assumed lost.
type Source interface {
	Offsets(ctx context.Context, groups []string) map[string]LiveGroup
	// TopicIDs returns topic IDs by name, omitting those that are unavailable.
	TopicIDs(ctx context.Context, names []string) map[string]string
}

type PartitionCommit struct {
	kafka.TopicPartition
	plan.CommittedOffset
}

// LiveGroup is the current state of a group. For a nonexistent group, Exists is false and State is Dead.
type LiveGroup struct {
	Exists           bool
	State            kafka.GroupState
	Type             kafka.GroupType // empty if the broker does not report it
	ProtocolType     string          // empty for a simple group (never had members), or if not reported
	Members          []string        // client ID, host and instance ID of each member
	SubscribedTopics []string        // of its members; in any order, and maybe repeated
	Offsets          map[kafka.TopicPartition]LiveOffset
	Err              error // if set, the other fields are unreliable
}

func (g LiveGroup) IsRunning() bool { return len(g.Members) > 0 || g.State.Active() }

// ReadError is nil if the group and all of its offsets were read.
func (g LiveGroup) ReadError() error {
	err := g.Err
	for _, o := range g.Offsets {
		err = cmp.Or(err, o.Err)
	}
	return err
}

// CommittedTopics returns the topics in which the group has an offset, sorted.
func (g LiveGroup) CommittedTopics() (topics []string) {
	for tp, o := range g.Offsets {
		if o.Offset >= 0 {
			topics = append(topics, tp.Topic)
		}
	}
	return sorted.Set(topics)
}

type LiveOffset struct {
	plan.CommittedOffset
	Err error
	Lag *int64 // share groups only: unfinished records from the start offset on; nil if not reported
}

// LiveTopic is the current state of a topic. For a nonexistent topic, Err wraps kafka.UnknownTopicOrPartition.
type LiveTopic struct {
	ID         string // empty before Kafka 2.8
	Partitions map[int32]LivePartition
	Err        error
}

// LivePartition holds a partition's log start offset, log end offset and leader epoch (-1 if not reported).
type LivePartition struct {
	LogStart, End int64
	Epoch         int32
	Err           error
}

type EpochQuery struct {
	kafka.TopicPartition
	Epoch int32
}

// EpochEnd holds the offset at which a leader epoch ends. If the log skipped that epoch, End is the end of the closest earlier one. End is
// -1 if the log has neither that epoch nor a later one.
type EpochEnd struct {
	End              int64
	IsOfEarlierEpoch bool
	Err              error
}

type WriteResult struct {
	Err             error
	PartitionErrors map[kafka.TopicPartition]error
}

func (a WriteResult) errorFor(tp kafka.TopicPartition) error {
	return cmp.Or(a.Err, a.PartitionErrors[tp])
}

// AuthorOf says who may have made one of the group's commits, which must not be the one that mm2doctor wrote.
func (g LiveGroup) AuthorOf(commit plan.CommittedOffset, sync committer.GroupOffsetSync) committer.Author {
	return committer.AuthorOf(committer.Commit{
		Offset:          commit.Offset,
		LeaderEpoch:     commit.LeaderEpoch,
		Group:           committer.Membership{HasMembers: len(g.Members) > 0, HadMembers: g.ProtocolType != ""},
		Sync:            sync,
		FollowsOwnWrite: true,
	})
}
