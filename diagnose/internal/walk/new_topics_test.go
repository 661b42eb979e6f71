package walk

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func needOfNewTopic(kind steps.Kind, brokers int, change func(*snapshot.Snapshot)) Result {
	results := Needs(ordersRow(brokers, topicWith("other", 0), change), steps.CreateTargetTopics)
	return lists.Filter(results, func(r Result) bool { return r.Kind == kind })[0]
}

func TestRulesOfApacheKafkaAreOnlyLikelyElsewhere(t *testing.T) {
	const generatedID = "zGdQpAIn1LeQfwUlwafckA"
	for name, c := range map[string]struct {
		brokers  int
		id       string
		topics   []snapshot.Topic
		settings []snapshot.ConfigEntry
		probe    string
		want     State
		detail   string
	}{
		"Apache Kafka":       {brokers: 1, id: generatedID, want: Unmet, detail: "so it refuses"},
		"with a chosen id":   {brokers: 1, id: "prod", settings: settings(keyOffsetsTopicFactor, "1"), want: Unmet},
		"no replicas":        {brokers: 1, id: generatedID, topics: []snapshot.Topic{{Name: "x", Partitions: []snapshot.Partition{{}}}}, want: Untested},
		"AutoMQ":             {brokers: 1, id: generatedID, topics: []snapshot.Topic{topicWith(autoMQTopic, 0)}, want: Untested},
		"Redpanda":           {brokers: 1, id: "redpanda.1", want: Untested, detail: "so it may refuse"},
		"not ruled out":      {brokers: 3, id: "redpanda.1", want: Untested},
		"the broker refuses": {brokers: 3, id: "redpanda.1", probe: "INVALID_REPLICATION_FACTOR", want: Unmet},
		"the broker accepts": {brokers: 1, id: "redpanda.1", probe: snapshot.ProbeAccepted, want: Met},
	} {
		got := needOfNewTopic(steps.Replicas, c.brokers, func(s *snapshot.Snapshot) {
			target := &s.Clusters[1]
			target.ID, target.Topics, target.Settings = snapshot.KnownFact(c.id), snapshot.KnownFact(c.topics), snapshot.KnownFact(c.settings)
			if c.probe != "" {
				target.Probes = []snapshot.TopicProbe{{Topic: "a.orders", Code: c.probe}}
			}
		})
		if got.State != c.want || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%s: %s: %s", name, got.State, got.Detail)
		}
	}
}

func TestOnlyACopiedSettingIsRefused(t *testing.T) {
	for _, c := range []struct {
		setting      snapshot.ConfigEntry
		defaultsFrom string
		want         State
	}{
		{snapshot.ConfigEntry{}, "target", Unmet},
		{snapshot.ConfigEntry{Default: true}, "target", Untested},
		{snapshot.ConfigEntry{Default: true}, "source", Unmet},
		{snapshot.ConfigEntry{Default: true, FromDynamicBroker: true}, "target", Unmet},
		{snapshot.ConfigEntry{Default: true, FromStaticBroker: true}, "source", Untested},
		{snapshot.ConfigEntry{ReadOnly: true}, "target", Untested},
	} {
		c.setting.Key, c.setting.Value = "message.downconversion.enable", "false"
		got := needOfNewTopic(steps.ValidSettings, 2, func(s *snapshot.Snapshot) {
			s.Clusters[0].Topics = snapshot.KnownFact([]snapshot.Topic{topicWith("orders", 0, c.setting)})
			s.Clusters[1].Version = snapshot.KnownFact("4.1")
			s.Flows[0].FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings("use.defaults.from", c.defaultsFrom)})
		})
		if got.State != c.want {
			t.Errorf("%+v: got %s", c, got.State)
		}
	}
}

func TestProbeDoesNotRuleOutWhatTheLogShows(t *testing.T) {
	for exception, kind := range map[string]steps.Kind{
		"InvalidConfigurationException":     steps.ValidSettings,
		"InvalidReplicationFactorException": steps.Replicas,
		"PolicyViolationException":          steps.PolicyConsent,
	} {
		for _, code := range []string{snapshot.ProbeAccepted, "INVALID_TOPIC_EXCEPTION"} {
			got := needOfNewTopic(kind, 2, func(s *snapshot.Snapshot) {
				s.Clusters[1].Probes = []snapshot.TopicProbe{{Topic: "a.orders", Code: code}}
				logged := snapshot.LogMessage{Text: "Could not create topic a.orders. " + exception + ": the reason"}
				s.Flows[0].Log = snapshot.KnownFact(snapshot.LogSummary{Problems: []snapshot.LogMessage{logged}})
			})
			if got.State != Untested || !strings.Contains(got.Detail, "the reason") {
				t.Errorf("%s, %s: %s: %s", exception, code, got.State, got.Detail)
			}
		}
	}
}
