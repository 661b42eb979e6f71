package apply

import "github.com/mm2doctor/mm2doctor/translate/plan"

// OutcomeWithoutWrites returns the outcome of a plan that is not applied, without contacting a cluster. The *Refusal gives the reason, and
// is nil if the plan has nothing to write. command is "apply", "resume" or "rollback".
func OutcomeWithoutWrites(p *plan.Plan, command string, why *Refusal, o Options) *Outcome {
	o.setDefaults()
	e := &engine{
		plan: clonePlan(p),
		opts: o,
		out: &Outcome{
			SchemaVersion: SchemaVersion,
			Tool:          o.Tool,
			Command:       command,
			Flow:          p.Flow,
			Direction:     p.Direction,
			Cluster:       p.To,
			PlanDigest:    p.Digest,
			Refusal:       why,
			Started:       o.timestamp(),
		},
	}
	e.jobs = newJobs(e.plan, nil)
	for _, j := range e.jobs {
		if why != nil {
			j.refuse(why.Code, why.Reason, why.Fix)
			continue
		}
		for _, r := range j.rows {
			if r.plan.Action == plan.ActionAlreadyCorrect && j.refusal == nil {
				r.state, r.found = StateAlreadyCorrect, r.before
			}
		}
	}
	return e.finish()
}
