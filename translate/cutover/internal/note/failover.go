package note

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// UnknownSource say what a failover cannot know of its source. Only the plan of all groups names those that it lacks.
func UnknownSource(s *situation.Situation, all *plan.Plan, unsetGroups plan.Shortfalls) []string {
	notes := lists.Map(s.History.PlanErrors(), error.Error)
	for _, c := range all.Caveats {
		if c.Kind == plan.CaveatUnknownGroups || c.Kind == plan.CaveatExcludedTopics {
			notes = append(notes, c.Text())
		}
	}
	if unset := unsetGroups.Open(); len(unset) > 0 {
		notes = append(notes, unset.Cause(s.Direction())+". "+unset.IgnoreAdvice(s.Direction()))
	}
	return notes
}

const NoInventory = "No state file says what the groups write, or which ACLs they need. Add each output topic with --topic."

// UnconsumedTopics is for the replicated topics that a failover leaves out, since no group uses them.
func UnconsumedTopics(s *situation.Situation, topics []string) string {
	return fmt.Sprintf("No known group consumes %s. If producers write there on %q, add each with --topic, "+
		"now or on the way back. Otherwise their records stay behind.", flow.JoinTruncated(sorted.Set(topics), 5), s.To.Alias)
}

// StateAge say how old the state file is from which a plan was made. They are only for the readiness check: their text
// changes every second, so a move would keep it once for each plan.
func StateAge(s *situation.Situation, p *plan.Plan) (cutover.NoteKind, []string) {
	age, isFromFile := ofplan.FindCaveat(p, plan.CaveatStateAge), s.WithSource == nil
	switch {
	case age == nil, !isFromFile:
		return cutover.NotePlain, nil
	case age.HasStateGaps:
		return cutover.NotePlain, []string{age.Text()}
	}
	return cutover.NoteStateAge, []string{age.Text()}
}

// ResumingFlow returns a warning that f, the flow from the lost cluster, will resume when that cluster is back. A
// Connect worker keeps its connectors in its config topic, and starts them by itself. It returns nil if f is nil, does
// not run on Connect, or is seen to be stopped.
func ResumingFlow(f *flow.Flow) []string {
	if f == nil || !f.RunsOnConnect() || activity.StatusOf(f).IsHalted() {
		return nil
	}
	return []string{fmt.Sprintf("%s is not seen to be stopped. It resumes by itself when %q and its worker are back, "+
		"and then appends old records after new ones on %q. To prevent that, stop its connectors. "+
		"If the worker is down, start it for that only while it cannot reach %[2]q, as behind a firewall rule.",
		f.Name(), f.Source, f.Target)}
}
