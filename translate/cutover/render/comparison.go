package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	comparerender "github.com/mm2doctor/mm2doctor/translate/compare/render"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func hasNoUnexplainedDifference(c *history.Comparison) bool {
	return c.Verdict.Rank() <= compare.VerdictSampleMatches.Rank()
}

func describeComparison(c *history.Comparison) string {
	text := "compared in full: "
	if slices.ContainsFunc(c.Topics, func(t history.TopicComparison) bool { return t.IsSample }) {
		text = "compared as a sample: "
	}
	text += count(int(c.Counts[compare.Same]), "record") + " identical, " + describeDifferences(c.Counts)
	for _, t := range c.Topics {
		if len(t.InconclusiveReasons) > 0 {
			return text + "; inconclusive for " + t.Topic + ": " + t.InconclusiveReasons[0]
		}
	}
	if !hasNoUnexplainedDifference(c) {
		text += ". mm2doctor compare shows where"
	}
	return text
}

// describeIncompleteComparison says why a comparison is not complete.
func describeIncompleteComparison(c *history.Comparison) string {
	if c.Counts.Sum(compare.DifferenceStatuses...) == 0 {
		return "inconclusive"
	}
	differences := maps.Clone(c.Counts)
	maps.DeleteFunc(differences, func(s compare.RecordStatus, _ int64) bool {
		return !slices.Contains(compare.DifferenceStatuses, s)
	})
	return describeDifferences(differences)
}

func describeDifferences(counts compare.RecordCounts) string {
	var parts []string
	statuses := slices.Concat(compare.DifferenceStatuses, compare.InconclusiveStatuses, compare.RetentionOrCompactionStatuses)
	for _, status := range statuses {
		if n := counts[status]; n > 0 && status == compare.ReplicatedDespiteAbort {
			parts = append(parts, fmt.Sprintf("%s aborted on the source but readable on the target",
				count(int(n), "record")))
		} else if n > 0 {
			parts = append(parts, fmt.Sprintf("%s %s", finding.FormatCount(n), comparerender.StatusPhrase(status)))
		}
	}
	if len(parts) == 0 {
		return "no difference"
	}
	return strings.Join(parts, ", ")
}

func comparisonTable(title string, c *history.Comparison) layout.Section {
	s := layout.Section{Title: title + ": records", Columns: []string{"topic", "differences", "same", "verdict"}}
	for _, t := range c.Topics {
		differences := strings.Join(append([]string{describeDifferences(t.Counts)}, t.InconclusiveReasons...), "; ")
		s.Rows = append(s.Rows, []string{t.Topic, differences, finding.FormatCount(t.Counts[compare.Same]), string(t.Verdict)})
	}
	return s
}
