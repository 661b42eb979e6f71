package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// SampledTargetTopic is a candidate target topic, with the result of comparing a sample of its records with a source topic.
type SampledTargetTopic struct {
	search.Candidate
	search.TopicMatch
	Failure *ReadFailure
	// UnreadableTopics lists the unreadable target topics. It is set only in the placeholder that stands for "no candidate found".
	UnreadableTopics []string
}

// isExcerpt reports whether c holds only a small part of the source records. It is false for topics paired by --topic-map or equal names.
func (c SampledTargetTopic) isExcerpt() bool {
	return c.LacksMostSourceRecords && c.PairedBy != search.PairedByTopicMap && c.PairedBy != search.PairedBySameName
}

// TargetCandidates lists the possible target topics by source topic.
type TargetCandidates map[string][]SampledTargetTopic

// TopicsNeedingTargetTopic returns the selected source topics that have offsets to translate, and so need a target topic found by content.
func TopicsNeedingTargetTopic(s *snapshot.Snapshot, alias string, sel Selection) []string {
	topics := map[string]bool{}
	for _, x := range sel.GrouplessOffsets {
		topics[x.Topic] = true
	}
	isGroup, isTopic := matcherOf(sel.Groups), matcherOf(sel.Topics)
	for _, g := range flow.ClusterByAlias(s, alias).Groups().ValueOr(nil) {
		if len(sel.GrouplessOffsets) > 0 || !isGroup(g.ID) && len(sel.Overrides) == 0 {
			continue
		}
		for _, o := range g.Offsets.ValueOr(nil) {
			topics[o.Topic] = true
		}
		for _, o := range g.SharePositions.ValueOr(nil) {
			topics[o.Topic] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(topics)), func(t string) bool { return !isTopic(t) || strings.HasPrefix(t, "__") })
}

// matcherOf compiles name patterns. Without patterns, or with an invalid one (which NewDraft reports), everything matches.
func matcherOf(patterns []string) func(string) bool {
	if m, err := flow.CompileNameMatcher(patterns); err == nil && len(patterns) > 0 {
		return m
	}
	return func(string) bool { return true }
}

// IsDirectionUnproved reports whether MirrorMaker 2's data neither confirms nor contradicts the direction of replication.
func (d *Draft) IsDirectionUnproved() bool { return d.isDirectionUnproved }

// routeByContent finds a source topic's target topic by sampled records. Unless one candidate clearly matches, it returns no target.
func (p *drafter) routeByContent(topic string) route {
	all := p.sel.TargetCandidates[topic]
	if len(all) == 1 && all[0].UnreadableTopics != nil {
		p.unsearched, all = slices.Clone(all[0].UnreadableTopics), nil
	}
	if len(all) == 0 {
		p.unpaired = append(p.unpaired, topic)
		return route{exclusion: excludedWithoutTarget + p.to.Alias}
	}
	if i := slices.IndexFunc(all, func(c SampledTargetTopic) bool { return c.Failure != nil }); i >= 0 {
		return route{refusal: p.samplingRefusal(topic, all[i])}
	}
	proved := slices.DeleteFunc(slices.Clone(all), func(c SampledTargetTopic) bool { return !c.IsReplica() })
	if len(proved) == 0 {
		return p.routeUnmatched(topic, all)
	}
	if whole := slices.DeleteFunc(slices.Clone(proved), SampledTargetTopic.isExcerpt); len(whole) > 0 {
		proved = whole
	}
	c := proved[0]
	switch {
	case c.isExcerpt():
		return route{refusal: &plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.SparseTarget,
			Reason: fmt.Sprintf("%s on %s contains only a few of the records of %s, like a retry or dead-letter topic", c.Topic, p.to.Alias, topic),
			Fix:    fmt.Sprintf("if consumers should read it anyway, use --topic-map %s=%s; otherwise %s", topic, c.Topic, p.excludeTopicHint()),
		}}
	case len(proved) > 1:
		return route{refusal: &plan.Refusal{Code: codes.Untranslatable, Slug: slugs.SeveralTargetTopics,
			Reason: fmt.Sprintf("both %s and %s on %s contain the records of %s", c.Topic, proved[1].Topic, p.to.Alias, topic),
			Fix:    fmt.Sprintf("specify the one that consumers will read: --topic-map %s=%s", topic, c.Topic)}}
	case c.IsTargetOlder && p.sel.Options.MatchFields == "":
		return route{refusal: &plan.Refusal{
			Code:   codes.WrongDirection,
			Reason: fmt.Sprintf("the records of %s on %s are older than the same records of %s on %s: source and target are probably swapped", c.Topic, p.to.Alias, topic, p.from.Alias),
			Fix:    "swap --source and --target; for a failback, or if the timestamps are not meaningful, use --match " + c.PreservedFields.String(),
		}}
	case c.IsTargetAhead:
		p.ahead = append(p.ahead, c.Topic)
	}
	p.draft.topicPairs = append(p.draft.topicPairs, plan.TopicPair{Topic: topic, TargetTopic: c.Topic, PairedBy: c.PairedBy, ComparedFields: c.PreservedFields.String(), KeepsOffsets: c.PreservesOffsets, Repartitioned: c.IsRepartitioned, SampledRecords: c.TargetRecords, MatchingRecords: c.MatchingRecords})
	return route{target: c.Topic, syncs: &OffsetSyncsRef{Replication: c.ReplicationTraits}}
}

func (p *drafter) samplingRefusal(topic string, c SampledTargetTopic) *plan.Refusal {
	reason := &snapshot.UnknownReason{Code: "failed", API: "Fetch", Why: c.Failure.Reason}
	switch {
	case c.Failure.Denied:
		reason.Code = "denied"
	case c.Failure.OldFormat:
		reason.Code = "unsupported"
	}
	r := refusalForUnknown(codes.Untranslatable, fmt.Sprintf("whether %s on %s is replicated from %s", cmp.Or(c.Topic, "a topic"), p.to.Alias, topic), reason)
	if c.Failure.OverBudget {
		r.Reason, r.Unread = fmt.Sprintf("the target topic for %s could not be confirmed: %s", topic, c.Failure.Reason), nil
		r.Fix = "raise --read-budget, or plan fewer topics at a time with --topic"
	}
	return r
}

// routeUnmatched handles a source topic whose records match none of its candidate target topics. The topic is refused, unless there is only
// one candidate and either both topics are empty or --fallback is set.
func (p *drafter) routeUnmatched(topic string, all []SampledTargetTopic) route {
	c := all[max(0, slices.IndexFunc(all, func(c SampledTargetTopic) bool { return c.MatchingFields != 0 }))]
	if isOnlyPlace := c.SourceRecords+c.TargetRecords == 0 && len(all) == 1; isOnlyPlace {
		return route{target: c.Topic, syncs: &OffsetSyncsRef{Replication: search.ReplicationTraits{PreservedFields: search.FieldKey | search.FieldValue}}}
	}
	r := &plan.Refusal{
		Code:   codes.WrongDirection,
		Slug:   slugs.NotAReplica,
		Reason: fmt.Sprintf("there is no proof that %s on %s is replicated from %s on %s: ", c.Topic, p.to.Alias, topic, p.from.Alias),
		Fix:    fmt.Sprintf("specify the target topic with --topic-map %s=NAME, %s, or reprocess the whole topic with --fallback earliest", topic, p.excludeTopicHint()),
	}
	switch {
	case c.MatchingFields != 0:
		r.Code, r.Slug, r.Reason = codes.Untranslatable, slugs.RecordsChanged, r.Reason+"the records match only in "+c.MatchingFields.String()
		r.Fix = fmt.Sprintf("if the replicator changes the other fields, use --match %s", c.MatchingFields)
	case c.TargetRecords == 0:
		r.Reason += "it contains no records"
		r.Fix = "wait until the replicator has written to it; or " + r.Fix
	case c.SourceRecords == 0:
		r.Reason += fmt.Sprintf("%s contains no records on %s", topic, p.from.Alias)
	default:
		r.Reason += fmt.Sprintf("%d of %d sampled records match in %s", c.MatchingRecords, c.TargetRecords, cmp.Or(p.sel.Options.MatchFields, "key,value"))
	}
	if p.sel.Options.Fallback != plan.NoFallback && len(all) == 1 {
		p.draft.unmatchedReasons[topic] = r.Reason
		return route{target: c.Topic}
	}
	return route{refusal: r}
}
