package verify

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ChangedOffsets returns the groups whose target offsets differ from the plan, and the reason for the first. It skips
// groups that have resumed, and those in known, which were already reported. It also ignores an offset that MirrorMaker
// 2 has advanced, if the plan found that harmless.
func ChangedOffsets(
	s *situation.Situation, rec *record.Recorder, p *plan.Plan, v Result, known []string,
) (groups []string, reason string) {
	if v.Verification == nil {
		return nil, ""
	}
	mayBeRaised := GroupsThatSyncMayRaise(rec, p)
	for _, g := range v.Groups {
		moved := rec.Move.Group(g.Group)
		if moved == nil || !rec.Awaits(s, moved) || sorted.Contains(known, g.Group) {
			continue
		}
		for _, partition := range g.Partitions {
			commit, isOfThirdCluster := v.thirdClusterCommits[verifiedAt(g.Group, partition)]
			switch {
			case commit.maySkip && !rec.Move.IsDrill():
				groups, reason = append(groups, g.Group), cmp.Or(reason, partition.Reason)
			case isUnexpectedChange(partition, mayBeRaised[g.Group] || isOfThirdCluster):
				groups, reason = append(groups, g.Group), cmp.Or(reason, explainChange(rec, p, g.Group, partition))
			}
		}
	}
	return groups, reason
}

// explainChange says why an offset differs from the plan. A run that has written it itself knows that the plan was applied,
// and its lock has prevented a rollback.
func explainChange(rec *record.Recorder, p *plan.Plan, group string, partition apply.PartitionVerification) string {
	planned := slices.IndexFunc(p.Groups, func(g plan.Group) bool { return g.Group == group })
	isRestored := rec.IsWriter && isAbovePlan(partition) && planned >= 0 && wasCommittedBefore(&p.Groups[planned], partition)
	if !isRestored {
		return partition.Reason
	}
	return "it is back at its earlier offset: a test consumer or MirrorMaker 2 has committed that again, " +
		"or its own consumers, without members, have already caught up"
}

// isUnexpectedChange reports whether a partition's offset differs from the plan for a reason other than the group's own
// consumers. If maySyncRaise is set, an offset that MirrorMaker 2 has advanced is expected too. An unreadable offset
// does not count as changed.
func isUnexpectedChange(partition apply.PartitionVerification, maySyncRaise bool) bool {
	switch partition.Verdict {
	case apply.VerdictAsPlanned, apply.VerdictTakenOverByConsumers, apply.VerdictUnreadable:
		return false
	case apply.VerdictOverwrittenByMM2:
		return !maySyncRaise || !isAbovePlan(partition)
	}
	return true
}

// GroupsThatSyncMayRaise reports, by group, whether the plan expects that group offset sync may advance its offsets,
// but only over records that the group has already consumed. In a drill, it goes on for all groups.
func GroupsThatSyncMayRaise(rec *record.Recorder, p *plan.Plan) map[string]bool {
	mayBeRaised := map[string]bool{}
	for _, g := range p.Groups {
		mayBeRaised[g.Group] = g.Persistence.IsOnlyRaised() || rec.Move.IsDrill()
	}
	return mayBeRaised
}
