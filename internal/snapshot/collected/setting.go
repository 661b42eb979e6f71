package collected

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Setting is one declared key.
type Setting struct {
	Key string
	Options
}

var byScope = func() map[Scope][]Setting {
	all := map[Scope][]Setting{}
	for _, row := range declared {
		for _, scope := range row.scopes {
			for _, key := range row.keys {
				all[scope] = append(all[scope], Setting{key, row.options})
			}
		}
	}
	for _, settings := range all {
		slices.SortFunc(settings, func(a, b Setting) int { return cmp.Compare(a.Key, b.Key) })
	}
	return all
}()

// Settings returns the declared settings, sorted by key. The caller must not change them.
func (scope Scope) Settings() []Setting { return byScope[scope] }

// Keys returns the declared keys, sorted.
func (scope Scope) Keys() []string {
	return lists.Map(scope.Settings(), func(setting Setting) string { return setting.Key })
}

// Declares reports whether this release collects the key.
func (scope Scope) Declares(key string) bool {
	return slices.ContainsFunc(scope.Settings(), func(s Setting) bool { return s.Key == key })
}

// IsTakenFromPaste reports whether a topic's setting is kept from the output of Kafka's tools.
func IsTakenFromPaste(key string) bool {
	return slices.ContainsFunc(Topic.Settings(), func(s Setting) bool { return s.Key == key && s.AlsoFromPaste })
}

var listOfWords = lazy.MustCompile(`^\s*[\w-]*(\s*,\s*[\w-]+)*\s*$`)

// Entry returns e as a snapshot may store it.
func (s Setting) Entry(e snapshot.ConfigEntry) snapshot.ConfigEntry {
	e.Key, e.Value = s.Key, secret.MaskLoginsOfSetting(s.Key, e.Value)
	if s.OnlyWords && !listOfWords.MatchString(e.Value) {
		e.Value, e.Hidden = "", true
	}
	return e
}
