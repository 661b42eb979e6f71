package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// WriteBrief writes a plain-text summary of at most ten lines, for a chat, ticket or email.
func WriteBrief(w io.Writer, r *finding.Report, o Options) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r}
	text := p.briefHeading() + "\n"
	for _, l := range p.briefLines() {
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
		say("Result", p.failoverSummary())
		say("First", p.stopWarning())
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
	say("Cause", f.Cause)
	say("Affected", p.affected(f))
	risk := f.Consequence
	if p.failoverSummary() != "" && !p.allGroupsResume() {
		risk = "on a failover now, " + p.failoverSummary()
	}
	say("Impact", risk)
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
	return append(out, briefLine{"Details", "mm2doctor explain " + f.Code.String()})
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
	return fmt.Sprintf("%d of %s (%s)", len(names), finding.CountWithNoun(max(p.report.Summary.ExpectedGroups, len(names)), "group"), joinFirst(p.Screen, names, 8))
}

func briefMarkdown(r *finding.Report) string {
	p := &printer{Printer: term.Printer{Screen: term.Screen{Unicode: true}}, report: r}
	var b strings.Builder
	fmt.Fprintf(&b, "\n**%s**\n\n", escapeMarkdown(p.briefHeading()))
	for _, l := range p.briefLines() {
		fmt.Fprintf(&b, "- **%s**: %s\n", l.label, escapeMarkdown(l.text))
	}
	const most = 20
	for i := range r.Groups {
		if i == 0 {
			b.WriteString("\n| group | after a failover now |\n|---|---|\n")
		}
		if i == most {
			fmt.Fprintf(&b, "\n%d more groups.\n", len(r.Groups)-most)
			break
		}
		fmt.Fprintf(&b, "| %s | %s |\n", escapeMarkdown(r.Groups[i].Group), escapeMarkdown(oneLine(truncate(r.Groups[i].Text, 300))))
	}
	return b.String()
}
