package commit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var activeOnTarget = check.Check{
	Code:          codes.GroupActiveOnTarget,
	Granularity:   finding.PerGroupPartition,
	SplitBy:       finding.PerGroup,
	RequiredFacts: finding.TargetGroup | finding.TargetOffset,
	Applies:       isMeantToBeSynced,
}.OnRow(findMembersOnTarget)

// isMeantToBeSynced also holds in a topic that the filter has lost. Once its records arrive again, members on the target read them.
func isMeantToBeSynced(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) || !s.Row.GroupFilterDecision().IsExcluded() && activity.CountStoppedByFilter(s.Row) != nil
}

// findMembersOnTarget reports a group that has members on the target. The broker accepts commits for such a group only
// from its members, so MirrorMaker 2 cannot update its offsets.
func findMembersOnTarget(row flow.GroupPartition) check.Problem {
	if !row.ActiveOnTarget() || standing.RowOf(row).Progress == standing.Moved {
		return nil
	}
	p := membersOnTarget{row: row, runsOnBoth: standing.RowOf(row).HasMembersOnBoth && (shouldBeSynced(row) || hasReadAhead(row))}
	wanted, hasWanted := offsetMM2WouldCommit(row)
	offset, hasOffset := row.TargetOffset().Value()
	switch f := row.Flow; {
	case f.IsGroupOffsetSyncOn() == tristate.No:
	case !hasWanted:
		p.mayBlockCommit = row.Checkpoint().Unknown() && f.Model.IsFromPaste()
	case !hasOffset || offset < wanted.offset:
		p.blocked = &wanted
	}
	return p
}

// shouldBeSynced also holds while offset sync is off by mistake, since the members would block it as soon as it is on.
func shouldBeSynced(row flow.GroupPartition) bool {
	f := row.Flow
	isMeantToBeOn := standing.Of(f).Judged == standing.ByOffsets && f.ReverseFlow() == nil && !f.Ignores(slugs.GroupOffsetSyncDisabled, row.Group, "")
	return f.IsGroupOffsetSyncOn() != tristate.No || offsetbounds.HasFreshState(f) || isMeantToBeOn
}

func hasReadAhead(row flow.GroupPartition) bool { return outcome.Predict(row).HasReadAhead }

// pendingCommit is an offset that MirrorMaker 2 would commit on the target.
type pendingCommit struct {
	offset         int64
	isCheckpointed bool // otherwise it is the translation of the current source offset
}

// offsetMM2WouldCommit returns the checkpoint's downstream offset or, if higher, the translation of the current source offset.
func offsetMM2WouldCommit(row flow.GroupPartition) (wanted pendingCommit, ok bool) {
	if offset := checkpointOffset(row); offset >= 0 {
		wanted, ok = pendingCommit{offset: offset, isCheckpointed: true}, true
	}
	if sourceOffset, known := row.SourceOffset().Value(); known {
		if next, known := row.NextTranslation(sourceOffset); known && next > wanted.offset {
			return pendingCommit{offset: next}, true
		}
	}
	return wanted, ok
}

type membersOnTarget struct {
	row            flow.GroupPartition
	blocked        *pendingCommit // nil if no commit is known to be pending
	mayBlockCommit bool           // the pasted output has no checkpoints, which would show a pending commit
	// runsOnBoth makes the members a fault even without a pending commit, because the source's offsets keep advancing.
	runsOnBoth bool
}

func (p membersOnTarget) Finding() *finding.Finding {
	row, f, group := p.row, p.row.Flow, p.row.TargetGroup().OrZero()
	state, members := group.State.OrZero(), group.Members.OrZero()
	count := "members"
	if len(members) > 0 {
		count = finding.CountWithNoun(len(members), "member")
	}
	fd := &finding.Finding{Cause: fmt.Sprintf("%s has %s on %s", row.Group, count, f.Target)}
	fd.AddEvidence("state on "+f.Target, string(state))
	fd.AddEvidence("members", len(members))
	if offset, ok := row.SourceOffset().Value(); ok {
		fd.AddEvidence("U", offset)
	}
	addCheckpointEvidence(fd, row)
	addTargetOffset(fd, row)
	fd.Confirm(membersCommand(f, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))

	switch {
	case p.blocked != nil:
		p.describeBlockedCommit(fd)
	case p.runsOnBoth:
		fd.Severity = finding.Warning
		fd.Cause += fmt.Sprintf(", as when a test consumer uses its ID, and also consumes %s on %s", row.Topic, f.Source)
		switch isOff := f.IsGroupOffsetSyncOn() == tristate.No; {
		case isOff && hasReadAhead(row):
			fd.Title = "A consumer on {target} has read ahead in {group}"
		case isOff:
			fd.Cause += ". The broker accepts no other commits for it meanwhile"
		default:
			fd.Cause += ". The broker rejects MirrorMaker 2's commits meanwhile"
		}
		fd.Consequence = fmt.Sprintf("The group's offsets on %s do not follow those on %s. A failover skips whatever "+
			"only the consumers on %[1]s have read.", f.Target, f.Source)
	case p.mayBlockCommit:
		fd.Severity = finding.Warning
		fd.Cause += ", so the broker rejects MirrorMaker 2's commits. Only its checkpoint can show whether one is pending"
		fd.Consequence = "The group's offsets on " + f.Target + " are not synced from " + f.Source + ". This is " +
			"expected after a failover."
	default:
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause += "; no commit is pending"
		fd.Consequence = "MirrorMaker 2 does not change the offsets of a group that has members. This is expected " +
			"after the group has failed over to " + f.Target + ". If the group is also still consuming on " + f.Source +
			", each record is processed twice. `--observe 20s` shows whether the group commits on both clusters " +
			"(MM2D-308)."
	}
	return fd
}

func (p membersOnTarget) describeBlockedCommit(fd *finding.Finding) {
	f, origin := p.row.Flow, "translate(U)"
	if p.blocked.isCheckpointed {
		origin = "C"
	}
	fd.AddEvidence("waiting", fmt.Sprintf("%s = %d", origin, p.blocked.offset))
	fd.Cause += fmt.Sprintf(", so the broker rejects MirrorMaker 2's commits (UNKNOWN_MEMBER_ID). For %s-%d, ", p.row.Topic, p.row.Part)
	if p.row.TargetOffset().Absent() {
		fd.Cause += fmt.Sprintf("it has no offset there, but should have %d", p.blocked.offset)
		fd.Consequence = "The group gets no offsets on " + f.Target + ". After a failover, auto.offset.reset decides where it starts."
		return
	}
	fd.Cause += fmt.Sprintf("its offset there is %s, and MirrorMaker 2 would commit %d", targetOffsetText(p.row), p.blocked.offset)
	fd.Consequence = "The group's offsets on " + f.Target + " no longer follow those on " + f.Source + ". After a " +
		"failover, the group continues from the offsets that its consumers on " + f.Target + " commit."
}

// Fixes returns two alternatives: stop the group's consumers on the target, or exclude the group from the flow if it
// has failed over.
func (p membersOnTarget) Fixes(m check.MergedFinding) []repair.Fix {
	f, group, members := m.Flow, p.row.Group, p.row.TargetGroup().OrZero().Members.OrZero()
	closing := "MirrorMaker 2 commits once the group is empty."
	ifMoved := fmt.Sprintf("If %s has moved to %s, add it to groups.exclude of %s against a rewind (KAFKA-19794)", group, f.Target, f.Name())
	if p.runsOnBoth {
		closing = "Give a test consumer its own group ID."
		ifMoved = fmt.Sprintf("If it is moving to %[3]s, or belongs on both clusters (declare homes: {%[1]q: [%[2]s, %[3]s]} in "+
			".mm2doctor.yaml), add it to groups.exclude of %[4]s", group, f.Source, f.Target, f.Name())
	}
	if slices.ContainsFunc(members, func(m snapshot.Member) bool { return m.InstanceID != "" }) {
		closing += " A static member (group.instance.id) stays until its session times out."
	}
	stop := stopConsumersFix(f, group, memberList(members), closing)
	if rows := m.GroupPartitions(); p.runsOnBoth && slices.ContainsFunc(rows, hasReadAhead) && !standing.Of(f).Purpose.MayBeLeft() {
		stop = stopAndRewindFix(f, rows, memberList(members), closing)
	}
	return stopOrExcludeFixes(p.row, stop, excludeGroupsFix(f, m.GroupPartitions(), ifMoved))
}

// stopAndRewindFix is for consumers that have read ahead on the target. Its first step lists them.
func stopAndRewindFix(f *flow.Flow, rows []flow.GroupPartition, consumers, closing string) repair.Fix {
	return repair.Fix{
		Mode:   mm2.ModeKafka,
		WaitMs: repair.NextCommitWaitMs(f),
		Text:   strings.TrimSpace("Stop its consumers on " + f.Target + ", and rewind it. " + closing),
		Steps:  append([]repair.Step{stopConsumersStep(f, rows[0].Group, ": "+consumers)}, repair.RewindAfterStopSteps(f, rows)...),
	}
}
