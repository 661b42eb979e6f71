package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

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

type FlowSettings struct {
	Flow       string              `json:"flow"`
	File       string              `json:"file"`
	Mode       mm2.DeploymentMode  `json:"mode"`
	Version    string              `json:"version"`
	Enabled    bool                `json:"enabled"`
	Components []ComponentSettings `json:"readers"`
}

func EffectiveSettings(files []loader.File, o Options) []FlowSettings {
	l := loadFiles(files, o)
	var out []FlowSettings
	for _, s := range l.setups {
		if s.Deployment == nil {
			continue
		}
		version := "newest"
		if !s.version.IsZero() {
			version = s.version.String()
		}
		for _, f := range s.flows {
			fs := FlowSettings{Flow: f.Name(), File: s.file, Mode: s.mode, Version: version, Enabled: f.Enabled}
			for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector, conf.HeartbeatConnector, conf.Worker} {
				if !f.HasComponent(component) {
					continue
				}
				known := component != conf.Worker || s.worker != nil || s.mode != mm2.ModeConnect && s.mode != mm2.ModeMSKConnect
				part := ComponentSettings{Component: componentName(component), Known: known, Settings: []EffectiveSetting{}}
				if known {
					part.Settings = f.effectiveSettings(component)
				}
				fs.Components = append(fs.Components, part)
			}
			out = append(out, fs)
		}
	}
	return out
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
		out = append(out, redactedSetting(e))
	}
	for _, k := range conf.MM2Keys() {
		if k.ReadBy&component == 0 || slices.ContainsFunc(given, func(e conf.EffectiveSetting) bool { return e.Key == k.Name }) {
			continue
		}
		e, ok := f.SettingOrDefault(component, k.Name)
		if old, given := f.ExplicitSetting(component, k.FormerName); given && !f.setup.version.IsZero() && conf.IsKeySupported(k.FormerName, f.setup.version) {
			e, ok = old, true // the setting is given under its deprecated name, which this release still reads
			e.Key = k.Name
		}
		if ok {
			out = append(out, redactedSetting(e))
		}
	}
	slices.SortFunc(out, func(a, b EffectiveSetting) int {
		if a.Key < b.Key {
			return -1
		}
		return 1
	})
	return out
}

func redactedSetting(e conf.EffectiveSetting) EffectiveSetting {
	s := EffectiveSetting{Key: e.Key, Value: e.Value, OriginalKey: e.OriginalKey, File: e.File, Line: e.Line, Rule: string(e.Rule),
		Default: e.Rule == conf.RuleDefault}
	if mustRedact(e.Key, e.Value) {
		s.Value, s.Secret = "", true
	}
	return s
}
