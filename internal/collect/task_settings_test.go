package collect

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestConsumerSettingsAreThoseOfTheTasks(t *testing.T) {
	t.Parallel()
	const isolation = "source.consumer.isolation.level"
	settings := func(level string) map[string]string {
		props := map[string]string{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "a", "target.cluster.alias": "b"}
		if level != "" {
			props[isolation] = level
		}
		return props
	}
	levelOf := func(running snapshot.Fact[snapshot.ConnectorConfigs]) string {
		for _, e := range running.OrZero().Source {
			if e.Key == isolation {
				return e.Value
			}
		}
		return ""
	}
	for _, c := range []struct {
		name, ofConnector, ofTask string
		tasks                     int
		want                      string
	}{
		{"the task has the change", "read_committed", "read_committed", 1, "read_committed"},
		{"the task lacks an added key", "read_committed", "", 1, ""},
		{"the task has the old value", "read_committed", "read_uncommitted", 1, "read_uncommitted"},
		{"the task has a removed key", "", "read_committed", 1, "read_committed"},
		{"the task was removed", "read_committed", "read_uncommitted", 0, "read_committed"},
	} {
		stored := runningConfig(map[string]configRecord{
			"connector-MirrorSourceConnector": {value: &storedConfig{Properties: settings(c.ofConnector)}},
			"task-MirrorSourceConnector-0":    {value: &storedConfig{Properties: settings(c.ofTask)}},
			"commit-MirrorSourceConnector":    {value: &storedConfig{Tasks: c.tasks}},
		}, mm2.Version{})
		if got := levelOf(stored); got != c.want {
			t.Errorf("%s: the config topic gives %q, want %q", c.name, got, c.want)
		}
		tasks := []restTask{{Config: settings(c.ofTask)}}[:c.tasks]
		f := flowOnConnect(t, settings(c.ofConnector), tasks)
		if got := levelOf(f.RunningConfig); got != c.want {
			t.Errorf("%s: the REST API gives %q, want %q", c.name, got, c.want)
		}
		if differs := len(f.DifferingSettings) > 0; differs != (c.want != c.ofConnector) {
			t.Errorf("%s: the differences from the file are %v", c.name, f.DifferingSettings)
		}
	}
}

// flowOnConnect reads a source connector that has the settings of its file.
func flowOnConnect(t *testing.T, connector map[string]string, tasks []restTask) *snapshot.Flow {
	type object = map[string]any
	answers := object{
		"/connectors":                           []string{"s"},
		"/connectors?expand=info&expand=status": object{"s": object{"info": object{"config": connector}}},
		"/connectors/s/tasks":                   tasks,
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := json.NewEncoder(w).Encode(answers[r.URL.RequestURI()]); err != nil {
			t.Error(err)
		}
	}))
	defer worker.Close()
	c := &collector{Request: Request{Connect: &ConnectClient{URLs: parseURLs(worker.URL)}}}
	f := &snapshot.Flow{Source: "a", Target: "b"}
	c.Files.Connectors = []MirrorConnector{{Name: "s", Class: "MirrorSourceConnector", Properties: connector}}
	c.readConnect(t.Context(), f)
	return f
}

func TestEachKindOfTaskKeepsItsOwnSettings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ class, key, want string }{
		{"MirrorSourceConnector", "offset.lag.max", "old"},
		{"MirrorSourceConnector", "topics", "new"},
		{"MirrorCheckpointConnector", "sync.group.offsets.enabled", "old"},
		{"MirrorCheckpointConnector", "topics", "old"},
		{"MirrorCheckpointConnector", "groups", "new"},
	} {
		m := storedConnectors(map[string]configRecord{
			"connector-" + c.class:   {value: &storedConfig{Properties: map[string]string{c.key: "new"}}},
			"task-" + c.class + "-0": {value: &storedConfig{Properties: map[string]string{"connector.class": c.class, c.key: "old"}}},
			"commit-" + c.class:      {value: &storedConfig{Tasks: 1}},
		})[0]
		if got := m.settingsInEffect()[c.key]; got != c.want {
			t.Errorf("%s of %s is the %s value", c.key, c.class, got)
		}
	}
}
