package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// countRange is a count of records between low and high. If unbounded is set, some could not be counted and only low is valid.
type countRange struct {
	low, high int64
	unbounded bool
}

func (c *countRange) add(low, high int64) { c.low, c.high = c.low+low, c.high+high }

func (c *countRange) merge(o countRange) {
	c.low, c.high, c.unbounded = c.low+o.low, c.high+o.high, c.unbounded || o.unbounded
}

func (c countRange) String() string {
	switch {
	case c.unbounded && c.low == 0:
		return "unknown"
	case c.unbounded:
		return fmt.Sprintf("at least %s", finding.FormatCount(c.low))
	}
	return FormatRange(c.low, c.high)
}

// impact counts the duplicates and skipped records that a failover would cause now, and after the plan is applied.
type impact struct {
	partitions, set, correct  int
	withoutOffset             int // partitions with no committed offset on the target
	duplicatesNow, skippedNow countRange
	duplicates                plan.DuplicateTotals
	skipped                   countRange
	evidence                  evidence // not set in totals over groups
}

func groupImpact(g *plan.Group) impact {
	c := impact{partitions: len(g.Rows)}
	for i := range g.Rows {
		r := &g.Rows[i]
		if !r.HasAcceptedOffset() {
			continue
		}
		c.duplicates.Add(r)
		c.skipped.add(r.SkippedRange())
		c.skipped.unbounded = c.skipped.unbounded || r.IsSkippedUnknown()
		c.evidence.add(r)
		if r.Action == plan.ActionAlreadyCorrect { // the offset does not change, so neither does its impact
			c.correct++
			c.duplicatesNow.add(r.Duplicates, r.MaxDuplicates)
			c.skippedNow.add(r.SkippedRange())
			c.skippedNow.unbounded = c.skippedNow.unbounded || r.IsSkippedUnknown()
			continue
		}
		c.set++
		c.addCurrentOffset(r)
	}
	return c
}

func (i *impact) addCurrentOffset(r *plan.Row) {
	switch n := r.CurrentImpact; {
	case r.CurrentCommit == nil && r.Unknown["before"] == "":
		i.withoutOffset++ // the impact depends on auto.offset.reset
		i.duplicatesNow.unbounded, i.skippedNow.unbounded = true, true
	case n == nil || n.Duplicates < 0 || n.Skipped < 0:
		i.duplicatesNow.unbounded, i.skippedNow.unbounded = true, true
	case n.IsExact:
		i.duplicatesNow.add(n.Duplicates, n.Duplicates)
		i.skippedNow.add(n.Skipped, n.Skipped)
	default:
		i.duplicatesNow.add(0, n.Duplicates)
		i.skippedNow.unbounded = i.skippedNow.unbounded || n.Skipped > 0
	}
}

func (i *impact) merge(o impact) {
	i.partitions, i.set, i.correct, i.withoutOffset = i.partitions+o.partitions, i.set+o.set, i.correct+o.correct, i.withoutOffset+o.withoutOffset
	i.duplicatesNow.merge(o.duplicatesNow)
	i.skippedNow.merge(o.skippedNow)
	i.duplicates.AddAll(o.duplicates)
	i.skipped.merge(o.skipped)
}

func (i *impact) hasNoOffsetYet() bool {
	return i.withoutOffset > 0 && i.withoutOffset == i.set+i.correct
}

// formatCurrentDuplicates formats the duplicates without the plan, or returns "no offset" if the target has no committed offsets.
func (i *impact) formatCurrentDuplicates() string {
	if i.hasNoOffsetYet() {
		return "no offset"
	}
	if isWholeLag := !i.duplicates.AreCounted() && i.duplicatesNow.low == 0; isWholeLag {
		return "unknown"
	}
	return i.duplicatesNow.String()
}

// formatDuplicates formats the duplicates after the plan, for a table.
func (i *impact) formatDuplicates() string {
	return countRange{i.duplicates.Min, i.duplicates.Max, !i.duplicates.AreCounted()}.String()
}

// DescribeUncounted gives the lag on the target in place of duplicates that could not be counted. Without the source, a
// group may also have consumed the rest of its lag since its offsets were read.
func DescribeUncounted(d plan.DuplicateTotals, target string, isSourceLost bool) string {
	if d.Max > 0 && !isSourceLost {
		return fmt.Sprintf("%s, and an unknown part of the lag on %s in the other partitions, %s",
			FormatRange(d.Min, d.Max), target, finding.CountWithNoun(int(d.UncountedLag), "offset"))
	}
	lag := d.UncountedLag
	if isSourceLost {
		lag = d.Lag
	}
	return fmt.Sprintf("%s; at most the lag on %s, %s", countRange{low: d.Min, unbounded: true}, target, finding.CountWithNoun(int(lag), "offset"))
}

func planImpact(p *plan.Plan) impact {
	var all impact
	for i := range p.Groups {
		all.merge(groupImpact(&p.Groups[i]))
	}
	if p.Summary.Refused > 0 { // refused partitions were not counted
		all.duplicatesNow.unbounded, all.skippedNow.unbounded = true, true
	}
	return all
}

// labeledCounts is a list of counts that prints as ", 3 refused, 1 unknown". Counts of 0 are omitted.
type labeledCounts []struct {
	n    int
	what string
}

func (l labeledCounts) String() (out string) {
	for _, x := range l {
		if x.n > 0 {
			out += fmt.Sprintf(", %s %s", finding.FormatCount(x.n), x.what)
		}
	}
	return out
}
