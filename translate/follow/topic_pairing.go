package follow

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// A topic without a confirmed target topic is sampled again after a pause. The pause doubles each time, and is reset when a topic changes.
const minSamplePause, maxSamplePause = 4 * time.Second, time.Minute

// refreshTopicPairs samples records to find the target topics of new or changed source topics, if topics are paired by content.
func (f *Follower) refreshTopicPairs(ctx context.Context, now time.Time) error {
	sel := &f.config.Selection
	if sel.TargetCandidates == nil {
		return nil
	}
	if len(f.source.changed)+len(f.target.changed) > 0 {
		f.samplePause = minSamplePause
	}
	isTime := now.Sub(f.sampledAt) >= f.samplePause
	maps.DeleteFunc(sel.TargetCandidates, func(topic string, copies []planner.SampledTargetTopic) bool {
		hasChanged := f.source.changed[topic] || slices.ContainsFunc(copies, func(c planner.SampledTargetTopic) bool { return f.target.changed[c.Topic] })
		hasFailed := slices.ContainsFunc(copies, func(c planner.SampledTargetTopic) bool { return c.Failure != nil })
		return hasChanged || isTime && (hasFailed || !slices.ContainsFunc(copies, planner.SampledTargetTopic.HasEnoughDistinctMatches))
	})
	var topics []string
	for topic := range f.source.inUse {
		if _, isSampled := sel.TargetCandidates[topic]; !isSampled && f.isTopicNamed(topic) {
			topics = append(topics, topic)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	mask, _ := search.ParseFields(sel.Options.MatchFields) // 0 without --match
	found, _, err := fetch.FindTargetTopics(ctx, fetch.TargetTopicQuery{
		From:            f.source.reader(),
		To:              f.target.reader(),
		Topics:          topics,
		TopicMap:        sel.TopicMap,
		PreservedFields: mask,
		Budget:          f.config.FetchOptions.Budget,
	})
	if err != nil {
		return err
	}
	for _, topic := range topics {
		sel.TargetCandidates[topic] = found[topic]
	}
	f.sampledAt, f.samplePause = now, min(2*f.samplePause, maxSamplePause)
	for _, g := range f.groups {
		hasCandidate := slices.ContainsFunc(g.source, func(o wire.CommittedOffset) bool { return len(found[o.Topic]) > 0 })
		hadCopy := slices.ContainsFunc(g.translations, func(t translation) bool { _, isSampled := found[t.Topic]; return isSampled })
		g.isDue = g.isDue || hasCandidate || hadCopy
	}
	return nil
}

// isRepartitioned reports whether the replicator moves a topic's records between partitions. Such a topic cannot be followed.
func (f *Follower) isRepartitioned(topic string) bool {
	return slices.ContainsFunc(f.config.Selection.TargetCandidates[topic], func(c planner.SampledTargetTopic) bool { return c.IsReplica() && c.IsRepartitioned })
}
