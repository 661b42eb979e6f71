package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Steps name classes of connectors. If a flow has several of a class, a step is split into one for each connector
// concerned, and the model holds each connector as a flow of its own.

// splittable is a step that acts on connectors.
type splittable interface {
	split(m *flowModel) Step
}

// resolve returns the step that does the work of step on this flow.
func (m *flowModel) resolve(step Step) Step {
	step, _ = m.withoutMissingConnectors(step)
	if s, isSplittable := step.(splittable); isSplittable && m.Flow != nil && m.HasSeveralConnectors() {
		return s.split(m)
	}
	return step
}

// perConnector returns the model of each connector of a class.
func (m *flowModel) perConnector(class string) []*flowModel {
	return lists.Map(m.PerConnector(class), func(own *flow.Flow) *flowModel { return m.model.of(own) })
}

// independentSteps act on different connectors, so none needs to see the effect of another.
type independentSteps []Step

func (s independentSteps) plan(m *flowModel) (all action) {
	var warnings, notes []string
	for _, step := range s {
		a := m.actionOf(step)
		all.instructions, all.objection = append(all.instructions, a.instructions...), cmp.Or(all.objection, a.objection)
		warnings, notes = appendSentence(warnings, a.warning), appendSentence(notes, a.note)
	}
	all.warning, all.note = strings.Join(warnings, " "), strings.Join(notes, " ")
	return all
}

func (s independentSteps) apply(m *flowModel) {
	for _, step := range s {
		m.resolve(step).apply(m)
	}
	for _, class := range flow.SourceAndCheckpointConnectors {
		m.hasStarted = m.hasStarted || slices.ContainsFunc(m.perConnector(class), func(own *flowModel) bool { return own.hasStarted })
	}
}

// OnConnector makes a step act on own, which is one of f.PerConnector.
func OnConnector(f, own *flow.Flow, step Step) Step {
	if own == f {
		return step
	}
	return independentSteps{stepOnFlow{own, step}}
}

// onEach returns a step for each connector of the classes that is concerned. If none of a class is, it takes all.
func (m *flowModel) onEach(classes []string, isConcerned func(own *flow.Flow, class string) bool, step func(class string) Step) Step {
	var steps independentSteps
	for _, class := range classes {
		concerned := slices.DeleteFunc(m.PerConnector(class), func(own *flow.Flow) bool { return !isConcerned(own, class) })
		if len(concerned) == 0 {
			concerned = m.PerConnector(class)
		}
		for _, own := range concerned {
			steps = append(steps, stepOnFlow{own, step(class)})
		}
	}
	return steps
}

func always(*flow.Flow, string) bool { return true }

func (s StopStep) split(m *flowModel) Step {
	return m.onEach(s, always, func(class string) Step { return StopStep{class} })
}

func (s StopTasksStep) split(m *flowModel) Step {
	return m.onEach(s, always, func(class string) Step { return StopTasksStep{class} })
}

// split leaves a connector alone that somebody had stopped before the fix, while others ran.
func (s StartStep) split(m *flowModel) Step {
	wasInUse := func(own *flow.Flow, class string) bool {
		return activity.PausedOrStoppedState(own, class) != snapshot.Stopped
	}
	return m.onEach(s, wasInUse, func(class string) Step { return StartStep{class} })
}

func (s RestartStep) split(m *flowModel) Step {
	hasFailed := func(own *flow.Flow, class string) bool {
		return activity.ConnectorDownReason(own, class) != "" && activity.PausedOrStoppedState(own, class) == ""
	}
	return m.onEach(s, hasFailed, func(class string) Step { return RestartStep{class} })
}

func (s ResumeStep) split(m *flowModel) Step {
	isHalted := func(own *flow.Flow, class string) bool { return activity.PausedOrStoppedState(own, class) != "" }
	return m.onEach([]string{string(s)}, isHalted, func(string) Step { return s })
}

// split does not give one filter to connectors whose filters differ: they would replicate topics twice, or drop some.
func (s ConfigStep) split(m *flowModel) Step {
	for _, class := range s.Connectors {
		for _, v := range s.Values {
			if isFilterList(v.Name) && m.Setting(class, v.Name).Unknown() {
				return ManualStep{Text: fmt.Sprintf("edit %s by hand: each %s of %s has its own list", v.Name, class, m.Name())}
			}
		}
	}
	return m.onEach(s.Connectors, always, func(class string) Step { return ConfigStep{[]string{class}, s.Values} })
}

func (s deleteSourceOffsetsStep) split(m *flowModel) Step {
	var steps independentSteps
	for _, own := range m.PerConnector(flow.SourceConnectorClass) {
		isOfOther := func(p flow.GroupPartition) bool { return !slices.Contains(m.SourceConnectorsOf(p.Topic), own) }
		if partitions := slices.DeleteFunc(slices.Clone(s.partitions), isOfOther); len(partitions) > 0 {
			steps = append(steps, stepOnFlow{own, deleteSourceOffsetsStep{partitions, s.withOffsetSyncs}})
		}
	}
	return steps
}

// RestartSourceConnectorsStep restarts the source connectors that replicate the partitions.
func RestartSourceConnectorsStep(f *flow.Flow, partitions []flow.GroupPartition) Step {
	restart := RestartStep{flow.SourceConnectorClass}
	if !f.HasSeveralConnectors() {
		return restart
	}
	replicatesAny := func(own *flow.Flow, _ string) bool {
		return slices.ContainsFunc(partitions, func(p flow.GroupPartition) bool {
			return p.Topic == "" || !own.SourceTopicFilterDecision(p.Topic).IsExcluded()
		})
	}
	return newModel().of(f).onEach(restart, replicatesAny, func(string) Step { return restart })
}

// allStopped returns the conditions under which every connector of the classes is stopped.
func (m *flowModel) allStopped(classes []string) (conditions []condition) {
	classes = slices.DeleteFunc(slices.Clone(classes), m.hasNeverHad)
	if !m.HasSeveralConnectors() {
		return m.deployment.stopped(classes)
	}
	for _, class := range classes {
		for _, own := range m.perConnector(class) {
			conditions = append(conditions, own.deployment.stopped([]string{class})...)
		}
	}
	return conditions
}
