package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// DeleteNestedTopicsSteps cleans up after a worker that has written to its own source: heartbeats became a.heartbeats,
// a.a.heartbeats and so on. Once a name is too long for another prefix, the source task fails on it even after the
// worker is corrected, and no topic filter excludes heartbeats. It returns no step if no topic is nested or can
// become so. The source connector must be stopped.
func DeleteNestedTopicsSteps(f *flow.Flow) []Step {
	prefix := heartbeatsPrefix(f)
	isOwnReplica := func(t snapshot.Topic) bool {
		origin, hasPrefix := strings.CutPrefix(t.Name, prefix)
		return hasPrefix && f.Src.Topic(origin) != nil
	}
	isHeartbeats := func(t snapshot.Topic) bool {
		return t.Name == mm2.HeartbeatsTopic || strings.HasSuffix(t.Name, prefix+mm2.HeartbeatsTopic)
	}
	mayNest := func(t snapshot.Topic) bool {
		isNested := strings.HasPrefix(t.Name, prefix+prefix)
		return isNested || isOwnReplica(t) && flow.MayPassSourceTopicFilter(f.Model, flow.CheckSubject{Flow: f, Topic: t.Name})
	}
	topics := f.Src.Topics.OrZero()
	hasHeartbeats := slices.ContainsFunc(topics, isHeartbeats)
	if prefix == "" || !slices.ContainsFunc(topics, isOwnReplica) || !hasHeartbeats && !slices.ContainsFunc(topics, mayNest) {
		return nil
	}
	// The loop may begin or go on after the diagnosis, so the topics are named by patterns. These have no {n,}, because
	// kafka-topics.sh reads a comma as "or".
	once := "(" + LiteralPattern(prefix) + ")"
	heartbeats := once + once + "+" + mm2.HeartbeatsTopic
	shortestTooLong := steps.MaxTopicNameLength - len(prefix) + 1
	tooLong := fmt.Sprintf("%s{2}.{%d}.*", once, max(0, shortestTooLong-2*len(prefix)))
	if !hasHeartbeats {
		text := "delete the nested topics on " + f.Source + " whose names are too long to replicate"
		return []Step{deleteNestedTopicsStep{text: text, cluster: f.Src, pattern: tooLong}}
	}
	return []Step{
		deleteNestedTopicsStep{
			text:    "delete the nested heartbeats topics on " + f.Source + ", and nested topics whose names are too long to replicate",
			cluster: f.Src,
			pattern: heartbeats + "|" + tooLong,
		},
		deleteNestedTopicsStep{text: "delete the nested heartbeats topics on " + f.Target, cluster: f.Dst, pattern: once + heartbeats},
	}
}

type deleteNestedTopicsStep struct {
	text    string
	cluster *flow.Cluster
	pattern string
}

func (s deleteNestedTopicsStep) plan(m *flowModel) action {
	writers := []string{flow.SourceConnectorClass}
	deletion := shell.Run(TopicsCommand(AsAdmin(s.cluster), "--delete --if-exists --topic "+shell.Quote(s.pattern)))
	return action{
		objection: m.checkStopped(writers, "nested topics"),
		instructions: []finding.FixStep{{
			Text:        s.text,
			Program:     guard(m.allStopped(writers), deletion),
			Destructive: true,
			Undo:        "none: they hold only replicas of replicas",
		}},
	}
}

func (deleteNestedTopicsStep) apply(*flowModel) {} // the model holds no list of topics
