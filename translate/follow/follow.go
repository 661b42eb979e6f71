// Package follow continuously translates the committed offsets of source groups and commits them on the target, one polling round at a
// time. It tracks what only shows over time: who changed a group's offsets, and how stale they are. It relies on translate/planner to select
// groups and topics, translate/fetch to translate offsets, and translate/apply to commit them safely.
//
// A round reads target offsets, checkpoints, offset syncs and source offsets, in that order, so that an offset committed by MirrorMaker 2
// or another follower is never newer than the source offset it is compared with. Only changed groups are planned. The state file is written
// first, then the journal, then the commits, so that neither file is older than the target.
package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

const (
	// idlePeriod is how long follow must have watched a group on the target before it rewinds it. It is also the delay
	// before a group is retried.
	idlePeriod = 10 * time.Second
	// recheckEvery is how often unchanged offsets are translated again, since retention and compaction keep changing the logs.
	recheckEvery = time.Hour
	// Recheck times are rounded down to a multiple of recheckBatch, so that groups on the same topic are due together and share fetches.
	recheckBatch = 5 * time.Minute
	// maxReplicationWait is how long records that a group has consumed may stay unreplicated before the group counts as behind.
	maxReplicationWait = 30 * time.Second
)

type Config struct {
	// InitialSnapshot is a full snapshot taken at startup. MirrorMaker 2's topic names, filters and settings are read from it once.
	InitialSnapshot *snapshot.Snapshot
	Selection       planner.Selection
	Source, Target  *wire.Client  // used only for reading
	FetchOptions    fetch.Options // applies per polling round
	Tool            finding.ToolInfo
	Now             func() time.Time

	// InternalTopics has the offset syncs and checkpoints that InitialSnapshot was made from. It may be nil.
	InternalTopics *topiccache.Cache
	// ReadFlows takes a snapshot without groups, which shows whether a replication loop has begun or ended. It may be nil.
	ReadFlows func(context.Context) (*snapshot.Snapshot, error)

	SavedState *statefile.State // state of an earlier run; may be nil
	SaveState  func(*statefile.State) error
	// OppositeState is the saved state of the opposite flow, and Origins is shared with its Follower. Either may be nil.
	OppositeState *statefile.State
	Origins       *Origins

	// IsStateOnly is set if no offset will be written or shown, so that it does not matter where a group lives.
	IsStateOnly bool
	// NeedsPreview is set if an operator is asked before the first write.
	NeedsPreview bool
	// IsOneOfSeveral is set if the process follows other flows too.
	IsOneOfSeveral bool
	// AddMoves adds the history of cutover to a snapshot. It may be nil.
	AddMoves func(*snapshot.Snapshot)
	// TakeTurn is called immediately before a round's commits. If it fails, none is made. It may be nil.
	TakeTurn func(from, to plan.Cluster) (Turn, error)
}

// Journal records offset changes durably before they are committed.
type Journal interface {
	AppendRound(at time.Time, changes []apply.GroupOffsetChange, topicID func(string) string) error
}

// Follower keeps the target's group offsets in sync with the source. It is not safe for concurrent use.
type Follower struct {
	config         Config // InitialSnapshot and the saved states are cleared to save memory
	base           snapshot.Snapshot
	source, target *cluster
	mm2            mm2Sync
	syncs          fetch.SyncIndex
	ledgers        *fetch.Ledgers
	backlog        backlog
	groups         map[string]*group
	sorted         []*group          // groups by id; nil after a group was added or removed
	sourceTopics   map[string]string // source topic by target topic
	// firstPartitions has the number of partitions that each consumed source topic had at first.
	firstPartitions map[string]int32
	// What the state file says about groups and topics that --group or --topic exclude. It is saved again.
	unselected             statefile.State
	unselectedTranslations []translation

	active  map[string]bool                            // groups with members on the target, by target group id
	ends    map[kafka.TopicPartition]statefile.LogEnds // last known log end offsets on both clusters, by source partition
	notedAt map[noteKey]time.Time

	isTwoWay bool
	pair     *flow.Flow // the flow with the groups that were last located
	// These are the flows of base, with the history of cutover as it was at movesReadAt.
	flowsWithMoves, unselectedWithMoves []snapshot.Flow
	movesReadAt                         time.Time
	// readableSince is when the polls began to succeed. It is zero during an outage.
	readableSince time.Time
	// namedOnTarget has the values of --group that the opposite flow's follower looks after.
	namedOnTarget []string
	// checkpointedOnTarget has the groups in the opposite flow's checkpoints at startup, each until it is first read.
	checkpointedOnTarget map[string]bool

	loop replicationLoop

	runs        Runs
	lastWrites  journal.LastWrites
	journalsErr error // of the last search in the journals of other runs

	isGroupNamed, isTopicNamed func(string) bool

	rounds                 int
	storedAt, sampledAt    time.Time
	endsRead, activeListed time.Time
	samplePause            time.Duration
	stateAge               time.Duration // of the oldest saved offset, at storedAt

	preview Preview
	writer  apply.Target // nil in a dry run
	journal Journal
	shared  *Shared // nil unless a diagnosis uses it
}

// New returns a Follower in dry-run mode. It fails with a *plan.Refusal if the clusters do not match the flow or the state file.
func New(c Config) (*Follower, error) {
	view := findFlow(c.InitialSnapshot, c.Selection.Flow)
	if view == nil {
		return nil, fmt.Errorf("there is no flow %s", c.Selection.Flow)
	}
	f := &Follower{config: c, base: baseSnapshotOf(c.InitialSnapshot), mm2: mm2SyncOf(view), groups: map[string]*group{},
		sourceTopics: map[string]string{}, firstPartitions: map[string]int32{}, ends: map[kafka.TopicPartition]statefile.LogEnds{},
		notedAt: map[noteKey]time.Time{}, sampledAt: c.Now(), samplePause: minSamplePause,
		source: newCluster(c.Source, c.InitialSnapshot, view.Source), target: newCluster(c.Target, c.InitialSnapshot, view.Target)}
	isFollowedBothWays := c.IsOneOfSeveral && view.ReverseFlow() != nil
	pairing := standing.Pairing{IsFollowed: true, IsOppositeFollowed: isFollowedBothWays}
	f.isTwoWay = pairing.IsTwoWay(view) && !c.IsStateOnly && c.Selection.TargetCandidates == nil
	if isFollowedBothWays {
		f.namedOnTarget = patternsWithGroupOn(view.Dst, c.Selection.Groups)
	}
	f.checkpointedOnTarget = groupsCheckpointedBy(view.ReverseFlow())
	f.ledgers = fetch.LedgersOf(c.SavedState)
	f.config.FetchOptions.Records = cmp.Or(c.FetchOptions.Records, &fetch.RecordStore{Now: c.Now})
	f.loop = replicationLoopOf(view, c.Now())
	f.backlog.unread, f.backlog.inTurn = map[kafka.TopicPartition]unreadPartition{}, map[kafka.TopicPartition]int64{}
	f.config.InitialSnapshot, f.config.SavedState, f.config.OppositeState = nil, nil, nil
	f.config.Origins = cmp.Or(c.Origins, &Origins{})
	if c.Selection.NoMirrorMaker {
		f.mm2 = mm2Sync{note: "no MirrorMaker 2 was found: topics and offsets are matched by record content alone"}
	}
	f.mm2.tail.Cache = c.InternalTopics
	f.syncs.ReadThrough(c.InternalTopics)
	var err error
	if f.isGroupNamed, err = compileNameFilter(c.Selection.Groups); err != nil {
		return nil, fmt.Errorf("--group: %w", err)
	}
	if f.isTopicNamed, err = compileNameFilter(c.Selection.Topics); err != nil {
		return nil, fmt.Errorf("--topic: %w", err)
	}
	if err := f.checkClusters(); err != nil {
		return nil, err
	}
	if c.SavedState != nil {
		err = f.restore(c.SavedState)
	}
	f.restoreOrigins(view, c.OppositeState)
	if c.NeedsPreview {
		f.preview = f.previewOf(c.InitialSnapshot)
	}
	return f, err
}

func findFlow(s *snapshot.Snapshot, name string) *flow.Flow {
	return lists.FindOrZero(flow.NewModel(s).Flows, func(v *flow.Flow) bool { return v.Name() == name })
}

func compileNameFilter(patterns []string) (func(string) bool, error) {
	if len(patterns) == 0 {
		return func(string) bool { return true }, nil
	}
	return flow.CompileNameMatcher(patterns)
}

func (f *Follower) Clusters() (from, to plan.Cluster) {
	return f.source.identity(), f.target.identity()
}

// EnableCommits ends dry-run mode. From now on, offset changes are recorded in j and committed to t.
func (f *Follower) EnableCommits(t apply.Target, j Journal) { f.writer, f.journal = t, j }

// SyncOnce polls both clusters once and updates the target's group offsets.
func (f *Follower) SyncOnce(ctx context.Context) *Report {
	r := &Report{StartedAt: f.config.Now(), Flow: f.config.Selection.Flow, DryRun: f.writer == nil}
	r.Err = f.runRound(ctx, r)
	if r.isEvaluated {
		f.recheckLoop(ctx, r.StartedAt)
	}
	f.summarise(r)
	r.Reading, r.StateAge = f.backlog.reading(), f.stateAge
	r.Duration = f.config.Now().Sub(r.StartedAt)
	return r
}

func (f *Follower) runRound(ctx context.Context, r *Report) error {
	f.scheduleBacklog(r.StartedAt)
	unlisted, err := f.poll(ctx, r.StartedAt)
	if err != nil {
		f.forgetFetchedRecords()
		f.readableSince = time.Time{}
		return err
	}
	f.readableSince = cmp.Or(f.readableSince, r.StartedAt)
	r.Notes = append(f.locateGroups(r.StartedAt), f.vanishedGroupNotes(r.StartedAt)...)
	due := f.dueGroups(r.StartedAt)
	p := &plan.Plan{}
	if len(due) > 0 || f.rounds == 0 {
		if p, err = f.plan(ctx, due, r.StartedAt); err != nil {
			return err
		}
	}
	f.shared.publish(due, f.groups)
	f.backlog.endTurn(r.StartedAt)
	f.ledgers.Retain(f.target.has)
	if f.rounds++; f.rounds == 1 {
		p.Findings = slices.DeleteFunc(p.Findings, f.isAboutGroupOfTarget)
		r.Notes, r.HasUnmatchedName = append(f.startupNotes(p), r.Notes...), slices.ContainsFunc(p.Findings, isUnmatchedName)
	}
	r.Notes = slices.Concat(r.Notes, f.topicNotes(p, due, r.StartedAt), f.logStartNotes(p))
	for _, g := range f.groups {
		g.updateTimes(r.StartedAt)
	}
	r.isEvaluated = true
	unstored := f.saveState(ctx, r.StartedAt, len(due) > 0)
	return errors.Join(f.write(ctx, p, r), unstored, unlisted)
}

// write journals and commits the offsets of a plan. In a dry run it only adds them to the report.
func (f *Follower) write(ctx context.Context, p *plan.Plan, r *Report) (err error) {
	if len(p.Groups) == 0 {
		return nil
	}
	endTurn, err := f.takeTurn(p)
	if err != nil {
		return err
	}
	defer endTurn()
	f.shareOrigins(p)
	r.grades = map[groupPartition]proof.Grade{}
	for g, row := range p.Rows() {
		r.grades[groupPartition{g.TargetGroup, row.TargetTopic, row.Partition}] = row.Grade
	}
	if f.writer == nil {
		r.Changes = apply.PlannedChanges(p)
		return nil
	}
	var refused map[string]*apply.Refusal
	r.Changes, refused, err = apply.CommitWithoutVerifying(ctx, p, f.writer, func(cs []apply.GroupOffsetChange) error {
		f.lastWrites.Add(cs)
		return f.journal.AppendRound(f.config.Now(), cs, f.target.topicID)
	})
	if err != nil {
		return plan.UnwritableJournalRefusal(err)
	}
	for i := range p.Groups {
		planned := &p.Groups[i]
		if g, no := f.groups[planned.Group], refused[planned.TargetGroup]; no != nil {
			g.markCommitRefused(no, r.StartedAt)
		} else {
			g.markCommitted(planned.Rows, r.StartedAt)
		}
	}
	return nil
}
