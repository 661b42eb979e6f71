package apply

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// mayBeOvertakenBySync reports whether the normal work of group offset sync explains a commit above the planned offset:
// the group goes on consuming on the source, and MirrorMaker 2 follows it.
func (e *engine) mayBeOvertakenBySync(j *groupJob, p *partitionJob, now *plan.CommittedOffset) bool {
	if now == nil || p.want == nil || now.Offset <= p.want.Offset {
		return false
	}
	hasAdvanced := p.before == nil || now.Offset > p.before.Offset
	isFollowed := e.plan.IsActiveOnSource(j.plan) && j.plan.Persistence.IsOnlyRaised()
	return hasAdvanced && isFollowed && p.authorOf(*now, LiveGroup{}).MayBe(committer.MirrorMaker)
}

// refuseOvertaken uses the codes of any other unexpected commit, because a consumer that commits no leader epoch looks the same.
func (e *engine) refuseOvertaken(j *groupJob, p *partitionJob, now *plan.CommittedOffset, wasCheckedBefore bool) {
	code, source := codes.PlanStale, e.plan.From.Alias
	if wasCheckedBefore {
		code = codes.CommitsWithoutMembers
	}
	reason := fmt.Sprintf("%s moved from %s to %s, past the planned %d. The group is still active on %s, so this is "+
		"probably MirrorMaker 2's group offset sync", p.tp, formatCommit(p.before), formatCommit(now), p.want.Offset, source)
	fix := fmt.Sprintf("a standby needs nothing: leave MirrorMaker 2 running. To move the group, stop its consumers on %s "+
		"first, and translate again", source)
	j.isOvertaken = true
	j.refuse(code, reason, fix)
}

// isForetoldOverwrite reports whether the offset is now the wrong checkpoint that the plan expected MirrorMaker 2 to commit.
func isForetoldOverwrite(j *groupJob, p *partitionJob, now *plan.CommittedOffset) bool {
	foretold := j.plan.Persistence.Skips
	if foretold == nil || now == nil {
		return false
	}
	isThatOffset := foretold.Topic == p.tp.Topic && foretold.Partition == p.tp.Partition && foretold.Offset == now.Offset
	return isThatOffset && p.authorOf(*now, LiveGroup{}).MayBe(committer.MirrorMaker)
}
