package operations

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func (o *Options) byContent() bool { return o.ByContent || len(o.MatchFields) > 0 }

// canSample reports whether the Planner may sample records to find target topics: only with two live clusters, and not in a failback.
func (p *Planner) canSample() bool {
	return p.session.IsLive() && !p.opts.NoRecords && !p.opts.SourceLost && !p.opts.Reverse
}

// addFlowIfNoneFound adds a source-to-target flow, and returns true, if the user gave only two addresses and no MirrorMaker 2 was found.
func (p *Planner) addFlowIfNoneFound() bool {
	s := p.session
	r, unresolved := &s.Request, s.FirstUnresolvedFlow()
	hasAddressesOnly := s.AddressesOnly && len(r.Clusters) == 2
	if !hasAddressesOnly || len(r.Flows) > 0 || unresolved == nil || !p.canSample() || unresolved.Slug != slugs.FlowNotFound && !p.opts.byContent() {
		return false
	}
	r.Flows, r.UnresolvedFlows = []snapshot.Flow{collect.NonMM2Flow(r.Clusters[0].Alias, r.Clusters[1].Alias)}, nil
	return true
}

// selectOffsets chooses the offsets to translate. If MirrorMaker 2's data does not identify the target topics, it finds them by sampling
// records, adds them to the selection, and charges the bytes read to the read budget.
func (p *Planner) selectOffsets(ctx context.Context, sel *planner.Selection, limit *fetch.ReadBudget) (*planner.Draft, error) {
	if !sel.NoMirrorMaker && !p.opts.byContent() {
		wants, err := planner.NewDraft(p.snap, *sel)
		if err != nil || !wants.IsDirectionUnproved() || !p.canSample() {
			return wants, err
		}
	} else {
		sel.Options.AllGroups = true // MirrorMaker 2's group filters do not apply to another replicator
	}
	if !p.session.IsLive() {
		return nil, problem.Usagef("--by-content and --match compare records, but a snapshot contains none; use --source and --target")
	}
	clusters := ClustersForFetch(p.session)
	reader := func(alias string) fetch.Cluster {
		return clusters[slices.IndexFunc(clusters, func(c fetch.Cluster) bool { return c.Alias == alias })]
	}
	from, to := p.Flow.Source, p.Flow.Target
	mask, err := search.ParseFields(p.opts.MatchFields...)
	if err != nil {
		return nil, problem.Usagef("--match: %v", err)
	}
	p.session.Progress("samples of the source and target topics")
	reading, cancel := p.session.ContextWithDeadline(ctx)
	defer cancel()
	copies, rest, err := fetch.FindTargetTopics(reading, fetch.TargetTopicQuery{
		From:            reader(from),
		To:              reader(to),
		Topics:          planner.TopicsNeedingTargetTopic(p.snap, from, *sel),
		TopicMap:        sel.TopicMap,
		PreservedFields: mask,
		Budget:          *limit,
		Progress:        p.session.Progress,
	})
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, noPlanInTime(err)
	case err != nil:
		return nil, problem.Wrap(problem.Incomplete, err)
	}
	sel.TargetCandidates, sel.Options.ByContent, *limit = copies, true, rest
	return planner.NewDraft(p.snap, *sel)
}
