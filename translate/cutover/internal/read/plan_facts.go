package read

import (
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// PlanFacts reads only what the plan gives a reason for, since the applications may be stopped.
func (r *Reader) PlanFacts(ctx context.Context, s *situation.Situation, p *plan.Plan) (facts situation.PlanFacts) {
	if slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Code == codes.WillBeOverwritten }) {
		facts.SyncingFlow = r.Flows(ctx, s)[s.From.Alias]
	}
	facts.AbsentTopics = r.Target.absentTopics(ctx, producer.UnconsumedTopics(s, p))
	if len(facts.AbsentTopics) > 0 {
		r.Explain(ctx, s, "the broker settings", func(ctx context.Context) { facts.CreatesOnDemand = r.Target.createsTopicsOnDemand(ctx) })
	}

	consumed, unconsumed := producer.TopicsToCreate(s, p, facts)
	if topics := sorted.Set(slices.Concat(consumed, unconsumed)); len(topics) > 0 {
		remote, _ := ofplan.Replicas(p, topics)
		r.Explain(ctx, s, "the topic settings", func(ctx context.Context) {
			facts.Settings = r.Target.copiedSettingsOf(ctx, slices.Collect(maps.Values(remote)))
		})
		facts.Target = r.session.AccessTo(s.To.Alias)
	}
	return facts
}
