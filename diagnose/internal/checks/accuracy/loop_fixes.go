package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// loopCut takes topics from one direction of a loop.
type loopCut struct {
	id     mm2.FlowID
	flow   *flow.Flow // nil if it is not in the input
	topics []string
}

// Fixes cuts, for each topic, the flow that leads towards its applications. The wrong cut ends the loop too, and leaves
// their new records on one cluster without any error. So where nobody can tell, the leading fix changes nothing.
func (p loopingTopics) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	if activity.TasksOfDisabledFlow(f) == activity.DisabledTasksRun { // the operator has chosen the direction already
		return repair.SwitchOffDisabledFlowFixes(f)
	}
	toTarget := loopCut{id: mm2.FlowID{Source: f.Source, Target: f.Target}, flow: f}
	toSource := loopCut{id: toTarget.id.Reversed(), flow: f.ReverseFlow()}
	var undecided []string
	for _, topic := range p.Topics {
		switch loops.ApplicationsHome(f, topic) {
		case residence.OnSource:
			toSource.topics = append(toSource.topics, topic)
		case residence.OnTarget:
			toTarget.topics = append(toTarget.topics, topic)
		default:
			undecided = append(undecided, topic)
		}
	}
	fixes := []repair.Fix{p.leadingFix([]loopCut{toSource, toTarget}, undecided)}
	// Each fix sets a whole list, so a choice that came after other cuts would take them back.
	if len(undecided) < len(p.Topics) {
		return fixes
	}
	choices := []loopCut{toSource, toTarget}
	if p.Halted == f {
		slices.Reverse(choices)
	}
	for _, cut := range choices {
		cut.topics = undecided
		fixes = append(fixes, p.fixOf(fmt.Sprintf("If the producers write to %s, %s.", cut.id.Target, cut.action()), cut))
	}
	return fixes
}

func (p loopingTopics) leadingFix(cuts []loopCut, undecided []string) repair.Fix {
	cuts = slices.DeleteFunc(cuts, func(c loopCut) bool { return len(c.topics) == 0 })
	var sentences []string
	for _, cut := range cuts {
		sentences = append(sentences, fmt.Sprintf("The applications of %s run on %s. Unless producers still write to %s, %s.",
			flow.JoinTruncated(cut.topics, 3), cut.id.Target, cut.id.Source, cut.action()))
	}
	if len(undecided) > 0 {
		sentences = append(sentences, fmt.Sprintf("Nothing shows on which cluster the applications of %s run. Look up "+
			"bootstrap.servers of each topic's producers, and exclude the topic from the flow that leads to that cluster.",
			flow.JoinTruncated(undecided, 3)))
	}
	sentences = append(sentences, "To change direction later, use mm2doctor cutover.")
	return p.fixOf(strings.Join(sentences, " "), cuts...)
}

func (p loopingTopics) fixOf(text string, cuts ...loopCut) repair.Fix {
	fix := repair.Fix{Text: text, WaitMs: p.flow.TaskStartupMs()}
	if p.Evidence == loops.OffsetSyncs { // the last ones count as recent for that long
		fix.WaitMs += p.flow.OffsetFlushDeadlineMs()
	}
	for _, cut := range cuts {
		if !cut.hasSteps() {
			fix.Text += " For the steps, run mm2doctor diagnose on the running settings of both directions."
			continue
		}
		fix.Flow, fix.Steps = cut.flow, append(fix.Steps, cut.step())
	}
	if len(fix.Steps) > 0 {
		fix.Steps = repair.WaitForNewSettings(fix.Steps...)
	}
	return fix
}

// hasSteps reports whether the filter that passes the topics was read, so that a step can keep its other entries.
func (c loopCut) hasSteps() bool {
	isUnexplained := func(topic string) bool { return !c.flow.SourceTopicFilterDecision(topic).IsIncluded() }
	return c.flow != nil && !slices.ContainsFunc(c.topics, isUnexplained)
}

// disablesFlow reports whether the cut leaves a flow of a dedicated MirrorMaker 2 without any topic.
func (c loopCut) disablesFlow() bool {
	if !c.hasSteps() || repair.DeploymentMode(c.flow) != mm2.ModeDedicated {
		return false
	}
	isKept := func(t snapshot.Topic) bool {
		return c.flow.IsReplicatedTopic(t.Name) && !slices.Contains(c.topics, t.Name)
	}
	return !slices.ContainsFunc(c.flow.Src.Topics.OrZero(), isKept)
}

func (c loopCut) action() string {
	if c.disablesFlow() {
		return "disable " + c.id.String()
	}
	return "exclude " + flow.JoinTruncated(c.topics, 3) + " from " + c.id.String()
}

func (c loopCut) step() repair.Step {
	if c.disablesFlow() {
		return repair.BreakLoopStep(c.flow, repair.DisableFlowStep())
	}
	return repair.BreakLoopStep(c.flow, repair.ExcludeTopicsStep(c.flow, c.topics))
}
