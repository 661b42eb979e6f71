package fetch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type TargetTopicQuery struct {
	From, To        Cluster
	Topics          []string            // source topics whose target topics are sought
	TopicMap        map[string]string   // explicit source-to-target topic names (--topic-map)
	PreservedFields search.RecordFields // record fields that the replicator preserves (--match); 0 if unspecified
	Budget          ReadBudget
	Progress        func(string) // may be nil; never called concurrently
}

// samplePage is the initial fetch size for sampling. Most samples are just the last few records of a partition.
const samplePage = 16 << 10

// sampler finds target topics by comparing samples of their records with those of the source topics.
type sampler struct {
	*locator
	TargetTopicQuery
	partitions map[string]map[string]int // partition count by cluster alias and topic
}

// FindTargetTopics finds each source topic's target topic, for any replicator. It searches by name, then by record content, and confirms
// every candidate by sampling records. It returns the remaining budget, and fails only if it cannot list a cluster's topics or ctx ends.
func FindTargetTopics(ctx context.Context, q TargetTopicQuery) (planner.TargetCandidates, ReadBudget, error) {
	s := &sampler{
		TargetTopicQuery: q,
		partitions:       map[string]map[string]int{},
		locator: &locator{
			opts:     Options{Progress: func(string) {}, PageBytes: samplePage, Budget: q.Budget},
			clusters: map[string]Cluster{},
			fetchers: map[string]*fetcher{},
		},
	}
	if q.Progress != nil {
		s.opts.Progress = q.Progress
	}
	for _, c := range []Cluster{q.From, q.To} {
		md, err := c.Client.Metadata(ctx, nil)
		if err != nil {
			return nil, q.Budget, err
		}
		s.clusters[c.Alias], s.partitions[c.Alias] = c, map[string]int{}
		for _, t := range md.Topics {
			s.partitions[c.Alias][t.Name] = len(t.Partitions)
		}
	}
	partitions := lists.Sum(q.Topics, func(topic string) int { return s.partitions[q.From.Alias][topic] })
	reading, cancel := s.beginReading(ctx, partitions)
	defer cancel()
	names := search.NewTopicNameIndex(s.topicsOn(q.From), s.topicsOn(q.To), q.TopicMap)
	found := make([][]planner.SampledTargetTopic, len(q.Topics))
	s.runSearches("sampling the records of", "topics", len(found), func(i int, memory *lease) {
		for _, c := range names.TargetCandidates(q.Topics[i]) {
			found[i] = append(found[i], s.sample(reading, q.Topics[i], c, memory))
		}
	})
	others := sync.OnceValue(func() unclaimedTopics { return s.sampleUnclaimed(reading, names) })
	s.runSearches("choosing target topics for", "topics", len(found), func(i int, memory *lease) {
		isDecided := slices.ContainsFunc(found[i], func(c planner.SampledTargetTopic) bool {
			return c.IsReplica() || c.MatchingFields != 0 || c.PairedBy == search.PairedByTopicMap || c.Failure != nil
		})
		if isDecided {
			return
		}
		found[i] = append(found[i], s.searchByContent(reading, q.Topics[i], others().seenIn, memory)...)
		if len(found[i]) == 0 && len(others().unread) > 0 {
			found[i] = []planner.SampledTargetTopic{{UnreadableTopics: others().unread}}
		}
	})
	out := planner.TargetCandidates{}
	for i, topic := range q.Topics {
		out[topic] = found[i]
	}
	return out, s.budget.carryOver(), context.Cause(ctx)
}

func (s *sampler) topicsOn(c Cluster) []string {
	return slices.Sorted(maps.Keys(s.partitions[c.Alias]))
}

func (s *sampler) open(ctx context.Context, c Cluster, topic string, memory *lease) ([]search.PartitionReader, error) {
	return s.topicReaders(ctx, c.Alias, topic, s.partitions[c.Alias][topic], memory)
}

// topicReaders returns a reader for each partition of a topic, up to its current log end. They may use all of the remaining budget.
func (l *locator) topicReaders(ctx context.Context, alias, topic string, partitions int, memory *lease) ([]search.PartitionReader, error) {
	places := make([]planner.ClusterPartition, partitions)
	for p := range places {
		places[p] = planner.ClusterPartition{Cluster: alias, TopicPartition: kafka.TopicPartition{Topic: topic, Partition: int32(p)}}
	}
	var sides []search.PartitionReader
	for p, x := range l.logOffsetsOn(ctx, alias, places) {
		if x.err != nil {
			return nil, x.err
		}
		a := &allowance{budget: l.budget, memory: memory, left: l.budget.left()}
		sides = append(sides, l.newReader(ctx, places[p], maxRecordsPerCache/partitions, x.Bounds, a))
	}
	return sides, nil
}

func (s *sampler) sample(ctx context.Context, topic string, c search.Candidate, memory *lease) planner.SampledTargetTopic {
	out := planner.SampledTargetTopic{Candidate: c}
	dst, dstErr := s.open(ctx, s.To, c.Topic, memory) // read the target's log bounds first, so that the source's bounds include the original of every replica
	src, srcErr := s.open(ctx, s.From, topic, memory)
	err := cmp.Or(dstErr, srcErr)
	if err == nil {
		out.TopicMatch, err = search.CompareTopics(src, dst, s.PreservedFields)
	}
	out.Failure = s.failureOf(err)
	return out
}

func (l *locator) failureOf(err error) *planner.ReadFailure {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, search.ErrOverBudget) || l.budget.timedOut.Load():
		return &planner.ReadFailure{Reason: cmp.Or(l.budget.exhausted(), err.Error()), OverBudget: true}
	}
	return &planner.ReadFailure{Reason: err.Error(), Denied: wire.ErrorCodeOf(err).IsAuthorizationFailure(), OldFormat: wire.IsOldFormat(err)}
}

func (s *sampler) sampleFingerprints(ctx context.Context, c Cluster, topic string, memory *lease) (map[uint64]bool, error) {
	sides, err := s.open(ctx, c, topic, memory)
	if err != nil {
		return nil, err
	}
	return search.SampleFingerprints(sides, cmp.Or(s.PreservedFields, search.FieldValue))
}

// unclaimedTopics holds samples of the target topics whose names match no source topic. Only their content can pair
// them.
type unclaimedTopics struct {
	seenIn map[uint64][]string // topic names by record fingerprint
	unread []string
}

func (s *sampler) sampleUnclaimed(ctx context.Context, names *search.TopicNameIndex) unclaimedTopics {
	claimed := map[string]bool{}
	for _, topic := range s.topicsOn(s.From) {
		for _, c := range names.TargetCandidates(topic) {
			claimed[c.Topic] = true
		}
	}
	out := unclaimedTopics{seenIn: map[uint64][]string{}}
	leftForPositions := s.budget.left() / 2
	for _, topic := range s.topicsOn(s.To) {
		if claimed[topic] || strings.HasPrefix(topic, "__") {
			continue
		}
		if s.budget.left() < leftForPositions {
			out.unread = append(out.unread, topic+" (over the read budget)")
			continue
		}
		ids, err := s.sampleFingerprints(ctx, s.To, topic, nil)
		if err != nil {
			out.unread = append(out.unread, topic)
		}
		for id := range ids {
			out.seenIn[id] = append(out.seenIn[id], topic)
		}
	}
	return out
}

func (s *sampler) searchByContent(ctx context.Context, topic string, seenIn map[uint64][]string, memory *lease) (out []planner.SampledTargetTopic) {
	if len(seenIn) == 0 {
		return nil
	}
	ids, err := s.sampleFingerprints(ctx, s.From, topic, memory)
	if err != nil {
		return []planner.SampledTargetTopic{{Failure: s.failureOf(err)}}
	}
	shared := map[string]int{}
	for id := range ids {
		for _, name := range seenIn[id] {
			shared[name]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		if shared[name] == 1 { // one shared record, such as an empty value, can be coincidence
			continue
		}
		if c := s.sample(ctx, topic, search.Candidate{Topic: name, PairedBy: search.PairedByContent}, memory); c.HasEnoughDistinctMatches() || c.MatchingFields != 0 || c.Failure != nil {
			out = append(out, c)
		}
	}
	return out
}
