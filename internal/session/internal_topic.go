package session

import (
	"context"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// InternalTopic is MirrorMaker 2's checkpoints, offset-syncs or heartbeats topic, on a cluster that was reachable.
type InternalTopic struct {
	Name    string
	session *Session
	cluster collect.Cluster
}

func (t *InternalTopic) Read(ctx context.Context, fn func(*kafka.Record)) error {
	ctx, cancel := t.session.ContextWithDeadline(ctx)
	defer cancel()
	return collect.ReadInternalTopic(ctx, t.cluster, t.Name, fn)
}

// FindInternalTopic returns the internal topic of the given kind for the session's only flow. A non-empty name overrides the configured
// one.
func (s *Session) FindInternalTopic(ctx context.Context, kind formatters.Kind, name string) (*InternalTopic, error) {
	if !s.IsLive() {
		return nil, problem.Usagef("a snapshot does not contain individual records; specify clusters or files of records")
	}
	if len(s.Request.Flows) == 0 {
		if err := s.CheckReachable(ctx); err != nil {
			return nil, err
		}
	}
	if len(s.Request.Flows) != 1 {
		for _, pr := range s.Request.UnresolvedFlows {
			return nil, problem.Usagef("%s; %s", pr.Cause, pr.Fix)
		}
		return nil, problem.Usagef("found %d flows: choose one with --flow", len(s.Request.Flows))
	}
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	f := s.Request.Flows[0]
	topic, alias := f.CheckpointsTopic, f.Target
	switch kind {
	case formatters.OffsetSync:
		topic, alias = f.SyncsTopic, f.SyncsCluster
	case formatters.Heartbeat:
		topic = f.HeartbeatsTopic
	}
	if name != "" {
		topic = name
	}
	for _, c := range s.Request.Clusters {
		if c.Alias != alias {
			continue
		}
		if err := c.Client.Connect(ctx); err != nil {
			return nil, problem.Wrap(problem.Incomplete, err)
		}
		return &InternalTopic{topic, s, c}, nil
	}
	return nil, problem.Usagef("unknown cluster %s", alias)
}
