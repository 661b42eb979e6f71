package render

import (
	"fmt"
	"strconv"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

// printPlan shows what the write will cost. It is the only place in a run that has these figures.
func (c *Checklist) printPlan(w stepWriter, sum *history.Offsets, lag *history.LastKnownLag, m *history.Move) {
	text := fmt.Sprintf("set %s on %q", count(sum.Written, "offset"), m.To.Alias)
	if kept := sum.Partitions - sum.Written; kept > 0 {
		text += fmt.Sprintf("; %s %s", finding.FormatCount(kept), planrender.KeptLabel(sum.Kept))
	}
	if c.IsDryRun {
		text = "as of now, " + text
	}
	w.line(markPlan, stepOffsets, "%s", text)

	row := func(label, text string) { w.below(term.PadRight(label, len("duplicates  ")), text) }
	skipped := describeSkippedCount(sum)
	if sum.IsFromLostSource && !sum.SavedAt.IsZero() {
		skipped += ", up to " + formatAge(sum.SavedAt, w.time) + " ago"
	}
	row("skipped", skipped)
	if sum.Passed.Offsets > 0 {
		row("  of them", "left behind by the failover: "+sum.Passed.ListUnread())
	}
	label := "unless"
	switch {
	case sum.IsFromLostSource: // the line above ends with a condition
		label = "or"
	case sum.MaxSkipped > 0:
		label = "more if"
	}
	for _, condition := range sum.SkipConditions {
		row("  "+label, condition)
		label = "or"
	}
	if sum.Missing.Max > 0 {
		row("missing", fmt.Sprintf("%s on %q", finding.CountOf(sum.Missing).String(), m.To.Alias))
	}
	row("duplicates", describePlannedDuplicates(sum, m.To.Alias))
	if m.IsFailover() {
		row("lost", summarizeLastLag(lag, w.time))
	}
}

// describePlannedDuplicates gives no limit for what was consumed after a state file was saved. The only one is the whole
// lag, which is far above the truth.
func describePlannedDuplicates(sum *history.Offsets, target string) string {
	known := planrender.FormatRange(sum.Duplicates, max(sum.MaxDuplicates, sum.DuplicateParts.Max)) // the latter has a late sync
	more := sum.MaxUnrecordedDuplicates
	switch {
	case !sum.DuplicateParts.AreCounted():
		return planrender.DescribeUncounted(sum.DuplicateParts, strconv.Quote(target), sum.IsFromLostSource)
	case !sum.IsFromLostSource:
		return known
	case more != nil && *more == 0: // the known range already reaches the log end offsets
		return known + " of the replicated records"
	case hasOnlyLooseLimit(sum):
		return fmt.Sprintf("%s, plus what was consumed since then, and any records that were replicated twice",
			planrender.FormatRange(sum.Duplicates, sum.MaxDuplicates-sum.PossibleRepeats))
	case sum.MaxDuplicates > 0:
		return known + ", plus what was consumed since then"
	}
	return "what was consumed since then"
}

// hasOnlyLooseLimit reports whether possible repeats would hide the counted duplicates. For a group that lags, their limit
// is most of its lag, although there usually are none.
func hasOnlyLooseLimit(sum *history.Offsets) bool {
	const noticeable = 1000
	return sum.PossibleRepeats > max(noticeable, sum.MaxDuplicates-sum.PossibleRepeats)
}

// summarizeLastLag says what is known about the records that were never replicated.
func summarizeLastLag(lag *history.LastKnownLag, now time.Time) string {
	if lag == nil {
		return "unknown; no state file has the replication lag"
	}
	age := formatAge(lag.Time, now)
	text := fmt.Sprintf("unknown; %s ago, the replication lag was about %s", age, count(int(lag.Offsets), "record"))
	if lag.Partitions < lag.TotalPartitions {
		text += fmt.Sprintf(" (%s of %s partitions known)", finding.FormatCount(lag.Partitions), finding.FormatCount(lag.TotalPartitions))
	}
	return text
}

func formatAge(then, now time.Time) string {
	return finding.FormatAge(max(0, now.Sub(then).Milliseconds()))
}
