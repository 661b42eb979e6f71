package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// All waves share one return flow, and one exclusion in the opposite flow. An undo that restored the values from before
// its own wave would take back the later waves too.

// protectOtherWaves amends the undo of each step. A command restores a whole value, so it runs only while no other wave
// has changed that. A person is told which entries to remove.
func (r *ReturnFlow) protectOtherWaves(steps []finding.FixStep) {
	isExclusion := func(step finding.FixStep) bool { return step.Warning != "" }
	ofReturnFlow := slices.DeleteFunc(slices.Clone(steps), isExclusion)
	guards := chain(r.expectNoLaterWave(ofReturnFlow), r.expectEarlierExclusions())
	for i := range steps {
		switch step := &steps[i]; {
		case isExclusion(*step):
			step.Undo = r.undoOfExclusion()
		case r.Flow.RunsOnConnect() && step.HasUndo(): // after an interruption, any step may be the first to be undone
			step.UndoProgram = chain(guards, step.UndoProgram)
		case len(step.Properties) > 0 && !r.editsOpposite(*step):
			step.Undo = r.undoInPropertiesFile(step.Undo)
		}
	}
}

// editsOpposite is true of the step that disables the opposite flow, whose undo has nothing to do with topics.
func (r *ReturnFlow) editsOpposite(step finding.FixStep) bool {
	return r.Opposite != nil && strings.HasPrefix(step.Properties[0].Name, r.Opposite.Name()+".")
}

// expectNoLaterWave holds while the return flow's filters are as these steps found them or left them.
func (r *ReturnFlow) expectNoLaterWave(steps []finding.FixStep) (guards shell.Sequence) {
	for _, step := range steps {
		for _, statement := range shell.Expectations(step.Program) {
			expected := statement.(shell.Expect)
			expected.Failure = "the topic filters of " + r.Flow.Name() + " have changed, or could not be read, so this undo " +
				"could stop the replication of other topics. Undo the scripts of later waves first"
			guards = append(guards, expected)
		}
	}
	return guards
}

// expectEarlierExclusions is needed because the undo leaves the return flow running with the topics of earlier waves,
// even if somebody has stopped it to end a loop.
func (r *ReturnFlow) expectEarlierExclusions() (guards shell.Sequence) {
	if canLoop := len(r.Looping)+len(r.FilteredOut) > 0; !canLoop || !isEnabled(r.Flow) {
		return nil
	}
	for _, own := range r.Opposite.PerConnector(flow.SourceConnectorClass) {
		host, isOnConnect := hostOf(own)
		setting := filterSetting(own, flow.SourceConnectorClass, mm2.KeyTopicsExclude)
		patterns := strings.Join(filterList(own, flow.SourceConnectorClass, mm2.KeyTopicsExclude), ", ")
		isReadable := isOnConnect && setting.Rule != string(conf.RuleStrimziConnector) // readFilter reads the mirror's pattern
		if !isReadable || setting.Default || patterns == "" {
			continue
		}
		guards = append(guards, shell.Expect{
			Goal: own.Name() + " has its earlier exclusions",
			Test: outputContainsList(host.readFilter(setting.Key), patterns),
			Failure: fmt.Sprintf("%s of %s has changed, or could not be read, so this undo could start a loop. It must contain: %s",
				setting.Key, own.Name(), patterns),
		})
	}
	return guards
}

// outputContainsList returns a test of whether a command prints a list that has these entries in a row. It ignores spaces.
func outputContainsList(read, list string) string {
	entries := "," + strings.Join(strings.Fields(list), "") + ","
	return "now=$(" + read + ") &&\n" + `[[ ",${now//[[:space:]]/}," == *` + shell.Quote(entries) + "* ]]"
}

func (r *ReturnFlow) undoOfExclusion() string {
	text := fmt.Sprintf("remove %s from topics.exclude of %s, and keep its other entries", patternList(r.Looping), r.Opposite.Name())
	if !r.Opposite.RunsOnConnect() {
		text += ", then restart MirrorMaker 2"
	}
	return text + loopCaveat(r.Flow.Name())
}

// undoInPropertiesFile says how to take only this wave's topics from a dedicated MirrorMaker 2. restoreAll is the undo
// that restores every line of the step.
func (r *ReturnFlow) undoInPropertiesFile(restoreAll string) string {
	added, ifEmpty := r.Missing, restoreAll
	if isEnabled(r.Flow) {
		wasIncluded := matcher(filterSetting(r.Flow, flow.SourceConnectorClass, mm2.KeyTopics).Value)
		added, ifEmpty = slices.DeleteFunc(slices.Clone(r.Missing), wasIncluded), "set it to "+noTopic
	}
	var edits []string
	if onlyExcluded := without(r.Missing, added); len(onlyExcluded) > 0 {
		patterns := confdoc.EscapePropertyValue(patternList(onlyExcluded))
		edits = append(edits, fmt.Sprintf("add %s to %s.topics.exclude", patterns, r.Flow.Name()))
	}
	if len(added) > 0 {
		edits = append(edits, fmt.Sprintf("remove %s from %s.topics, and keep its other entries. Only if none is left: %s",
			confdoc.EscapePropertyValue(patternList(added)), r.Flow.Name(), ifEmpty))
	}
	return strings.Join(edits, "; ")
}

func patternList(topics []string) string { return strings.Join(literalPatterns(topics), ", ") }
