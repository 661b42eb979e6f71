package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// mergedSettingsStep makes the changes of several steps in one edit. No two of them set one setting of one connector.
type mergedSettingsStep []ConfigStep

func (s mergedSettingsStep) plan(m *flowModel) action {
	changes := lists.FlatMap(s, func(step ConfigStep) []settingChange { return step.changes(m) })
	if len(changes) == 0 {
		return action{}
	}
	return m.planChanges(changes)
}

func (s mergedSettingsStep) apply(m *flowModel) {
	for _, step := range s {
		step.apply(m)
	}
}

func (s mergedSettingsStep) effects(m *flowModel) []gate.Effect {
	return lists.FlatMap(s, func(step ConfigStep) []gate.Effect { return step.effects(m) })
}

// mergeSettings takes steps that were each made for the flow's present settings. It reports false if two give one setting
// different values, unless that is a list which can have both changes.
func mergeSettings(f *flow.Flow, steps []ConfigStep) (merged mergedSettingsStep, isMerged bool) {
	m := newModel().of(f)
	lineOf := func(key settingKey) settingKey {
		if m.isDedicated() { // one line of the file serves all connectors
			key.connector = ""
		}
		return key
	}
	var keys []settingKey
	values := map[settingKey]string{}
	for _, step := range steps {
		existing, _ := m.withoutMissingConnectors(step)
		for _, change := range existing.(ConfigStep).changes(m) {
			line, value := lineOf(change.settingKey), change.value
			if earlier, isSet := values[line]; isSet && earlier != value {
				present, isKnown := change.previous.Value()
				if !isKnown || !isFilterList(change.name) {
					return nil, false
				}
				value = mergeLists(present.Value, earlier, value)
			}
			if values[line] = value; !slices.Contains(keys, change.settingKey) {
				keys = append(keys, change.settingKey)
			}
		}
	}
	for _, key := range keys {
		value := snapshot.NameValue{Name: key.name, Value: values[lineOf(key)]}
		merged = append(merged, ConfigStep{[]string{key.connector}, finding.NamedValues{value}})
	}
	return merged, true
}

func switchesFlow(v snapshot.NameValue) bool { return v.Name == keyEnabled }

func isFilterList(name string) bool {
	list, _, _ := strings.Cut(name, ".")
	return list == mm2.KeyTopics || list == mm2.KeyGroups
}

// mergeLists returns the present list with the changes that lead to first and to second: it lacks the entries that either drops,
// has those that either adds, and has the exceptions that either gives an entry.
func mergeLists(present, first, second string) string {
	changed := [][]string{mm2.SplitList(first), mm2.SplitList(second)}
	var merged []string
	for _, entry := range mm2.SplitList(present) {
		var exceptions []string
		isKept := true
		for i, list := range changed {
			at := slices.IndexFunc(list, func(other string) bool { return other == entry || strings.HasSuffix(other, grouped(entry)) })
			if isKept = isKept && at >= 0; at < 0 {
				continue
			}
			if list[at] != entry {
				exceptions = append(exceptions, strings.TrimSuffix(list[at], grouped(entry)))
			}
			changed[i] = slices.Delete(list, at, at+1)
		}
		if len(exceptions) > 0 {
			entry = strings.Join(slices.Compact(exceptions), "") + grouped(entry) // each is a lookahead, so they can stand in a row
		}
		if isKept {
			merged = append(merged, entry)
		}
	}
	return strings.Join(slices.Concat(merged, changed[0], without(changed[1], changed[0])), ", ")
}
