package follow

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// group holds what the Follower remembers about one consumer group from one polling round to the next.
type group struct {
	id, targetID string
	kind         kafka.GroupType
	protocol     string
	isListed     bool
	isExcluded   bool // a group filter excludes the group: its offsets are translated and saved, but never committed

	isRead         bool                   // this group's last poll succeeded
	source, target []wire.CommittedOffset // committed offsets, sorted; target includes what follow has committed since reading it
	targetInfo     wire.GroupDescription
	checkpoints    map[kafka.TopicPartition]int64
	// recentCheckpoints has the last few of each partition, since MirrorMaker 2 may renew one just after committing it.
	recentCheckpoints map[kafka.TopicPartition][]int64
	translations      []translation // sorted by topic and partition

	trackedSince  time.Time
	firstSeen     time.Time // first successful poll of both clusters
	vanishedAt    time.Time // when the source stopped returning offsets for the group
	seenDeletedAt time.Time // the same, but a failed read does not clear it
	lastSeen      time.Time
	movedAt       time.Time // last offset change on the source
	changedAt     time.Time // last offset change on either cluster
	consumedAt    time.Time // last commit on the target by a consumer outside the group, such as one using assign()
	// foreign has, by target partition, the commits that are still to be explained. isStopped is set while one of them, or
	// the progress of consumers on the target, keeps follow from writing.
	foreign   map[kafka.TopicPartition]foreignCommit
	isStopped bool
	// confirmed has, by target partition, the last claim of harm that was checked against fresh records.
	confirmed map[kafka.TopicPartition]fetch.Claim
	// usedOnTarget is set if the group was last active on the target. It is then never rewound, since it may have failed over.
	usedOnTarget bool
	// hadMembersBeforeStart is set until the first evaluation, if only members of an unknown time have set usedOnTarget.
	hadMembersBeforeStart bool
	// hasFailedOver is set if consumers ran on the target, and nothing shows that they are back on the source. follow then neither rewinds
	// nor advances the group: it may have unread target-only records, or the operator may have rewound it on purpose.
	hasFailedOver  bool
	returnEvidence returnEvidence

	residence standing.Residence
	onSource  sourceActivity
	// hasLeftoverMembers is set while its members on the source may be those that died with that cluster.
	hasLeftoverMembers bool

	logStarts map[kafka.TopicPartition]int64 // of the target partitions for which the group has no commit on the source
	// leavesPartition is set if follow sets no offset in one of those.
	leavesPartition bool

	// These are used only in a two-way flow.
	// mayFailBack is set if a failback in the history would be newer than follow's last look at the group.
	mayFailBack bool
	memory      standing.Memory

	// isBusy is set if its last translated commit was a large advance in some partition, and it has not rested since.
	isBusy             bool
	isDue              bool
	retryAt, recheckAt time.Time

	status         GroupStatus // the group's status once its planned commits succeed; State is empty if the group is not followed
	planned        int         // number of partitions waiting to be committed
	reportedStatus GroupStatus
}

// translation is a group's source offset in one partition, its translated offset, and whether the target group has that offset yet.
type translation struct {
	statefile.Entry
	// safe is the translated offset (Entry.Target) with the evidence that it skips no record. It is unverified if the
	// translation was restored from the state file.
	safe        proof.Offset
	isCurrent   bool // the translated offset belongs to the group's latest source offset
	wasRewound  bool // the group was rewound on the source, but not yet on the target
	isCommitted bool // the group's offset on the target needs no further commit
	isOutdated  bool // more may be known about the records below the translated offset by now
	isSuspect   bool // a warning says that the translated offset may skip records
	distance    int64
	pace        commitPace
	holes       *loss.Holes // of the partition; may be nil
	// inexact is the result of the search, if it is not exact and a diagnosis shares it.
	inexact *search.Translation
	// isWithinLimit is set if the offset on the target skips nothing, and causes at most --max-duplicates.
	isWithinLimit bool

	// The partitions' leader epochs when follow translated this source offset; a new leader may have truncated the log. After
	// mm2doctor restarts, sourceEpoch is 0, so any past election counts as a new leader.
	sourceEpoch, targetEpoch int32
	// searchedInEpoch is the source's leader epoch at the last search, which may have been for an unchanged commit.
	searchedInEpoch int32
	targetEnd       int64 // the log end offset in targetEpoch

	// endedEpoch is the commit's leader epoch if that ended below the offset. hasStaleEpoch is set once the group has
	// advanced under it.
	endedEpoch    *int32
	hasStaleEpoch bool

	// asOf is the last time at which the group's target offset was up to date with its source offset; zero if that was never observed.
	asOf time.Time
	// awaited is a source offset that the group had committed at awaitedAt, and that was not yet replicated then. follow measures
	// replication delay against this fixed offset, because a busy group's latest offset is always ahead of replication.
	awaited   int64
	awaitedAt time.Time
}

// from returns the source partition.
func (t *translation) from() kafka.TopicPartition {
	return kafka.TopicPartition{Topic: t.Topic, Partition: t.Partition}
}

// to returns the target partition.
func (t *translation) to() kafka.TopicPartition {
	return kafka.TopicPartition{Topic: t.TargetTopic, Partition: t.Partition}
}

func (t *translation) isExact() bool {
	return t.Target >= 0 && t.Verdict.FoundFirstUnconsumed()
}

// commit returns the offset committed on the source. It differs from t.Offset if the source log was truncated below it.
func (t *translation) commit() int64 { return cmp.Or(t.TruncatedCommit, t.Offset) }

// isExactFor reports whether t exactly translates the given source offset. After a log truncation, the truncation point matches too.
func (t *translation) isExactFor(commit int64) bool {
	return (t.isExact() || t.Verdict == exactness.ExactOnComparedFields) && (t.commit() == commit || t.Offset == commit)
}

// asSearchTranslation converts t, which must be exact, to a search.Translation, as if the records had just been compared.
func (t *translation) asSearchTranslation() *search.Translation {
	a := &search.Translation{
		Offset:        t.Target,
		Low:           t.Target,
		High:          t.Target + t.MaxDuplicates,
		Verdict:       search.Exact,
		Safe:          t.safe,
		MaxDuplicates: t.MaxDuplicates,
		Missing:       t.Harm.Missing,
	}
	if t.Verdict != exactness.Exact {
		a.Verdict = search.ExactMayRepeat
	}
	return a
}

func (g *group) translationFor(topic string, partition int32) *translation {
	i, found := searchPartitions(len(g.translations), func(i int) (string, int32) { return g.translations[i].Topic, g.translations[i].Partition }, topic, partition)
	if !found {
		return nil
	}
	return &g.translations[i]
}

func findCommitted(os []wire.CommittedOffset, topic string, partition int32) (int, bool) {
	return searchPartitions(len(os), func(i int) (string, int32) { return os[i].Topic, os[i].Partition }, topic, partition)
}

func searchPartitions(n int, at func(int) (string, int32), topic string, partition int32) (int, bool) {
	if i := int(partition); i >= 0 && i < n { // fast path: in a group's first topic, the index is usually the partition number
		if t, p := at(i); p == partition && t == topic {
			return i, true
		}
	}
	return sort.Find(n, func(i int) int {
		t, p := at(i)
		return cmp.Or(strings.Compare(topic, t), cmp.Compare(partition, p))
	})
}

func (g *group) markReadFailed(err error) {
	g.isRead, g.isDue, g.vanishedAt = false, true, time.Time{}
	isOutside := g.isExcluded || !g.isWritten() || len(g.translations) == 0 && g.status.State == "" && !g.firstSeen.IsZero()
	if !isOutside && !g.status.State.isKeptWhileUnreadable() {
		g.status = failedStatus(err.Error(), wire.ErrorCodeOf(err).IsAuthorizationFailure())
	}
}

// mayReappearOnSource reports whether to keep the translations of a group whose source offsets have vanished. A broker recovering from a crash can
// wrongly report a group as absent, and a second crash would leave only these translations for a failover.
func (g *group) mayReappearOnSource(now time.Time) bool {
	const grace = 10 * time.Minute
	return len(g.translations) > 0 && now.Sub(cmp.Or(g.vanishedAt, now)) < grace && now.Sub(time.UnixMilli(g.translations[0].Time)) < stateRetention
}

func (g *group) markVanished(now time.Time) {
	g.seenDeletedAt = cmp.Or(g.seenDeletedAt, now)
	g.vanishedAt, g.isRead, g.isDue, g.status = cmp.Or(g.vanishedAt, now), false, true, GroupStatus{}
}

// observeCheckpoint marks the group for translation if a new checkpoint affects it. Call it before the checkpoint is stored.
func (g *group) observeCheckpoint(tp kafka.TopicPartition, down int64) {
	i, has := findCommitted(g.target, tp.Topic, tp.Partition)
	matters := g.status.State == StateOverwrittenByMM2 || has && down > g.target[i].Offset
	g.isDue = g.isDue || matters && g.checkpoints[tp] != down
	if g.recentCheckpoints == nil {
		g.recentCheckpoints = map[kafka.TopicPartition][]int64{}
	}
	const kept = 4
	if recent := g.recentCheckpoints[tp]; !slices.Contains(recent, down) {
		g.recentCheckpoints[tp] = append(slices.Delete(recent, 0, max(0, len(recent)+1-kept)), down)
	}
	if c, isForeign := g.foreign[tp]; isForeign && c.offset == down {
		g.isDue = true
	}
}

// observe stores the group's offsets on both clusters, and compares them with the previous round's to infer who changed them.
func (g *group) observe(source, target []wire.CommittedOffset, there wire.GroupDescription, now time.Time) {
	if g.firstSeen.IsZero() {
		g.observeFirst(source, target, there, now)
	}
	if !slices.Equal(g.source, source) {
		if changed := lists.Filter(source, g.isChangedSourceOffset); len(changed) > 0 {
			g.movedAt = now
			if g.isBackOnSource(changed, target) {
				g.usedOnTarget, g.hasFailedOver = false, false
			} else {
				g.holdIfAdvanced(changed)
			}
		}
		g.source, g.changedAt, g.isDue = source, now, true
	}
	cameAndWent := g.targetInfo.ProtocolType == "" && there.ProtocolType != ""
	hadMembers := g.targetInfo.State.Active() || there.State.Active() || cameAndWent
	if !slices.Equal(g.target, target) {
		g.observeTargetCommits(target, hadMembers, now)
		g.target, g.changedAt, g.isDue = target, now, true
	}
	g.usedOnTarget = g.usedOnTarget || hadMembers
	g.isDue = g.isDue || there.State.Active() != g.targetInfo.State.Active() || g.targetInfo.Exists && there.Type != g.targetInfo.Type
	g.targetInfo, g.lastSeen, g.isRead = there, now, true
	g.vanishedAt, g.seenDeletedAt = time.Time{}, time.Time{}
}

// observeFirst compares a group's first poll with the state file, to detect consumers that ran on the target while mm2doctor was stopped.
func (g *group) observeFirst(source, target []wire.CommittedOffset, there wire.GroupDescription, now time.Time) {
	// A commit of unknown author may be one that follow made after it last saved its state, and so shows no failover. If
	// the group has had members, usedOnTarget still keeps it from being rewound.
	hadMembers := there.ProtocolType != ""
	isOfConsumer := func(o wire.CommittedOffset) bool { return g.authorOf(o, hadMembers).Is(committer.Consumer) }
	hasRunMeanwhile := !g.usedOnTarget && g.hasProgressOnTarget(target)
	g.usedOnTarget = g.usedOnTarget || slices.ContainsFunc(target, isOfConsumer) || there.State.Active()
	g.hadMembersBeforeStart = hadMembers && !g.usedOnTarget
	g.usedOnTarget = g.usedOnTarget || hadMembers

	for _, o := range target {
		g.noteForeignCommit(o, g.authorOf(o, hadMembers), false)
	}

	changed := g.changedSinceSaved(source)
	hasMoved := len(changed) > 0 && len(g.translations) > 0
	if !g.isBackOnSource(changed, target) {
		g.holdIfAdvanced(changed)
	} else if hasMoved {
		g.hasFailedOver = false
	}
	g.hasFailedOver = g.hasFailedOver || hasRunMeanwhile
	g.mayFailBack = hasMoved
	g.firstSeen, g.source, g.target, g.targetInfo = now, source, target, there
}

func (g *group) isChangedSourceOffset(o wire.CommittedOffset) bool {
	i, had := findCommitted(g.source, o.Topic, o.Partition)
	return !had || g.source[i].Offset != o.Offset
}

// authorOf says who may have made a commit on the target. follow itself never commits a leader epoch.
func (g *group) authorOf(o wire.CommittedOffset, hadMembers bool) committer.Author {
	tp := kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}
	sync := committer.GroupOffsetSync{IsRead: true, Checkpoints: g.recentCheckpoints[tp]}
	if checkpoint, ok := g.checkpoints[tp]; ok {
		sync.Checkpoints = append(slices.Clip(sync.Checkpoints), checkpoint)
	}
	return committer.AuthorOf(committer.Commit{
		Offset:          o.Offset,
		LeaderEpoch:     o.Epoch,
		Group:           committer.Membership{HadMembers: hadMembers},
		Sync:            sync,
		FollowsOwnWrite: true,
	})
}

// observeTargetCommits takes a commit of unknown author for a failover if members were seen since the last round, and
// MirrorMaker 2 cannot have made it. Whoever made a commit, it must be explained before follow writes again.
func (g *group) observeTargetCommits(target []wire.CommittedOffset, hadMembers bool, now time.Time) {
	for _, o := range target {
		i, had := findCommitted(g.target, o.Topic, o.Partition)
		if had && g.target[i] == o {
			continue
		}
		author := g.authorOf(o, hadMembers)
		g.noteForeignCommit(o, author, true)
		switch {
		case author.MayBe(committer.Member):
			g.hasFailedOver = g.hasFailedOver || !author.MayBe(committer.MirrorMaker)
		case author.Is(committer.Standalone):
			g.consumedAt, g.usedOnTarget, g.hasFailedOver = now, true, true
		}
	}
}

// updateTimes records, for each partition, up to when the group's target offset is known to have been in sync with its
// source offset.
func (g *group) updateTimes(now time.Time) {
	if !g.isRead {
		return
	}
	for i := range g.translations {
		t := &g.translations[i]
		if t.isCurrent {
			t.Time = now.UnixMilli()
		}
		switch {
		case !t.isCommitted:
		case t.Unreplicated == 0:
			t.asOf, t.awaitedAt = now, time.Time{}
		case t.awaitedAt.IsZero():
			t.awaited, t.awaitedAt = t.Offset, now
		case t.Offset-t.Unreplicated >= t.awaited:
			t.asOf, t.awaited, t.awaitedAt = t.awaitedAt, t.Offset, now
		}
	}
}

func (g *group) wasReadAt(now time.Time) bool { return g.isRead && g.lastSeen.Equal(now) }

func (g *group) isPending() bool { return g.planned > 0 }

// markCommitted records the offsets that the broker confirmed. The next poll reads them back.
func (g *group) markCommitted(rows []plan.Row, now time.Time) {
	for i := range rows {
		r := &rows[i]
		value := wire.CommittedOffset{
			Topic:     r.TargetTopic,
			Partition: r.Partition,
			Offset:    *r.TargetOffset,
			Epoch:     kafka.NoLeaderEpoch,
			Metadata:  r.SourceCommit.Metadata,
		}
		if at, found := findCommitted(g.target, r.TargetTopic, r.Partition); found {
			g.target[at] = value
		} else {
			g.target = slices.Insert(g.target, at, value)
		}
		delete(g.foreign, r.TargetPartition())
		if t := g.translationFor(r.Topic, r.Partition); t != nil { // a log start offset translates nothing
			t.isCommitted, t.wasRewound, t.distance = true, false, r.Unreplicated+r.MaxDuplicates
		}
	}
	g.planned = 0
	g.updateTimes(now)
}

func (g *group) markCommitRefused(no *apply.Refusal, now time.Time) {
	g.planned, g.retryAt = 0, now.Add(idlePeriod)
	switch no.Code {
	case codes.PartlyApplied: // the round was interrupted before this group's commit
		g.status.worsen(GroupStatus{State: StateCommitPending})
	case codes.PlanStale: // another client committed first; the next poll finds out whether it was a consumer
		g.status.worsen(GroupStatus{State: StateWaitingForReplication})
		g.isDue = true
	case codes.RefusedActiveGroup:
		g.status, g.isDue = inUseStatus(no.Code, no.Reason), true
	default:
		g.status = GroupStatus{StateReadOrCommitFailed, no.Code, no.Reason, no.Fix}
	}
}
