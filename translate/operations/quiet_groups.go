package operations

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// minCommitAge is how old a commit must look. Its time is by a broker's clock, which no request reports and which may be far
// behind. So a commit that looks recent is a reason to wait, but one that looks old is no reason to skip the wait: that takes
// evidence of who made it.
const minCommitAge = apply.DefaultQuietPeriod + flow.MaxClockSkewMs*time.Millisecond

// areGroupsQuiet reports whether the commit times in both clusters' __consumer_offsets show that the target groups, and the groups
// that they come from, have had no consumer for the default quiet period. It is false if anything cannot be read.
func (e *Executor) areGroupsQuiet(ctx context.Context, p *plan.Plan, targetGroups []string) bool {
	targetGroups = sorted.Set(targetGroups)
	groups := slices.DeleteFunc(slices.Clone(p.Groups), func(g plan.Group) bool { return !sorted.Contains(targetGroups, g.TargetGroup) })
	var ids []string
	for _, g := range groups {
		ids = append(ids, g.Group, g.TargetGroup)
	}
	ids = sorted.Set(ids)

	s := e.Session.Fork()
	defer s.Close()
	if len(s.Request.Flows) == 0 { // only the clusters of a flow are read
		s.Request.Flows = []snapshot.Flow{collect.NonMM2Flow(p.From.Alias, p.To.Alias)}
	}
	s.Request.GroupFilter = func(id string) bool { return sorted.Contains(ids, id) }
	s.Request.TimedGroups = func(string) []string { return ids }
	s.Request.KeepSyncRanges = false
	snap, err := s.TakeSnapshot(ctx)
	if err != nil {
		return false
	}

	times := commitTimes{
		source: flow.ClusterByAlias(snap, p.From.Alias), target: flow.ClusterByAlias(snap, p.To.Alias),
		syncing: syncFlowIn(snap, p), readAt: time.UnixMilli(snap.StartedAt),
	}
	isInDoubt := func(g plan.Group) bool { return !times.haveMembersLeftSource(g.Group) || !times.isUnusedOnTarget(&g) }
	return len(groups) == len(targetGroups) && !slices.ContainsFunc(groups, isInDoubt)
}

// commitTimes is one reading of both clusters, with the times of the groups' commits.
type commitTimes struct {
	source, target *flow.Cluster
	syncing        *flow.Flow // may be nil
	readAt         time.Time
}

// haveMembersLeftSource is false for a group whose consumers may use assign(). One of those that has just started on the target
// has neither joined nor committed, so only watching finds it.
func (t commitTimes) haveMembersLeftSource(id string) bool {
	g, isKnown := flow.LookupGroup(t.source, id).Value()
	if !isKnown || g.State.OrZero().Active() || len(g.Offsets.OrZero()) == 0 {
		return false
	}
	return !slices.ContainsFunc(g.Offsets.OrZero(), func(commit snapshot.CommittedOffset) bool {
		mayBeOfMember := committer.AuthorOf(flow.CommitEvidence(&g, commit, nil)).MayBe(committer.Member)
		return !mayBeOfMember || !t.looksOld(commit)
	})
}

// isUnusedOnTarget reports whether the group has only commits on the target that no running consumer can have made or caused.
func (t commitTimes) isUnusedOnTarget(planned *plan.Group) bool {
	found := flow.LookupGroup(t.target, planned.TargetGroup)
	g := found.OrZero()
	if found.Unknown() || found.Known() && g.Offsets.Unknown() {
		return false
	}
	return !slices.ContainsFunc(g.Offsets.OrZero(), func(commit snapshot.CommittedOffset) bool {
		evidence := flow.CommitEvidence(&g, commit, t.syncing)
		for _, row := range planned.Rows {
			if row.MM2Offset != nil && row.TargetTopic == commit.Topic && row.Partition == commit.Partition {
				evidence.Sync.Checkpoints = append(evidence.Sync.Checkpoints, *row.MM2Offset)
			}
		}
		isExplained := isOfFormerMember(evidence) || isOfSyncAlone(evidence, commit)
		return !isExplained || !t.looksOld(commit)
	})
}

// isOfFormerMember reports whether a commit precedes the moment at which its group became empty. The coordinator has stamped
// both, so its clock need not be right.
func isOfFormerMember(c committer.Commit) bool {
	return !c.Group.HasMembers && c.Time <= c.Group.Since && committer.AuthorOf(c).Is(committer.Member)
}

// isOfSyncAlone reports whether MirrorMaker 2 made a commit, and no other client committed shortly before it. MirrorMaker 2
// replaces the commit of a consumer that is behind the checkpoint, and so hides that consumer. The earlier commits are
// known only for a group that has never had members.
func isOfSyncAlone(c committer.Commit, commit snapshot.CommittedOffset) bool {
	return committer.AuthorOf(c).Is(committer.MirrorMaker) && !c.Group.HadMembers && commit.Series == nil
}

func (t commitTimes) looksOld(commit snapshot.CommittedOffset) bool {
	return commit.Time > 0 && t.readAt.Sub(time.UnixMilli(commit.Time)) >= minCommitAge
}
