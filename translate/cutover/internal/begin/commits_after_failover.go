package begin

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// A failback takes a group's offsets on the returned source for its progress. The history shows commits there that follow a
// recorded failover. For one that is recorded later, the group's own consumers on the target are the only sign of its time.

// refuseCommitsAfterFailover refuses groups under whose name something has consumed on the source since they left it.
func refuseCommitsAfterFailover(ctx context.Context, in *read.Reader, s *situation.Situation, groups []string) error {
	f := in.FlowsWithCommitTimes(ctx, s, groups)[s.From.Alias]
	if f == nil {
		return ctx.Err()
	}
	late := nameset.Filter(groups, func(group string) bool { return hasConsumedOnSourceSinceFailover(f, group) })
	if len(late) == 0 {
		return nil
	}
	return cutover.Refusef("consumers of %s have committed on %q after they had run on %q, so a failback could skip records; nothing was "+
		"recorded. If those on %[3]q were a test, leave these groups out with --exclude-group. Otherwise reset their offsets on "+
		"%[2]q to those from before the failover, or delete them", flow.JoinTruncated(late, 5), s.From.Alias, s.To.Alias)
}

func hasConsumedOnSourceSinceFailover(f *flow.Flow, group string) bool {
	onSource, arrivedAt := flow.LookupGroup(f.Src, group).OrZero(), firstSignOfConsumers(f, group)
	return arrivedAt > 0 && slices.ContainsFunc(onSource.Offsets.OrZero(), func(commit snapshot.CommittedOffset) bool {
		author := committer.AuthorOf(flow.CommitEvidence(&onSource, commit, f.ReverseFlow()))
		// Without the time at which the group became empty, the reset that the refusal asks for would look like a member's commit.
		precedesEmptyState := onSource.StateSince > 0 && author.MayBe(committer.Member)
		mayBeOfConsumer := precedesEmptyState || author.Is(committer.Consumer|committer.OwnTool)
		checkpoint := f.CheckpointFor(group, f.TargetTopicName(commit.Topic), commit.Partition)
		wasConsumedBefore := checkpoint != nil && commit.Offset <= checkpoint.Upstream && checkpoint.Time < arrivedAt
		return commit.Time > arrivedAt+flow.MaxClockSkewMs && mayBeOfConsumer && !wasConsumedBefore
	})
}

// firstSignOfConsumers returns the earliest time at which a group's consumers are known to have run on the target, or 0.
func firstSignOfConsumers(f *flow.Flow, group string) int64 {
	onTarget := flow.LookupGroup(f.Dst, group).OrZero()
	var times []int64
	if onTarget.State.OrZero().Active() && onTarget.StateSince > 0 {
		times = append(times, onTarget.StateSince)
	}
	for _, commit := range onTarget.Offsets.OrZero() {
		if commit.Time > 0 && committer.AuthorOf(flow.CommitEvidence(&onTarget, commit, f)).Is(committer.Consumer|committer.OwnTool) {
			times = append(times, commit.Time)
		}
	}
	if len(times) == 0 {
		return 0
	}
	return slices.Min(times)
}
