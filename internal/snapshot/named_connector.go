package snapshot

import "github.com/mm2doctor/mm2doctor/internal/lists"

// NamedConnector is one of several source connectors, or checkpoint connectors, of a flow.
type NamedConnector struct {
	Class    string        `json:"connector"` // as in TaskStatus
	Name     string        `json:"name"`
	Settings []ConfigEntry `json:"settings"`
}

// SeveralOf returns the connectors of a class, if the flow has more than one.
func (c ConnectorConfigs) SeveralOf(class string) []NamedConnector {
	return lists.Filter(c.Several, func(connector NamedConnector) bool { return connector.Class == class })
}

// EffectiveConfigs returns the running configuration if it is known, and otherwise that of the user's files.
func (f *Flow) EffectiveConfigs() ConnectorConfigs {
	return f.RunningConfig.ValueOr(f.FileConfig.OrZero())
}

// NamesOfConnectors returns the names of all source and checkpoint connectors, some possibly twice or empty.
func (f *Flow) NamesOfConnectors() []string {
	names := []string{f.SourceConnector, f.CheckpointConnector}
	for _, connector := range f.EffectiveConfigs().Several {
		names = append(names, connector.Name)
	}
	return names
}
