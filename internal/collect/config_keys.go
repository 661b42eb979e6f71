package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// isUsedBy reports whether component uses key. Keys unknown to conf.LookupMM2Key, such as client settings, count as used by all.
func isUsedBy(key string, component conf.Component) bool {
	k, ok := conf.LookupMM2Key(key)
	return !ok || k.ReadBy&component != 0
}

// defaultOf returns the default of key in release v, and false if that release lacks the key. A zero v means the newest release. Only the
// default of topics.exclude differs between releases (KIP-1074, 4.0).
func defaultOf(key string, v mm2.Version) (string, bool) {
	k, ok := conf.LookupMM2Key(key)
	if !ok || !v.IsZero() && !k.IsSupportedIn(v) {
		return "", false
	}
	return k.Default(v)
}

// ConnectorConfigsFromFile returns the flow's connector and worker settings from the configuration file, limited to the keys that snapshots store.
func ConnectorConfigsFromFile(f *conf.Flow) snapshot.ConnectorConfigs {
	return snapshot.ConnectorConfigs{
		Enabled:    f.Enabled,
		Source:     entriesFromFile(f, conf.SourceConnector, collected.Connector),
		Checkpoint: entriesFromFile(f, conf.CheckpointConnector, collected.Connector),
		Heartbeat:  entriesFromFile(f, conf.HeartbeatConnector, collected.Connector),
		Worker:     entriesFromFile(f, conf.Worker, collected.Worker),
	}
}

func entriesFromFile(f *conf.Flow, component conf.Component, scope collected.Scope) (entries []snapshot.ConfigEntry) {
	for _, setting := range scope.Settings() {
		e, exists := settingFromFile(f, component, setting.Key)
		isUnused := setting.OnlyIfUsed && !isUsedBy(setting.Key, component)
		isUnset := setting.OnlyIfSet && e.File == ""
		if !exists || isUnused || isUnset {
			continue
		}
		entries = append(entries, setting.Entry(snapshot.ConfigEntry{
			Value:   e.Value,
			Default: e.IsDefault(),
			File:    e.File,
			Line:    e.Line,
			Column:  e.Column,
			Rule:    string(e.Rule),
		}))
	}
	return entries
}

func settingFromFile(f *conf.Flow, component conf.Component, key string) (conf.EffectiveSetting, bool) {
	switch key {
	case collected.KeyState:
		return f.RequestedState(component)
	case collected.KeyTopLevelProviders:
		return f.NeededTopLevelProviders()
	}
	return f.SettingOrDefault(component, key)
}

func FlowFromConfig(f *conf.Flow, file string) snapshot.Flow {
	out := dedicatedFlowFromConfig(f, file)
	if m := f.StrimziMirror; m != nil {
		out.Mode = mm2.ModeStrimzi
		out.Resource = &snapshot.StrimziResource{
			APIVersion:    m.APIVersion,
			Namespace:     m.Namespace,
			Name:          m.Name,
			MirrorIndex:   m.Index,
			Sections:      m.ExistingPaths,
			WorkerCluster: m.ConnectClusterAlias,
			WorkerPath:    m.ConnectClusterPath,
			Owner:         ownerOf(m.Marks),
		}
		out.SourceConnector, out.CheckpointConnector = storedConnectorName(&out, "MirrorSourceConnector"), storedConnectorName(&out, "MirrorCheckpointConnector")
	}
	return out
}

func dedicatedFlowFromConfig(f *conf.Flow, file string) snapshot.Flow {
	p, n := f.Policy(), f.InternalTopicNames()
	return snapshot.Flow{
		Source:           f.Source,
		Target:           f.Target,
		Mode:             mm2.ModeDedicated,
		File:             file,
		FileConfig:       snapshot.KnownFact(ConnectorConfigsFromFile(f)),
		SyncsTopic:       n.OffsetSyncs,
		SyncsCluster:     n.OffsetSyncsCluster,
		CheckpointsTopic: n.Checkpoints,
		HeartbeatsTopic:  n.Heartbeats,
		Policy:           snapshot.Policy{Class: p.Class, Separator: p.Separator, InternalSeparator: p.InternalSeparator},
	}
}

// WorkerSettings returns the settings that snapshots store from a Connect worker file (connect-distributed.properties).
func WorkerSettings(file string, text []byte) []snapshot.ConfigEntry {
	p, _ := conf.ParseSettings(file, text)
	var out []snapshot.ConfigEntry
	for _, setting := range collected.Worker.Settings() {
		if e, isSet := p.Lookup(setting.Key); isSet && !setting.IsDerived {
			out = append(out, setting.Entry(snapshot.ConfigEntry{Value: e.Value, File: file, Line: e.Line, Column: e.Column}))
		}
	}
	return out
}
