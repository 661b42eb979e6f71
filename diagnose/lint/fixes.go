package lint

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

func textFix(mode mm2.DeploymentMode, text string) []finding.Fix {
	return []finding.Fix{{Mode: mode, Text: text}}
}

// textOnlyFix returns advice that check --fix cannot apply.
func (s *setup) textOnlyFix(format string, args ...any) []finding.Fix {
	return textFix(s.mode, fmt.Sprintf(format, args...))
}

func (s *setup) upgradeFix() []finding.Fix {
	return s.textOnlyFix("Upgrade to %s or later.", mm2.RecommendedRelease)
}

func (s *setup) changeValueFix(at location, value string) []finding.Fix {
	fix := s.textOnlyFix("Set %s = %s", at.key, s.escapeValue(value))
	fix[0].Steps = []finding.FixStep{{Text: fmt.Sprintf("in %s set", at), File: at.file, Properties: property(at.key, value)}}
	return fix
}

// changeFix returns a fix that gives the setting another value where it is written.
func (s setting) changeFix(value string) []finding.Fix {
	return s.flow.setup.changeValueFix(s.location(), value)
}

// addFix returns a fix that adds the setting to its connector.
func (s setting) addFix(value string) []finding.Fix {
	return s.flow.addSettingFix(s.component, s.key, value)
}

// addLineFix returns a fix that adds a line to mm2.properties.
func addLineFix(text, file, key, value string) []finding.Fix {
	step := finding.FixStep{Text: "add to " + file, File: file, Properties: property(key, value)}
	return []finding.Fix{{Mode: mm2.ModeDedicated, Text: text, Steps: []finding.FixStep{step}}}
}

// addSettingFix returns a fix that adds a setting to one connector of the flow, in the syntax of the deployment mode.
func (f *flow) addSettingFix(component conf.Component, key, value string) []finding.Fix {
	s, file := f.setup, cmp.Or(f.at[component].file, f.location().file)
	if s.mode == mm2.ModeDedicated {
		key = f.Name() + "." + key
		return addLineFix(fmt.Sprintf("Set %s = %s and restart MirrorMaker 2.", key, s.escapeValue(value)), file, key, value)
	}
	if arguments := f.providerKeys(); arguments != nil {
		return f.addArgumentFix(file, arguments[key], key, value)
	}
	fix := s.textOnlyFix("Set %s = %s on the %s.", key, displayValue(value), component)
	place := "in the configuration of " + component.String()
	if s.mode == mm2.ModeStrimzi {
		place = "under " + strimziSectionOf(component) + ".config of the mirror"
		fix = s.textOnlyFix("Set %s: %s %s %s.", key, displayValue(value), place, f.Name())
	}
	fix[0].Steps = []finding.FixStep{{Text: place, File: file, Properties: property(key, value)}}
	return fix
}

// providerKeys maps connector settings to the arguments of a hosting provider's resource. It is nil for other flows.
func (f *flow) providerKeys() map[string]string {
	if len(f.connectors) == 0 {
		return nil
	}
	return f.connectors[0].ProviderKeys
}

// addArgumentFix returns a fix for a flow whose connectors a hosting provider configures. argument is empty if the
// flow's resource has none for the key.
func (f *flow) addArgumentFix(file, argument, key, value string) []finding.Fix {
	if argument == "" {
		return f.setup.textOnlyFix("Set the provider's equivalent of %s to %s.", key, displayValue(value))
	}
	place := "in the resource of " + f.Name()
	fix := f.setup.textOnlyFix("Set %s = %s %s.", argument, displayValue(value), place)
	fix[0].Steps = []finding.FixStep{{Text: place, File: file, Properties: property(argument, value)}}
	return fix
}

func property(name, value string) finding.NamedValues {
	return finding.NamedValues{{Name: name, Value: value}}
}

// escapeValue escapes value for the configuration file; properties files need doubled backslashes.
func (s *setup) escapeValue(value string) string {
	if s.isProperties() {
		value = strings.ReplaceAll(value, `\`, `\\`)
	}
	return displayValue(value)
}
