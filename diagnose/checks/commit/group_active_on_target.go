package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var activeOnTarget = check.Check{Code: codes.GroupActiveOnTarget, Granularity: finding.PerGroupPartition, SplitBy: finding.PerGroup, RequiredFacts: finding.TargetGroup | finding.TargetOffset,
	Applies: flow.MayPassCheckpointFilters, Run: findActive, Fixes: fixActiveOnTarget}

func findActive(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	if !row.ActiveOnTarget() || row.HasMoved() {
		return nil
	}
	g, _ := row.TargetGroup().Get()
	targetOffset, known := row.TargetOffset().Get()
	has := known == snapshot.Known
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "state on " + f.Target, Value: string(g.State.ValueOr(""))}, {Name: "members", Value: len(g.Members.ValueOr(nil))}},
		Cause:           fmt.Sprintf("group %s is %s on %s with %s", row.Group, g.State.ValueOr(""), f.Target, memberCount(g)),
		ConfirmCommands: []finding.SuggestedCommand{membersCommand(f, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if sourceOffset, st := row.SourceOffset().Get(); st == snapshot.Known {
		fd.AddEvidence("U", sourceOffset)
	}
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	}
	fd.Observed = append(fd.Observed, flow.TargetOffsetEvidence(targetOffset, has))
	want, name := pendingCommit(row)
	if name == "" && row.Checkpoint().Unknown() && f.Model.IsFromPaste() && f.IsGroupOffsetSyncOn() != flow.No {
		fd.Severity = finding.Warning
		fd.Cause += "; the broker rejects MirrorMaker 2's commits while the group has members. Only its checkpoint can show whether a commit is pending"
		fd.Consequence = "The group's offsets on " + f.Target + " are not synced from " + f.Source + ". This is expected after a failover."
		return fd
	}
	if hasPendingCommit := name != "" && (!has || targetOffset < want); !hasPendingCommit || f.IsGroupOffsetSyncOn() == flow.No {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause += "; no commit is pending"
		fd.Consequence = "MirrorMaker 2 does not change the offsets of a group that has members. This is expected after the group has failed over to " + f.Target + "; if it is also still consuming on " + f.Source + ", each record is processed twice: `--observe 20s` shows whether it commits on both clusters (MM2D-308)."
		return fd
	}
	fd.AddEvidence("waiting", fmt.Sprintf("%s = %d", name, want))
	fd.Cause += fmt.Sprintf("; the broker rejects MirrorMaker 2's commit while the group has members (UNKNOWN_MEMBER_ID), so its offset stays at %s instead of %d", flow.FormatOffsetOrNone(targetOffset, has), want)
	fd.Consequence = "The group's offsets on " + f.Target + " no longer follow those on " + f.Source + ": after a failover it continues from wherever its members on " + f.Target + " are."
	return fd
}

// pendingCommit returns the offset that MirrorMaker 2 would commit on the target: the checkpoint's downstream offset or, if higher, the
// translation of the current source offset. name labels it in the finding's evidence, and is "" if neither exists.
func pendingCommit(row flow.GroupPartition) (want int64, name string) {
	if c, st := row.Checkpoint().Get(); st == snapshot.Known && c.Downstream >= 0 {
		want, name = c.Downstream, "C"
	}
	sourceOffset, known := row.SourceOffset().Get()
	if known != snapshot.Known {
		return want, name
	}
	if tr, st, _ := row.SimulateTranslation(sourceOffset); st == snapshot.Known && tr.Known && !tr.Untranslatable && tr.TargetOffset > want {
		return tr.TargetOffset, "translate(U)"
	}
	return want, name
}

func memberCount(g snapshot.Group) string {
	if ms := g.Members.ValueOr(nil); len(ms) > 0 {
		return finding.CountWithNoun(len(ms), "member")
	}
	return "members that the broker does not list"
}

func fixActiveOnTarget(x check.MergedFinding) []repair.Fix {
	g, _ := x.FirstGroupPartition().TargetGroup().Get()
	ms := g.Members.ValueOr(nil)
	then := "MirrorMaker 2 commits the offset once the group is empty."
	if slices.ContainsFunc(ms, func(m snapshot.Member) bool { return m.InstanceID != "" }) {
		then += " A static member (group.instance.id) stays in the group until its session times out."
	}
	f, group := x.Flow, x.FirstGroupPartition().Group
	stop := stopConsumers(f, group, memberList(ms), then)
	leave := excludeGroups(f, x.GroupPartitions(), fmt.Sprintf("If %s has taken over: MirrorMaker 2 may rewind %s there when its consumers restart (KAFKA-19794). Exclude it from %s", f.Target, group, f.Name()))
	return []repair.Fix{stop, leave} // stop comes first: a group that had really failed over would be past the checkpoint
}
