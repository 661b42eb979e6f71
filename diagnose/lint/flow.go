package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

var (
	allConnectors = []conf.Component{conf.SourceConnector, conf.CheckpointConnector, conf.HeartbeatConnector}
	allComponents = append(slices.Clone(allConnectors), conf.Worker)
	// mainConnectors are the two connectors that replication and offset translation depend on.
	mainConnectors = []conf.Component{conf.SourceConnector, conf.CheckpointConnector}
)

// anyConnector is the bit mask of all three connectors.
const anyConnector = conf.SourceConnector | conf.CheckpointConnector | conf.HeartbeatConnector

// flow is one replication direction, such as a->b, with its effective settings and their positions in the files.
type flow struct {
	*conf.Flow
	setup *setup
	// at holds each connector's file position. A finding about a missing setting points there.
	at              map[conf.Component]location
	templated       conf.Component   // connectors to which a template may add settings
	intendedEnabled bool             // the "enabled" key is malformed or missing, clearly by mistake
	connectors      []conf.Connector // the connector definitions in the files; set only in Connect mode
	filters         map[filterKey]compiledFilter
	from, to        flowEnd // set when the graph is built
}

func newFlow(s *setup, resolved *conf.Flow) *flow {
	return &flow{Flow: resolved, setup: s, at: map[conf.Component]location{}}
}

// runs reports whether the flow is enabled, or was evidently meant to be and is disabled only by a mistake in the file.
// Lint rules check the flow in both cases.
func (f *flow) runs() bool { return f.Enabled || f.intendedEnabled }

// hasMainConnectors reports whether the flow has both a source connector and a checkpoint connector.
func (f *flow) hasMainConnectors() bool {
	return f.HasComponent(conf.SourceConnector) && f.HasComponent(conf.CheckpointConnector)
}

func (f *flow) firstConnector() conf.Component {
	for _, component := range allConnectors {
		if f.HasComponent(component) {
			return component
		}
	}
	return conf.SourceConnector
}

// location returns where the flow is defined.
func (f *flow) location() location { return f.at[f.firstConnector()] }

// isComplete reports whether a connector's configuration is fully known, that is, no template or overlay can add to it.
func (f *flow) isComplete(component conf.Component) bool {
	isPartialFile := f.setup.overlay || f.setup.mode == mm2.ModeDedicated && f.setup.isPartial()
	return f.templated&component == 0 && !isPartialFile
}

func (f *flow) enabledSetting() setting { return f.setting(conf.SourceConnector, "enabled") }

func (f *flow) groupOffsetSync() setting {
	return f.setting(conf.CheckpointConnector, mm2.KeySyncGroupOffsetsEnabled)
}

func (f *flow) emitCheckpoints() setting {
	return f.setting(conf.CheckpointConnector, mm2.KeyEmitCheckpointsEnabled)
}

func (f *flow) policyLocation() location {
	return f.setting(conf.SourceConnector, mm2.KeyPolicyClass).location()
}

func (f *flow) syncsGroupOffsets() bool {
	return f.HasComponent(conf.CheckpointConnector) && f.groupOffsetSync().isOn()
}

func (f *flow) keepsTopicNames() bool {
	return f.HasComponent(conf.SourceConnector) && f.Policy().KeepsNames()
}

// hasSyncsOnTarget reports whether offset-syncs.topic.location puts the offset-syncs topic on the target cluster.
func (f *flow) hasSyncsOnTarget() bool {
	value, _ := f.StringSetting(conf.SourceConnector, mm2.KeyOffsetSyncsLocation)
	return value == string(mm2.OnTarget)
}

// hasTransforms reports whether the source connector has transforms, which may drop or rename records.
func (f *flow) hasTransforms() bool {
	value, e := f.StringSetting(conf.SourceConnector, mm2.KeyTransforms)
	return !e.IsDefault() && value != ""
}

// isSourceRunning reports whether the source connector is meant to run, that is, is not configured as paused or
// stopped.
func (f *flow) isSourceRunning() bool {
	state, isSet := f.RequestedState(conf.SourceConnector)
	return !isSet || strings.EqualFold(state.Value, "running")
}

func (f *flow) isReplicating() bool {
	return f.runs() && f.HasComponent(conf.SourceConnector) && f.isSourceRunning()
}
