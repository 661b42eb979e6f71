package operations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// SessionsByFlow returns a fork of the session for each of its flows, as if --flow had selected that. A session without a
// flow gives one fork too. The caller closes them.
func SessionsByFlow(s *session.Session) (forks []*session.Session) {
	flows := s.Request.Flows
	if len(flows) <= 1 {
		return []*session.Session{s.Fork()}
	}
	for i, f := range flows {
		fork := s.Fork()
		r := &fork.Request
		r.Flows, r.UnselectedFlows = slices.Clone(flows[i:i+1]), slices.Concat(r.UnselectedFlows, flows[:i], flows[i+1:])
		r.Clusters = slices.DeleteFunc(r.Clusters, func(c collect.Cluster) bool { return c.Alias != f.Source && c.Alias != f.Target })
		forks = append(forks, fork)
	}
	return forks
}

// NewFollower takes one full snapshot and returns a Follower for the flow, which writes nothing until EnableCommits is called. It sets
// c.Source, c.Target and c.InitialSnapshot. The session must be connected to live clusters, and ctx must last as long as the Follower.
func (p *Planner) NewFollower(ctx context.Context, c follow.Config) (*follow.Follower, error) {
	if selected := p.session.Request.Flows; !c.IsStateOnly {
		p.session.IncludeReverseFlow(p.Flow) // its settings decide what may be written
		defer func() { p.session.Request.Flows = selected }()
	}
	if err := p.takeSnapshot(ctx); err != nil {
		return nil, err
	}
	c.InitialSnapshot, c.FetchOptions.Progress = p.snap, p.session.Progress
	c.AddMoves = p.session.AddMoves
	c.InternalTopics = p.session.Request.InternalTopics.Records
	if !c.IsStateOnly {
		c.ReadFlows = flowReader(p.session)
	}
	if save := c.SaveState; save != nil {
		keeper := &factsKeeper{read: FactsReader(p.session, p.Flow), facts: cmp.Or(c.SavedState, &statefile.State{}).Facts}
		c.SaveState = func(s *statefile.State) error {
			keeper.addTo(ctx, s)
			return save(s)
		}
	}
	p.fillSelection(&c.Selection)
	if _, err := p.selectOffsets(ctx, &c.Selection, new(p.opts.Budget)); errors.As(err, new(planner.ClusterReadError)) {
		return nil, problem.Wrap(problem.Incomplete, err)
	} else if err != nil {
		return nil, err
	}
	for _, r := range ClustersForFetch(p.session) {
		switch r.Alias {
		case p.Flow.Source:
			c.Source = r.Client
		case p.Flow.Target:
			c.Target = r.Client
		}
	}
	f, err := follow.New(c)
	if errors.As(err, new(*plan.Refusal)) {
		err = problem.Wrap(problem.WriteRefused, err)
	}
	return f, err
}

// flowReader returns a function that takes snapshots without groups. It is not safe for concurrent use.
func flowReader(parent *session.Session) func(context.Context) (*snapshot.Snapshot, error) {
	s := parent.Fork() // it opens no client, so it need not be closed
	s.ReadIncrementally()
	s.Request.GroupFilter, s.Request.KeepSyncRanges = func(string) bool { return false }, false
	s.Request.Progress = func(string) {}
	return s.TakeSnapshot
}

// ReadFollowJournalSince returns the commits that the follow command has journaled since a point in time, in the form that Executor.Rollback takes.
func ReadFollowJournalSince(ctx context.Context, s *session.Session, j *journal.Journal, target string, moment time.Time) (*apply.JournalContents, error) {
	reader, err := s.OpenClient(target, "which follow wrote to", "--target", wire.ReadOnlyGuard())
	if err != nil {
		return nil, err
	}
	return j.WritesSince(ctx, moment, apply.NewSource(reader).Offsets)
}
