package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// printPrecautions comes just before the prompt of a failover. p may be nil.
func (c *Checklist) printPrecautions(w stepWriter, p *cutover.Precautions, m *history.Move) {
	if p == nil {
		return
	}
	if p.StaleState != "" {
		w.line(markWarn, stepOffsets, "%s", p.StaleState)
	}
	c.shownPrecautions = p
	effects := gate.OnGroups(gate.Stop, m.From.Alias, m.GroupIDs()...)
	if p.FlowToStop != "" {
		effects = append(effects, gate.Effect{Action: gate.Stop, Object: gate.Connector(p.FlowToStop, "")})
	}
	facts := gate.FactsOfMove(m.From.Alias, m.To.Alias)
	w.line(markYou, stepOffsets, "%s", gate.Advise("First stop these, and keep them stopped:", facts, effects...))
	w.below("- ", fmt.Sprintf("any producers and consumers that still run on %q", m.From.Alias))
	w.below("- ", c.servicesToStop())
	if p.FlowToStop != "" {
		w.below("- ", fmt.Sprintf("MirrorMaker 2 (%s), which could change offsets and append old records", p.FlowToStop))
	}
	if t := p.StopTask; t != nil {
		writeFix(w.FieldWriter, &t.Fix, t.FixScript, c.Options)
	}
}

// servicesToStop exempts the services that use the history, and so will learn of the move.
func (c *Checklist) servicesToStop() string {
	if len(c.Services) == 0 {
		return "any mm2doctor watch or follow: none is seen to read " + c.HistoryDir
	}
	commands := lists.Map(c.Services, func(service history.Service) string { return service.Command })
	return "any mm2doctor watch or follow, except the " + strings.Join(slices.Compact(commands), " and ") + " reading " + c.HistoryDir
}

// repeatsPrecaution reports whether a task was asked for before the prompt, and has no command to add to that.
func (c *Checklist) repeatsPrecaution(t *cutover.Task) bool {
	hasCommand := slices.ContainsFunc(t.Fix.Steps, func(s finding.FixStep) bool { return s.Command != "" })
	p := c.shownPrecautions
	wasAskedFor := p != nil && p.FlowToStop != "" && t.Kind == history.TaskStopFlow
	return wasAskedFor && (p.StopTask != nil || !hasCommand)
}
