package collect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connectorsOfFlow returns the connectors with these aliases. Of two descriptions of one connector, the last counts.
func connectorsOfFlow(source, target string, all []MirrorConnector) (own []MirrorConnector) {
	for _, m := range all {
		if m.SourceAlias() == source && m.TargetAlias() == target {
			isSame := func(other MirrorConnector) bool { return other.Class == m.Class && other.Name == m.Name }
			own = append(slices.DeleteFunc(own, isSame), m)
		}
	}
	return own
}

// isOneOfSeveral reports whether the flow has another source or checkpoint connector of the same class.
func (m MirrorConnector) isOneOfSeveral(ofFlow []MirrorConnector) bool {
	isSibling := func(other MirrorConnector) bool { return other.Class == m.Class && other.Name != m.Name }
	return m.Class != "MirrorHeartbeatConnector" && slices.ContainsFunc(ofFlow, isSibling)
}

// ConfigsFromConnectorFiles returns the settings that the user's files have for a flow. They may describe only one of
// several connectors, which then keeps its name so that it is compared with the right one.
func ConfigsFromConnectorFiles(f *snapshot.Flow, inFiles []MirrorConnector, v mm2.Version) snapshot.ConnectorConfigs {
	described := FlowFromConnectors(f.Source, f.Target, inFiles, v)
	configs := described.RunningConfig.OrZero()
	for _, last := range []snapshot.NamedConnector{
		{Class: "MirrorSourceConnector", Name: described.SourceConnector, Settings: configs.Source},
		{Class: "MirrorCheckpointConnector", Name: described.CheckpointConnector, Settings: configs.Checkpoint},
	} {
		isOnlyOneInFiles := last.Name != "" && len(configs.SeveralOf(last.Class)) == 0
		if isOnlyOneInFiles && len(f.RunningConfig.OrZero().SeveralOf(last.Class)) > 0 {
			configs.Several = append(configs.Several, last)
		}
	}
	return configs
}

// groupsOfAll returns the groups of all checkpoint tasks.
func groupsOfAll(connectors []MirrorConnector) snapshot.Fact[snapshot.AssignedGroups] {
	all := snapshot.AssignedGroups{Groups: []string{}}
	for _, m := range connectors {
		if m.TasksUnknown != nil {
			return snapshot.UnknownFact[snapshot.AssignedGroups](m.TasksUnknown)
		}
		all.Groups, all.Tasks, all.Time = append(all.Groups, m.Groups...), all.Tasks+m.TaskCount, max(all.Time, m.assignedAt)
	}
	slices.Sort(all.Groups)
	all.Groups = slices.Compact(all.Groups)
	return snapshot.KnownFact(all)
}

// partitionsOfAll returns the partitions of all source tasks.
func partitionsOfAll(connectors []MirrorConnector) snapshot.Fact[[]snapshot.TopicPartitions] {
	byTopic := map[string][]int32{}
	for _, m := range connectors {
		if !m.Partitions.Known() {
			return m.Partitions
		}
		for _, t := range m.Partitions.OrZero() {
			byTopic[t.Topic] = append(byTopic[t.Topic], t.Partitions...)
		}
	}
	return sortedPartitions(byTopic)
}

// sourceConnectors returns the flow's source connectors, and at least one, which may lack a name and settings.
func sourceConnectors(f *snapshot.Flow) []snapshot.NamedConnector {
	configs := f.EffectiveConfigs()
	if several := configs.SeveralOf("MirrorSourceConnector"); len(several) > 0 {
		return several
	}
	return []snapshot.NamedConnector{{Name: f.SourceConnector, Settings: configs.Source}}
}

func valueOf(connector snapshot.NamedConnector, key string) string {
	for _, e := range connector.Settings {
		if e.Key == key {
			return e.Value
		}
	}
	return ""
}

// topicMatcher returns a function that reports whether a topic is known to pass the filter of any of the connectors.
func topicMatcher(connectors ...snapshot.NamedConnector) func(topic string) bool {
	var filters []*mm2.Filter
	for _, c := range connectors {
		if filter, err := mm2.NewFilter(valueOf(c, mm2.KeyTopics), valueOf(c, mm2.KeyTopicsExclude), false); err == nil {
			filters = append(filters, filter)
		}
	}
	return func(topic string) bool {
		return slices.ContainsFunc(filters, func(filter *mm2.Filter) bool { return filter.Decide(topic).Passes() })
	}
}

func sourceConnectorsDifferIn(f *snapshot.Flow, key string) bool {
	all := sourceConnectors(f)
	return slices.ContainsFunc(all, func(c snapshot.NamedConnector) bool { return valueOf(c, key) != valueOf(all[0], key) })
}
