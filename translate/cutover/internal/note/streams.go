package note

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// StreamsApplications returns the Kafka Streams applications among the groups of a plan, with the risk to their state.
func StreamsApplications(
	p *plan.Plan, view *situation.SourceView, cameByFailover func(group string) bool,
) (found []history.StreamsApplication) {
	// Kafka Streams finds a changelog on the target only if it is replicated under the same name.
	arrives := map[string]bool{}
	for _, t := range ofplan.TopicMoves(p) {
		arrives[t.Topic] = t.Topic == t.TargetTopic
	}

	for _, g := range p.Groups {
		changelogs := view.ChangelogsOf(g.Group)
		if len(changelogs) == 0 && !g.IsStreams {
			continue
		}

		application := history.StreamsApplication{Group: g.Group}
		switch {
		case slices.ContainsFunc(changelogs, func(topic string) bool { return !arrives[topic] }):
			application.Risk = history.RiskNoChangelog
		case ofplan.IsMadeWithoutSource(p):
			application.Risk = history.RiskFailover
		case cameByFailover(g.Group):
			application.Risk = history.RiskAfterFailover
		}
		found = append(found, application)
	}
	return found
}

// WithFinalRisks returns a copy of applications, with RiskInexactOffsets for each that has no other risk and may get
// duplicates or miss records. p must have been made after the applications stopped, since only then are its counts
// final.
func WithFinalRisks(applications []history.StreamsApplication, p *plan.Plan) []history.StreamsApplication {
	isInexact := map[string]bool{}
	for _, g := range p.Groups {
		sum := ofplan.SumOffsets(p, g)
		maySkip := sum.MaxSkipped > 0 || sum.IsSkippedUnknown || sum.Unchanged > 0
		isInexact[g.Group] = maySkip || sum.MaxDuplicates > 0
	}

	leavesRecordsBehind := ofplan.LagWait(p).Records > 0
	applications = slices.Clone(applications)
	for i, application := range applications {
		if application.Risk == "" && (isInexact[application.Group] || leavesRecordsBehind) {
			applications[i].Risk = history.RiskInexactOffsets
		}
	}
	return applications
}
