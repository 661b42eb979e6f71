package repair

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// model is the deployment as the steps of one fix have left it so far. It holds only their changes, and takes
// everything else from the snapshot.
type model struct {
	flows map[*flow.Flow]*flowModel
	// changesDirection is set if the fix hands topics to the opposite flow, so that a reverted step would start a loop.
	changesDirection bool
	// followsHistory is set if the recorded moves call for the fix.
	followsHistory bool
	// flowInQuestion is the flow that is being left, if the gate has asked which side is production. Otherwise it is nil.
	flowInQuestion *flow.Flow

	// unloaded is the last change to mm2.properties that a dedicated MirrorMaker 2 has not been restarted for, or nil.
	unloaded     *settingChange
	unloadedFlow *flowModel // the flow that unloaded belongs to
}

// flowModel is the part of the model that belongs to one flow.
type flowModel struct {
	*flow.Flow // nil if the finding has no flow; its fixes can have manual steps only
	model      *model
	deployment deployment

	settings              map[settingKey]string
	states                map[string]snapshot.ConnectorState // by connector class
	resourceFields        map[string]any                     // by JSON pointer into the KafkaMirrorMaker2 resource
	topicSettings         map[topicSettingKey]string
	hasLoadedFile         bool // MirrorMaker 2 now runs with the user's file, which may differ from what it ran with
	isCreated             bool // a step has created the source connector
	isOnWorkersOfTarget   bool // it was created beside another flow into its target
	isUpgraded            bool
	hasDeletedCheckpoints bool
	resetOnSource         []string // groups, whose next checkpoints replace the present ones
	hasStarted            bool     // a step has started or restarted a connector
}

type settingKey struct{ connector, name string }
type topicSettingKey struct{ cluster, topic, name string }

// keyEnabled switches a flow of a dedicated MirrorMaker 2 on or off, as in a->b.enabled.
const keyEnabled = "enabled"

func newModel() *model { return &model{flows: map[*flow.Flow]*flowModel{}} }

func (m *model) of(f *flow.Flow) *flowModel {
	if m.flows[f] == nil {
		own := &flowModel{
			Flow:           f,
			model:          m,
			settings:       map[settingKey]string{},
			states:         map[string]snapshot.ConnectorState{},
			resourceFields: map[string]any{},
			topicSettings:  map[topicSettingKey]string{},
		}
		own.deployment = newDeployment(DeploymentMode(f), own)
		m.flows[f] = own
	}
	return m.flows[f]
}

// runningSetting returns the value with which a connector runs.
func (m *flowModel) runningSetting(connector, name string) snapshot.Fact[snapshot.ConfigEntry] {
	if _, isChanged := m.settings[settingKey{connector, name}]; isChanged || m.hasLoadedFile {
		return m.storedSetting(connector, name)
	}
	return m.Setting(connector, name)
}

// storedSetting returns the value in the user's file or resource. Without one, it returns the running value.
func (m *flowModel) storedSetting(connector, name string) snapshot.Fact[snapshot.ConfigEntry] {
	if value, isChanged := m.settings[settingKey{connector, name}]; isChanged {
		return snapshot.KnownFact(snapshot.ConfigEntry{Key: name, Value: value})
	}
	stored := flow.ConnectorConfig(m.Settings().Configured, connector)
	if entry := flow.FindConfigEntry(stored, name); entry != nil {
		return snapshot.KnownFact(*entry)
	}
	return m.Setting(connector, name)
}

func (m *flowModel) stateOf(connector string) snapshot.ConnectorState {
	if state, isChanged := m.states[connector]; isChanged {
		return state
	}
	for _, status := range m.Tasks.ValueOr(nil) {
		if isConnector := status.Task < 0; isConnector && status.Connector == connector {
			return status.State
		}
	}
	return ""
}

// isHalted reports whether somebody has paused or stopped the connector.
func (m *flowModel) isHalted(connector string) bool {
	return m.stateOf(connector) == snapshot.Paused || m.stateOf(connector) == snapshot.Stopped
}

// setState records the new state of connectors. In dedicated mode they share a process, so all of them get it.
func (m *flowModel) setState(connectors []string, state snapshot.ConnectorState) {
	if m.isDedicated() {
		connectors = flow.SourceAndCheckpointConnectors
	}
	for _, connector := range connectors {
		m.states[connector] = state
	}
	if state != snapshot.Running {
		return
	}
	m.hasStarted = true
	if m.isDedicated() {
		m.hasLoadedFile, m.model.unloaded = true, nil
	}
}

func (m *flowModel) isDisabledByFix() bool {
	return m.settings[settingKey{flow.SourceConnectorClass, keyEnabled}] == "false"
}

func (m *flowModel) isDedicated() bool {
	_, isDedicated := m.deployment.(dedicated)
	return isDedicated
}

// topicFilter holds the settings that decide which topics a flow replicates.
type topicFilter struct {
	isEnabled        bool
	include, exclude snapshot.ConfigEntry
}

func (m *flowModel) topicFilter() topicFilter {
	source := flow.SourceConnectorClass
	filter := topicFilter{
		isEnabled: isEnabled(m.Flow) || m.isCreated,
		include:   m.runningSetting(source, mm2.KeyTopics).ValueOr(snapshot.ConfigEntry{Value: ".*"}),
		exclude:   m.runningSetting(source, mm2.KeyTopicsExclude).ValueOr(snapshot.ConfigEntry{Default: true}),
	}
	if value, isChanged := m.settings[settingKey{source, keyEnabled}]; isChanged {
		filter.isEnabled = value == "true"
	}
	legacy, state := m.runningSetting(source, flow.LegacyKeyNames[mm2.KeyTopicsExclude]).Get()
	if filter.exclude.Default && state == snapshot.Known && !legacy.Default {
		filter.exclude = legacy
	}
	return filter
}

// passing returns those of the topics that are known to pass the filter.
func (f topicFilter) passing(topics []string) []string {
	compiled, err := mm2.NewFilter(f.include.Value, f.exclude.Value, f.exclude.Default)
	if !f.isEnabled || err != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !compiled.Decide(topic).Passes() })
}

// topicFilters are the filters of all source connectors of a flow.
type topicFilters []topicFilter

func (m *flowModel) topicFilters() topicFilters {
	return lists.Map(m.perConnector(flow.SourceConnectorClass), (*flowModel).topicFilter)
}

// passing returns those of the topics that are known to pass any of the filters.
func (filters topicFilters) passing(topics []string) []string {
	rejected := topics
	for _, filter := range filters {
		rejected = without(rejected, filter.passing(rejected))
	}
	return without(topics, rejected)
}

// keepsTopicNames reports whether target topics have the names of their source topics. Only a prefix tells
// MirrorMaker 2 that a topic is a replica, so two such flows in opposite directions can loop.
func (m *flowModel) keepsTopicNames() bool {
	return slices.ContainsFunc(m.perConnector(flow.SourceConnectorClass), func(own *flowModel) bool {
		if class, isChanged := own.settings[settingKey{flow.SourceConnectorClass, mm2.KeyPolicyClass}]; isChanged {
			return class == mm2.IdentityPolicyClass
		}
		return m.EffectiveReplicationPolicy().KeepsNames()
	})
}

// isEnabled reports whether the flow is configured to replicate. The user's file decides, because a disabled flow
// leaves its last running configuration behind.
func isEnabled(f *flow.Flow) bool {
	c := cmp.Or(f.Settings().Configured, f.Settings().Running)
	// A worker's REST API lists only connectors that exist. The user has no file for the one that a failback has created.
	if f.Mode == mm2.ModeConnect && f.ConnectURL != "" && c != nil && len(c.Source) == 0 {
		c = f.Settings().Running
	}
	return c != nil && c.Enabled && len(c.Source) > 0
}

// editedFlows returns the snapshot's flows with the settings that the steps have changed, or nil if they changed none.
func (m *flowModel) editedFlows() []snapshot.Flow {
	if len(m.settings) == 0 || m.Settings().UnknownReason != nil {
		return nil
	}
	flows := m.Model.Snap.AllFlows()
	own := &flows[slices.IndexFunc(flows, func(f snapshot.Flow) bool { return f.Name() == m.Name() })]
	configs := own.EffectiveConfigs()
	configs.Enabled = configs.Enabled && !m.isDisabledByFix()
	configs.Source = m.editedEntries(flow.SourceConnectorClass, configs.Source)
	configs.Checkpoint = m.editedEntries(flow.CheckpointConnectorClass, configs.Checkpoint)
	own.RunningConfig = snapshot.KnownFact(configs)
	return flows
}

func (m *flowModel) editedEntries(connector string, entries []snapshot.ConfigEntry) []snapshot.ConfigEntry {
	entries = slices.Clone(entries)
	for key, value := range m.settings {
		if key.connector == connector && key.name != keyEnabled {
			entries = slices.DeleteFunc(entries, func(e snapshot.ConfigEntry) bool { return e.Key == key.name })
			entries = append(entries, snapshot.ConfigEntry{Key: key.name, Value: value})
		}
	}
	slices.SortStableFunc(entries, func(a, b snapshot.ConfigEntry) int { return cmp.Compare(a.Key, b.Key) })
	return entries
}
