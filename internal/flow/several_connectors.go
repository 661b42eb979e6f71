package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// On Kafka Connect, a flow may have several source or checkpoint connectors, each with its own settings, state and
// stored offsets. They share the flow's internal topics.

// HasSeveralConnectors reports whether the flow has more than one connector of some class.
func (f *Flow) HasSeveralConnectors() bool { return len(f.Settings().effective().Several) > 0 }

func (s Settings) effective() snapshot.ConnectorConfigs {
	if configs := cmp.Or(s.Running, s.Configured); configs != nil {
		return *configs
	}
	return snapshot.ConnectorConfigs{}
}

// ofEach returns the settings of each connector of a class.
func (s Settings) ofEach(class string) []Settings {
	several := s.effective().SeveralOf(class)
	if len(several) == 0 {
		return []Settings{s}
	}
	return lists.Map(several, func(connector snapshot.NamedConnector) Settings { return s.withOnly(class, connector.Name) })
}

func (s Settings) withOnly(class, name string) Settings {
	return Settings{Running: configsWithOnly(s.Running, class, name), Configured: configsWithOnly(s.Configured, class, name), coverage: s.coverage}
}

// configsWithOnly selects a connector. name is empty for the only one of its class.
func configsWithOnly(all *snapshot.ConnectorConfigs, class, name string) *snapshot.ConnectorConfigs {
	if all == nil {
		return nil
	}
	own := *all
	own.Several = nil
	if name == "" {
		return &own
	}
	var entries []snapshot.ConfigEntry // the user's files may lack the connector
	for _, connector := range all.SeveralOf(class) {
		if connector.Name == name {
			entries = connector.Settings
		}
	}
	if class == SourceConnectorClass {
		own.Source = entries
	} else {
		own.Checkpoint = entries
	}
	return &own
}

// agreed returns a setting if all connectors of the class have the same value. Otherwise it is unknown for the flow.
func (s Settings) agreed(class, key string, read func(Settings) snapshot.Fact[snapshot.ConfigEntry]) snapshot.Fact[snapshot.ConfigEntry] {
	each := s.ofEach(class)
	first := read(each[0])
	for _, own := range each[1:] {
		if other := read(own); other.Known() != first.Known() || other.OrZero().Value != first.OrZero().Value {
			return snapshot.UnknownFact[snapshot.ConfigEntry](snapshot.Undetermined("the flow's " + class + "s differ in " + key))
		}
	}
	return first
}

// AnySourceConnectorHas reports whether the value of some source connector, "" if it has none, satisfies is.
func (f *Flow) AnySourceConnectorHas(key string, is func(value string) bool) bool {
	return slices.ContainsFunc(f.Settings().ofEach(SourceConnectorClass), func(own Settings) bool {
		return is(strings.TrimSpace(own.Get(SourceConnectorClass, key).OrZero().Value))
	})
}

// PerConnector returns, for each connector of a class, the flow as if that were its only one. Such a flow answers
// questions about that connector's name, settings and state. It has no selected groups.
func (f *Flow) PerConnector(class string) []*Flow {
	if !f.HasSeveralConnectors() {
		return []*Flow{f}
	}
	if f.perConnector == nil {
		f.perConnector = map[string][]*Flow{}
	}
	if f.perConnector[class] == nil {
		several := f.Settings().effective().SeveralOf(class)
		if len(several) == 0 {
			several = []snapshot.NamedConnector{{}}
		}
		for _, connector := range several {
			f.perConnector[class] = append(f.perConnector[class], f.withOnly(class, connector.Name))
		}
	}
	return slices.Clone(f.perConnector[class])
}

// Whole returns the flow with all its connectors and selected groups, also for one of PerConnector.
func (f *Flow) Whole() *Flow { return cmp.Or(f.whole, f) }

func (f *Flow) withOnly(class, name string) *Flow {
	own := *f.Flow
	if name != "" {
		if class == SourceConnectorClass {
			own.SourceConnector = name
		} else {
			own.CheckpointConnector = name
		}
		own.ConnectorARNs = map[string]string{class: f.ConnectorARNs[name]}
	}
	if tasks, isKnown := own.Tasks.Value(); isKnown && name != "" {
		isOfOther := func(t snapshot.TaskStatus) bool { return t.Connector == class && t.Name != name }
		own.Tasks = snapshot.KnownFact(slices.DeleteFunc(slices.Clone(tasks), isOfOther))
	}
	return &Flow{
		Flow: &own, name: f.name, Model: f.Model, Src: f.Src, Dst: f.Dst,
		syncsByPartition:   f.syncsByPartition,
		checkpointsByGroup: f.checkpointsByGroup,
		assignedGroups:     f.assignedGroups,
		generations:        f.generations,
		naming:             f.naming,
		upstreams:          f.upstreams,
		earlier:            f.earlier,
		whole:              f.Whole(),
		settings:           f.settings.withOnly(class, name),
		filters:            newFilters(),
		topics:             map[string]*topicData{},
		groups:             map[string]*groupData{},
	}
}

// SourceConnectorsOf returns those of PerConnector that may replicate a topic. If none does, it returns the one that
// comes closest, since that has the topic's stored offsets if any has.
func (f *Flow) SourceConnectorsOf(topic string) []*Flow {
	rejects := func(own *Flow) bool { return own.SourceTopicFilterDecision(topic).IsExcluded() }
	if replicating := slices.DeleteFunc(f.PerConnector(SourceConnectorClass), rejects); len(replicating) > 0 {
		return replicating
	}
	return []*Flow{f.DecidingConnector(SourceConnectorClass, f.SourceTopicFilterDecision(topic))}
}

// SourceConnector returns the one of PerConnector whose settings apply to the partition, or the whole flow if several
// replicate it.
func (row GroupPartition) SourceConnector() *Flow {
	if row.Flow.HasSeveralConnectors() {
		if own := row.Flow.SourceConnectorsOf(row.Topic); len(own) == 1 {
			return own[0]
		}
	}
	return row.Flow
}

// DecidingConnector returns the one of PerConnector whose filter has made a decision.
func (f *Flow) DecidingConnector(class string, d FilterDecision) *Flow {
	return f.PerConnector(class)[d.connector]
}

// SharesHeartbeats reports whether several source connectors replicate the topic because it holds heartbeats, which pass
// every filter.
func (f *Flow) SharesHeartbeats(topic string) bool {
	if topic != mm2.HeartbeatsTopic && !strings.HasSuffix(topic, f.Policy.Separator+mm2.HeartbeatsTopic) {
		return false
	}
	reporting := 0 // an older snapshot shows its connectors only by their states
	for _, t := range f.Tasks.OrZero() {
		if t.Connector == SourceConnectorClass && t.Task < 0 {
			reporting++
		}
	}
	return max(reporting, len(f.PerConnector(SourceConnectorClass))) > 1
}

// NeverHadCheckpointConnector reports whether the flow has a source connector and has never had a checkpoint connector. A
// checkpoint connector that had run on any worker would have created the checkpoints topic on the target.
func (f *Flow) NeverHadCheckpointConnector() bool {
	return f.HasOnlySourceConnector() && f.CheckpointSummary.Absent()
}

// HasOnlySourceConnector needs a worker's list of connectors, since the user's files may leave one out.
func (f *Flow) HasOnlySourceConnector() bool {
	running := f.Settings().Running
	if isSavedFromWorker := f.ConnectURL != "" && f.File == ""; running == nil && isSavedFromWorker {
		running = f.Settings().Configured
	}
	return running != nil && len(running.Source) > 0 && len(running.Checkpoint) == 0
}

// IsReplicatedTwice reports whether several of the flow's source connectors write a topic's records to one target topic. A
// transform may route them to different ones.
func (f *Flow) IsReplicatedTwice(topic string) bool {
	return f.HasSeveralConnectors() && len(f.SourceConnectorsOf(topic)) > 1 && !f.HasTransforms()
}
