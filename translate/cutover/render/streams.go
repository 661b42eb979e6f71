package render

import (
	"fmt"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// stateRisks has a sentence for each risk, about the groups and the target's alias.
var stateRisks = []struct {
	risk   history.StateRisk
	format string
}{
	{history.RiskNoChangelog, "The Kafka Streams state of %s does not move: " +
		"the changelogs do not reach %q under their own names. The stores are restored empty or outdated, " +
		"without an error."},
	{history.RiskFailover, "No failover keeps the Kafka Streams state of %s exact. " +
		"The changelogs on %q may be ahead of the offsets or behind them, " +
		"so aggregates can count records twice or miss them, even with exactly-once."},
	{history.RiskAfterFailover, "This move does not repair the Kafka Streams state of %s. " +
		"The failover's errors stay, and the records that it left on %q can be counted twice."},
	{history.RiskInexactOffsets, "The Kafka Streams state of %s may be wrong on %q, because this move may repeat or " +
		"leave out records."},
}

const streamsGuide = "See mm2doctor explain streams."

func groupsAtRisk(applications []history.StreamsApplication, risk history.StateRisk) (groups []string) {
	for _, application := range applications {
		if application.Risk == risk {
			groups = append(groups, application.Group)
		}
	}
	return groups
}

// streamsWarnings says what no step of the move can keep right.
func streamsWarnings(applications []history.StreamsApplication, target string, o Options) (warnings []string) {
	for _, r := range stateRisks {
		if groups := groupsAtRisk(applications, r.risk); len(groups) > 0 {
			warnings = append(warnings, fmt.Sprintf(r.format, o.names(groups), target)+
				" For exact state, rebuild it from the input topics. "+streamsGuide)
		}
	}
	return warnings
}

// streamsConditions announces the steps for the applications whose state can move. It is empty if there is none.
func streamsConditions(applications []history.StreamsApplication, target string, o Options) string {
	groups := groupsAtRisk(applications, "")
	if len(groups) == 0 {
		return ""
	}
	return fmt.Sprintf("To keep the Kafka Streams state of %s right, each instance must shut down cleanly, "+
		"and start on %q without its local state. %s", o.names(groups), target, streamsGuide)
}

func writeStreams(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	out.Field(layout.Field{Label: "note", Text: streamsConditions(ready.Streams, ready.To.Alias, o)})
	for _, warning := range streamsWarnings(ready.Streams, ready.To.Alias, o) {
		out.Field(layout.Field{Label: "warning", Text: warning})
	}
}

// announceStreams comes before anything is stopped. A failover or a drill stops nothing, and warns at its confirmation.
func (c *Checklist) announceStreams(w stepWriter, m *history.Move) {
	if m.IsWritten() || m.WasMadeWithoutSource() && !c.IsDryRun {
		return
	}
	if text := streamsConditions(m.Streams, m.To.Alias, c.Options); text != "" {
		w.line(markNote, stepState, "%s", text)
	}
	c.warnOfStreams(w, m.Streams, m.To.Alias)
}

func (c *Checklist) warnOfStreams(w stepWriter, applications []history.StreamsApplication, target string) {
	for _, warning := range streamsWarnings(applications, target, c.Options) {
		w.line(markWarn, stepState, "%s", warning)
	}
}

// printStreamsSteps comes before the consumers are started. Kafka Streams trusts the changelog offsets in its local
// checkpoint files, on whichever cluster they were taken.
func (c *Checklist) printStreamsSteps(w stepWriter, m *history.Move) {
	var restored []string
	for _, application := range m.Streams {
		if application.Risk != history.RiskNoChangelog {
			restored = append(restored, application.Group)
		}
	}
	if len(restored) > 0 {
		w.line(markYou, stepState, "Delete the local state of %s before the first start on %q: on each "+
			"instance, the directory of that name in state.dir.", c.names(restored), m.To.Alias)
	}
	if groups := groupsAtRisk(m.Streams, history.RiskNoChangelog); len(groups) > 0 {
		w.line(markYou, stepState, "Rebuild the state of %s on %q, unless it may be lost. %s",
			c.names(groups), m.To.Alias, streamsGuide)
	}
}
