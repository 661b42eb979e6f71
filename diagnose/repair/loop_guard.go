package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A return flow may get a topic only while the opposite flow runs without it. A file or a resource shows only what is
// desired: an earlier attempt may have edited it, and ended before the change took effect.

// filtersReliedOn returns the filters of the opposite flow that already keep topics out of a loop, and that this fix
// does not set.
func (r *ReturnFlow) filtersReliedOn() (filters []snapshot.ConfigEntry) {
	exclusion := filterSetting(r.Opposite, flow.SourceConnectorClass, mm2.KeyTopicsExclude)
	notExcluded := slices.DeleteFunc(slices.Clone(r.FilteredOut), matcher(exclusion.Value))
	if len(notExcluded) < len(r.FilteredOut) && len(r.Looping) == 0 {
		filters = append(filters, exclusion)
	}
	if len(notExcluded) > 0 {
		filters = append(filters, filterSetting(r.Opposite, flow.SourceConnectorClass, mm2.KeyTopics))
	}
	return slices.DeleteFunc(filters, func(e snapshot.ConfigEntry) bool { return e.Default })
}

// loopGuards returns what a command must check before it lets the return flow replicate.
func (r *ReturnFlow) loopGuards() (guards []condition) {
	for _, own := range r.Opposite.PerConnector(flow.SourceConnectorClass) {
		part := *r
		part.Opposite, part.Looping = own, topicsOfConnector(own, flow.SourceConnectorClass, r.Looping)
		guards = append(guards, part.loopGuardsOfConnector()...)
	}
	return guards
}

// loopAlarms are the guards of a step that comes when the return flow already replicates.
func (r *ReturnFlow) loopAlarms() []condition {
	alarms := r.loopGuards()
	for i := range alarms {
		alarms[i].Failure = fmt.Sprintf("records may be looping now: %s runs, and %s is not known to exclude its topics. "+
			"Restore the exclusion at once, or stop %[1]s", r.Flow.Name(), r.Opposite.Name())
	}
	return alarms
}

func (r *ReturnFlow) loopGuardsOfConnector() (guards []condition) {
	host, isOnConnect := hostOf(r.Opposite)
	if !isOnConnect {
		return nil
	}
	goal := r.Opposite.Name() + " excludes the topics"
	wouldLoop := r.Opposite.Name() + " does not exclude these topics yet, so they would loop; "
	if len(r.Looping) > 0 {
		exclusion := exclusionOf(r.Opposite, flow.SourceConnectorClass, r.Looping)
		inEffect := host.filterInEffect(exclusion.Name, fmt.Sprint(exclusion.Value))
		guards = append(guards, condition{Goal: goal, Test: inEffect.Test, Grace: inEffect.Grace, Failure: wouldLoop +
			"the exclusion of the first step is not in effect, or was reverted. Restore it for good, and repeat this step"})
	}
	for _, filter := range r.filtersReliedOn() {
		inEffect := host.filterInEffect(filter.Key, filter.Value)
		if d, isStrimzi := host.(strimzi); isStrimzi && filter.Rule == string(conf.RuleStrimziConnector) {
			inEffect = d.reconciled() // filterInEffect reads the mirror's pattern, which this resource does not use
		}
		advice := fmt.Sprintf("make it run with %s=%s, and repeat this step", filter.Key, filter.Value)
		guards = append(guards, condition{Goal: goal, Test: inEffect.Test, Grace: inEffect.Grace, Failure: wouldLoop + advice})
	}
	return guards
}

// awaitFiltersStep is the guard of dedicated mode, where the topics are added by hand and no command can refuse that.
type awaitFiltersStep []snapshot.ConfigEntry

func (s awaitFiltersStep) plan(m *flowModel) (a action) {
	for _, filter := range s {
		setting := settingChange{settingKey: settingKey{flow.SourceConnectorClass, filter.Key}, value: filter.Value}
		a.instructions = append(a.instructions, finding.FixStep{
			Text: fmt.Sprintf("wait until the tasks of %s have the %s of the file, or records would loop. If MirrorMaker 2 "+
				"has not run since that line was changed, restart it first", m.Name(), filter.Key),
			Program: await(dedicated{m}.settingLoaded(setting), dedicatedStartLimit),
		})
	}
	return a
}

func (awaitFiltersStep) apply(*flowModel) {}

// untilTurnaround says how long an exclusion must last. The end of the other flow is not enough: without new start offsets, the
// records that it has brought would be replicated back.
const untilTurnaround = "until a later fix of mm2doctor removes it"

// loopWarning is the warning of a step by which f leaves topics to the opposite flow.
func loopWarning(f *flow.Flow) string {
	return fmt.Sprintf("While %s replicates these topics, reverting this starts an endless loop. Keep it in %s %s.",
		loops.OppositeName(f), sourceOfTruth(f), untilTurnaround)
}

// sourceOfTruth names the place from which the flow's settings may be applied again.
func sourceOfTruth(f *flow.Flow) string {
	if owner := f.StrimziResource().Owner; owner != "" {
		return "what " + string(owner) + " applies"
	}
	return "whatever deploys " + f.Name()
}

// confirmLastingExclusion makes a script ask, before the return flow is touched, for what no command can see: whether a pipeline, a
// configuration manager or a colleague will apply the opposite flow's old filters again.
func (r *ReturnFlow) confirmLastingExclusion(steps []finding.FixStep) {
	topics := slices.Concat(r.Looping, r.FilteredOut)
	next := slices.IndexFunc(steps, func(s finding.FixStep) bool { return s.Warning == "" })
	if len(topics) == 0 || len(r.Missing) == 0 || next < 0 {
		return
	}
	danger := fmt.Sprintf("If %s replicates %s again while %s does, records loop without end.",
		r.Opposite.Name(), flow.JoinTruncated(topics, 3), r.Flow.Name())
	if len(r.Looping) == 0 { // no step makes the exclusion, so none has warned
		steps[next].Warning = danger + " Keep the exclusion in " + sourceOfTruth(r.Opposite) + " " + untilTurnaround + "."
	}
	question := shell.Confirm{danger + " Is the exclusion in " + sourceOfTruth(r.Opposite) + ", so that it lasts " + untilTurnaround + "?"}
	steps[next].Program = chain(question, steps[next].Program)
}
