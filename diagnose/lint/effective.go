package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// ComponentSettings holds the effective settings of one connector of a flow, or of its Connect worker.
type ComponentSettings struct {
	Component string `json:"reader"`
	// Known is false for a worker whose configuration is not in any of the files.
	Known    bool               `json:"known"`
	Settings []EffectiveSetting `json:"settings"`
}

// EffectiveSetting is the effective value of a key. Secret values are omitted.
type EffectiveSetting struct {
	Key         string `json:"key"`
	Value       string `json:"value"`
	OriginalKey string `json:"written,omitempty"`
	File        string `json:"file,omitempty"`
	Line        int    `json:"line,omitempty"`
	Rule        string `json:"rule"`
	Default     bool   `json:"default"`
	Secret      bool   `json:"secret,omitempty"`
}

// FlowSettings holds the effective settings of a flow's connectors and of its Connect worker.
type FlowSettings struct {
	Flow       string              `json:"flow"`
	File       string              `json:"file"`
	Mode       mm2.DeploymentMode  `json:"mode"`
	Version    string              `json:"version"`
	Enabled    bool                `json:"enabled"`
	Components []ComponentSettings `json:"readers"`
}

// EffectiveSettings returns, for each flow, the settings that its connectors and its worker end up with.
func EffectiveSettings(files []loader.File, o Options) (flows []FlowSettings) {
	for _, set := range parseSets(files, o) {
		all, _ := set.load()
		for _, s := range all.setups {
			for _, f := range s.flowsOfAllPairs() {
				flows = append(flows, f.allSettings())
			}
		}
	}
	return flows
}

// flowsOfAllPairs includes the idle pairs of clusters, of which the rules see only a few.
func (s *setup) flowsOfAllPairs() (flows []*flow) {
	if s.props == nil || s.Deployment == nil {
		return s.flows
	}
	whole, _ := conf.ResolveMM2Properties(s.props, s.version)
	for _, resolved := range whole.Flows {
		flows = append(flows, newFlow(s, resolved))
	}
	return flows
}

func (f *flow) allSettings() FlowSettings {
	s := f.setup
	all := FlowSettings{Flow: f.Name(), File: s.file, Mode: s.mode, Version: "newest", Enabled: f.Enabled}
	if !s.version.IsZero() {
		all.Version = s.version.String()
	}
	for _, component := range allComponents {
		if !f.HasComponent(component) {
			continue
		}
		part := ComponentSettings{Component: componentName(component), Settings: []EffectiveSetting{}}
		if component != conf.Worker || s.isWorkerKnown() {
			part.Known, part.Settings = true, f.effectiveSettings(component)
		}
		all.Components = append(all.Components, part)
	}
	return all
}

func componentName(component conf.Component) string {
	if component == conf.Worker {
		return "worker"
	}
	return component.String()
}

// effectiveSettings returns the settings passed to a connector or the worker, plus the release's defaults for the other keys.
func (f *flow) effectiveSettings(component conf.Component) []EffectiveSetting {
	given := f.ExplicitSettings(component)
	var out []EffectiveSetting
	for _, e := range given {
		if client, name, ok := cutConnectorClient(e.Key); ok && client == consumerClient && name == keyAutoCommit && component != conf.Worker {
			e = conf.EffectiveSetting{Key: e.Key, Value: "false", Rule: conf.RuleDefault} // see autoCommitKeys
		}
		out = append(out, redactedSetting(e))
	}
	for _, k := range conf.MM2Keys() {
		if k.ReadBy&component == 0 || slices.ContainsFunc(given, func(e conf.EffectiveSetting) bool { return e.Key == k.Name }) {
			continue
		}
		if k.Name == mm2.KeyKeyConverter && f.setup.isOnConnect() {
			continue // only connect-mirror-maker and Strimzi supply this default; on Connect the worker's value applies
		}
		e, ok := f.SettingOrDefault(component, k.Name)
		readsOldName := !f.setup.version.IsZero() && conf.IsKeySupported(k.FormerName, f.setup.version)
		if old, isGiven := f.ExplicitSetting(component, k.FormerName); isGiven && readsOldName {
			e, ok = old, true
			e.Key = k.Name
		}
		if ok {
			out = append(out, redactedSetting(e))
		}
	}
	slices.SortFunc(out, func(a, b EffectiveSetting) int { return cmp.Compare(a.Key, b.Key) })
	return out
}

func redactedSetting(e conf.EffectiveSetting) EffectiveSetting {
	s := EffectiveSetting{
		Key:         e.Key,
		Value:       e.Value,
		OriginalKey: e.OriginalKey,
		File:        e.File,
		Line:        e.Line,
		Rule:        string(e.Rule),
		Default:     e.Rule == conf.RuleDefault,
	}
	if mustRedact(e.Key, e.Value) {
		s.Value, s.Secret = "", true
	}
	return s
}
