package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NewReturnFlow completes f, which does not exist yet, with the names under which ReturnFlow.Fix deploys it beside the opposite flow.
func NewReturnFlow(f, opposite snapshot.Flow) snapshot.Flow {
	resource := cmp.Or(opposite.Resource, &snapshot.StrimziResource{})
	return deployedBeside(f, opposite, mm2.ReturnName(resource.Name), mm2.ReturnName(opposite.SourceConnector))
}

// deployedBeside gives f the deployment mode of an existing flow, and the name of its own resource or source connector.
func deployedBeside(f, existing snapshot.Flow, resource, sourceConnector string) snapshot.Flow {
	f.Mode, f.ConnectURL, f.WorkerVersion = existing.Mode, existing.ConnectURL, existing.WorkerVersion
	f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{})
	switch {
	case existing.Resource != nil:
		f.SourceConnector = f.Name() + "." + flow.SourceConnectorClass
		f.Resource = &snapshot.StrimziResource{
			APIVersion: existing.Resource.APIVersion,
			Namespace:  existing.Resource.Namespace,
			Name:       resource,
			Live:       existing.Resource.Live,
			Sections:   []string{"sourceConnector", "sourceConnector.config"},
		}
		if existing.Resource.WorkerPath == "spec.target" { // the new resource gets the same layout
			f.Resource.WorkerPath = existing.Resource.WorkerPath
		}
		offsets := snapshot.ConfigEntry{Key: "offset.storage.topic", Value: mm2.OffsetStorageTopic.InGroup(f.Resource.Name)}
		f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Worker: []snapshot.ConfigEntry{offsets}})
	case existing.SourceConnector != "":
		f.SourceConnector = sourceConnector
	}
	return f
}

// connectorHost is a deployment that runs each flow as connectors of its own, so that commands can create a flow and
// read its settings. Dedicated mode is not one.
type connectorHost interface {
	deployment
	// create creates the source connector of a return flow with these settings, and without any topic.
	create(r *ReturnFlow, settings finding.NamedValues) action
	// readFilter returns a command that prints the source connector's topics or topics.exclude. It prints nothing if the
	// connector does not exist, and fails if it cannot tell.
	readFilter(key string) string
	// filterInEffect holds once the source connector runs with this value of topics or topics.exclude.
	filterInEffect(key, value string) condition
}

// offsetsAPI is a deployment in which the offsets of a stopped connector can be altered (KIP-875). In the others, they are
// produced to the worker's offset storage topic.
type offsetsAPI interface {
	// hasOffsetsAPI reports whether this version has it.
	hasOffsetsAPI() bool
	// alterOffsets returns instructions of which only the last changes the offsets.
	alterOffsets(offsets []sourceOffset) []finding.FixStep
	offsetsStored(offsets []sourceOffset) condition
}

func offsetsAPIOf(d deployment) (api offsetsAPI, hasAPI bool) {
	api, hasAPI = d.(offsetsAPI)
	return api, hasAPI && api.hasOffsetsAPI()
}

func hostOf(f *flow.Flow) (host connectorHost, isOnConnect bool) {
	host, isOnConnect = newModel().of(f).deployment.(connectorHost)
	return host, isOnConnect
}

// createReturnFlowStep creates the flow's source connector without any topic, so that it cannot replicate before it has
// its start offsets. The command takes the connection settings from the opposite flow when it runs, because those may
// hold secrets.
type createReturnFlowStep struct{ change *ReturnFlow }

func (s createReturnFlowStep) plan(m *flowModel) action {
	host := m.deployment.(connectorHost)
	a := host.create(s.change, s.change.newFlowSettings())
	// Another wave may have created the flow. The later steps would replace its topics, and the undo would delete it.
	isOwn := expectOneOf("the topic filter of "+m.Name(), host.readFilter(mm2.KeyTopics), "", noTopic, fmt.Sprint(s.change.inclusion().Value))
	isOwn.Failure = m.Name() + " exists with other topics, or could not be read; run mm2doctor again with that flow in its input"
	a.instructions[0].Program = chain(isOwn, a.instructions[0].Program)
	return a
}

func (s createReturnFlowStep) apply(m *flowModel) {
	// This makes noTopic the undo of the step that adds the topics. Removing the setting would select the default, .*,
	// and loop every topic that the opposite flow replicates.
	m.settings[settingKey{flow.SourceConnectorClass, mm2.KeyTopics}] = noTopic
	m.isCreated, m.isOnWorkersOfTarget = true, s.change.feed != nil
}

// sourceConnectorSettings returns the settings of a new source connector, apart from those of its clients.
func sourceConnectorSettings(f *flow.Flow, own finding.NamedValues) finding.NamedValues {
	identity := finding.NamedValues{
		{Name: "connector.class", Value: "org.apache.kafka.connect.mirror." + flow.SourceConnectorClass},
		{Name: mm2.KeySourceAlias, Value: f.Source},
		{Name: mm2.KeyTargetAlias, Value: f.Target},
		{Name: mm2.KeyTopics, Value: noTopic},
	}
	return slices.Concat(identity, ByteArrayConverterSettings, own)
}

// permissionsNote is needed because a new flow logs in as the existing ones do.
func (r *ReturnFlow) permissionsNote() string {
	roles := "failback,mm2"
	if r.feed != nil {
		roles = "mm2"
	}
	return fmt.Sprintf("With ACLs, MirrorMaker 2 must be allowed to read these topics on %s, and to write them on %s: "+
		"mm2doctor acls --for %s lists what it needs.", r.Flow.Source, r.Flow.Target, roles)
}

func settingsMap(values finding.NamedValues) map[string]any {
	out := map[string]any{}
	for _, v := range values {
		out[v.Name] = v.Value
	}
	return out
}
