package collected

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestDeclaredKeysAreUniqueAndNotSecret(t *testing.T) {
	maybeSecret := regexp.MustCompile(`password|secret|token|credential|jaas|keystore|user\.info|\.param\.|\.key$`)
	for scope := range byScope {
		keys := scope.Keys()
		for i, key := range keys {
			if maybeSecret.MatchString(key) {
				t.Errorf("%s may hold a secret", key)
			}
			if slices.Contains(keys[:i], key) {
				t.Errorf("%s of a %s is declared twice", key, scope)
			}
		}
	}
}

func TestMissingSettingIsAbsentOnlyIfCollected(t *testing.T) {
	// Each release added one of these.
	keys := []string{"value.converter", "transforms", "config.properties.exclude", "producer.buffer.memory", "security.protocol", "linger.ms"}
	for _, c := range []struct {
		text   string
		absent int
	}{
		{`{}`, 1},
		{`{"flows": [{"assignedPartitions": []}]}`, 2},
		{`{"inputs": {}}`, 3},
		{`{"clusters": [{"topics": [{}, {"config": [{"key": "min.compaction.lag.ms"}]}]}]}`, 3},
		{`{"flows": [{"workers": [{}]}]}`, 4},
		{`{"clusters": [{"settings": [{"key": "message.max.bytes"}]}]}`, 4},
		{`{"inputs": {}, "collectedSettings": {"connector": "value.converter", "worker": "transforms"}}`, 1},
		{`{"collectedSettings": {"connector": "` + Record()["connector"] + `"}}`, 5},
	} {
		var s snapshot.Snapshot
		if err := json.Unmarshal([]byte(c.text), &s); err != nil {
			t.Fatal(err)
		}
		for i, key := range keys {
			if got := In(&s).Missing(Connector, key); got.Absent() != (i < c.absent) || got.Known() {
				t.Errorf("%s in %s: absent = %t", key, c.text, got.Absent())
			}
		}
	}
}

func TestCoverageOfTopicsAndBrokers(t *testing.T) {
	for name, c := range map[string]struct {
		record map[string]string
		want   bool
	}{"live": {Record(), true}, "pasted": {RecordOfPaste(), false}, "first release": {nil, false}} {
		coverage := In(&snapshot.Snapshot{CollectedSettings: c.record})
		topic, broker := coverage.Has(Topic, "remote.storage.enable"), coverage.Has(Broker, "create.topic.policy.class.name")
		if topic != c.want || broker != c.want {
			t.Errorf("%s: topic %t, broker %t, want %t", name, topic, broker, c.want)
		}
	}
}
