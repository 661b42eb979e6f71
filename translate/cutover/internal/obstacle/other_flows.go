package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// OtherFlows has an obstacle for each flow to a third cluster that must be set up before the move. A failover cannot wait
// for them, and gets tasks afterwards instead.
func OtherFlows(s *situation.Situation, feeds []history.Task) []cutover.Obstacle {
	if s.IsSourceLost() {
		return nil
	}
	return lists.Map(feeds, func(t history.Task) cutover.Obstacle { return otherFlow(s, t) })
}

func otherFlow(s *situation.Situation, t history.Task) cutover.Obstacle {
	earlier, next := mm2.FlowID{Source: s.From.Alias, Target: t.To}, mm2.FlowID{Source: t.From, Target: t.To}
	o := cutover.Obstacle{
		ID:           cutover.StarvedFlow,
		Title:        fmt.Sprintf("%s would get no more records", earlier),
		Groups:       t.Groups,
		Topics:       t.Topics,
		Cause:        fmt.Sprintf("%s reads %q, and no flow leads from %q to %q", earlier, earlier.Source, t.From, t.To),
		Impact:       fmt.Sprintf("%q does not get what is produced on %q.", t.To, t.From),
		Fix:          advice.TextFix("Set up %s first.", next),
		IsAcceptable: true,
	}
	if len(t.Groups) > 0 {
		o.ID, o.Title = cutover.LostStandby, fmt.Sprintf("The groups would lose their standby %q", t.To)
		o.Impact = fmt.Sprintf("If %q were lost after the move, %q would lack the groups' offsets and all newer records.", t.From, t.To)
	}
	if len(t.Topics) == 0 {
		o.Impact = fmt.Sprintf("If %q were lost after the move, %q would lack the groups' offsets.", t.From, t.To)
	}
	o.Fix.Steps = []finding.FixStep{{Text: "see the steps, which replicate no record twice", Command: advice.TaskCommand(s, t)}}
	o.Alternative = fmt.Sprintf("add --accept %s, and do that after the move", o.ID)
	return o
}
