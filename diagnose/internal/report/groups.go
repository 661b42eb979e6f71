package report

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// groupOutcomes returns what a failover would mean for each group, the worst first.
func groupOutcomes(d *causes.Diagnosis) []finding.GroupOutcome {
	groups, waits := outcome.OfGroups(d.Model, d.Results), mostTellingWaits(d.Rows)
	for i := range groups {
		g := &groups[i]
		if hasDeparted := g.Partitions == 0; !hasDeparted {
			g.OpenLink = waits[check.Key{Flow: g.Flow, Group: g.Group}].link
		}
		coverByStop(g, d.StopOf(g.Flow))
	}
	return outcome.AcrossFlows(d.Model, groups)
}

// rowWait is the open link of one group partition.
type rowWait struct {
	link    finding.OpenLink
	outcome finding.FailoverOutcome
}

// mostTellingWaits returns, by flow and group, the wait that stands for all the group's partitions.
func mostTellingWaits(rows []*causes.Row) map[check.Key]rowWait {
	waits := map[check.Key]rowWait{}
	for _, row := range rows {
		if row.Result.Outcome == finding.OutcomeExcluded {
			continue
		}
		own := rowWait{row.OpenLink(), row.Result.Outcome}
		if own.link.Wait == finding.NoWait {
			continue
		}
		key := check.Key{Flow: row.Result.Flow, Group: row.Result.Group}
		if other, exists := waits[key]; !exists || own.tellsMoreThan(other) {
			waits[key] = own
		}
	}
	return waits
}

// tellsMoreThan prefers the earliest stop, and then the worst outcome.
func (w rowWait) tellsMoreThan(other rowWait) bool {
	switch {
	case w.link.IsStop() && other.link.IsStop():
		return w.link.Stage < other.link.Stage
	case w.link.IsStop() || other.link.IsStop():
		return w.link.IsStop()
	}
	return outcome.Rank(w.outcome) > outcome.Rank(other.outcome)
}

// coverByStop leaves the outcome as it is, since that is about a failover now. A group keeps a finding of its own, unless that is
// only about duplicates.
func coverByStop(g *finding.GroupOutcome, stop causes.Stop) {
	if g.Moved || g.IsAbandoned() || !stop.AtHome[g.Group] {
		return
	}
	if stop.Known != nil {
		if g.Code == codes.TooManyDuplicates {
			g.Code = 0
		}
		g.IsStopped, g.IsOnlyStopped = true, g.Code == 0
		g.Code = cmp.Or(g.Code, stop.Known.Code)
	}
	if stop.Suspected != nil && stop.Suspected.CoversFlow {
		g.OpenLink = finding.StopAt(stop.Suspected.Stage)
	}
}
