package signs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func topicsWithoutLeader(f *flow.Flow) (found []Sign) {
	lacksLeader := func(p snapshot.Partition) bool { return p.Replicas > 0 && p.Leader < 0 }
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		for _, t := range c.Topics.OrZero() {
			topic, isOfFlow := t.Name, true
			if c == f.Dst {
				topic, isOfFlow = f.SourceTopicOf(t.Name)
			}
			at := slices.IndexFunc(t.Partitions, lacksLeader)
			if at < 0 || !isOfFlow || !f.IsReplicatedTopic(topic) {
				continue
			}
			found = append(found, Sign{
				Code:    codes.PartitionLeaderless,
				Subject: finding.Subject{Topic: topic},
				seen:    fmt.Sprintf("%s-%d has no leader on %s", t.Name, t.Partitions[at].ID, c.Alias),
				unless:  "a leader was just being elected",
				impact:  "A partition without a leader is not replicated.",
				advice:  "restore a broker that holds an in-sync replica.",
				confirm: repair.DescribeTopicCommand(c, t.Name, "whether there is still no leader"),
			})
		}
	}
	return found
}

func missingTargetTopics(f *flow.Flow) (found []Sign) {
	for _, t := range f.Src.Topics.OrZero() {
		name, isSure := f.GuessTargetTopic(t.Name)
		if !isSure || !f.IsReplicatedTopic(t.Name) || !f.Dst.LookupTopic(name).Absent() || hasSourceOffsets(f) {
			continue
		}
		found = append(found, Sign{
			Code:      codes.TopicNotReplicated,
			Subject:   finding.Subject{Topic: t.Name},
			IsAbsence: true,
			seen:      fmt.Sprintf("%s passes the filters, but %s has no topic %s", t.Name, f.Target, name),
			unless:    "the topic is newer than refresh.topics.interval.seconds, or ACLs hide it from you",
			impact:    "The topic's records and group offsets do not reach " + f.Target + ".",
			advice:    "add MirrorMaker 2's log, which shows why a topic could not be created.",
			confirm:   repair.DescribeTopicCommand(f.Dst, name, "whether it is still missing, if you wait for that interval first"),
		})
	}
	return found
}

// platformTopic matches the topics with two underscores that Kafka and its platforms create.
var platformTopic = lazy.MustCompile(`(?i)^__(?:consumer_|transaction_|share_|cluster_|remote_log|amazon|strimzi|(?:kafka)?cruise|debezium|redpanda)`)

// topicsTakenForInternal finds a source on which all topics of applications are named like Kafka's own.
func topicsTakenForInternal(f *flow.Flow) (found []Sign) {
	for _, t := range f.Src.Topics.OrZero() {
		if !f.IsKafkaOrMM2InternalTopic(t.Name) {
			return nil
		}
		if t.Name[0] != '_' || platformTopic.MatchString(t.Name) || !f.IsNeverReplicatedTopic(t.Name) {
			continue
		}
		found = append(found, Sign{
			Code:    codes.TopicNotReplicated,
			Subject: finding.Subject{Topic: t.Name},
			title:   "The topics are named like internal topics, which are not replicated",
			seen:    "MirrorMaker 2 takes " + t.Name + " for an internal topic, because its name begins with __, and no other kind of topic is shown",
			unless:  "these topics are not meant to be replicated",
			impact:  "Internal topics are not replicated, whatever the filters say.",
			advice:  "rename the topics, or use a replication policy that overrides isInternalTopic and take __.* out of topics.exclude.",
			confirm: describeSourceGroups(f),
		})
	}
	return found
}
