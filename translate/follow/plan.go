package follow

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// baseSnapshotOf returns the initial snapshot without the clusters and checkpoints, which are refreshed in each round.
func baseSnapshotOf(survey *snapshot.Snapshot) snapshot.Snapshot {
	frame := *survey
	frame.Clusters, frame.Flows = nil, slices.Clone(survey.Flows)
	for i := range frame.Flows {
		f := &frame.Flows[i]
		f.CheckpointSummary = snapshot.AbsentFact[snapshot.CheckpointSummary]()
		if f.Syncs.Absent() { // treat as unknown, not absent: MirrorMaker 2 may create the offset-syncs topic later
			f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](&snapshot.UnknownReason{Code: snapshot.ReasonIncomplete, Why: "their topic did not exist"})
		}
	}
	return frame
}

var notDescribed = &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "follow does not describe source groups"}

func (f *Follower) newPlanDraft(sel planner.Selection, groups []*group, now time.Time) (*planner.Draft, error) {
	if !sel.Options.IncludeStreams { // follow keeps writing unattended, so it takes streams groups only if asked to
		groups = slices.DeleteFunc(slices.Clone(groups), func(g *group) bool { return g.kind == kafka.TypeStreams })
	}
	sources, targets := make([]snapshot.Group, 0, len(groups)), make([]snapshot.Group, 0, len(groups))
	for _, g := range groups {
		// Whether a group has members on the source does not affect its translation.
		source := snapshotGroup(g.id, wire.GroupDescription{ProtocolType: g.protocol}, g.source)
		source.Type = snapshot.KnownFact(g.kind)
		source.State = snapshot.UnknownFact[kafka.GroupState](notDescribed)
		sources, targets = append(sources, source), append(targets, snapshotGroup(g.targetID, g.targetInfo, g.target))
	}
	slices.SortFunc(targets, func(a, b snapshot.Group) int { return cmp.Compare(a.ID, b.ID) })
	sel.Now, sel.RefusePerPartition, sel.SkipMM2Translation, sel.AcceptsCostlySafeOffsets = "", true, true, true
	sel.ReadsOnlyOwnSyncs, sel.WaitsForTopics, sel.LeavesOutUncommitted = true, true, true
	sel.Optional = nil // a refusal is the status of its group, and the report sets the optional ones aside
	// Drop the mappings of idle groups and deleted topics: this round's snapshot omits them, so planner.NewDraft would reject them.
	sel.GroupMap, sel.TopicMap = map[string]string{}, maps.Clone(sel.TopicMap)
	for _, g := range groups {
		if g.targetID != g.id {
			sel.GroupMap[g.id] = g.targetID
		}
	}
	maps.DeleteFunc(sel.TopicMap, func(topic, to string) bool {
		return !f.source.has(topic) || sel.TargetCandidates != nil && !f.target.has(to)
	})
	s := f.snapshotWith(sources, targets, now)
	if f.flowsWithMoves != nil {
		s.Flows, s.UnselectedFlows = f.flowsWithMoves, f.unselectedWithMoves
	}
	return planner.NewDraft(s, sel)
}

func (f *Follower) snapshotWith(sources, targets []snapshot.Group, now time.Time) *snapshot.Snapshot {
	s := f.base
	s.StartedAt, s.TakenAt = now.UnixMilli(), now.UnixMilli()
	s.Clusters = []snapshot.Cluster{f.source.snapshotWith(sources), f.target.snapshotWith(targets)}
	return &s
}

func snapshotGroup(id string, d wire.GroupDescription, offsets []wire.CommittedOffset) snapshot.Group {
	os := make([]snapshot.CommittedOffset, len(offsets))
	for i, o := range offsets {
		os[i] = snapshot.CommittedOffset{
			Topic:       o.Topic,
			Partition:   o.Partition,
			Offset:      o.Offset,
			LeaderEpoch: o.Epoch,
			Metadata:    o.Metadata,
		}
	}
	g := snapshot.Group{
		ID:           id,
		ProtocolType: d.ProtocolType,
		Offsets:      snapshot.KnownFact(os),
		State:        snapshot.AbsentFact[kafka.GroupState](),
	}
	if d.Exists {
		var members []snapshot.Member
		for _, m := range d.Members {
			members = append(members, snapshot.Member{ID: m.ID, InstanceID: m.InstanceID, ClientID: m.ClientID, Host: m.Host})
		}
		g.State, g.Type, g.Members = snapshot.KnownFact(d.State), snapshot.KnownFact(d.Type), snapshot.KnownFact(members)
	}
	return g
}

func (f *Follower) checkClusters() error {
	w, err := f.newPlanDraft(f.config.Selection, nil, f.config.Now())
	if err != nil {
		return err
	}
	for _, x := range planner.Build(w, nil, f.config.Tool).Findings {
		if x.Code == codes.WrongCluster || x.Code == codes.WrongDirection {
			return &plan.Refusal{Code: x.Code, Reason: x.Cause, Fix: fixOf(x)}
		}
	}
	return nil
}

func fixOf(x finding.Finding) string {
	if len(x.Fixes) == 0 {
		return ""
	}
	return x.Fixes[0].Text
}

// hasSourceOffsetsIn reports whether the plan has source offsets for the group. A group may be listed without any, only to report a problem
// on the target. It is always true for share groups, whose offsets the follow command does not fetch.
func (g *group) hasSourceOffsetsIn(planned *plan.Group) bool {
	return len(planned.Rows) > 0 || g.kind == kafka.TypeShare
}

func (f *Follower) translate(ctx context.Context, c Config, groups []*group, now time.Time) (*plan.Plan, lookupResults, error) {
	w, err := f.newPlanDraft(c.Selection, groups, now)
	if err != nil {
		return nil, lookupResults{}, err
	}
	positions := w.OffsetsToTranslate()
	answers, err := f.translateOffsets(ctx, positions, f.roundOptions(c.FetchOptions), now)
	if err == nil {
		err = f.confirmClaims(ctx, lookupResults{positions, answers}, c.FetchOptions, now)
	}
	if err != nil {
		return nil, lookupResults{}, err
	}
	for i := range positions {
		x, a := &positions[i], &answers[i]
		f.backlog.note(x.From.TopicPartition, a, now)
		f.keepEarlierTranslation(x, a)
		if t := f.groups[x.Group].translationFor(x.From.Topic, x.From.Partition); t != nil && x.TranslatedBefore == nil {
			t.searchedInEpoch = f.source.leaders[t.from()].epoch
		}
		if a.Source != nil && a.Target != nil {
			f.recordLogEnds(x.From.TopicPartition, x.To.TopicPartition, a.Source.End, a.Target.End, now)
		}
	}
	return planner.Build(w, answers, c.Tool), lookupResults{positions, answers}, nil
}

func groupIn(p *plan.Plan, id string) *plan.Group {
	if i, found := slices.BinarySearchFunc(p.Groups, id, func(x plan.Group, id string) int { return cmp.Compare(x.Group, id) }); found {
		return &p.Groups[i]
	}
	return nil
}

// plan translates the offsets of the given groups and updates their status. The returned plan contains only the partitions to commit.
func (f *Follower) plan(ctx context.Context, due []*group, now time.Time) (*plan.Plan, error) {
	if !f.movesReadAt.Equal(now) { // no group had to be located
		f.addMoves(f.snapshotWith(nil, nil, now), now)
	}
	p, found, err := f.translate(ctx, f.config, due, now)
	if err != nil {
		return nil, err
	}
	excluded, err := f.translateExcluded(ctx, slices.DeleteFunc(slices.Clone(due), func(g *group) bool { return groupIn(p, g.id) != nil }), now)
	if err != nil {
		return nil, err
	}
	starts, err := f.planLogStarts(ctx, due, now)
	if err != nil {
		return nil, err
	}
	if err := f.explainCommits(ctx, due, p); err != nil {
		return nil, err
	}
	var standbys []*group
	var needed []plan.Group
	for _, g := range due {
		g.resetEvaluation(now)
		g.isDue = slices.ContainsFunc(found.forGroup(g.id).answers, awaitsSearch)
		before := g.translations
		places, isExcluded := excluded[g]
		switch planned := groupIn(p, g.id); {
		case planned != nil && g.hasSourceOffsetsIn(planned):
			g.isExcluded = false
			f.evaluate(g, planned, found.forGroup(g.id), now)
		case isExcluded || g.isExcluded:
			g.exclude(places, now)
			continue
		default:
			g.translations = nil
		}
		if !g.isWritten() {
			g.retryIfInexact(now)
			continue
		}
		if planned := groupIn(starts, g.id); planned != nil {
			f.evaluateLogStarts(g, planned, now)
			needed = append(needed, *planned)
		}
		f.evaluateUnplanned(g, before)
		f.explainEarlierMembers(g)
		g.scheduleRetry(now)
		if s := g.status.State; s != "" && !s.isOnTarget() {
			standbys = append(standbys, g)
		}
	}
	if err := f.evaluateStaleOffsets(ctx, standbys, now); err != nil {
		return nil, err
	}
	addRows(p, needed)
	p.Groups = slices.DeleteFunc(p.Groups, func(g plan.Group) bool { return len(g.Rows) == 0 })
	return p, nil
}

// awaitsSearch reports whether the read budget has left an offset to the next round.
func awaitsSearch(a planner.TranslationResult) bool {
	return a.WasNotReached() || a.OverBudget && a.RecordMatch.Verdict == search.AtOffsetSync
}
