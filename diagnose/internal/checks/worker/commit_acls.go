package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var commitACLs = check.Check{
	Code:          codes.GroupOffsetCommitDenied,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup,
	Applies:       mayLackCommitACLs,
}.OnRow(findCommitDenial)

func mayLackCommitACLs(model *flow.Model, s flow.CheckSubject) bool {
	return hasACLEvidence(model, s) && (flow.AwaitsGroupOffsetSync(model, s) || isNextCommitDenied(s.Row))
}

// isNextCommitDenied is for a commit that MirrorMaker 2 has yet to try: the target offset is right until the group consumes further,
// or group offset sync must first be turned on. Nothing has failed yet, so the ACLs are not enough: it takes the brokers' own answer.
func isNextCommitDenied(row flow.GroupPartition) bool {
	f, read := row.Flow, access.GroupOperation("READ", row.Group)
	if !row.Checkpoint().Known() || !row.KnownToPassCheckpointFilters() || row.ActiveOnTarget() {
		return false
	}
	if needsSyncTurnedOn(row) {
		return walk.WouldBeDeniedToMM2(f, f.Dst, read)
	}
	checkpoint, offset, hasOffset, _ := row.CompareTargetWithCheckpoint()
	return hasOffset && offset == checkpoint.Downstream && walk.IsDeniedToMM2(f, f.Dst, read)
}

// needsSyncTurnedOn reports whether group offset sync is off, and nothing else is meant to keep the group's offset current.
func needsSyncTurnedOn(row flow.GroupPartition) bool {
	f := row.Flow
	if f.IsGroupOffsetSyncOn() != tristate.No {
		return false
	}
	isWanted := standing.Of(f).Judged == standing.ByOffsets && !f.Ignores(slugs.GroupOffsetSyncDisabled, row.Group, row.Topic)
	return isWanted && standing.UpkeepOf(f, row.Group).HasNoWriter && standing.GroupOf(f, row.Group).MayLiveOnSource
}

// findCommitDenial reports a checkpoint that cannot be committed for lack of READ on the group or the target topic.
func findCommitDenial(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if f.IsGroupOffsetSyncOn() == tristate.Unknown && !f.HasSyncedAnyGroup() {
		return nil // MirrorMaker 2 is not known to try
	}
	d := aclDenial{flow: f, subject: row.FindingSubject(), hasSymptom: true}
	needed := slices.Concat(walk.Operations(steps.TargetGroup, row.Group, steps.Commit),
		walk.Operations(steps.TargetTopic, row.TargetTopicName, steps.Commit))
	if d.addIfDenied(f.Dst, needed...); d.isEmpty() {
		d.addIfLockedOut(row, needed)
	}
	d.fallBackOnLog(func(m snapshot.LogMessage) bool {
		return m.Group == row.Group && isCommitFailure(m) && (m.Topic == "" || m.Topic == row.TargetTopicName)
	})
	if d.isEmpty() {
		return nil
	}
	return commitDenial{aclDenial: d, row: row}
}

// addIfLockedOut evaluates the ACLs if MirrorMaker 2's settings name no principal. If it may be a super user, or its name is
// inferred, they only explain a commit that is overdue.
func (d *aclDenial) addIfLockedOut(row flow.GroupPartition, needed []access.Operation) {
	f, principal := d.flow, walk.PrincipalOn(d.flow, d.flow.Dst)
	if principal != "" && principal != access.Anonymous || f.Dst.HidesSetting(access.KeySuperUsers) && !isOverdue(row) {
		return
	}
	if principal == "" && isOverdue(row) {
		principal = committingPrincipalCache.PerFlow(f, findCommittingPrincipal)
	}
	d.targetPrincipal = principal
	d.onTarget = slices.DeleteFunc(needed, func(op access.Operation) bool { return !walk.IsLockedOut(f, f.Dst, principal, op) })
}

func isOverdue(row flow.GroupPartition) bool { return standing.ChainOf(row).Commit.IsOverdue() }

var committingPrincipalCache flow.Cache[string]

// findCommittingPrincipal names MirrorMaker 2 where its settings do not, as with mutual TLS: it is the only principal that may commit
// for all the groups whose checkpoints are committed. One group is not enough, since its own application may do that too.
func findCommittingPrincipal(f *flow.Flow) string {
	authorizer, whyUnknown := f.Dst.Authorizer()
	if whyUnknown != nil {
		return ""
	}
	isServed := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.Part >= 0 && row.Checkpoint().Known() && row.KnownToPassCheckpointFilters() {
			wasServed, isSeen := isServed[row.Group]
			isServed[row.Group] = (wasServed || !isSeen) && row.TargetOffset().Known() && !row.HasRunOnTarget() && !isOverdue(row)
		}
	}
	aclsOf, groupsOf, served := authorizer.ByResource(), map[string]int{}, 0
	for group := range isServed {
		if op := access.GroupOperation("READ", group); isServed[group] && len(aclsOf(op).ACLs()) > 0 {
			served++
			for _, principal := range aclsOf(op).AllowedPrincipals(op) {
				groupsOf[principal]++
			}
		}
	}
	var candidates []string
	for principal, groups := range groupsOf {
		if groups == served {
			candidates = append(candidates, principal)
		}
	}
	if served < 2 || len(candidates) != 1 || candidates[0] == "User:*" {
		return ""
	}
	return candidates[0]
}

// commitDenial is a missing ACL that keeps a checkpoint from being committed on the target.
type commitDenial struct {
	aclDenial
	row flow.GroupPartition
}

func (p commitDenial) Finding() *finding.Finding {
	f, row := p.flow, p.row
	checkpoint, targetOffset, hasOffset, isBehind := row.CompareTargetWithCheckpoint()
	fd := p.aclDenial.Finding()
	fd.Severity = finding.Error
	if isBehind {
		fd.Cause += fmt.Sprintf(". The offset of %s for %s-%d on %s stays at %s instead of %d",
			row.Group, row.Topic, row.Part, f.Target, flow.FormatOffsetOrNone(targetOffset, hasOffset), checkpoint.Downstream)
	}
	fd.Consequence = "After a failover, the group resumes from an old offset, or uses auto.offset.reset if it has no offset."
	fd.AddEvidence("C", f.Model.FormatCheckpoint(checkpoint))
	fd.Observed = append(fd.Observed, flow.TargetOffsetEvidence(targetOffset, hasOffset))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}
