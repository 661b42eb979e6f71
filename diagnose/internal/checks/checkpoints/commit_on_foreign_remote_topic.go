package checkpoints

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var foreignRemoteTopic = check.Check{
	Code:          codes.CommitOnForeignRemoteTopic,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findCommitsOnRemoteTopics)

// findCommitsOnRemoteTopics reports groups on the source that consume topics replicated from the target. This flow
// cannot translate those offsets, because the opposite flow has the offset syncs.
func findCommitsOnRemoteTopics(f *flow.Flow) check.Problem {
	p := remoteTopicCommits{flow: f}
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		isConsumerGroup := !g.State.Absent() && g.UsesConsumerProtocol()
		if !isConsumerGroup || !f.IsGroupSelected(g.ID) || f.GroupFilterDecision(g.ID).IsExcluded() {
			continue
		}
		for _, o := range g.Offsets.OrZero() {
			isRemote := f.IsReplicatedFromTarget(o.Topic) && !f.IsKafkaOrMM2InternalTopic(o.Topic)
			if !isRemote || f.CheckpointTopicFilterDecision(o.Topic).IsExcluded() {
				continue
			}
			p.count++
			p.groups, p.topics = append(p.groups, g.ID), append(p.topics, o.Topic)
			p.untranslated = cmp.Or(p.untranslated, untranslatedCheckpoint(f, g.ID, o))
		}
	}
	isOnlyStandby := standing.PairOf(f).IsTwoWay && len(f.ReturnedPartitions) == 0
	isWorthNoting := p.count > 0 && !isOnlyStandby && findUnprotectedOffsets(f) == nil
	if p.untranslated == nil && !isWorthNoting {
		return nil
	}
	p.groups, p.topics = sorted.Set(p.groups), sorted.Set(p.topics)
	return p
}

// untranslatedCheckpoint returns the checkpoint in which MirrorMaker 2 up to 3.2 has applied the committed offset o,
// unchanged, to a different topic (KAFKA-12635). o is an offset for a topic that was replicated from the target, and
// the checkpoint is for the original of that topic. It returns nil if there is no such checkpoint.
func untranslatedCheckpoint(f *flow.Flow, group string, o snapshot.CommittedOffset) *snapshot.Checkpoint {
	c := f.CheckpointFor(group, f.EffectiveReplicationPolicy().OriginalTopic(o.Topic), o.Partition)
	if c == nil || c.Upstream != c.Downstream || !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) {
		return nil
	}
	return c
}

// remoteTopicCommits are the committed offsets on the source for topics that were replicated from the target.
type remoteTopicCommits struct {
	flow           *flow.Flow
	count          int
	groups, topics []string
	untranslated   *snapshot.Checkpoint // the first checkpoint that copies such an offset unchanged, if any
}

func (p remoteTopicCommits) Finding() *finding.Finding {
	f, topics := p.flow, flow.JoinTruncated(p.topics, 5)
	fd := &finding.Finding{
		Subject:      finding.Subject{Group: p.groups[0], Topic: p.topics[0]},
		Subjects:     check.SubjectsFromGroupIDs(p.groups),
		SubjectCount: len(p.groups),
		Cause: fmt.Sprintf("%s on %s consumed %s replicated from %s (%s). The offset syncs for these topics belong "+
			"to the flow %s->%s, not to %s",
			finding.CountWithNoun(len(p.groups), "group"), f.Source, finding.CountWithNoun(len(p.topics), "topic"),
			f.Target, topics, f.Target, f.Source, f.Name()),
		Consequence: fmt.Sprintf("MirrorMaker 2 never translates offsets in topics from %s back to the original "+
			"topics. On %s, the groups resume from their own offset for the original topic.", f.Target, f.Target),
	}
	fd.AddEvidence("groups", len(p.groups))
	fd.AddEvidence("positions", p.count)
	fd.AddEvidence("topics", topics)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.groups[0]))
	c := p.untranslated
	if c == nil {
		fd.Kind = check.KindHarmless
		return fd
	}
	copied := fmt.Sprintf("%s-%d of %s: %d -> %d", c.Topic, c.Partition, c.Group, c.Upstream, c.Downstream)
	fd.Severity = finding.Warning
	fd.AddEvidence("copied unchanged", copied)
	fd.Cause += ". Up to version 3.2, MirrorMaker 2 applies such an offset to the original topic untranslated " +
		"(KAFKA-12635): " +
		copied
	fd.Bugs = []string{"KAFKA-12635"}
	return fd
}

// Fixes adds the topics replicated from the target to the checkpoint connector's topics.exclude. Setting that key
// replaces its default, so the fix repeats the current patterns.
func (p remoteTopicCommits) Fixes(check.MergedFinding) []repair.Fix {
	f, words := p.flow, repair.DeploymentPhrasesFor(p.flow)
	text := "Upgrade " + words.WhatToUpgrade + " to " + mm2.RecommendedRelease.String() +
		" or newer, or add these topics to the checkpoint " +
		"connector's topics.exclude" + words.ApplyConfigHint + "."
	key, version := mm2.KeyTopicsExclude, f.PossibleReleases().Version
	if !version.IsZero() && version.Before(2, 7, 0) {
		key = flow.LegacyKeyNames[key]
	}
	patterns := regexp.QuoteMeta(f.Target+cmp.Or(f.Policy.Separator, mm2.DefaultSeparator)) + ".*"
	if current, known := f.Setting(flow.CheckpointConnectorClass, key).Value(); !known {
		patterns = mm2.DefaultTopicsExclude(version) + ", " + patterns
		text += " Keep the existing entries of topics.exclude."
	} else if current.Value != "" {
		patterns = current.Value + ", " + patterns
	}
	exclude := configureConnectorStep(finding.NamedValues{{Name: key, Value: patterns}})
	return repair.MM2Fix(text, f.TaskStartupMs()+f.CheckpointDeadlineMs(), exclude)
}
