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
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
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
// their new records on one cluster without any error. So where nobody can tell, the leading fix only stops the loop.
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
		case standing.OnSource:
			toSource.topics = append(toSource.topics, topic)
		case standing.OnTarget:
			toTarget.topics = append(toTarget.topics, topic)
		default:
			undecided = append(undecided, topic)
		}
	}
	if len(undecided) == 0 {
		return []repair.Fix{p.cutFix(toSource, toTarget)}
	}
	// Each fix sets a whole list, so each choice has the cuts that are certain too.
	choices := [][2]loopCut{{toSource, toTarget}, {toTarget, toSource}}
	if p.Halted == f {
		slices.Reverse(choices)
	}
	fixes := []repair.Fix{p.stopAndAskFix(undecided)}
	for _, cuts := range choices {
		fixes = append(fixes, p.choiceFix(cuts[0], cuts[1], undecided))
	}
	return fixes
}

const changeDirectionHint = "To change direction later, use mm2doctor cutover."

func (p loopingTopics) cutFix(cuts ...loopCut) repair.Fix {
	cuts = slices.DeleteFunc(cuts, func(c loopCut) bool { return len(c.topics) == 0 })
	sentences := lists.Map(cuts, loopCut.advice)
	text := strings.Join(append(sentences, changeDirectionHint), " ")
	if !p.isCircling() || !slices.ContainsFunc(cuts, loopCut.lacksSteps) {
		return p.fixOf(text, cuts...)
	}
	return p.stopFix(text + " " + stepsOfBothHint)
}

func (p loopingTopics) isCircling() bool {
	return p.Halted == nil && activity.MM2DownReason(p.flow) == nil
}

// stopFix interrupts the loop while the operator finds out what the lasting cut needs.
func (p loopingTopics) stopFix(then string) repair.Fix {
	text := "First stop " + p.flow.Name() + ": records circle, and fill both clusters. " + then + " The flow can run again once the loop is cut."
	return repair.Fix{Text: text, Steps: []repair.Step{repair.StopStep{flow.SourceConnectorClass}}}
}

func (p loopingTopics) stopAndAskFix(undecided []string) repair.Fix {
	question := fmt.Sprintf("Nothing shows on which cluster the applications of %s run. Look up "+
		"bootstrap.servers of each topic's producers, and exclude the topic from the flow that leads to that cluster.",
		flow.JoinTruncated(undecided, 3))
	if p.isCircling() {
		return p.stopFix(question)
	}
	return p.fixOf(question + " " + changeDirectionHint)
}

// choiceFix adds the undecided topics to the chosen cut. It also ends the stop of stopFix.
func (p loopingTopics) choiceFix(chosen, other loopCut, undecided []string) repair.Fix {
	chosen.topics = slices.Concat(chosen.topics, undecided)
	text, cuts := fmt.Sprintf("If the producers write to %s, %s.", chosen.id.Target, chosen.action()), []loopCut{chosen}
	if len(other.topics) > 0 {
		text, cuts = text+" "+other.advice(), append(cuts, other)
	}
	fix := p.fixOf(text, cuts...)
	// The restart that loads a changed file starts a dedicated process too.
	if p.isCircling() && p.flow.RunsOnConnect() && !slices.ContainsFunc(cuts, loopCut.lacksSteps) {
		fix.Flow, fix.Steps = p.flow, repair.WrapInStopAndStart([]string{flow.SourceConnectorClass}, fix.Steps...)
	}
	return fix
}

const stepsOfBothHint = "For the steps, run mm2doctor diagnose on the running settings of both directions."

func (p loopingTopics) fixOf(text string, cuts ...loopCut) repair.Fix {
	fix := repair.Fix{Text: text, WaitMs: p.flow.TaskStartupMs()}
	if p.Evidence == loops.OffsetSyncs { // the last ones count as recent for that long
		fix.WaitMs += p.flow.OffsetFlushDeadlineMs()
	}
	for _, cut := range cuts {
		if cut.lacksSteps() {
			fix.Text += " " + stepsOfBothHint
			continue
		}
		fix.Flow, fix.Steps = cut.flow, append(fix.Steps, cut.step())
	}
	if len(fix.Steps) > 0 {
		fix.Steps = repair.WaitForNewSettings(fix.Steps...)
	}
	return fix
}

// lacksSteps reports whether the filter that passes the topics was not read, so that no step can keep its other entries.
func (c loopCut) lacksSteps() bool {
	isUnexplained := func(topic string) bool { return !c.flow.SourceTopicFilterDecision(topic).IsIncluded() }
	return c.flow == nil || slices.ContainsFunc(c.topics, isUnexplained)
}

// disablesFlow reports whether the cut leaves a flow of a dedicated MirrorMaker 2 without any topic.
func (c loopCut) disablesFlow() bool {
	if c.lacksSteps() || repair.DeploymentMode(c.flow) != mm2.ModeDedicated {
		return false
	}
	isKept := func(t snapshot.Topic) bool {
		return c.flow.IsReplicatedTopic(t.Name) && !slices.Contains(c.topics, t.Name)
	}
	return !slices.ContainsFunc(c.flow.Src.Topics.OrZero(), isKept)
}

func (c loopCut) advice() string {
	return fmt.Sprintf("The applications of %s run on %s. Unless producers still write to %s, %s.",
		flow.JoinTruncated(c.topics, 3), c.id.Target, c.id.Source, c.action())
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
