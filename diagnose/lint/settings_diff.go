package lint

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// DiffEffectiveSettings describes, one per line, the effective settings that differ between two versions of the files. It omits settings that
// MirrorMaker 2 ignores.
func DiffEffectiveSettings(before, after []loader.File, o Options) []string {
	return describeChanges(EffectiveSettings(before, o), EffectiveSettings(after, o))
}

func describeChanges(was, is []FlowSettings) []string {
	out := []string{}
	for _, f := range is {
		i := slices.IndexFunc(was, func(w FlowSettings) bool { return w.Flow == f.Flow && w.File == f.File })
		if i < 0 {
			out = append(out, f.Flow+" is new")
			continue
		}
		if !f.Enabled && !was[i].Enabled {
			continue // the flow is disabled before and after, so its settings affect at most heartbeats
		}
		if f.Enabled != was[i].Enabled {
			out = append(out, f.Flow+
				map[bool]string{true: " now runs", false: " no longer runs"}[f.Enabled])
		}
		out = append(out, flowChanges(was[i], f)...)
	}
	return out
}

// flowChanges compares two versions of a flow. A change common to several connectors is listed once.
func flowChanges(was, is FlowSettings) []string {
	var changes []settingChange
	for i, r := range is.Components {
		if i < len(was.Components) && was.Components[i].Component == r.Component {
			changes = append(changes, settingChanges(was.Components[i], r, is.Mode)...)
		}
	}
	var out []string
	for _, c := range changes {
		// A default may be known for only some of the connectors that read the setting.
		saysMore := func(other settingChange) bool {
			return other.key == c.key && other.is == c.is && c.was == "" && other.was != ""
		}
		text := fmt.Sprintf("%s: %s = %s, was %s", is.Flow, c.key, cmp.Or(c.is, "not set"), cmp.Or(c.was, "not set"))
		if !slices.Contains(out, text) && !slices.ContainsFunc(changes, saysMore) {
			out = append(out, text)
		}
	}
	return out
}

// settingChange has the descriptions of a setting's old and new value. One is empty if the setting is not set.
type settingChange struct{ key, was, is string }

func settingChanges(was, is ComponentSettings, mode mm2.DeploymentMode) []settingChange {
	values, isDefault := map[string][2]string{}, map[string]bool{}
	for side, list := range [][]EffectiveSetting{was.Settings, is.Settings} {
		for _, s := range list {
			pair := values[s.Key]
			pair[side] = s.describe()
			values[s.Key], isDefault[s.Key] = pair, s.Default && !s.Secret
		}
	}
	var out []settingChange
	for key, pair := range values {
		newWithDefault := pair[0] == "" && isDefault[key]
		if pair[0] != pair[1] && !newWithDefault && isUsedBy(key, is.Component, mode) {
			out = append(out, settingChange{key: key, was: pair[0], is: pair[1]})
		}
	}
	slices.SortFunc(out, func(a, b settingChange) int { return cmp.Compare(a.key, b.key) })
	return out
}

func (s EffectiveSetting) describe() string {
	switch {
	case s.Secret:
		return "(secret)"
	case s.Default:
		return displayValue(s.Value) + " by default"
	}
	return displayValue(s.Value)
}

// isUsedBy reports whether a key takes effect in reader, which is the name of a connector or "worker".
func isUsedBy(key, reader string, mode mm2.DeploymentMode) bool {
	for _, component := range allConnectors {
		if reader == componentName(component) {
			v := classifyConnectorKey(key, keyContext{component: component, mode: mode})
			// Settings such as producer.acks do not affect replicated records, but the offset sync producer uses them.
			return v.takesEffect() || v.fault == offsetSyncProducerOnly
		}
	}
	return classifyWorkerKey(key, keyContext{component: conf.Worker, mode: mode}).takesEffect()
}
