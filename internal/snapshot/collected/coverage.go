package collected

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Record returns the value of Snapshot.CollectedSettings for a snapshot that this release takes.
func Record() map[string]string {
	record := map[string]string{}
	for scope := range byScope {
		record[string(scope)] = strings.Join(scope.Keys(), ",")
	}
	return record
}

// RecordOfPaste is like Record, for a snapshot from pasted output. That shows only some settings of a topic and none
// of a broker, so it never proves that one is absent.
func RecordOfPaste() map[string]string {
	record := Record()
	delete(record, string(Topic))
	delete(record, string(Broker))
	return record
}

// Coverage holds the keys that the collector of one snapshot looked for.
type Coverage map[Scope][]string

// In returns the coverage of a snapshot from any release.
func In(s *snapshot.Snapshot) Coverage {
	if s.CollectedSettings == nil {
		return inferCoverage(s)
	}
	c := Coverage{}
	for scope, keys := range s.CollectedSettings {
		c[Scope(scope)] = strings.Split(keys, ",")
	}
	return c
}

func (c Coverage) Has(scope Scope, key string) bool { return slices.Contains(c[scope], key) }

// notCollected does not name the key, so that a lookup allocates nothing.
var notCollected = snapshot.NotAsked("the setting was not collected for this snapshot")

// Missing returns the fact for a key without an entry: it is absent only if the collector looked for it.
func (c Coverage) Missing(scope Scope, key string) snapshot.Fact[snapshot.ConfigEntry] {
	if c.Has(scope, key) {
		return snapshot.AbsentFact[snapshot.ConfigEntry]()
	}
	return snapshot.UnknownFact[snapshot.ConfigEntry](notCollected)
}
