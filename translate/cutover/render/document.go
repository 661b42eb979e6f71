package render

import (
	"fmt"
	"slices"
	"strings"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Document returns the full report. It lists every move without truncating names, because it is kept as a record of the
// migration.
func (r *Report) Document() *layout.Document {
	d := &layout.Document{
		Footer: r.Tool.Name + " " + r.Tool.Version + ". Times are those of the host that ran each step.",
	}
	d.Word, d.Style, d.Headline = r.currentVerdictOf(r.Waves[0])
	if len(r.Waves) > 1 {
		r.summarize(d)
	}

	if f := r.totalField(); f.Text != "" {
		d.Sections = append(d.Sections, layout.Section{Title: "All moves", Fields: []layout.Field{f}})
	}
	if f := r.missingFilesField(Options{Verbose: true}); f.Text != "" {
		d.Sections = append(d.Sections, layout.Section{Title: "Missing files", Fields: []layout.Field{f}})
	}
	for _, w := range r.Waves {
		for i, m := range w.Moves {
			title := fmt.Sprintf("Wave %s, move %d", w.Name, i+1)
			fields := slices.Concat(originFields(m), outcomeFields(m, Options{Verbose: true, LeftBehind: r.LeftBehind}), remarkFields(m))
			if m == w.LastMove() {
				fields = append(fields, r.nextFields(w)...)
			}
			overview := layout.Section{
				Title:  fmt.Sprintf("%s: from %q to %q", title, m.From.Alias, m.To.Alias),
				Fields: fields,
			}
			d.Sections = append(d.Sections, overview, stepTable(title, m), groupTable(title, m))
			if m.Comparison != nil {
				d.Sections = append(d.Sections, comparisonTable(title, m.Comparison))
			}
		}
	}
	return d
}

// summarize sets the headline of a report on several waves, with the verdict of the worst wave, and adds a table with
// the result of each.
func (r *Report) summarize(d *layout.Document) {
	worstLast := []term.Style{term.StyleSuccess, term.StyleWarning, term.StyleUnknown, term.StyleError}
	table := layout.Section{Title: "Waves", Columns: []string{"wave", "result"}}
	var parts []string
	for _, w := range r.Waves {
		word, style, text := r.currentVerdictOf(w)
		if slices.Index(worstLast, style) > slices.Index(worstLast, d.Style) {
			d.Word, d.Style = word, style
		}
		table.Rows = append(table.Rows, []string{w.Name, word + ": " + text})
		parts = append(parts, w.Name+" "+strings.ToLower(word))
	}
	d.Headline = count(len(r.Waves), "wave") + ": " + strings.Join(parts, ", ")
	d.Sections = []layout.Section{table}
}

func describeCluster(c plan.Cluster) string {
	text := fmt.Sprintf("%q, cluster ID %s", c.Alias, c.ID)
	if c.ID == "" {
		text += "unknown"
	}
	if c.Lost {
		return text + ", assumed lost"
	}
	return text + ", at " + strings.Join(c.Bootstrap, ",")
}

func originFields(m *history.Move) []layout.Field {
	fields := []layout.Field{{Label: "from", Text: describeCluster(m.From)}, {Label: "to", Text: describeCluster(m.To)}}
	for _, run := range m.Runs {
		fields = append(fields, layout.Field{Label: "run by",
			Text: fmt.Sprintf("%s at %s, with %s %s", run.Operator, formatTime(run.Time), run.Tool.Name, run.Tool.Version)})
	}
	if m.IsRecordedLater {
		return append(fields, layout.Field{Label: "offsets", Text: "none were set; " + recordedLaterText + "."})
	}
	if m.IsWritten() && !m.IsProducersOnly() {
		fields = append(fields, layout.Field{Label: "offsets", Text: fmt.Sprintf(
			"%s written and read back, %s %s; %s. The counts come from plan %s; "+
				"the applications were not audited.",
			finding.FormatCount(m.Offsets.Written), finding.FormatCount(m.Offsets.Partitions-m.Offsets.Written), storedKeptLabel(m.Offsets),
			describeCounts(m.Offsets), m.PlanDigest)})
	}
	return fields
}

func remarkFields(m *history.Move) (fields []layout.Field) {
	for _, o := range m.Accepted {
		text := fmt.Sprintf("%s (%s): %s", o.Title, o.ID, o.Cause)
		if names := slices.Concat(o.Groups, o.Topics); len(names) > 0 {
			text += ". Affected: " + strings.Join(names, ", ")
		}
		fields = append(fields, layout.Field{Label: "accepted", Text: text})
	}

	for _, lost := range m.Unavoidable {
		fields = append(fields, layout.Field{Label: "loss", Text: describeUnavoidable(lost)})
	}
	for _, note := range m.Notes {
		fields = append(fields, layout.Field{Label: "note", Text: note})
	}
	for _, s := range cutover.Subscriptions(m) {
		fields = append(fields, layout.Field{
			Label: "subscribe",
			Text:  strings.Join(s.Groups, ", ") + ": " + strings.Join(s.Topics, ", "),
		})
	}

	if len(m.Journals) > 0 {
		fields = append(fields, layout.Field{Label: "journal", Text: strings.Join(m.Journals, ", ") +
			", in the wave's directory. Until consumers start, mm2doctor translate rollback can restore the " +
			"previous offsets. Stop cutover run for that, and roll back the newest journal first."})
	}
	return fields
}

func stepTable(title string, m *history.Move) layout.Section {
	s := layout.Section{Title: title + ": steps", Columns: []string{"step", "time", "since the start"}}
	var resumed time.Time
	if _, isKnown := m.Downtime(); isKnown {
		resumed = slices.MaxFunc(m.Groups, func(a, b history.GroupMove) int {
			return a.Resumed.Compare(b.Resumed)
		}).Resumed
	}

	t := m.Times
	for _, step := range []struct {
		name string
		at   time.Time
	}{
		{"started", t.Started},
		{"checked", t.Checked},
		{"last record seen on the source", t.LastRecord},
		{"last consumer seen on the source", t.LastConsumer},
		{"quiet period began", t.Replicated},
		{"confirmed", t.Confirmed},
		{"offsets written and read back", t.Written},
		{"last group resumed", resumed},
		{"finished", t.Finished},
	} {
		row := []string{step.name, "not observed", ""}
		if !step.at.IsZero() {
			row = []string{step.name, formatTime(step.at), formatDuration(step.at.Sub(t.Started))}
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}

func groupTable(title string, m *history.Move) layout.Section {
	s := layout.Section{Title: title + ": groups",
		Columns: []string{"group", "resumed", "downtime", "offsets", "duplicates", "skipped", "safety"}}
	for _, g := range m.Groups {
		row := []string{g.ID, "not observed", "unknown", "not set", "", "", ""}
		if !g.Resumed.IsZero() {
			row[1] = formatTime(g.Resumed)
		}
		if d, isKnown := g.Downtime(); isKnown {
			row[2] = formatDuration(d)
		}
		if sum := g.Offsets; sum != nil {
			skipped := skippedCell(sum) + missingSuffix(sum)
			copy(row[3:], []string{finding.FormatCount(sum.Partitions), duplicatesCell(sum), skipped, describeSafety(sum)})
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}
