package planner

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// SampledTargetTopic is a candidate target topic, with the result of comparing a sample of its records with a
// source topic.
type SampledTargetTopic struct {
	search.Candidate
	search.TopicMatch
	Failure *ReadFailure
	// UnreadableTopics lists the unreadable target topics. It is set only in the placeholder that stands for "no
	// candidate found".
	UnreadableTopics []string
}

// isExcerpt reports whether c holds only a small part of the source records. It is false for topics paired by
// --topic-map or equal names.
func (c SampledTargetTopic) isExcerpt() bool {
	return c.LacksMostSourceRecords && c.PairedBy != search.PairedByTopicMap && c.PairedBy != search.PairedBySameName
}

// TargetCandidates lists the possible target topics by source topic.
type TargetCandidates map[string][]SampledTargetTopic

// TopicsNeedingTargetTopic returns the selected source topics that have offsets to translate, and so need a target
// topic found by content.
func TopicsNeedingTargetTopic(s *snapshot.Snapshot, alias string, sel Selection) []string {
	topics := lists.SetOf(sel.GrouplessOffsets, func(x plan.GrouplessOffset) string { return x.Topic })

	isGroup, isTopic := flow.NameFilterOf(sel.Groups...), flow.NameFilterOf(sel.Topics...)
	for _, g := range flow.ClusterByAlias(s, alias).Groups().OrZero() {
		if len(sel.GrouplessOffsets) > 0 || !isGroup(g.ID) && len(sel.Overrides) == 0 {
			continue
		}
		for _, o := range g.Offsets.OrZero() {
			topics[o.Topic] = true
		}
		for _, o := range g.SharePositions.OrZero() {
			topics[o.Topic] = true
		}
	}

	isUnwanted := func(topic string) bool { return !isTopic(topic) || strings.HasPrefix(topic, "__") }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(topics)), isUnwanted)
}

// sampledPair is a source topic with one candidate for its target topic.
type sampledPair struct {
	topic  string
	target SampledTargetTopic
}

// These problems keep a source topic from being paired by content.
type (
	unreadSample       sampledPair // the sample could not be read
	unaffordableSample sampledPair // the read budget ran out
	unmatchedTopic     sampledPair // the sampled records do not match
	sparseTarget       sampledPair // the candidate has only a few of the records
	olderTarget        sampledPair // the candidate's records are older, so the clusters may be swapped
	severalTargets     struct{ topic, first, second string }
)

// These are warnings about all topics that were to be paired by content.
type (
	targetsAhead   struct{ topics []string } // they have newer records than their source topics
	unpairedTopics struct{ topics, unreadable []string }
)

func (u unreadSample) cause() *snapshot.UnknownReason {
	reason := &snapshot.UnknownReason{Code: snapshot.ReasonFailed, API: "Fetch", Why: u.target.Failure.Reason}
	switch {
	case u.target.Failure.Denied:
		reason.Code = snapshot.ReasonDenied
	case u.target.Failure.OldFormat:
		reason.Code = snapshot.ReasonUnsupported
	}
	return reason
}

func (u unmatchedTopic) matchesInSomeFields() bool { return u.target.MatchingFields != 0 }

// routeByContent finds a source topic's target topic by sampled records. The topic is excluded if it has no candidates.
// The result has a problem if a sample could not be read, several candidates match, or the match is doubtful.
func (p *drafter) routeByContent(topic string) route {
	candidates := p.sel.TargetCandidates[topic]
	if isPlaceholder := len(candidates) == 1 && candidates[0].UnreadableTopics != nil; isPlaceholder {
		p.unsearched, candidates = candidates[0].UnreadableTopics, nil
	}
	if len(candidates) == 0 {
		p.unpaired = append(p.unpaired, topic)
		return excludedRoute(topicWithoutTarget)
	}

	if problem := checkSamplesRead(topic, candidates); problem != nil {
		return route{problem: problem}
	}
	switch replicas := bestReplicas(candidates); {
	case len(replicas) == 0:
		return p.routeUnmatched(topic, candidates)
	case replicas[0].isExcerpt():
		return route{problem: sparseTarget{topic, replicas[0]}}
	case len(replicas) > 1:
		return route{problem: severalTargets{topic, replicas[0].Topic, replicas[1].Topic}}
	case replicas[0].IsTargetOlder && p.sel.Options.MatchFields == "":
		return route{problem: olderTarget{topic, replicas[0]}}
	default:
		return p.pair(topic, replicas[0])
	}
}

// checkSamplesRead returns a problem if the sample of any candidate could not be read, since that candidate might be
// the real target topic.
func checkSamplesRead(topic string, candidates []SampledTargetTopic) problem {
	for _, c := range candidates {
		switch {
		case c.Failure == nil:
		case c.Failure.OverBudget:
			return unaffordableSample{topic, c}
		default:
			return unreadSample{topic, c}
		}
	}
	return nil
}

// bestReplicas returns the candidates that have the source topic's records. Excerpts count only if there are no others.
func bestReplicas(candidates []SampledTargetTopic) []SampledTargetTopic {
	replicas := slices.DeleteFunc(slices.Clone(candidates), func(c SampledTargetTopic) bool { return !c.IsReplica() })
	if whole := slices.DeleteFunc(slices.Clone(replicas), SampledTargetTopic.isExcerpt); len(whole) > 0 {
		return whole
	}
	return replicas
}

// pair records in the plan that topic is replicated to target, and returns the route between the two.
func (p *drafter) pair(topic string, target SampledTargetTopic) route {
	if target.IsTargetAhead {
		p.ahead = append(p.ahead, target.Topic)
	}
	p.draft.topicPairs = append(p.draft.topicPairs, plan.TopicPair{
		Topic:           topic,
		TargetTopic:     target.Topic,
		PairedBy:        target.PairedBy,
		ComparedFields:  target.PreservedFields.String(),
		KeepsOffsets:    target.PreservesOffsets,
		Repartitioned:   target.IsRepartitioned,
		SampledRecords:  target.TargetRecords,
		MatchingRecords: target.MatchingRecords,
	})
	return route{target: target.Topic, syncs: &OffsetSyncsRef{Replication: target.ReplicationTraits}}
}

// routeUnmatched returns the route of a source topic whose records match none of its candidates. A sole candidate is
// still used if both topics are empty, or if --fallback can supply the offsets. Otherwise the route has a problem.
func (p *drafter) routeUnmatched(topic string, candidates []SampledTargetTopic) route {
	matchesInPart := func(c SampledTargetTopic) bool { return c.MatchingFields != 0 }
	closest := candidates[max(0, slices.IndexFunc(candidates, matchesInPart))]
	isOnlyCandidate := len(candidates) == 1
	areBothEmpty := closest.SourceRecords+closest.TargetRecords == 0
	switch {
	case isOnlyCandidate && areBothEmpty:
		assumed := search.ReplicationTraits{PreservedFields: search.FieldKey | search.FieldValue}
		return route{target: closest.Topic, syncs: &OffsetSyncsRef{Replication: assumed}}
	case isOnlyCandidate && p.sel.Options.Fallback != plan.NoFallback:
		p.draft.unmatched[topic] = unmatchedTopic{topic, closest}
		return route{target: closest.Topic}
	}
	return route{problem: unmatchedTopic{topic, closest}}
}

// reportContentMatching sorts the plan's topic pairs. It then reports the target topics that have newer records than
// their source topics, and the source topics for which no target topic was found.
func (p *drafter) reportContentMatching() {
	slices.SortFunc(p.draft.topicPairs, func(a, b plan.TopicPair) int { return cmp.Compare(a.Topic, b.Topic) })
	if len(p.ahead) > 0 {
		p.draft.warn(targetsAhead{p.ahead})
	}
	if len(p.unpaired) > 0 {
		wasAskedFor := slices.ContainsFunc(p.unpaired, p.sel.namesTopic)
		p.draft.reportOmission(unpairedTopics{p.unpaired, p.unsearched}, wasAskedFor || len(p.draft.groups) == 0)
	}
}
