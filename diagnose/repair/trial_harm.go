package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// replication holds the settings that decide what a flow and its opposite flow replicate, at one point of a trial.
type replication struct {
	there, back   topicFilters
	bothKeepNames bool // as far as is known
	naming        mm2.Policy
}

func (m *flowModel) replicationNow() replication {
	now := replication{there: m.topicFilters(), bothKeepNames: m.keepsTopicNames(), naming: m.namingNow()}
	if reverse := m.ReverseFlow(); reverse != nil {
		back := m.model.of(reverse)
		now.back = back.topicFilters()
		now.bothKeepNames = now.bothKeepNames && back.keepsTopicNames()
	}
	return now
}

// looping returns those of the topics that could loop with these settings.
func (r replication) looping(f *flow.Flow, topics []string) []string {
	if !r.bothKeepNames {
		return nil
	}
	return loops.WithFilters(f, topics, r.there.passing, r.back.passing)
}

// newlyLooping returns the topics that could loop after the steps so far, and could not before.
func (t *trial) newlyLooping(before replication) []string {
	now := t.main.replicationNow()
	if slices.Equal(now.there, before.there) && slices.Equal(now.back, before.back) && now.bothKeepNames == before.bothKeepNames {
		return nil
	}
	topics := slices.Concat(t.applicationTopics(), t.handedOver)
	return without(now.looping(t.main.Flow, topics), before.looping(t.main.Flow, topics))
}

func (t *trial) checkForNewLoop(before replication) *objection {
	added := t.newlyLooping(before)
	if len(added) == 0 {
		return nil
	}
	if advice, isStale := StaleFileAdvice(t.main.Flow); isStale && t.main.hasLoadedFile {
		return &objection{text: advice}
	}
	return &objection{text: loopRefusal(t.main.Flow, added)}
}

// loopRefusal says why a flow is not given topics, and what to do instead.
func loopRefusal(f *flow.Flow, topics []string) string {
	names, opposite := flow.JoinTruncated(topics, 3), loops.OppositeName(f)
	if loops.IsOppositeRead(f) {
		return fmt.Sprintf(causesFinding, codes.FailbackReinjects, fmt.Sprintf("%s and %s would replicate %s in a loop. "+
			"Keep the exclusion, or change the direction with mm2doctor cutover.", f.Name(), opposite, names))
	}
	return fmt.Sprintf("Adding %s to %s could start a loop (%s): the clusters have traces of another flow, whose settings "+
		"were not read. Give mm2doctor the configuration of %s too. If there is no such flow, make the change by hand.",
		names, f.Name(), codes.FailbackReinjects, opposite)
}

const causesFinding = "Changing only this flow's settings would cause %s: %s"

// warnOfStoppedTopics names the topics that the flow replicates now and would not after the fix. Even a plain restart
// can do that, if the user's file has another filter than the running MirrorMaker 2.
func (t *trial) warnOfStoppedTopics(before replication) {
	after := t.main.topicFilters()
	if slices.Equal(after, before.there) {
		return
	}
	replicated := before.there.passing(t.applicationTopics())
	if stopped := without(replicated, after.passing(replicated)); len(stopped) > 0 {
		warning := fmt.Sprintf("This fix stops %s from replicating %s.", t.main.Name(), flow.JoinTruncated(stopped, 3))
		t.warnings = slices.Insert(t.warnings, 0, warning)
	}
}

// applicationTopics returns the source topics that the snapshot knows of, without internal topics and without the
// replicas of the target's own topics, which MirrorMaker 2 never replicates back.
func (t *trial) applicationTopics() (names []string) {
	f := t.main.Flow
	for _, topic := range f.Src.Topics.ValueOr(nil) {
		names = append(names, topic.Name)
	}
	for _, assigned := range f.AssignedPartitions.ValueOr(nil) {
		names = append(names, assigned.Topic)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		isCycle, _ := f.EffectiveReplicationPolicy().IsCycle(name, f.Target)
		return isCycle || f.IsKafkaOrMM2InternalTopic(name)
	})
}

func without[T comparable](items, removed []T) []T {
	isRemoved := lists.Set(removed)
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return isRemoved[item] })
}

// checkForNewLintError objects if the settings that the fix leaves have an error that the present ones do not have.
func (t *trial) checkForNewLintError() *objection {
	edited := t.main.editedFlows()
	if edited == nil || t.lint == nil {
		return nil
	}
	before := t.lint(t.main.Model.Snap.AllFlows())
	for _, after := range t.lint(edited) {
		isSame := func(old finding.Finding) bool { return old.Slug == after.Slug && old.Flow == after.Flow }
		if !slices.ContainsFunc(before, isSame) {
			return objectf(causesFinding, after.Code, after.Cause)
		}
	}
	return nil
}
