package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ConfigStep changes settings of connectors or of the worker, and applies them.
type ConfigStep struct {
	Connectors []string
	Values     finding.NamedValues
}

// settingChange is the change of one setting of one connector, or of the worker.
type settingChange struct {
	settingKey
	value    string
	previous snapshot.Fact[snapshot.ConfigEntry]
	running  snapshot.Fact[snapshot.ConfigEntry]
	isStored bool // the user's file already has the new value, but MirrorMaker 2 does not run with it
}

// longestSetting keeps a command below Linux's limit of 128 KiB for one argument.
const longestSetting = 120_000

// changes leaves out the values that are stored and in effect.
func (s ConfigStep) changes(m *flowModel) (changes []settingChange) {
	for _, connector := range s.Connectors {
		for _, v := range s.Values {
			key, value := settingKey{connector, v.Name}, fmt.Sprint(v.Value)
			stored, running := m.storedSetting(connector, v.Name), m.runningSetting(connector, v.Name)
			change := settingChange{settingKey: key, value: value, previous: stored, running: running, isStored: m.hasValue(stored, value)}
			if change.isStored && m.hasValue(running, value) {
				continue
			}
			if change.isStored {
				change.previous = running
			}
			changes = append(changes, change)
		}
	}
	return changes
}

func (s ConfigStep) plan(m *flowModel) action {
	changes := s.changes(m)
	if len(changes) == 0 {
		return action{note: alreadySetNote(s.Values)}
	}
	return m.planChanges(changes)
}

func (m *flowModel) planChanges(changes []settingChange) action {

	for _, change := range changes {
		if len(finding.JSONText(change.value)) > longestSetting {
			return action{objection: objectf("This fix is withheld: %s would be longer than %d KB, which a command cannot take. "+
				"Select fewer topics or groups, and replace the names that are already in that setting by patterns.", change.name, longestSetting/1000)}
		}
	}

	a := m.deployment.set(changes)
	if slices.ContainsFunc(changes, settingChange.renamesSourceCluster) {
		a.warning = newAliasWarning
	}
	if slices.ContainsFunc(changes, settingChange.disablesFlow) && m.PossibleReleases().Version.Lacks(mm2.FlowWithoutWorker) {
		a.warning = "Before 2.7.1, the stored tasks of " + m.Name() + " still run for a moment at the restart (KAFKA-10710)."
	}
	return a
}

func (s ConfigStep) apply(m *flowModel) {
	for _, change := range s.changes(m) {
		m.settings[change.settingKey] = change.value
	}
}

// hasValue reports whether a setting is known to have this value. Defaults differ between releases, so one counts only
// if the release is known.
func (m *flowModel) hasValue(setting snapshot.Fact[snapshot.ConfigEntry], value string) bool {
	entry, state := setting.Get()
	isCertain := !entry.Default || !m.PossibleReleases().Version.IsZero()
	return state == snapshot.Known && isCertain && entry.Value == value
}

func (c settingChange) renamesSourceCluster() bool {
	return c.settingKey == settingKey{flow.SourceConnectorClass, mm2.KeySourceAlias}
}

func (c settingChange) disablesFlow() bool { return c.name == keyEnabled && c.value == "false" }

// previousValue returns the value to restore. wasSet is false if the undo has to remove the setting.
func (c settingChange) previousValue() (value string, wasSet bool) {
	entry, state := c.previous.Get()
	return entry.Value, state == snapshot.Known && !entry.Default
}

// expectedValues returns the values that the setting may have when a script runs. It returns none if the present value is
// not known, or if an earlier step sets it.
func (m *flowModel) expectedValues(c settingChange) []string {
	_, isSetEarlier := m.settings[c.settingKey]
	previous, isKnown := c.previous.Value()
	if !isKnown || isSetEarlier || m.isCreated {
		return nil
	}
	return []string{previous.Value, c.running.ValueOr(previous).Value, c.value}
}

// isSetOnConnector reports whether the running connector is known to have the setting itself, so that its absence would
// show that somebody has removed it.
func (m *flowModel) isSetOnConnector(key settingKey) bool {
	entry := flow.FindConfigEntry(flow.ConnectorConfig(m.Settings().Running, key.connector), key.name)
	return entry != nil && !entry.Default
}

// settingNames names the changed settings in the title of a step.
func settingNames(changes []settingChange) string {
	names := lists.Map(onePerName(changes), func(change settingChange) string { return change.name })
	return flow.JoinTruncated(names, 2)
}

// jsonFragment returns settings as lines of a connector's JSON.
func jsonFragment(values finding.NamedValues) (lines []string) {
	for i, v := range values {
		line := finding.JSONText(v.Name) + ": " + finding.JSONText(fmt.Sprint(v.Value))
		if i+1 < len(values) {
			line += ","
		}
		lines = append(lines, line)
	}
	return lines
}

func alreadySetNote(values finding.NamedValues) string {
	settings := lists.Map(values, func(v snapshot.NameValue) string { return fmt.Sprintf("%s=%v", v.Name, v.Value) })
	return "The configuration that mm2doctor read already has " + strings.Join(settings, ", ") + "."
}

func canUndo(changes []settingChange) bool {
	return !slices.ContainsFunc(changes, func(c settingChange) bool { return c.previous.Unknown() })
}

const undoOfUnknownValue = "set it back; note its value first, because it could not be read"

// undoText says how to restore the previous values.
func undoText(changes []settingChange) string {
	if !canUndo(changes) {
		return undoOfUnknownValue
	}
	changes = onePerName(changes)
	var parts []string
	for _, change := range changes {
		value, wasSet := change.previousValue()
		switch {
		case wasSet && len(changes) == 1:
			parts = append(parts, fmt.Sprintf("set it back to %q", value))
		case wasSet:
			parts = append(parts, fmt.Sprintf("set %s back to %q", change.name, value))
		case len(changes) == 1:
			parts = append(parts, "remove the setting")
		default:
			parts = append(parts, "remove "+change.name)
		}
	}
	return strings.Join(parts, ", ")
}

// onePerName keeps the first change of each setting, for where one line sets it for all connectors.
func onePerName(changes []settingChange) (out []settingChange) {
	for _, same := range groupBy(changes, func(c settingChange) string { return c.name }) {
		out = append(out, same[0])
	}
	return out
}

func byConnector(changes []settingChange) [][]settingChange {
	return groupBy(changes, func(c settingChange) string { return c.connector })
}

func newValues(changes []settingChange) (values finding.NamedValues) {
	for _, change := range changes {
		values = append(values, snapshot.NameValue{Name: change.name, Value: change.value})
	}
	return values
}

// configPatches returns the changes of one connector and their undo as JSON objects, in which null removes a setting.
func configPatches(changes []settingChange) (patch, undo string) {
	after, before := map[string]any{}, map[string]any{}
	for _, change := range changes {
		after[change.name], before[change.name] = change.value, nil
		if value, wasSet := change.previousValue(); wasSet {
			before[change.name] = value
		}
	}
	return finding.JSONText(after), finding.JSONText(before)
}

// jsonMember returns a setting as it appears in Connect's JSON, such as "topics":"orders".
func jsonMember(name, value string) string {
	return finding.JSONText(name) + ":" + finding.JSONText(value)
}

// SetConfigStep returns a step that sets key on every connector that reads it.
func SetConfigStep(f *flow.Flow, key, value string) ConfigStep {
	return ConfigStep{Connectors: f.ConnectorsUsingKey(key), Values: finding.NamedValues{{Name: key, Value: value}}}
}

// SetSourceConnectorConfigStep returns a step that sets key on the source connector and on any connector that must have
// the same value.
func SetSourceConnectorConfigStep(f *flow.Flow, key, value string) ConfigStep {
	s := SetConfigStep(f, key, value)
	if !slices.Contains(s.Connectors, flow.SourceConnectorClass) || key == mm2.KeyTasksMax {
		s.Connectors = []string{flow.SourceConnectorClass}
	}
	return s
}

// DisableFlowStep returns a step that switches off a flow of a dedicated MirrorMaker 2, and its worker. A flow that emits
// heartbeats keeps its worker, which first starts the tasks in its config topic. Tasks do not read "enabled".
func DisableFlowStep() ConfigStep {
	return ConfigStep{
		Connectors: []string{flow.SourceConnectorClass},
		Values:     finding.NamedValues{{Name: keyEnabled, Value: "false"}, {Name: mm2.KeyEmitHeartbeatsEnabled, Value: "false"}},
	}
}

// ByteArrayConverterSettings sets the key, value and header converters to ByteArrayConverter. Dedicated mode does this
// automatically.
var ByteArrayConverterSettings = finding.NamedValues{
	{Name: mm2.KeyKeyConverter, Value: mm2.ByteArrayConverterClass},
	{Name: mm2.KeyValueConverter, Value: mm2.ByteArrayConverterClass},
	{Name: mm2.KeyHeaderConverter, Value: mm2.ByteArrayConverterClass},
}
