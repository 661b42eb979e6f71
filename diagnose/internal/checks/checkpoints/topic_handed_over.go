package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var handedOver = check.Check{
	Code:        codes.GroupTopicFilteredOut,
	Granularity: finding.PerGroupPartition,
}.OnRow(findUnjudgedHandover)

// findUnjudgedHandover reports a topic that the flow has left to other flows, which are not known to protect the group. Settings
// alone do not show that those work, and the flow's own filter is no remedy.
func findUnjudgedHandover(row flow.GroupPartition) check.Problem {
	if standing.RowOf(row).Exclusion != standing.HandedOverUnjudged {
		return nil
	}
	return unjudgedHandover{row, standing.RowOf(row).Handover}
}

type unjudgedHandover struct {
	row flow.GroupPartition
	*standing.Handover
}

func (p unjudgedHandover) Finding() *finding.Finding {
	row, f, route := p.row, p.row.Flow, flow.RouteName(p.Route)
	d := f.SourceTopicFilterDecision(row.Topic)
	fd := &finding.Finding{
		Severity: finding.Error,
		Subject:  row.FindingSubject(),
		Cause:    fmt.Sprintf("%s excludes %s, and %s is set to replicate it instead. ", f.Name(), row.Topic, route),
	}
	switch {
	case p.State == standing.RouteLacksGroup:
		fd.Kind, fd.Title = "not synced by "+p.Hop.Name(), "{group} {gets|get} no new offsets on {target}"
		fd.Cause += fmt.Sprintf("%s does not pass on the offsets that %s commits on %s", p.Hop.Name(), row.Group, f.Source)
		fd.Consequence = fmt.Sprintf("The group's offsets on %s no longer follow its progress.", f.Target)
	case standing.ScopeOf(f.Model).IsForMove:
		fd.Kind, fd.Title = "handed over", "The {topic} now {reaches|reach} {target} by other flows"
		fd.Cause += fmt.Sprintf("A move along %s cannot tell from its offset syncs what has arrived since", f.Name())
		fd.Consequence = "The groups may miss records, or get many twice."
	default:
		fd.Severity, fd.Kind, fd.Title = finding.Warning, finding.KindQuestion, "The {topic} {is|are} left to flows that were not checked"
		fd.Cause += fmt.Sprintf("--flow leaves out %s, so it is unknown whether records and offsets arrive", p.Hop.Name())
		fd.Consequence = fmt.Sprintf("The groups are protected on %s only if %s works.", f.Target, route)
	}
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = d.Entry.File, d.Entry.Line, d.Entry.Key
	fd.AddEvidence(d.Entry.Key, d.Entry.Value)
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset grows"))
	return fd
}

func (p unjudgedHandover) Fixes(m check.MergedFinding) []repair.Fix {
	f := p.row.Flow
	text := fmt.Sprintf("Keep the exclusion, or %s gets the records twice. ", f.Target)
	if p.State == standing.RouteLacksGroup {
		text += fmt.Sprintf("Look at the group offset sync of %s, and at its filters.", p.Hop.Name())
		step := diagnosisStep(f, "see why it leaves out the group", []*flow.Flow{p.Hop}, "--group", finding.ShellQuote(p.row.Group))
		return append(repair.KafkaFix(text, 0, step), acceptTopicsFix(f, m.GroupPartitions())...)
	}
	var hops []*flow.Flow
	for _, hop := range p.Route.Hops {
		hops = append(hops, hop.Flow)
	}
	text += fmt.Sprintf("Check %s instead.", flow.RouteName(p.Route))
	return repair.KafkaFix(text, 0, diagnosisStep(f, "diagnose those flows", hops))
}

// diagnosisStep runs diagnose with the input of f, for other flows.
func diagnosisStep(f *flow.Flow, text string, flows []*flow.Flow, flags ...string) repair.Step {
	args := []string{"diagnose", repair.MM2DoctorInputArgs(f)}
	for _, other := range flows {
		args = append(args, "--flow", finding.ShellQuote(mm2.FlowID{Source: other.Source, Target: other.Target}.FlagValue()))
	}
	return repair.ManualStep{Text: text, Command: repair.MM2DoctorCommand(append(args, flags...)...)}
}
