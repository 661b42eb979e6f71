package checkpoints

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var commitsOnRemoteTopicsCheck = check.Check{Code: codes.CommitOnForeignRemoteTopic, Granularity: finding.PerFlow, RequiredFacts: finding.SourceGroups, Run: findCommitsOnRemoteTopics, Fixes: excludeRemoteTopics}

// findCommitsOnRemoteTopics reports groups on the source that consume topics replicated from the target. This flow cannot translate those offsets.
func findCommitsOnRemoteTopics(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	gs, _ := f.Src.Groups().Get()
	var groups, topics []string
	positions, copied := 0, ""
	for i := range gs {
		g := &gs[i]
		if g.State.Absent() || g.ProtocolType != "" && g.ProtocolType != "consumer" || !f.IsGroupSelected(g.ID) {
			continue
		}
		if d := f.GroupFilterDecision(g.ID); d.Known && !d.Passes {
			continue
		}
		for _, o := range g.Offsets.ValueOr(nil) {
			if !f.IsReplicatedFromTarget(o.Topic) || f.IsKafkaOrMM2InternalTopic(o.Topic) {
				continue
			}
			if d := f.CheckpointTopicFilterDecision(o.Topic); d.Known && !d.Passes {
				continue
			}
			positions++
			groups, topics = append(groups, g.ID), append(topics, o.Topic)
			own, _, _ := f.EffectiveReplicationPolicy().UpstreamTopic(o.Topic)
			if c := f.CheckpointFor(g.ID, own, o.Partition); c != nil && c.Upstream == c.Downstream && f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) && copied == "" {
				copied = fmt.Sprintf("%s-%d of %s: %d -> %d", own, o.Partition, g.ID, c.Upstream, c.Downstream)
			}
		}
	}
	if positions == 0 {
		return nil
	}
	slices.Sort(groups)
	slices.Sort(topics)
	groups, topics = slices.Compact(groups), slices.Compact(topics)
	fd := &finding.Finding{Subject: finding.Subject{Group: groups[0], Topic: topics[0]}, Subjects: check.SubjectsFromGroupIDs(groups), SubjectCount: len(groups),
		Observed:        finding.NamedValues{{Name: "groups", Value: len(groups)}, {Name: "positions", Value: positions}, {Name: "topics", Value: flow.JoinTruncated(topics, 5)}},
		Cause:           fmt.Sprintf("%s on %s consumed %s replicated from %s (%s); the flow %s->%s has the offset syncs for these topics, %s has none", finding.CountWithNoun(len(groups), "group"), f.Source, finding.CountWithNoun(len(topics), "topic"), f.Target, flow.JoinTruncated(topics, 5), f.Target, f.Source, f.Name()),
		Consequence:     fmt.Sprintf("No version translates that progress back to %s; on %s these consumers resume from their own offset for the original topic.", f.Target, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, groups[0])}}
	if copied == "" {
		fd.Kind = check.KindHarmless
	} else {
		fd.Severity = finding.Warning
		fd.AddEvidence("copied unchanged", copied)
		fd.Cause += "; MirrorMaker 2 up to 3.2 applies such an offset to the original topic untranslated (KAFKA-12635): " + copied
		fd.Bugs = []string{"KAFKA-12635"}
	}
	return fd
}

// excludeRemoteTopics returns a fix that adds the topics replicated from the target to the checkpoint connector's topics.exclude. Setting
// that key replaces its default, so the fix repeats the current patterns.
func excludeRemoteTopics(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	text := "Upgrade " + words.WhatToUpgrade + " to 3.7.1 or newer, or add these topics to the checkpoint connector's topics.exclude" + words.ApplyConfigHint + "."
	key, value := flow.KeyTopicsExclude, regexp.QuoteMeta(f.Target+cmp.Or(f.Policy.Separator, mm2.DefaultSeparator))+".*"
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(2, 7, 0) {
		key = flow.LegacyKeyNames[key]
	}
	if e, st := f.Setting(flow.CheckpointConnectorClass, key).Get(); st != snapshot.Known {
		value = mm2.DefaultTopicsExclude(f.PossibleReleases().Version) + ", " + value
		text += " Keep the existing entries of topics.exclude."
	} else if e.Value != "" {
		value = e.Value + ", " + value
	}
	return repair.MM2Fix(text, f.TaskStartupMs()+f.CheckpointDeadlineMs(), repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}, Values: finding.NamedValues{{Name: key, Value: value}}})
}
