package worker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/drift"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type settingDiff struct {
	key, connector string
	file, running  snapshot.ConfigEntry // zero if the snapshot has no value
	of             *flow.Flow           // the one of PerConnector that differs
}

var allConnectors = []string{flow.SourceConnectorClass, flow.CheckpointConnectorClass, flow.HeartbeatConnectorClass}

// settingDiffs returns the differences of each connector from its file. Those that may be intended come last.
func settingDiffs(f *flow.Flow) []settingDiff {
	var ofFlow, ofHost []settingDiff
	for _, class := range allConnectors {
		for _, own := range f.PerConnector(class) {
			for _, d := range diffsOfConnector(own, class) {
				if drift.MayDifferByHost(d.key) {
					ofHost = append(ofHost, d)
				} else {
					ofFlow = append(ofFlow, d)
				}
			}
		}
	}
	return append(ofFlow, ofHost...)
}

// diffsOfConnector compares the settings of which the snapshot has both values. The collector has compared the others.
func diffsOfConnector(own *flow.Flow, class string) (diffs []settingDiff) {
	file := flow.ConnectorConfig(own.Settings().Configured, class)
	running := flow.ConnectorConfig(own.Settings().Running, class)
	// Such a connector has no tasks either way. Since 3.9.0 (KIP-1031), its file is also rejected at every start, so that the
	// stored settings stay as they were.
	if isIdle := class == flow.CheckpointConnectorClass && emitsNoCheckpoints(file) && emitsNoCheckpoints(running); isIdle {
		return nil
	}
	for _, entry := range file {
		d := settingDiff{entry.Key, class, entry, entryOf(running, entry.Key), own}
		isReplaced := usesLegacyName(file, d.key) || usesLegacyName(running, d.key)
		if d.hasBothValues() && !isReplaced && d.valuesDiffer() {
			diffs = append(diffs, d)
		}
	}
	for _, s := range own.DifferingSettings {
		d := settingDiff{s.Key, class, entryOf(file, s.Key), entryOf(running, s.Key), own}
		isOwn := s.Connector == class && (s.Name == "" || s.Name == own.ConnectorName(class))
		if isOwn && !d.hasBothValues() {
			diffs = append(diffs, d)
		}
	}
	component, _ := conf.ComponentForClass(class)
	return slices.DeleteFunc(diffs, func(d settingDiff) bool { return !drift.IsReadBy(d.key, component, own.PossibleReleases().Version) })
}

func emitsNoCheckpoints(entries []snapshot.ConfigEntry) bool {
	return strings.EqualFold(strings.TrimSpace(entryOf(entries, mm2.KeyEmitCheckpointsEnabled).Value), "false")
}

func entryOf(entries []snapshot.ConfigEntry, key string) snapshot.ConfigEntry {
	return *cmp.Or(flow.FindConfigEntry(entries, key), &snapshot.ConfigEntry{})
}

func hasValue(e snapshot.ConfigEntry) bool { return e.Key != "" && !e.Hidden }

func (d settingDiff) hasBothValues() bool { return hasValue(d.file) && hasValue(d.running) }

// isInConnectorConfig is false for a difference that only the tasks may have.
func (d settingDiff) isInConnectorConfig() bool {
	component, _ := conf.ComponentForClass(d.connector)
	return !drift.IsReadFromTaskConfig(component, d.key)
}

// usesLegacyName reports whether a setting is given under its older name, such as groups.blacklist.
func usesLegacyName(entries []snapshot.ConfigEntry, key string) bool {
	e := entryOf(entries, flow.LegacyKeyNames[key])
	return hasValue(e) && !e.Default
}

// valuesDiffer is false for two defaults, and for a default that depends on an unknown release or on a newer name.
func (d settingDiff) valuesDiffer() bool {
	definition, _ := conf.LookupMM2Key(d.key)
	dependsOnRelease := d.of.PossibleReleases().Version.IsZero() && (len(definition.Defaults) > 1 || !definition.Removed.IsZero())
	isDefaultUnknown := dependsOnRelease || conf.CurrentKeyName(d.key) != ""
	if d.file.Default && d.running.Default || d.file.Default != d.running.Default && isDefaultUnknown {
		return false
	}
	return drift.Differ(d.key, d.file.Value, d.running.Value)
}

func (d settingDiff) evidence() string {
	switch {
	case d.hasBothValues():
		return fmt.Sprintf("file %q (%s), running %q", d.file.Value, flow.ConfigOrigin(d.file), valueText(d.running))
	case hasValue(d.file) && !d.running.Hidden:
		return fmt.Sprintf("file %q (%s), not in the running configuration", d.file.Value, flow.ConfigOrigin(d.file))
	case hasValue(d.running) && !d.file.Hidden:
		return fmt.Sprintf("not in the file, running %q", valueText(d.running))
	}
	return "differs; the values may be secret and are not shown"
}

func valueText(e snapshot.ConfigEntry) string {
	if e.Default {
		return e.Value + " by default"
	}
	return e.Value
}

// UnappliedSettings returns the keys in which the connectors of a class differ from their files.
func UnappliedSettings(f *flow.Flow, class string) (keys []string) {
	for _, d := range settingDiffs(f) {
		if d.connector == class && !slices.Contains(keys, d.key) {
			keys = append(keys, d.key)
		}
	}
	return keys
}
