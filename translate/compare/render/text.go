// Package render formats a comparison report as text: the verdict, the topics, the affected offset ranges and advice. It only does wording
// and layout; all numbers and verdicts come from package compare.
package render

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/compare"
)

type Options struct {
	Screen         term.Screen
	Verbose, Quiet bool
	Now            time.Time
	IsExported     bool // the records that the target lacks were saved to a file
	// CompleteExport is that file, if no topic was left out of it.
	CompleteExport string
	// UsesReadCommitted is set if MirrorMaker 2 is known to be configured with isolation.level=read_committed.
	UsesReadCommitted bool
	// LeftBehind is how many of the missing records a failover has left behind.
	LeftBehind int64
}

// Without Verbose, details are limited to this many topics, and to this many offset ranges per record status.
const (
	maxTopics = 10
	maxRanges = 5
)

type printer struct {
	Options
	*compare.Report
	out term.Printer
}

// WriteText writes the report, or only its first line if Quiet is set.
func WriteText(w io.Writer, r *compare.Report, o Options) error {
	p := &printer{Options: o, Report: r, out: term.Printer{Screen: o.Screen}}
	if p.isAllSaved() && !o.Verbose {
		p.writeSaved()
	} else if p.writeVerdict(); !o.Quiet {
		worstFirst := slices.SortedStableFunc(slices.Values(r.Topics), func(a, b compare.TopicResult) int { return b.Verdict.Rank() - a.Verdict.Rank() })
		if err := p.writeTable(worstFirst); err != nil {
			return err
		}
		if n := p.ProducedSinceMove(); n > 0 {
			text := fmt.Sprintf("%s written to %q since the producers moved there", finding.CountWithNoun(n, "record"), p.Target)
			fmt.Fprintln(&p.out)
			p.writeLabeledLine("expected", term.StyleFaint, text)
		}
		p.writeDetails(worstFirst)
		advice := &printer{Options: o, Report: r, out: term.Printer{Screen: o.Screen}}
		advice.writeAdvice()
		if p.out.LineCount()+advice.out.LineCount() > term.StandardRows {
			fmt.Fprintln(&p.out)
			p.writeVerdict()
		}
		p.out.Write(advice.out.Bytes())
	}
	_, err := p.out.WriteTo(w)
	return err
}

func (p *printer) writeWrapped(head string, style term.Style, text string) {
	p.out.HangingIndent(p.Screen.ApplyStyle(style, head), len(head), p.Screen.Sanitize(text))
}

func (p *printer) writeVerdict() {
	scope := p.Source + "->" + p.Target
	if p.Shard != nil {
		scope += ", shard " + p.Shard.String() + " only"
	}
	word, style := statusWordOf(p.Report)
	p.writeHeadline(word+"  ", style, scope+": "+p.summary())
}

func (p *printer) writeHeadline(head string, style term.Style, text string) {
	if p.Quiet {
		p.out.Line(p.Screen.ApplyStyle(style, head) + p.Screen.Sanitize(text))
		return
	}
	p.out.Headline(p.Screen.ApplyStyle(style, head), len(head), p.Screen.Sanitize(text))
}

func (p *printer) summary() string {
	var parts []string
	topics := func(what string, is func(compare.TopicResult) bool) {
		if n := len(p.Topics) - len(slices.DeleteFunc(slices.Clone(p.Topics), is)); n > 0 {
			parts = append(parts, finding.CountWithNoun(n, "topic")+" "+what)
		}
	}
	topics("without a target topic", func(t compare.TopicResult) bool { return t.TargetTopicMissing })
	parts = append(parts, p.formatCounts(p.Counts)...)
	topics("not fully checked", func(t compare.TopicResult) bool { return len(t.InconclusiveReasons) > 0 })
	same := finding.CountWithNoun(p.Counts[compare.Same], "record")
	if !p.Since.IsZero() {
		same += " since " + p.Since.Format(time.RFC3339)
	}
	sentences := append([]string{p.nothingMissingText(), strings.Join(parts, ", ")}, p.InconclusiveReasons...)
	switch {
	case p.Verdict == compare.VerdictComplete && !p.IsMeaningful() && p.Shard != nil:
		return "this shard has no records to compare"
	case p.Verdict == compare.VerdictComplete:
		sentences = []string{fmt.Sprintf("every record that the source has is on the target, once and in order: %s in %s", same, finding.CountWithNoun(len(p.Topics), "topic"))}
	case p.Verdict == compare.VerdictSampleMatches:
		sentences = append(sentences, "a sample of "+same+" matches on both sides; other records were not compared")
	case slices.ContainsFunc(p.Topics, isSampled):
		sentences = append(sentences, same+" found on both clusters; counts are for the sample only")
	case p.Counts[compare.Same] > 0:
		sentences = append(sentences, same+" found on both clusters")
	}
	if i := slices.IndexFunc(p.Topics, isComparedOnSomeFields); i >= 0 {
		only := "compared by " + p.Topics[i].ComparedFields + " only"
		if slices.ContainsFunc(p.Topics, func(t compare.TopicResult) bool { return t.ComparedFields == compare.AllFields.String() }) {
			only = "some topics " + only
		}
		sentences = append(sentences, only)
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), "; ")
}

func (p *printer) nothingMissingText() string {
	switch {
	case !p.IsNothingMissing():
		return ""
	case !p.Since.IsZero() || slices.ContainsFunc(p.Topics, isSampled):
		return "nothing is missing in the part that was read"
	}
	return "nothing is missing"
}

func isSampled(t compare.TopicResult) bool { return t.Sample != nil }

func isComparedOnSomeFields(t compare.TopicResult) bool {
	return t.ComparedFields != "" && t.ComparedFields != compare.AllFields.String()
}

func (p *printer) formatCounts(c compare.RecordCounts) (parts []string) {
	for _, kind := range slices.Concat(compare.DifferenceStatuses, compare.InconclusiveStatuses, compare.RetentionOrCompactionStatuses) {
		if c[kind] == 0 {
			continue
		}
		part := fmt.Sprintf("%s %s", finding.FormatCount(c[kind]), StatusPhrase(kind))
		if kind == compare.Duplicated {
			part = finding.CountWithNoun(c[kind], "duplicate")
		}
		if slices.Contains(p.Allowed, kind) {
			part += " (accepted)"
		}
		parts = append(parts, part)
	}
	return parts
}

func (p *printer) writeTable(topics []compare.TopicResult) error {
	table := term.Table{
		Indent:   2,
		MoreHint: "(-o json)",
		Columns: []term.Column{{Title: "topic", Shrinkable: true}, {Title: "target topic", Shrinkable: true, Optional: true},
			{Title: "read on\nsource", IsNumeric: true}, {Title: "read on\ntarget", IsNumeric: true}, {Title: "verdict"}},
	}
	for _, t := range topics {
		table.Add(p.Screen.Sanitize(t.Topic), p.Screen.Sanitize(cmp.Or(t.TargetTopic, "?")),
			recordsRead(t, func(p compare.PartitionResult) *compare.ScannedRange { return p.Source }), recordsRead(t, func(p compare.PartitionResult) *compare.ScannedRange { return p.Target }), string(t.Verdict))
	}
	if table.Len() > 0 {
		fmt.Fprintln(&p.out)
	}
	err := table.Render(&p.out, p.Screen)
	if hasMargins := !p.Since.IsZero() || slices.ContainsFunc(topics, isSampled); hasMargins && table.Len() > 0 {
		p.writeWrapped("  ", term.StylePlain, "More records are read on the target, some twice, to find the matching ones. They are not duplicates.")
	}
	return err
}

func recordsRead(t compare.TopicResult, side func(compare.PartitionResult) *compare.ScannedRange) string {
	text, n := "-", int64(0)
	for _, p := range t.Partitions {
		if e := side(p); e != nil {
			n += e.Records
			text = finding.FormatCount(n)
		}
	}
	return text
}

func (p *printer) writeDetails(topics []compare.TopicResult) {
	topics = slices.DeleteFunc(topics, func(t compare.TopicResult) bool { return t.Verdict == compare.VerdictComplete && len(t.Notes) == 0 })
	for i, t := range topics {
		if fmt.Fprintln(&p.out); i == maxTopics && !p.Verbose {
			fmt.Fprintf(&p.out, "and %s (-v)\n", finding.CountWithNoun(len(topics)-i, "more topic"))
			return
		}
		p.writeWrapped(p.Screen.Sanitize(t.Topic), term.StyleBold, "")
		p.writeTopic(t)
	}
}

func (p *printer) writeLabeledLine(label string, style term.Style, text string) {
	p.writeWrapped("  "+term.PadRight(label, 13)+" ", style, text)
}

func (p *printer) writeTopic(t compare.TopicResult) {
	if t.TargetTopicMissing {
		p.writeLabeledLine("not on target", term.StyleError, fmt.Sprintf("the target has no topic %s; run mm2doctor diagnose to see why, or specify another name with --topic-map", t.TargetTopic))
	}
	for _, kind := range slices.Concat(compare.DifferenceStatuses, compare.InconclusiveStatuses) {
		p.writeRanges(t, kind)
	}
	for _, kind := range compare.RetentionOrCompactionStatuses {
		if n := t.Counts[kind]; n > 0 {
			p.writeLabeledLine("removed", term.StyleFaint, finding.CountWithNoun(n, "record")+" "+StatusPhrase(kind))
		}
	}
	for i, doubt := range t.InconclusiveReasons {
		if i == maxRanges && !p.Verbose {
			p.writeLabeledLine("", term.StylePlain, fmt.Sprintf("and %s more (-v)", finding.FormatCount(len(t.InconclusiveReasons)-i)))
			break
		}
		p.writeLabeledLine("unknown", term.StyleUnknown, doubt)
	}
	if s := t.Sample; s != nil {
		text := fmt.Sprintf("%s of up to %s offsets (random ones, and the ends of each partition), out of %s offsets",
			finding.CountWithNoun(s.Blocks, "block"), finding.FormatCount(s.BlockSize), finding.FormatCount(s.Offsets))
		if s.MaxFaultyFraction > 0 {
			text += fmt.Sprintf(". With 95%% confidence, that rules out missing or changed records in more than %g%% of all blocks; a larger --sample lowers this figure", math.Ceil(s.MaxFaultyFraction*1e4)/100)
		}
		p.writeLabeledLine("sample", term.StyleFaint, text)
	}
	for _, note := range t.Notes {
		p.writeLabeledLine("note", term.StyleFaint, note)
	}
}

func (p *printer) writeRanges(t compare.TopicResult, kind compare.RecordStatus) {
	label, style, left, shown := statusLabel(kind), term.StyleError, t.Counts[kind], 0
	if slices.Contains(compare.InconclusiveStatuses, kind) || slices.Contains(p.Allowed, kind) {
		style = term.StyleWarning
	}
	for _, s := range t.RecordRanges {
		if s.Status == kind && (p.Verbose || shown < maxRanges) {
			p.writeLabeledLine(label, style, formatRange(s)+p.unreplicatedAgeSuffix(t, s))
			label, left, shown = "", left-s.Records, shown+1
		}
	}
	switch {
	case left > 0 && p.Verbose:
		p.writeLabeledLine(label, style, "and "+finding.CountWithNoun(left, "more record"))
	case left > 0:
		p.writeLabeledLine(label, style, "and "+finding.CountWithNoun(left, "more record")+" (-v)")
	}
}

func (p *printer) unreplicatedAgeSuffix(t compare.TopicResult, s compare.RecordRange) string {
	if s.Status != compare.NotYetReplicated || s.Source == nil {
		return ""
	}
	var since time.Time
	if i := slices.IndexFunc(t.Partitions, func(r compare.PartitionResult) bool { return r.Partition == s.Source.Partition }); i >= 0 {
		since = t.Partitions[i].UnreplicatedSince
	}
	if since.IsZero() || since.After(p.Now) {
		return ""
	}
	return fmt.Sprintf("; the first is %s old", finding.FormatAge(p.Now.Sub(since).Milliseconds()))
}

func formatRange(s compare.RecordRange) string {
	partition := cmp.Or(s.Source, s.Target).Partition
	side := func(name string, r *compare.OffsetRange) string {
		switch {
		case r == nil && s.AfterOffset == nil:
			return ""
		case r == nil:
			return fmt.Sprintf(", after %s offset %d", name, *s.AfterOffset)
		case r.Partition != partition:
			name += fmt.Sprintf(" partition %d at", r.Partition)
		}
		if r.First == r.Last {
			return fmt.Sprintf(", %s offset %d", name, r.First)
		}
		return fmt.Sprintf(", %s offsets %d-%d", name, r.First, r.Last)
	}
	own, other := side("source", s.Source), side("target", s.Target)
	if s.Source == nil {
		own, other = other, own
	}
	if s.ModifiedFields != "" {
		other += ", in " + s.ModifiedFields
	}
	return fmt.Sprintf("partition %d: %s%s%s", partition, finding.CountWithNoun(s.Records, "record"), own, other)
}

func (p *printer) writeAdvice() {
	title := "\n" + p.Screen.ApplyStyle(term.StyleBold, "What to do") + "\n"
	for _, kind := range slices.Concat(compare.DifferenceStatuses, compare.InconclusiveStatuses, compare.RetentionOrCompactionStatuses) {
		if text := p.adviceFor(kind); text != "" && p.Counts[kind] > 0 && !slices.Contains(p.Allowed, kind) {
			p.out.WriteString(title)
			title = ""
			p.writeLabeledLine(statusLabel(kind), term.StylePlain, text)
		}
	}
}
