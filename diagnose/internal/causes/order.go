package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// urgency orders the findings of one severity. The most urgent comes first.
type urgency int

const (
	startsLoop     urgency = iota // fixing another finding before a replication loop could start the endless duplication
	losesBrokers                  // most other findings follow from that
	decidesAdvice                 // which cluster is production decides what the other findings mean
	stopsFirstStep                // every later step waits for it
	costsRecords                  // or is about replication or a connector, on which the other fixes depend
	hasImpact
	mayHaveImpact // only the log, or a sign in pasted output, speaks of it
	isBackground
)

// lossKey identifies the findings that are the status of a group partition.
type lossKey struct {
	flow string
	code finding.Code
}

// findingsWithLoss returns the findings that leave some group without records or without an offset.
func findingsWithLoss(rows []finding.PartitionResult) map[lossKey]bool {
	hasLoss := map[lossKey]bool{}
	for i := range rows {
		if row := &rows[i]; outcome.Rank(row.Outcome) >= outcome.Rank(finding.OutcomeNoOffset) {
			hasLoss[lossKey{row.Flow, row.Status.Code}] = true
		}
	}
	return hasLoss
}

func (r *reported) urgency(hasLoss map[lossKey]bool) urgency {
	isGap := r.Code == codes.EvidenceDenied && r.Severity < finding.Error
	switch {
	case r.Code == codes.FailbackReinjects:
		return startsLoop
	case r.Slug == slugs.ClusterPartlyDown:
		return losesBrokers
	case r.Code == codes.SourceConnectorNotWorking && r.flow() != nil && standing.Of(r.flow()).Purpose.MayBeLeft():
		return decidesAdvice
	case r.stopsFirstStep && !r.IsInconclusive():
		return stopsFirstStep
	case r.IsLikely:
		return mayHaveImpact
	case r.Kind == finding.KindTransient, isOnlyFigure(&r.Finding):
		return isBackground
	case hasLoss[lossKey{r.Flow, r.Code}]:
		return costsRecords
	case isBackgroundFinding(&r.Finding) && len(r.Consequences) == 0:
		return isBackground
	case isGap, r.Code == codes.TroubleInLog, r.mayBeHarmless:
		return mayHaveImpact
	case r.Stage <= finding.StageReplication || r.Subject.Connector != "":
		return costsRecords
	}
	return hasImpact
}

// concernsGroups reports whether a finding or one of its consequences is about a group or a partition that it consumes, or
// stops the flow for all groups.
func (r *reported) concernsGroups() bool {
	isOfGroup := func(c *candidate) bool { return c.finding.Subject.Group != "" || c.subject.Row.IsSet() }
	return r.ComesFirst || slices.ContainsFunc(r.merged, func(c *candidate) bool {
		return isOfGroup(c) || slices.ContainsFunc(c.effects, isOfGroup) || c.subject.Flow != nil && c.stopsFlow()
	})
}

// strengthInLog orders the findings that only report the log, so that a cause comes before its effects.
func (c *candidate) strengthInLog() strength {
	switch {
	case c.finding.Code != codes.TroubleInLog:
		return noExplanation
	case c.explainsStall:
		return failedStep
	case c.logged == nil:
		return loggedEffect // a known message that does not say why
	}
	return strengthOfLogged(c.logged)
}

// sortFindings puts the gravest finding first. Package answer decides, from the rows of the groups, which one leads.
func sortFindings(all []*reported, hasLoss map[lossKey]bool) {
	for _, r := range all {
		r.ComesFirst = r.urgency(hasLoss) <= stopsFirstStep
		r.IsBackground = r.Severity == finding.Warning && (r.urgency(hasLoss) >= mayHaveImpact || !r.concernsGroups())
	}
	slices.SortStableFunc(all, func(a, b *reported) int {
		return cmp.Or(
			cmp.Compare(b.Severity, a.Severity),
			cmp.Compare(a.urgency(hasLoss), b.urgency(hasLoss)),
			cmp.Compare(a.Stage, b.Stage),
			cmp.Compare(b.strengthInLog, a.strengthInLog),
			cmp.Compare(b.SubjectCount, a.SubjectCount),
			cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Flow, b.Flow),
			cmp.Compare(a.Subject.Group, b.Subject.Group),
			cmp.Compare(a.Subject.Topic, b.Subject.Topic))
	})
}

// withoutRepeats drops each finding that only reports a logged error which another finding shows as its explanation.
func withoutRepeats(all []*reported) []*reported {
	return slices.DeleteFunc(slices.Clone(all), func(r *reported) bool {
		return r.Code == codes.TroubleInLog && slices.ContainsFunc(all, func(other *reported) bool {
			hasIt := other.Log == r.Log || other.winner.namesCause() && other.winner.hasSameLoggedCause(r.first().logged)
			return other.Code != codes.TroubleInLog && other.Flow == r.Flow && other.Severity >= r.Severity && hasIt
		})
	})
}
