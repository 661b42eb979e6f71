package collect

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// InternalTopics keeps what a session has read of internal topics, so that only new records are fetched. It is safe for
// concurrent use, and its copies share their content. The zero value keeps nothing.
type InternalTopics struct {
	Records *topiccache.Cache
	commits *commitCache
	refused *refusedTopics
}

func NewInternalTopics(now func() time.Time) InternalTopics {
	return InternalTopics{topiccache.New(now), &commitCache{now: now, byCluster: map[*wire.Client]*keptScans{}}, &refusedTopics{}}
}

// Summaries keeps the summaries of internal topics from one snapshot to the next. That saves no fetch, but the seconds that
// it takes to summarize millions of cached records. The zero value is ready for use, by one snapshot at a time. A nil
// Summaries keeps nothing.
type Summaries struct {
	mu                sync.Mutex
	previous, current map[summaryKey]any // stored by the previous and the current snapshot; older ones are dropped
}

type summaryKey struct {
	flow, topic string
	client      *wire.Client
}

func (s *Summaries) beginSnapshot() {
	if s != nil {
		s.previous, s.current = s.current, map[summaryKey]any{}
	}
}

// take removes and returns what the previous snapshot stored.
func (s *Summaries) take(key summaryKey) any {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	summary := s.previous[key]
	delete(s.previous, key)
	return summary
}

func (s *Summaries) put(key summaryKey, summary any) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current[key] = summary
}

// topicReader reads the committed records of a topic into a summary of type S. If there is a summary from the previous
// snapshot, it adds only the new records, provided that this is known to give the same result as starting again.
type topicReader[S any] struct {
	flow  string
	topic topiccache.Topic
	// maxRecords, unless 0, limits a new summary to about that many of the newest records.
	maxRecords int64

	create func() S
	add    func(S, *kafka.Record)
	// resume prepares a kept summary for more records. finish follows a complete read, and gets the first partition's offsets.
	// Both are optional, and return false to have a new summary made instead.
	resume func(S) bool
	finish func(S, topiccache.Log) bool
}

type summarizedTopic[S any] struct {
	summary     S
	logs        topiccache.Logs
	lacksOldest bool // because of maxRecords
}

// read returns the summary, which is incomplete if there is an error.
func (t topicReader[S]) read(ctx context.Context, c *collector) (*summarizedTopic[S], error) {
	key := summaryKey{t.flow, t.topic.Name, t.topic.Client}
	kept, _ := c.Summaries.take(key).(*summarizedTopic[S])
	s, err := t.update(ctx, c.InternalTopics.Records, kept)
	if err == nil {
		c.Summaries.put(key, s)
	}
	return s, err
}

func (t topicReader[S]) update(ctx context.Context, records *topiccache.Cache, s *summarizedTopic[S]) (_ *summarizedTopic[S], err error) {
	add := func(r *kafka.Record) { t.add(s.summary, r) }
	finish := func() bool { return t.finish == nil || t.finish(s.summary, s.logs[0]) }
	if s != nil && (t.resume == nil || t.resume(s.summary)) {
		earlier := s.logs
		if s.logs, err = records.Read(ctx, t.topic, earlier.Ends(), add); err != nil {
			return s, err
		}
		if s.logs.Continue(earlier) && finish() {
			return s, nil
		}
	}
	s = &summarizedTopic[S]{summary: t.create()}
	var from topiccache.Offsets
	if t.maxRecords > 0 {
		if from, err = records.FindNewest(ctx, t.topic, t.maxRecords); err != nil {
			return s, err
		}
		s.lacksOldest = len(from) > 0
	}
	if s.logs, err = records.Read(ctx, t.topic, from, add); err == nil {
		finish()
	}
	return s, err
}

// partitionsOf describes partitions of a topic that is known to exist.
func (c *collector) partitionsOf(cl *cluster, topic string, ids ...int32) topiccache.Topic {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := topiccache.Topic{Client: cl.Client, Name: topic, ID: cl.topics[topic].ID, LeaderEpochs: map[int32]int32{}}
	for _, id := range ids {
		t.LeaderEpochs[id] = kafka.NoLeaderEpoch
		if p := cl.partition(topic, id); p != nil {
			t.LeaderEpochs[id] = p.LeaderEpoch.ValueOr(kafka.NoLeaderEpoch)
		}
	}
	return t
}
