// Package drift compares the settings that a file gives a connector with those that the connector runs with. Any value
// may be a secret, so only keys come out.
package drift

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// OfConnector returns the sorted keys in which a connector differs from its JSON, which Connect stores as it is.
func OfConnector(component conf.Component, file, running map[string]string, v mm2.Version) []string {
	c := comparison{component, file, running, v}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(file)), maps.Keys(running))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return !c.differsIn(key) })
}

type comparison struct {
	component     conf.Component
	file, running map[string]string
	version       mm2.Version
}

// plainKey excludes a key that has taken in a part of its value, as after a missing separator.
var plainKey = lazy.MustCompile(`^[\w.-]+$`)

func (c comparison) differsIn(key string) bool {
	isIdentity := key == "name" || key == "connector.class"
	if isIdentity || !plainKey.MatchString(key) || !IsReadBy(key, c.component, c.version) {
		return false
	}
	inFile, isInFile := c.file[key]
	running, isRunning := c.running[key]
	switch {
	case isInFile && isRunning:
		return Differ(key, inFile, running)
	case isInFile:
		return c.isMissingFrom(c.running, key, inFile)
	}
	// A key without a value may be the rest of a secret, on a line of its own.
	return strings.TrimSpace(running) != "" && c.isMissingFrom(c.file, key, running)
}

// isMissingFrom reports whether settings that lack a key do not get its value from an older name or a default either.
func (c comparison) isMissingFrom(settings map[string]string, key, value string) bool {
	definition, _ := conf.LookupMM2Key(key)
	if other, isSet := settings[cmp.Or(definition.FormerName, conf.CurrentKeyName(key))]; isSet {
		return Differ(key, value, other)
	}
	if byDefault, hasDefault := definition.Default(c.version); hasDefault {
		return Differ(key, value, byDefault)
	}
	return isLiteral(value)
}

// IsReadBy is false for a setting that is known to belong to another connector, or to another release.
func IsReadBy(key string, component conf.Component, v mm2.Version) bool {
	definition, isKnown := conf.LookupMM2Key(key)
	if !isKnown {
		return true
	}
	return definition.ReadBy&component != 0 && (v.IsZero() || definition.IsSupportedIn(v))
}
