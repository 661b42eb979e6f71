// Package operations plans, applies, resumes, rolls back and verifies offsets on live clusters. translate, follow and
// cutover all call it, so that they run the same steps.
//
// It only orders the steps and opens the clients that they need. Decisions belong to translate/planner and writes to translate/apply; flags,
// prompts, output and exit codes belong to cmd.
package operations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Options say which flow is translated and what may be read for it. The zero value plans a failover of the session's only flow.
// Error messages name the fields by their command-line flags.
type Options struct {
	Flow          string             // "a:b" or "a->b"; needed only if the session has several flows
	Reverse       bool               // failback: from the flow's target to its source
	SourceLost    bool               // the source is never contacted
	SavedSnapshot *snapshot.Snapshot // with SourceLost: a snapshot taken while the source was reachable; may be nil
	EarlierState  statefile.Flows    // without SourceLost: shows which target topics were recreated; may be nil
	OtherStates   statefile.Flows    // with SourceLost: all flows of the state file; may be nil

	NoRecords   bool             // use offset syncs only, and fetch no user records
	ByContent   bool             // find target topics and offsets by comparing records; works with any replicator
	MatchFields []string         // the parts of a record that the replicator preserves; implies ByContent
	Budget      fetch.ReadBudget // limits the fetching of user records

	// These are passed on as fetch.Options. Several Planners may share the Ledgers and the Records.
	Records         *fetch.RecordStore
	Ledgers         *fetch.Ledgers
	KeepsProgress   bool
	ComparisonBytes *atomic.Int64

	// FailoversAlong, if not nil, asks the history of cutover for the failovers along a flow.
	FailoversAlong func(*snapshot.Flow) (planner.Failovers, error)
	// ArrivalsOnSource, if not nil, asks it for the moves to the source of a flow.
	ArrivalsOnSource func(mm2.FlowID) map[string]planner.Arrival
	ConsumedOnTarget ConsumedOnTarget // may be nil
	// Journals, if not nil, keeps a plan without the source from rewinding offsets that earlier runs have proved.
	Journals *JournalDirectory
	Ignored  plan.IgnoreList // the shortfalls that the operator has accepted
	Optional plan.OptionalGroups

	Tool finding.ToolInfo
}

// Planner translates the committed offsets of one flow. It modifies Session.Request, so Planners must not share a session.
type Planner struct {
	Flow mm2.FlowID

	session       *session.Session
	opts          Options
	noMirrorMaker bool // no MirrorMaker 2 was found, so Flow is just a source and a target cluster
	snap          *snapshot.Snapshot
	stats         fetch.Stats
}

// NewPlanner returns a Planner for the flow that o.Flow names, or for the session's only flow. The caller remains
// responsible for closing the session.
func NewPlanner(ctx context.Context, s *session.Session, o Options) (*Planner, error) {
	p := &Planner{session: s, opts: o}
	p.noMirrorMaker = p.addFlowIfNoneFound()
	name, err := p.selectFlow(ctx)
	if err != nil {
		return nil, err
	}
	p.Flow = mm2.ParseFlowID(name)
	return p, nil
}

// Plan reads the clusters and returns the plan, with statistics of what was fetched. It writes nothing. The Planner's own settings override
// sel.Flow, sel.Reverse and sel.SourceLost.
func (p *Planner) Plan(ctx context.Context, sel planner.Selection) (*plan.Plan, fetch.Stats, error) {
	s, limit := p.session, p.opts.Budget
	limit.IsProofRequired = sel.Options.RequireProof
	p.fillSelection(&sel)
	sel.CountUnreplicated = true
	sel.LeavesOutResidents = sel.Move == nil // cutover chooses its groups itself
	if sel.HasOffsetsWithoutGroup() {
		s.Request.GroupFilter = func(string) bool { return false }
	}
	s.IncludeRenamedGroups(sel.GroupMap)
	if p.opts.SourceLost {
		sel.SavedSnapshot = p.opts.SavedSnapshot
		s.MarkClusterLost(p.Flow.Source)
		if sel.State != nil {
			s.Request.SavedGroups = sel.State.SavedGroups().IDs
		}
	}
	if p.opts.Reverse {
		s.IncludeReverseFlow(p.Flow)
	}
	s.Request.KeepSyncRanges, s.Request.FetchUnlistedGroups, s.Request.TopicsConsumedOnTargets = true, true, p.opts.Reverse
	if err := p.takeSnapshot(ctx); err != nil {
		return nil, p.stats, err
	}
	if err := s.DeadlineErr(); err != nil {
		return nil, p.stats, noPlanInTime(err)
	}
	writtenTo := p.Flow.Target
	if p.opts.Reverse {
		writtenTo = p.Flow.Source
	}
	if err := checkRetention(ctx, s, writtenTo, sel.Options); err != nil {
		return nil, p.stats, err
	}
	if err := p.addFailovers(&sel, writtenTo); err != nil {
		return nil, p.stats, err
	}
	p.addArrivals(&sel)
	wants, err := p.selectOffsets(ctx, &sel, &limit)
	if err := cmp.Or(ctx.Err(), withKind(err)); err != nil {
		return nil, p.stats, err
	}
	requests := wants.OffsetsToTranslate()
	wants.SetIntactLogs(checkLogs(ctx, s, writtenTo, wants.StoredTargetLogs(requests)))
	if p.opts.Journals != nil && s.IsLive() && wants.NeedsJournals() {
		wants.SetJournaledOffsets(p.opts.Journals.offsetsOfLostSource(ctx, s, wants.Flow()))
	}
	answers, err := p.locate(ctx, requests, limit)
	if err != nil {
		return nil, p.stats, err
	}
	result := planner.Build(wants, answers, p.opts.Tool)
	if w := wants.GroupSyncFlow(); w != nil {
		result.ExpandMM2Actions(stepsFor(w))
	}
	return result, p.stats, nil
}

// addFailovers adds the failovers that have led away from the cluster on which the plan sets offsets.
func (p *Planner) addFailovers(sel *planner.Selection, writtenTo string) (err error) {
	away := p.Flow
	if away.Source != writtenTo {
		away = away.Reversed()
	}
	for _, f := range p.snap.AllFlows() {
		needsHistory := p.opts.Reverse || f.Moves != nil
		if f.Name() == away.String() && needsHistory && p.opts.FailoversAlong != nil {
			sel.Failovers, err = p.opts.FailoversAlong(&f)
		}
	}
	return err
}

func (p *Planner) fillSelection(sel *planner.Selection) {
	sel.Flow, sel.Reverse, sel.SourceLost, sel.NoMirrorMaker = p.Flow.String(), p.opts.Reverse, p.opts.SourceLost, p.noMirrorMaker
	direction := p.Flow
	if p.opts.Reverse {
		direction = direction.Reversed()
	}
	sel.ConsumedOnTarget = p.opts.ConsumedOnTarget.along(direction)
	sel.NeedsReplica, sel.Ignored, sel.Optional = outcome.NeedsReplica, p.opts.Ignored, p.opts.Optional
	sel.EarlierState, sel.OtherStates = p.opts.EarlierState.Pick(sel.Flow), p.opts.OtherStates
	sel.EarlierStates = p.opts.EarlierState
	sel.TranslatesReturnedTopics = p.session.IsLive() && !p.opts.NoRecords && p.opts.SavedSnapshot == nil
	sel.TranslatesChainedTopics = sel.TranslatesReturnedTopics
}

func (p *Planner) takeSnapshot(ctx context.Context) (err error) {
	if p.snap, err = p.session.TakeSnapshot(ctx); err != nil {
		return err
	}
	return p.checkReachable()
}

// selectFlow returns the flow to translate, because a plan covers exactly one.
func (p *Planner) selectFlow(ctx context.Context) (string, error) {
	s := p.session
	var wanted string
	if p.opts.Flow != "" && !p.noMirrorMaker {
		var err error
		if wanted, err = input.ParseFlowFlag(p.opts.Flow); err != nil {
			return "", err
		}
		if p.opts.Reverse {
			if err := s.IncludeFormerFlow(ctx, mm2.ParseFlowID(wanted)); err != nil {
				return "", err
			}
		}
	}
	names := lists.Map(s.Flows(), snapshot.Flow.Name)
	slices.Sort(names)
	if u := s.FirstUnresolvedFlow(); len(names) == 0 {
		switch {
		case u != nil && u.Slug == slugs.FlowNotFound && p.opts.SourceLost:
			return "", problem.Usagef("%s; without the source, the offsets can only come from a state file written by follow or --state-out: pass it with --state", u.Cause)
		case u != nil && u.Slug == slugs.FlowNotFound && s.IsLive() && !p.canSample():
			return "", problem.Usagef("%s; with another replicator, offsets are translated by comparing the records of both clusters: omit --no-records, and swap --source and --target instead of using --reverse", u.Cause)
		case u != nil:
			return "", input.NewUnresolvedFlowError(u)
		}
		if err := s.CheckReachable(ctx); err != nil {
			return "", err
		}
		return "", problem.Usagef("no MirrorMaker 2 flow was found between these clusters; mm2doctor diagnose shows why")
	}
	switch {
	case slices.Contains(names, wanted):
		return wanted, nil
	case wanted != "":
		return "", input.NewUnknownFlowError(wanted, "the enabled flows", names)
	case len(names) == 1:
		return names[0], nil
	}
	flags := lists.Map(names, func(n string) string { return "--flow " + input.FormatFlowFlag(n) })
	return "", problem.Usagef("a plan covers one flow, but there are %d; choose one: %s", len(names), strings.Join(flags, ", "))
}

// checkReachable returns an error if connecting to a cluster failed, unless that is the source and --source-lost was given.
func (p *Planner) checkReachable() error {
	for _, c := range p.snap.Clusters {
		if c.ConnectionFailure == nil || p.session.StoredSnapshot != nil {
			continue
		}
		if c.Alias == p.Flow.Source && p.opts.SourceLost {
			continue
		}
		failure := c.ConnectionFailure
		err := problem.New(problem.Incomplete, finding.Code(failure.Code), failure.Summary+": "+failure.Why, failure.Advice)
		mayBeLost := failure.Code != int(codes.APIUnsupported) && !failure.IsOtherService
		hasSurvivor := flow.ClusterByAlias(p.snap, p.Flow.Target).ConnectionFailure == nil
		if c.Alias == p.Flow.Source && !p.opts.Reverse && mayBeLost && hasSurvivor {
			err.Advice = cmp.Or(err.Advice, "fix the connection")
			err.Alternative = translateWithoutSource
		}
		return err
	}
	return nil
}

// addArrivals tells a plan without the source which of the saved offsets a later move has replaced.
func (p *Planner) addArrivals(sel *planner.Selection) {
	hasHistory := func(f snapshot.Flow) bool { return f.Name() == p.Flow.String() && f.Moves != nil }
	isNeeded := p.opts.SourceLost && sel.Arrivals == nil
	if isNeeded && p.opts.ArrivalsOnSource != nil && slices.ContainsFunc(p.snap.AllFlows(), hasHistory) {
		sel.Arrivals = p.opts.ArrivalsOnSource(p.Flow)
	}
}

// SourceOutage returns the outage of the flow's source if a failover would get around it, and otherwise nil.
func (p *Planner) SourceOutage() *flow.Outage {
	if p.opts.Reverse || p.opts.SourceLost || !p.session.IsLive() {
		return nil
	}
	model := flow.NewModel(p.snap)
	if model.OutageOf(flow.ClusterByAlias(p.snap, p.Flow.Target)) != nil {
		return nil
	}
	return model.OutageOf(flow.ClusterByAlias(p.snap, p.Flow.Source))
}

// NeedsRelease reports whether a plan without the source would need MirrorMaker 2's release. It is for a Plan that has
// failed because the source is unreachable.
func (p *Planner) NeedsRelease() bool {
	if p.snap == nil {
		return false
	}
	needsRelease := func(f *flow.Flow) bool { return f.Name() == p.Flow.String() && f.NeedsReleaseForCheckpoints() }
	return slices.ContainsFunc(flow.NewModel(p.snap).Flows, needsRelease)
}

// ReadAt returns when the last Plan had read the groups' offsets.
func (p *Planner) ReadAt() time.Time { return time.UnixMilli(p.snap.TakenAt) }

// LacksMirrorMaker reports whether Flow is only a pair of clusters, between which no MirrorMaker 2 was found.
func (p *Planner) LacksMirrorMaker() bool { return p.noMirrorMaker }

// locate translates offsets. It reads records and offset syncs from live clusters, and otherwise uses the stored snapshot.
func (p *Planner) locate(ctx context.Context, ps []planner.TranslationRequest, limit fetch.ReadBudget) ([]planner.TranslationResult, error) {
	if !p.session.IsLive() {
		return planner.TranslateOffline(p.snap, ps), nil
	}
	opts := fetch.Options{CompareRecords: !p.opts.NoRecords, Budget: limit, Progress: p.session.Progress, Records: p.opts.Records}
	opts.Ledgers, opts.KeepsProgress, opts.ComparisonBytes = p.opts.Ledgers, p.opts.KeepsProgress, p.opts.ComparisonBytes
	older := planner.NewSnapshotSyncs(p.opts.SavedSnapshot, p.snap)
	if p.opts.SavedSnapshot != nil {
		opts.SnapshotSyncs = older.LocatorForPartition
	}
	reading, cancel := p.session.ContextWithDeadline(ctx)
	defer cancel()
	answers, stats, err := fetch.TranslateOffsets(reading, ClustersForFetch(p.session), ps, opts)
	p.stats = stats
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, noPlanInTime(err)
	}
	if err != nil {
		return nil, problem.Wrap(problem.Incomplete, err)
	}
	if n := len(ps); n > 0 && !slices.ContainsFunc(answers, func(a planner.TranslationResult) bool { return a.SourceError == nil }) {
		cause := "cluster " + ps[0].From.Cluster + " became unreachable while it was being read: " + answers[0].SourceError.Error()
		err := problem.New(problem.Incomplete, 0, cause, "run again when it is reachable")
		hasSurvivor := slices.ContainsFunc(answers, func(a planner.TranslationResult) bool { return a.Target != nil })
		if ps[0].From.Cluster == p.Flow.Source && hasSurvivor {
			err.Alternative = translateWithoutSource
		}
		return nil, err
	}
	for i := range answers {
		if ps[i].IsLogEnd { // not a group's offset, so exclude it from the statistics
			p.stats.RequestedOffsets--
			if answers[i].RecordMatch != nil {
				p.stats.ComparedOffsets--
			}
		}
	}
	if p.opts.SavedSnapshot != nil {
		older.FillMissingBounds(ps, answers)
	}
	return answers, nil
}

// translateWithoutSource is what is left to do if the source stays unreachable.
const translateWithoutSource = "If the cluster is permanently lost, use --source-lost to translate from the remaining data"
