package lint

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// setting is the effective value of one key on one connector, or on the worker.
type setting struct {
	conf.EffectiveSetting
	flow      *flow
	component conf.Component
	key       string
	// isValid is false for a placeholder, a config provider reference, or a value that was reported as invalid.
	isValid bool
}

func (f *flow) newSetting(component conf.Component, key string, e conf.EffectiveSetting) setting {
	isValid := e.IsDefault() || !isUnresolved(e.Value) && !f.setup.files.invalid[settingLocation(e)]
	return setting{EffectiveSetting: e, flow: f, component: component, key: key, isValid: isValid}
}

// setting returns a setting as written, or its default.
func (f *flow) setting(component conf.Component, key string) setting {
	e, _ := f.SettingOrDefault(component, key)
	return f.newSetting(component, key, e)
}

// stringSetting returns a setting and its value as ConfigDef reads it.
func (f *flow) stringSetting(component conf.Component, key string) (string, setting) {
	value, e := f.StringSetting(component, key)
	return value, f.newSetting(component, key, e)
}

// intSetting returns an integer setting. It is not valid if it has neither a value nor a default.
func (f *flow) intSetting(component conf.Component, key string) (int64, setting) {
	n, e, err := f.IntSetting(component, key)
	_, exists := f.SettingOrDefault(component, key)
	s := f.newSetting(component, key, e)
	s.isValid = s.isValid && err == nil && exists
	return n, s
}

func (s setting) isKnownToBe(want bool) bool {
	value, _, err := s.flow.BoolSetting(s.component, s.key)
	return s.isValid && err == nil && value == want
}

// isOn and isOff are both false for a boolean setting whose value is invalid or unknown.
func (s setting) isOn() bool { return s.isKnownToBe(true) }

func (s setting) isOff() bool { return s.isKnownToBe(false) }

// isGiven reports whether a file sets a valid value.
func (s setting) isGiven() bool { return s.isValid && !s.IsDefault() }

// mayBeSetLater reports whether the setting may have its default only because a template has not been rendered.
func (s setting) mayBeSetLater() bool { return s.IsDefault() && !s.flow.isComplete(s.component) }

// location returns where the setting is written. If no file sets it, it returns the position of the connector.
func (s setting) location() location {
	if !s.IsDefault() {
		return settingLocation(s.EffectiveSetting)
	}
	at, ok := s.flow.at[s.component]
	if !ok {
		at = s.flow.location()
	}
	return at.withKey(s.key)
}

// writtenPrefix returns what precedes the setting's name in its file, such as "b.producer.".
func (s setting) writtenPrefix() string { return strings.TrimSuffix(s.OriginalKey, s.key) }

// writtenKey returns the key that changes a connector's setting: the one that is written, or else the one to add.
func (s setting) writtenKey() string {
	return cmp.Or(s.OriginalKey, s.flow.newSettingOf(s.component, s.key, "").key, s.key)
}

// flowPrefix returns a prefix such as "a->b." if the setting is written with it, and otherwise "".
func (s setting) flowPrefix() string {
	if prefix := s.flow.Name() + "."; strings.HasPrefix(s.OriginalKey, prefix) {
		return prefix
	}
	return ""
}
