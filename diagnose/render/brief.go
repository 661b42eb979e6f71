package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// WriteBrief writes a short plain-text summary, for a chat, ticket or email.
func WriteBrief(w io.Writer, r *finding.Report, o Options) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r}
	text := p.briefHeading() + "\n"
	for _, row := range p.wideRowViews() {
		text += "- " + row.sentence() + "\n"
	}
	for _, l := range append(p.briefLines(), p.briefChains()...) {
		text += l.label + ": " + l.text + "\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

// briefHeading returns a line such as "Kafka replication a->b: BROKEN (24 Dec 2026, 16:52 UTC)".
func (p *printer) briefHeading() string {
	word, _ := p.verdictLabel()
	when := p.report.Collected.To
	if at, err := time.Parse(time.RFC3339, when); err == nil {
		when = at.UTC().Format("2 Jan 2006, 15:04 UTC")
	}
	var flows []string
	for i := range p.report.Flows {
		flows = append(flows, p.clean(p.report.Flows[i].Name))
	}
	return fmt.Sprintf("%s: %s (%s)", strings.TrimSpace("Kafka replication "+joinFirst(p.Screen, flows, 3)), word, when)
}

type briefLine struct{ label, text string }

func (p *printer) briefLines() []briefLine {
	var out []briefLine
	say := func(label, text string) {
		if text = strings.TrimRight(p.prose(text), ". "); text != "" {
			out = append(out, briefLine{label, truncate(text, 400) + "."})
		}
	}
	f := p.primaryFinding()
	if f == nil {
		say("Result", p.summaryBesideRows())
		say("First", p.stopWarning())
		say("Note", p.missingGroupsNote())
		if q := p.report.OpenQuestion; q != nil {
			say("Likely", strings.Join(q.LikelyCauses, "; or "))
			return append(out, briefLine{"Decide", p.clean(q.Command)})
		}
		if again := cmp.Or(p.waitCommand(), p.recordsCommand()); again != "" {
			out = append(out, briefLine{"Verify", p.clean(again)})
		}
		if notChecked := p.mainNotChecked(); len(notChecked) > 0 {
			say("Not checked", notChecked[0].Why)
		}
		return out
	}
	say("Problem", strings.TrimSpace(title(f)+". "+p.stopWarning()))
	say("Cause", p.causeWithSubject(f))
	if !p.isInGroupsRows(f) {
		say("Affected", p.affected(f))
	}
	risk := f.Consequence
	if p.failoverSummary() != "" && !p.allGroupsResume() {
		risk = "on a failover now, " + p.summaryBesideRows()
	}
	say("Impact", risk)
	say("Note", p.missingGroupsNote())
	if p.showsTargetViews() {
		for _, line := range p.targetViewLines() {
			say(line.label, line.text)
		}
	}
	if n := p.report.Workaround; n != nil {
		out = append(out, briefLine{"For now", p.prose(n.Text) + " " + p.clean(n.Command)}) // no trailing period, so that the command can be pasted
	}
	fixes := p.applicableFixes(f)
	for i, label := range []string{"Fix", "Or"}[:min(2, len(fixes))] {
		x := fixes[i]
		text := x.Text
		for _, st := range x.Steps {
			for _, kv := range st.Properties {
				text = strings.TrimRight(text, ". ") + fmt.Sprintf("; `%s = %v`", kv.Name, kv.Value)
			}
		}
		say(label, text)
	}
	if n := p.report.Summary.Errors + p.report.Summary.Warnings - 1; n > 0 {
		say("Also", finding.CountWithNoun(n, "more finding"))
	}
	if stop, q := p.report.SuspectedStop, p.report.OpenQuestion; stop != nil && q != nil {
		out = append(out, briefLine{"Decide", stop.Text + ": " + p.clean(q.Command)})
	}
	return append(out, briefLine{"Details", "mm2doctor explain " + f.Code.String()})
}

// summaryBesideRows leaves out the example, if the rows of the groups have it.
func (p *printer) summaryBesideRows() string {
	s := p.report.Summary
	if !p.hasGroupRows() || s.Example == "" {
		return s.Text
	}
	text := s.Headline
	if stop := p.leadingStop(); stop != nil {
		text = stop.Text + "; " + text
	}
	return strings.TrimSuffix(text+"; "+s.Detail, "; ")
}

// briefChains returns one line for the chain of each group that has one, or else for the stages of each flow.
func (p *printer) briefChains() (lines []briefLine) {
	chains := p.shownChains()
	for i := range chains[:min(len(chains), maxChains)] {
		v := p.chainView(&chains[i])
		var links []string
		for _, l := range v.Links {
			offsets := strings.Join(slices.DeleteFunc([]string{l.OnSource, l.OnTarget}, func(s string) bool { return s == "" }), " -> ")
			links = append(links, fmt.Sprintf("%s %s (%s)", l.Name, offsets, l.State))
		}
		lines = append(lines, briefLine{"Chain", v.Title + ": " + strings.Join(links, ", ")})
	}
	if len(lines) > 0 {
		return lines
	}
	flows := p.flowsWithStages()
	for _, flow := range flows[:min(len(flows), maxChains)] {
		var stages []string
		for i := range p.report.Stages {
			if stage := &p.report.Stages[i]; stage.Flow == flow {
				stages = append(stages, p.stageName(stage)+" "+statusLabel(p.shownStatus(stage)))
			}
		}
		lines = append(lines, briefLine{"Chain", p.clean(flow) + ": " + strings.Join(stages, ", ")})
	}
	return lines
}

// affected lists the groups that would not resume correctly after a failover. If there are none, it names what the finding is about.
func (p *printer) affected(f *finding.Finding) string {
	var names []string
	for i := range p.report.Groups {
		if g := &p.report.Groups[i]; g.Outcome != finding.OutcomeResumes && g.Outcome != finding.OutcomeExcluded {
			names = appendUnique(names, p.clean(g.Group))
		}
	}
	if len(names) == 0 {
		return p.subjectsOf(f)
	}
	return fmt.Sprintf("%s of %s (%s)",
		finding.FormatCount(len(names)), finding.CountWithNoun(max(p.report.Summary.ExpectedGroups, len(names)), "group"), joinFirst(p.Screen, names, 8))
}

func briefMarkdown(r *finding.Report) string {
	p := &printer{Printer: term.Printer{Screen: term.Screen{Unicode: true}}, report: r}
	var b strings.Builder
	fmt.Fprintf(&b, "\n**%s**\n\n", escapeMarkdown(p.briefHeading()))
	for _, l := range append(p.briefLines(), p.briefChains()...) {
		fmt.Fprintf(&b, "- **%s**: %s\n", l.label, escapeMarkdown(l.text))
	}
	rows := p.wideRowViews()
	if len(r.Groups) == 1 && len(rows) == 0 {
		rows = []rowView{{Groups: r.Groups[0].Group, Outcome: oneLine(truncate(r.Groups[0].Text, 300)), Why: causeLabel(&r.Groups[0])}}
	}
	for i, row := range rows {
		if i == 0 {
			titles := p.wideRowTitles()
			fmt.Fprintf(&b, "\n| %s | %s | %s |\n|---|---|---|\n", titles.Groups, escapeMarkdown(titles.Outcome), titles.Why)
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", escapeMarkdown(row.Groups), escapeMarkdown(row.Outcome), escapeMarkdown(row.Cause()))
	}
	return b.String()
}
