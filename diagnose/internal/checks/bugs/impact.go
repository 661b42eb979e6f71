package bugs

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// bugImpact is the worst effect that a bug has on a flow, and the group partitions that suffer it.
type bugImpact struct {
	assessment bugs.Assessment
	rows       []flow.GroupPartition
}

var partitionBugsCache flow.Cache[map[string]bugImpact]

func assessBug(f *flow.Flow, rule ReportingRule, bug bugs.Bug) bugImpact {
	if !rule.PerPartition {
		return bugImpact{assessment: bug.Assess(clues.KnownBugInputs(f))}
	}
	return partitionBugsCache.PerFlow(f, assessPartitionBugs)[bug.ID]
}

// assessPartitionBugs returns, by bug ID, the impact of the per-partition bugs that the flow's release certainly has.
// It assesses all bugs in one loop over the group partitions, because gathering the data of a group partition takes far
// longer than testing it against a bug.
func assessPartitionBugs(f *flow.Flow) map[string]bugImpact {
	var ratings []*impactCollector
	flowFacts := clues.KnownBugInputs(f)
	for _, rule := range ReportingRules {
		bug, _ := bugs.Lookup(rule.ID)
		if rankOf, isAffected := bug.ApplicabilityFunc(flowFacts); rule.PerPartition && isAffected {
			ratings = append(ratings, &impactCollector{bug: bug, rankOf: rankOf})
		}
	}
	if ratings == nil {
		return nil
	}

	var rowFacts bugs.FlowFacts // declared here so that it is allocated once
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || row.Topic == "" || isBeforeLogStart(row) {
			continue
		}
		rowFacts = clues.KnownBugInputsOf(row, flowFacts)
		for _, r := range ratings {
			r.add(row, &rowFacts)
		}
	}
	impacts := map[string]bugImpact{}
	for _, r := range ratings {
		impacts[r.bug.ID] = r.worst
	}
	return impacts
}

// impactCollector collects the group partitions on which one bug has its worst effect.
type impactCollector struct {
	bug    bugs.Bug
	rankOf func(*bugs.FlowFacts) bugs.Applicability
	worst  bugImpact
}

func (r *impactCollector) add(row flow.GroupPartition, facts *bugs.FlowFacts) {
	rank, worstRank := r.rankOf(facts), r.worst.assessment.Applicability
	if rank < bugs.AppliesWithoutSymptoms || rank < worstRank {
		return
	}
	if rank == bugs.DamageOnRestart && !isFarBehind(row) {
		return
	}
	if rank > worstRank {
		r.worst = bugImpact{assessment: r.bug.Assess(*facts)}
	}
	r.worst.rows = append(r.worst.rows, row)
}

// isBeforeLogStart reports whether the group's source offset is below the log start offset, which no release can
// translate.
func isBeforeLogStart(row flow.GroupPartition) bool {
	offset, hasOffset := row.SourceOffset().Value()
	partition, hasPartition := row.SourcePartition().Value()
	return hasOffset && hasPartition && offset < partition.Start.OrZero()
}

// isFarBehind reports whether the group's source offset is more than offset.lag.max below the newest offset sync. Only
// such a group suffers when a task restart discards the older syncs: a group with less lag soon passes the newest one.
func isFarBehind(row flow.GroupPartition) bool {
	offset, hasOffset := row.SourceOffset().Value()
	syncs, hasSyncs := row.SyncSummary().Value()
	lagMax, _ := row.Flow.OffsetLagMax()
	return hasOffset && hasSyncs && syncs.Newest.Upstream-offset > lagMax+1
}
