package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the caveats of a plan for which only the checkpoints are left.

// ownTopicsCaveat is about the target's topics that have the names of the source's, whether they exist yet or not.
func (in *inputs) ownTopicsCaveat(kind plan.CaveatKind, subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(kind, subjects,
		"in %s's own %s. If producers write there, consumers need auto.offset.reset=earliest; or use mm2doctor cutover",
		in.to.Alias, listSubjects(subjects, byTopic))
}

func (in *inputs) topicsWithoutCheckpointsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	onTarget := func(s plan.CaveatSubject) string { return in.flow.TargetTopicName(s.Topic) }
	return caveat(plan.CaveatTopicsWithoutOffsets, subjects,
		"in %s, where no group has a checkpoint. Consumers need auto.offset.reset=earliest there", listSubjects(subjects, onTarget))
}

// unmeasuredLossCaveat says what is known of the unreplicated records if their number was never measured.
func (d *Draft) unmeasuredLossCaveat() plan.Caveat {
	last := activity.LastReplication(d.flow).Report(d.flow)
	if last == nil {
		return caveat(plan.CaveatUnknownDataLoss, nil, "it is unknown how many records on %s were never replicated", d.from.Alias)
	}
	return caveat(plan.CaveatUnknownDataLoss, nil, "unknown; replication from %s was last seen %s ago",
		d.from.Alias, finding.FormatAge(1000*last.AgeSeconds))
}
