package render

import (
	"fmt"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// PrintSummary ends the run of the report's only wave with its verdict and the next step. It leaves out what the run
// has shown already. pagePath is the saved report, if there is one. Like Print, it ignores write errors.
func (c *Checklist) PrintSummary(r *Report, pagePath string) {
	wave := r.Waves[0]
	out := layout.NewFieldWriter(c.Screen)
	fmt.Fprintln(c.Out)
	if c.Verbose {
		_ = r.WriteSummary(c.Out, c.Options)
		out.Field(c.reportField(wave.LastMove(), pagePath))
		_ = out.Flush(c.Out)
		return
	}

	out.Headline(c.verdict(wave))
	fields := slices.Concat(c.newsFields(wave.LastMove()), []layout.Field{
		r.missingFilesField(c.Options),
		c.reportField(wave.LastMove(), pagePath),
	})
	for _, f := range append(fields, r.closingFields(wave, summarizeTasks(c.remaining, c.Options))...) {
		out.Field(f)
	}
	_ = out.Flush(c.Out)
}

func (c *Checklist) verdict(wave *history.Wave) (word string, style term.Style, text string) {
	m := wave.LastMove()
	if !c.hasShownPlan || !hasResult(m) {
		return verdictOf(wave)
	}
	word, style, text = headlineOf(wave)
	if slices.ContainsFunc(m.Incidents, history.Incident.MayRaiseCounts) {
		text += "; the warnings may raise the plan's numbers"
	}
	return word, style, text + describeDefects(wave)
}

// newsFields is the part of a move's outcome that is known, and was not shown on the way.
func (c *Checklist) newsFields(m *history.Move) []layout.Field {
	wasShown := func(incident history.Incident) bool {
		return slices.Contains(c.shownIncidents, describeIncident(&incident, m, c.Options))
	}
	return outcomeFieldsWith(m, slices.DeleteFunc(slices.Clone(m.Incidents), wasShown), c.newMeasurements, c.Options)
}

func (c *Checklist) newMeasurements(m *history.Move, _ Options) (fields []layout.Field) {
	if m.IsRecordedLater {
		return nil
	}
	if !c.hasShownPlan && mayLeaveRecords(m.Offsets) {
		fields = append(fields, rpoField(m, c.Options))
	}
	if downtime, isKnown := m.Downtime(); isKnown && len(m.Runs) == 1 { // nothing is observed between runs
		text := formatDuration(downtime) + " for the slowest group, as the brokers saw it"
		fields = append(fields, layout.Field{Label: "downtime", Text: text})
	}
	if m.Comparison != nil {
		fields = append(fields, layout.Field{Label: "records", Text: describeComparison(m.Comparison)})
	}
	return fields
}

// reportField is empty if no report was saved.
func (c *Checklist) reportField(m *history.Move, path string) layout.Field {
	if path == "" {
		return layout.Field{}
	}
	field := c.Pod.FileField("report", path)
	if hasResult(m) && !c.Pod.Exists() {
		field.Text += " (keep this directory)"
	}
	return field
}

// closingFields is nextFields for the end of a run, where the step that is due comes last. reasons says why status
// has work for the operator, and may be empty.
func (r *Report) closingFields(w *history.Wave, reasons string) []layout.Field {
	m, fields := w.LastMove(), r.nextFields(w)
	if len(fields) < 2 || m.IsGivenUp() || m.IsWritten() && m.IsRolledBack() {
		return fields
	}
	next, wayBack := fields[0], fields[len(fields)-1]
	next.Text = strings.TrimSpace(reasons + " " + next.Text)
	if m.IsFailover() && m.IsWritten() {
		return r.closingFieldsOfFailover(w, next, wayBack)
	}
	return []layout.Field{wayBack, next}
}

// closingFieldsOfFailover leaves the way back to status, which puts its steps in order. But status offers no move to
// groups that are where they first ran, as after a failover that has reversed a migration.
func (r *Report) closingFieldsOfFailover(w *history.Wave, next, wayBack layout.Field) (fields []layout.Field) {
	m := w.LastMove()
	text := fmt.Sprintf("When %q returns, run this before you start MirrorMaker 2. It shows how to save the lost records", m.From.Alias)
	if m.IsRecordedLater {
		text = "Run this before you start MirrorMaker 2. It shows how to save the lost records"
	}
	if history.HasReturnedToOrigin(w, r.AllWaves) {
		fields = append(fields, wayBack)
	} else {
		text += ", and the way back"
	}
	status := layout.Field{Label: "later", Text: text + ":", Command: r.StatusCommand}
	if m.IsFinished() {
		status.Label = next.Label
		return append(fields, status)
	}
	return append(fields, status, next)
}
