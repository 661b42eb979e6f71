package follow

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isCompacted knows only the topics that existed at startup.
func (c *cluster) isCompacted(topic string) bool {
	policy := flow.FindConfigEntry(c.topics[topic].Config.OrZero(), "cleanup.policy")
	return policy != nil && kafka.IsCompacted(policy.Value)
}

// isNearlyExact reports whether the records were compared, and leave open only a tolerable number of duplicates. No more
// can be expected where the clusters have compacted different records around the commit.
func isNearlyExact(r *plan.Row, a *planner.TranslationResult, maxDuplicates int64) bool {
	isCompared := (r.Verdict == exactness.Ambiguous || r.Verdict == exactness.ExactMayRepeat) && !a.OverBudget
	isHeld := r.Obstacle != nil
	isPassed := r.CurrentCommit != nil && r.CurrentCommit.Offset > *r.TranslatedOffset()
	return isCompared && !isHeld && !isPassed && r.MaxDuplicates <= maxDuplicates
}
