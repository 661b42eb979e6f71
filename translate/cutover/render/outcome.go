package render

import (
	"fmt"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/history"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

func outcomeFields(m *history.Move, o Options) []layout.Field {
	return outcomeFieldsWith(m, m.Incidents, allMeasurements, o)
}

// measurements returns the fields on the downtime and the records of a move that has taken production to its target.
type measurements func(*history.Move, Options) []layout.Field

// outcomeFieldsWith decides which parts of an outcome apply to a move. The caller selects the incidents and measurements.
func outcomeFieldsWith(m *history.Move, incidents []history.Incident, measure measurements, o Options) (fields []layout.Field) {
	if !m.IsWritten() {
		return nil
	}
	for i := range incidents {
		fields = append(fields, incidentField(&incidents[i], m, o))
	}
	switch {
	case m.IsRolledBack():
		return fields
	case m.IsDrill():
		return append(fields, drillFields(m, o)...)
	}
	return slices.Concat(fields, shortfallFields(m), lateSyncFields(m), measure(m, o), standbyFields(m, o))
}

// shortfallFields say what the groups do not get on the target, although the source had it when they moved.
func shortfallFields(m *history.Move) (fields []layout.Field) {
	for _, alike := range m.Shortfalls.Open().ByKind() {
		text := fmt.Sprintf("%s (%s)", alike.Cause(m.Direction()), alike[0].Code)
		if !m.IsFinished() { // the record of a finished move does not change
			text += ". " + alike.IgnoreAdvice(m.Direction())
		}
		fields = append(fields, layout.Field{Label: "warning", Text: text})
	}
	return fields
}

func lateSyncFields(m *history.Move) []layout.Field {
	late := m.LateSync
	if late.IsZero() {
		return nil
	}
	return []layout.Field{{
		Label:   "note",
		Text:    planrender.DescribeLateSync(late.LateSync) + ". To rule that out, run this before you start these groups:",
		Command: fmt.Sprintf("mm2doctor translate verify %s --after %s", finding.ShellQuote(late.Journal), late.AfterFlag()),
	}}
}

func allMeasurements(m *history.Move, o Options) (fields []layout.Field) {
	add := func(label, text string) { fields = append(fields, layout.Field{Label: label, Text: text}) }
	if downtime, isKnown := m.Downtime(); isKnown {
		text := fmt.Sprintf("%s for the group that was stopped longest, "+
			"including %s for the quiet period and the offsets. A consumer that did not leave its group, "+
			"as in Kafka Streams, was down longer by its session timeout.",
			formatDuration(downtime), formatDuration(m.Times.Written.Sub(m.Times.Replicated)))
		if len(m.Runs) > 1 {
			text += " Nothing was observed between the runs of this move, so the downtime may have been shorter."
		}
		add("downtime", text)
	} else if m.IsFinished() && !m.IsProducersOnly() && o.Verbose {
		add("downtime", "unknown, because no group was seen running both before and after the move")
	}

	fields = append(append(fields, rpoField(m, o)), passedFields(m, o)...)
	if m.Comparison != nil {
		add("records", describeComparison(m.Comparison))
	} else if m.IsFinished() && o.Verbose {
		add("records", "not compared")
	}
	return fields
}

func rpoField(m *history.Move, o Options) layout.Field {
	if left := o.LeftBehind.Of(m); m.IsFailover() && left != nil {
		return layout.Field{Label: "RPO", Text: describeLoss(left, m)}
	}
	if m.IsFailover() {
		return layout.Field{Label: "RPO", Text: describeLastLag(m.LastLag, m.From.Alias)}
	}
	return layout.Field{Label: "RPO", Text: describeUnreplicated(m.Offsets, m)}
}

func standbyFields(m *history.Move, o Options) []layout.Field {
	topics := m.TopicsWithoutStandby()
	if len(topics) == 0 {
		return nil
	}
	text := fmt.Sprintf("none until the flow is turned around: %q gets no new records of %s", m.From.Alias, o.names(topics))
	return []layout.Field{{Label: "standby", Text: text}}
}

func incidentField(incident *history.Incident, m *history.Move, o Options) layout.Field {
	label := "note"
	if incident.IsTrouble() {
		label = "warning"
	}
	return layout.Field{Label: label, Text: incident.Time.Format("15:04:05Z ") + describeIncident(incident, m, o)}
}

func describeIncident(incident *history.Incident, m *history.Move, o Options) string {
	switch names := o.names(incident.Names); incident.Kind {
	case history.LateRecords:
		return fmt.Sprintf("Records were written on %q after the quiet period: %s. Consumers on %q get these "+
			"records only while MirrorMaker 2 replicates these topics.", m.From.Alias, names, m.To.Alias)
	case history.LateConsumers:
		return fmt.Sprintf("Consumers ran on %q again: %s. Stop them: what they consume is consumed again on %q.",
			m.From.Alias, names, m.To.Alias)
	case history.ResumedBelow:
		return fmt.Sprintf("Consumers run on %q below their planned offsets (%s), so they get duplicates: %s.",
			m.To.Alias, incident.Detail, names)
	case history.LeftWithoutProgress:
		return fmt.Sprintf("Consumers joined on %q, and left without progress: %s. If they have failed, "+
			"their logs say why.", m.To.Alias, names)
	case history.RolledBackOffsets:
		return fmt.Sprintf("translate rollback restored the earlier offsets on %q: %s.", m.To.Alias, names)
	default:
		return fmt.Sprintf("Offsets on %q have changed: %s (%s). Do not start these groups until you have run this "+
			"wave again to set their offsets.", m.To.Alias, names, incident.Detail)
	}
}

func describeResumed(m *history.Move, o Options) string {
	var idle, standing, untried []string
	for _, g := range m.Groups {
		switch {
		case !g.HasRun():
			idle = append(idle, g.ID)
		case g.Resumed.IsZero():
			standing = append(standing, g.ID)
		case g.HadNoRecords:
			untried = append(untried, g.ID)
		}
	}

	resumed := len(m.Groups) - len(idle) - len(standing)
	text := fmt.Sprintf("%s of %s resumed on %q", finding.FormatCount(resumed), count(len(m.Groups), "group"), m.To.Alias)
	if len(untried) > 0 {
		text += ". No record waits for these, so only their joining was seen: " + o.names(untried)
	}
	if len(standing) > 0 {
		text += ". These have joined, but made no progress: " + o.names(standing)
	}

	if len(idle) > 0 {
		text += ". Not seen running: " + o.names(idle)
	}
	return text
}
