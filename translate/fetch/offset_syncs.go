package fetch

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

type SyncStats struct {
	Records int64
	// DualWriterPartitions lists the partitions whose offset syncs appear to come from two different MirrorMaker 2
	// deployments.
	DualWriterPartitions []kafka.TopicPartition
	Err                  error
}

// syncRecipients lists the partition pairs that need the offset syncs of one replicated partition. While the
// offset-syncs topic is read, each sync for that partition is passed on to all of them.
type syncRecipients struct {
	count    int // offset syncs read so far
	writers  dualWriterDetector
	forward  []*partitionPair // pairs that translate in the direction of replication
	failback []*partitionPair // pairs that translate against it, and get upstream and downstream swapped
}

// syncTopic is an offset-syncs topic to read, with the partitions whose syncs are needed.
type syncTopic struct {
	cluster string
	topic   string
	parts   map[kafka.TopicPartition]*syncRecipients
	stats   SyncStats
}

// readSyncs reads each offset-syncs topic once and keeps only the syncs near the offsets being translated.
func (l *locator) readSyncs(ctx context.Context) {
	topics := l.syncTopicsToRead()
	var wg task.Group
	for _, t := range topics {
		wg.Go(func() {
			if bug := task.Catch(func() { l.readTopic(ctx, t) }); bug != nil {
				t.stats.Err = bug
			}
		})
	}
	wg.Wait()
	for _, t := range topics {
		t.finish()
		l.stats.Syncs = append(l.stats.Syncs, t.stats)
	}
}

// syncTopicsToRead prepares each partition pair to receive its offset syncs, and returns the topics that hold them.
func (l *locator) syncTopicsToRead() (topics []*syncTopic) {
	for _, p := range l.pairs {
		ref := p.syncs
		if ref.Cluster == "" {
			p.noSyncsReason = "there are no offset syncs"
			continue
		}
		i := slices.IndexFunc(topics, func(t *syncTopic) bool {
			return t.cluster == ref.Cluster && t.topic == ref.Topic
		})
		if i < 0 {
			i = len(topics)
			topics = append(topics, &syncTopic{
				cluster: ref.Cluster,
				topic:   ref.Topic,
				parts:   map[kafka.TopicPartition]*syncRecipients{},
			})
		}
		sourceOffsets := lists.Map(p.indexes, func(index int) int64 { return l.positions[index].Offset })
		p.nearbySyncs = ranges.NewSyncSelector(sourceOffsets)
		topics[i].addRecipient(p)
	}
	return topics
}

func (t *syncTopic) addRecipient(p *partitionPair) {
	recipients := t.parts[p.syncs.SyncedPartition]
	if recipients == nil {
		recipients = &syncRecipients{}
		t.parts[p.syncs.SyncedPartition] = recipients
	}
	if p.syncs.IsFailback {
		recipients.failback = append(recipients.failback, p)
	} else {
		recipients.forward = append(recipients.forward, p)
	}
}

func (l *locator) readTopic(ctx context.Context, t *syncTopic) {
	cl := l.clusters[t.cluster]
	if cl.Client.IsLost() {
		t.stats.Err = &wire.LostError{Alias: t.cluster}
		return
	}
	l.opts.Progress("offset syncs in " + t.topic + " on " + t.cluster)
	topic, err := topiccache.FirstPartitionOf(ctx, cl.Client, t.topic)
	if err != nil {
		t.stats.Err = err
		return
	}
	_, t.stats.Err = cl.InternalTopics.Read(ctx, topic, nil, t.add)
}

// add processes the next record of the offset-syncs topic. Invalid records are passed over; MirrorMaker 2 would fail
// on them or skip them.
func (t *syncTopic) add(r *kafka.Record) {
	t.stats.Records++
	s, _, err := formatters.DecodeOffsetSync(r.Key, r.Value)
	if err != nil {
		return
	}
	t.addSync(s, r.Offset, r.Timestamp)
}

func (t *syncTopic) addSync(s mm2.OffsetSync, offset, time int64) {
	recipients := t.parts[s.TopicPartition()]
	if recipients == nil || s.Upstream < 0 || s.Downstream < 0 {
		return
	}
	x := syncstore.Sync{Upstream: s.Upstream, Downstream: s.Downstream, Offset: offset, Time: time}
	recipients.count++
	recipients.writers.add(x)
	for _, p := range recipients.forward {
		p.nearbySyncs.Add(x)
	}
	x.Upstream, x.Downstream = x.Downstream, x.Upstream
	for _, p := range recipients.failback {
		p.nearbySyncs.Add(x)
	}
}

// finish stores each partition's sync count once the whole topic is read, or discards unusable syncs and stores the
// reason.
func (t *syncTopic) finish() {
	for tp, recipients := range t.parts {
		hasTwoWriters := recipients.writers.detected()
		if hasTwoWriters {
			t.stats.DualWriterPartitions = append(t.stats.DualWriterPartitions, tp)
		}
		for _, p := range slices.Concat(recipients.forward, recipients.failback) {
			p.syncCount = recipients.count
			switch {
			case t.stats.Err != nil: // a partial read must not be mistaken for the complete set
				at := planner.ClusterPartition{Cluster: t.cluster, TopicPartition: kafka.TopicPartition{Topic: t.topic}}
				p.noSyncsReason = describeReadError("the offset syncs could not be read", at, t.stats.Err)
				p.syncCount, p.syncsErr = 0, t.stats.Err
			case hasTwoWriters:
				p.noSyncsReason = fmt.Sprintf("the offset syncs of %v in %s alternate between two sequences: "+
					"two setups write them for different targets, and they cannot be told apart", tp, t.topic)
			case recipients.count == 0:
				p.noSyncsReason = fmt.Sprintf("%s contains no offset sync for %v", t.topic, tp)
			}
			if p.noSyncsReason != "" {
				p.nearbySyncs = nil
			}
		}
	}
	slices.SortFunc(t.stats.DualWriterPartitions, kafka.TopicPartition.Compare)
}
