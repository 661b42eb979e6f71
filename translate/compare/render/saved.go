package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/compare"
)

// isAllSaved reports whether the target lacks records, and the export has every one of them. Whoever exports expects
// such records, so they are a result, not a fault.
func (p *printer) isAllSaved() bool {
	needsDetails := func(t compare.TopicResult) bool {
		return t.TargetTopicMissing || len(t.InconclusiveReasons) > 0 || isComparedOnSomeFields(t)
	}
	isConclusive := p.Verdict != compare.VerdictUnknown && !slices.ContainsFunc(p.Topics, needsDetails)
	hasUnsaved := p.Counts.Sum(compare.Modified, compare.Undecided) > 0
	return p.CompleteExport != "" && countSaved(p.Counts) > 0 && isConclusive && !hasUnsaved
}

func countSaved(counts compare.RecordCounts) int64 { return counts.Sum(compare.ExportedStatuses...) }

// writeSaved writes the short screen of a complete export. It ends with what to do.
func (p *printer) writeSaved() {
	headline := fmt.Sprintf("%s->%s: %s that %s lacks", p.Source, p.Target, finding.CountWithNoun(countSaved(p.Counts), "record"), p.Target)
	if !p.Since.IsZero() {
		headline += ", among those that --since selects"
	}
	p.writeHeadline("SAVED  ", term.StyleWarning, headline)
	if p.Quiet {
		return
	}

	field := func(label, text string) { p.writeWrapped("  "+term.PadRight(label, 8), term.StylePlain, text) }
	field("topics", p.savedByTopic())
	if others := p.formatCounts(p.otherDifferences()); len(others) > 0 {
		field("also", strings.Join(others, ", ")+" (-v)")
	}
	if missing := p.Counts[compare.Missing] - p.LeftBehind; missing > 0 {
		field("missing", fmt.Sprintf("The replicator has passed %s of them, so do not wait for those. See its log.", finding.FormatCount(missing)))
	}
	next := "Replay " + p.CompleteExport + " if consumers need them."
	if p.Counts[compare.NotYetReplicated] > 0 {
		next = "Do not replay " + p.CompleteExport + " if the replicator will still deliver them."
	}
	field("caution", "They would arrive after newer records, and overwrite a newer value of their key.")
	field("next", next+" After a failover, run cutover status first.")
}

// savedByTopic lists the topics with the most saved records first.
func (p *printer) savedByTopic() string {
	topics := slices.DeleteFunc(slices.Clone(p.Topics), func(t compare.TopicResult) bool { return countSaved(t.Counts) == 0 })
	slices.SortStableFunc(topics, func(a, b compare.TopicResult) int { return cmp.Compare(countSaved(b.Counts), countSaved(a.Counts)) })

	var parts []string
	for _, t := range topics[:min(len(topics), maxTopics)] {
		parts = append(parts, fmt.Sprintf("%s %s", t.Topic, finding.FormatCount(countSaved(t.Counts))))
	}
	if len(topics) > maxTopics {
		parts = append(parts, fmt.Sprintf("and %s more (-v)", finding.FormatCount(len(topics)-maxTopics)))
	}
	return strings.Join(parts, ", ")
}

// otherDifferences returns the counts that are neither saved nor accepted.
func (p *printer) otherDifferences() compare.RecordCounts {
	others := maps.Clone(p.Counts)
	for _, status := range slices.Concat(compare.ExportedStatuses, p.Allowed) {
		delete(others, status)
	}
	return others
}
