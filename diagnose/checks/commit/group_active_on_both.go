package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// activeOnBoth detects a group that consumes on both clusters at once. It is reported as the cause of MM2D-302 (members on the target).
var activeOnBoth = check.Check{Code: codes.GroupActiveOnBoth, Granularity: finding.PerGroup, SplitBy: finding.PerGroup,
	RequiredFacts: bothGroups | finding.EffectiveSettings | finding.PreviousSnapshot, RequiredPreviousFacts: bothGroups,
	Applies: maybeLiveOnBoth, Run: findLiveOnBoth, Fixes: chooseSide}

// maybeLiveOnBoth reports whether a group may be in use on both clusters. On the source, that means having members. On the target, commits
// that MirrorMaker 2 did not make count as well.
func maybeLiveOnBoth(model *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	if f.IsGroupOffsetSyncOn() == flow.No || !flow.AnyPartitionPassesFilters(model, s) {
		return false
	}
	a, ast := flow.LookupGroup(f.Src, s.Group).Get()
	b, bst := flow.LookupGroup(f.Dst, s.Group).Get()
	if ast == snapshot.Absent || bst == snapshot.Absent || ast == snapshot.Known && !a.State.ValueOr("").Active() {
		return false
	}
	if bst == snapshot.Unknown || b.State.ValueOr("").Active() {
		return true
	}
	return f.InPreviousSnapshot() != nil && len(externalCommits(f, s.Group, true)) > 0
}

// externalCommit is a target offset change between two snapshots that MirrorMaker 2 did not make.
type externalCommit struct {
	row         flow.GroupPartition
	before, now int64 // committed target offsets
	checkpoint  int64 // the checkpoint's downstream offset, or -1
}

// externalCommits returns the group's target offsets that changed between two snapshots and match neither snapshot's checkpoint.
// For a group without members on the target, MirrorMaker 2 may have committed a checkpoint that neither snapshot saw. Pass strict=true
// for such a group, to also leave out every offset that could come from an unseen checkpoint.
func externalCommits(f *flow.Flow, group string, strict bool) []externalCommit {
	var out []externalCommit
	mayExtrapolate := f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33)
	for _, row := range f.PartitionsOfGroup(group) {
		e, ok := row.InPreviousSnapshot()
		if !ok {
			return nil
		}
		targetOffset, st := row.TargetOffset().Get()
		before, est := e.TargetOffset().Get()
		c, old := row.Checkpoint(), e.Checkpoint()
		if st != snapshot.Known || est != snapshot.Known || c.Unknown() || old.Unknown() || targetOffset == before || targetOffset < 0 {
			continue
		}
		down, was := downstreamOffset(c), downstreamOffset(old)
		if targetOffset == down || targetOffset == was {
			continue
		}
		// MirrorMaker 2 may have committed targetOffset from a checkpoint written between the snapshots, while the group was briefly empty.
		if targetOffset > before && targetOffset <= down && !mayExtrapolate && matchesOffsetSync(row, targetOffset) {
			continue
		}
		wentBack := old.Known() && c.ValueOr(snapshot.Checkpoint{}).Upstream < old.ValueOr(snapshot.Checkpoint{}).Upstream
		if strict && (targetOffset < before || targetOffset <= down || targetOffset <= was || wentBack || mayExtrapolate || matchesOffsetSync(row, targetOffset)) {
			continue
		}
		if strict && row.MayBeTranslatedByTool() {
			continue
		}
		out = append(out, externalCommit{row, before, targetOffset, down})
	}
	return out
}

func downstreamOffset(c snapshot.Fact[snapshot.Checkpoint]) int64 {
	return c.ValueOr(snapshot.Checkpoint{Downstream: -1}).Downstream
}

// matchesOffsetSync reports whether target offset t could have been translated from a retained offset sync.
func matchesOffsetSync(row flow.GroupPartition, t int64) bool {
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known {
		return st == snapshot.Unknown
	}
	for _, r := range append([]snapshot.SyncStoreSlotSpan{{Sync: ps.Newest}, {Sync: ps.Oldest}}, ps.TwoPointerSlots...) {
		if t == r.Sync.Downstream || t == r.Sync.Downstream+1 {
			return true
		}
	}
	return false
}

func findLiveOnBoth(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f, e := s.Flow, s.Flow.InPreviousSnapshot()
	members := f.Dst.GroupHasMembers(s.Group)
	if members != e.Dst.GroupHasMembers(s.Group) || !f.Src.GroupHasMembers(s.Group) || !e.Src.GroupHasMembers(s.Group) {
		return nil // the group is moving between the clusters
	}
	moves := externalCommits(f, s.Group, !members)
	rows := f.PartitionsOfGroup(s.Group)
	i := slices.IndexFunc(rows, func(row flow.GroupPartition) bool { _, moved := row.PreviousSourceOffset(); return moved })
	if len(moves) == 0 || i < 0 {
		return nil
	}
	read, m := rows[i], moves[0]
	was, _ := read.PreviousSourceOffset()
	sourceOffset := read.SourceOffset().ValueOr(-1)
	fd := &finding.Finding{
		Subject: finding.Subject{Group: s.Group},
		Observed: finding.NamedValues{{Name: fmt.Sprintf("U of %s-%d", read.Topic, read.Part), Value: fmt.Sprintf("%d, then %d", was, sourceOffset)}, {Name: fmt.Sprintf("T of %s-%d", m.row.TargetTopicName, m.row.Part), Value: fmt.Sprintf("%d, then %d", m.before, m.now)},
			{Name: "looks apart", Value: finding.FormatAge(f.Model.SnapshotEndMs - e.Model.SnapshotEndMs)}, {Name: "state on " + f.Source, Value: stateText(f.Src, s.Group)}, {Name: "state on " + f.Target, Value: stateText(f.Dst, s.Group)}},
		Cause:           fmt.Sprintf("the group is consuming on both clusters: between two snapshots it moved from %d to %d on %s, and on %s from %d to %d, which matches no checkpoint", was, sourceOffset, f.Source, f.Target, m.before, m.now),
		Consequence:     "Both clusters process the same records. When the group is briefly empty on " + f.Target + ", ",
		Bugs:            []string{"KAFKA-19794"},
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, s.Group), repair.DescribeGroupCommand(f.Dst, s.Group), membersCommand(f, s.Group)},
	}
	if m.checkpoint >= 0 {
		fd.AddEvidence("C.down", m.checkpoint)
	}
	if m.checkpoint > m.now {
		fd.Consequence += fmt.Sprintf("MirrorMaker 2 moves it from %d to %d: the %d offsets in between are skipped there.", m.now, m.checkpoint, m.checkpoint-m.now)
	} else {
		fd.Consequence += fmt.Sprintf("MirrorMaker 2 may commit all its checkpoints unconditionally, which can rewind it (KAFKA-19794); once %s is ahead, it moves the group forward and records are skipped.", f.Source)
	}
	if !members {
		fd.Severity = finding.Warning
		fd.Cause += fmt.Sprintf("; the group has no members on %s, so the commits come from a consumer that uses assign(), or from someone setting offsets", f.Target)
	}
	return fd
}

func chooseSide(x check.MergedFinding) []repair.Fix {
	f, group := x.Flow, x.Subjects[0].Group
	g, _ := flow.LookupGroup(f.Dst, group).Get()
	who := memberList(g.Members.ValueOr(nil))
	if !f.Dst.GroupHasMembers(group) {
		who = "consumers that use assign() are not members; look for any client that commits as " + group
	}
	return []repair.Fix{
		stopConsumers(f, group, who, fmt.Sprintf("If both should consume: give the consumers on %s their own group ID.", f.Target)),
		excludeGroups(f, x.GroupPartitions(), fmt.Sprintf("If it has moved to %s: stop its consumers on %s and exclude it from %s", f.Target, f.Source, f.Name()))}
}
