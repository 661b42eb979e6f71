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
	f.Mode, f.ConnectURL, f.WorkerVersion = opposite.Mode, opposite.ConnectURL, opposite.WorkerVersion
	f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{})
	switch {
	case opposite.Resource != nil:
		f.SourceConnector = f.Name() + "." + flow.SourceConnectorClass
		f.Resource = &snapshot.StrimziResource{
			APIVersion: opposite.Resource.APIVersion,
			Namespace:  opposite.Resource.Namespace,
			Name:       opposite.Resource.Name + "-return",
			Live:       opposite.Resource.Live,
			Sections:   []string{"sourceConnector", "sourceConnector.config"},
		}
		if opposite.Resource.WorkerPath == "spec.target" { // the new resource gets the same layout
			f.Resource.WorkerPath = opposite.Resource.WorkerPath
		}
		offsets := snapshot.ConfigEntry{Key: "offset.storage.topic", Value: f.Resource.Name + "-offsets"}
		f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Worker: []snapshot.ConfigEntry{offsets}})
	case opposite.SourceConnector != "":
		f.SourceConnector = opposite.SourceConnector + "-return"
	}
	return f
}

// createSteps create the flow's source connector without any topic, so that it cannot replicate before it has its start offsets. They take
// the connection settings from the opposite flow when they run, because those may hold secrets.
func (r *ReturnFlow) createSteps() []finding.FixStep {
	f, settings := r.Flow, r.newFlowSettings()
	if f.Mode == mm2.ModeStrimzi {
		return r.createResourceSteps(settingsMap(settings))
	}
	settings = slices.Concat(finding.NamedValues{{Name: "connector.class", Value: "org.apache.kafka.connect.mirror." + flow.SourceConnectorClass},
		{Name: mm2.KeySourceAlias, Value: f.Source}, {Name: mm2.KeyTargetAlias, Value: f.Target}, {Name: mm2.KeyTopics, Value: noTopic}},
		ByteArrayConverterSettings, settings)
	name, oppositeName := f.ConnectorName(flow.SourceConnectorClass), r.Opposite.ConnectorName(flow.SourceConnectorClass)
	if f.Mode == mm2.ModeMSKConnect {
		return []finding.FixStep{{Properties: settings, Text: fmt.Sprintf("create the connector %s on %s, with the source.cluster.* and "+
			"target.cluster.* settings of %s swapped, and with these (aws kafkaconnect create-connector)", name, f.Target, oppositeName)}}
	}
	text, state := "create the source connector on the same workers; producer.override.* makes it write to "+f.Target, ""
	if yes, _ := workerAtLeast(f, 3, 7); yes {
		text, state = text+" (initial_state requires Kafka 3.7 or newer)", `initial_state: "STOPPED", ` // KIP-980
	}
	program := `def moved(old; new): with_entries(select((.key | startswith(old)) and .key != old + "alias") | .key |= new + ltrimstr(old)); ` +
		`{name: ` + finding.JSONText(name) + `, ` + state + `config: (moved("source.cluster."; "target.cluster.") + ` +
		`moved("target.cluster."; "source.cluster.") + moved("source.cluster."; "producer.override.") + ` +
		finding.JSONText(settingsMap(settings)) + `)}`
	return []finding.FixStep{{
		Text: text,
		Undo: "delete the connector",
		Command: "curl -fsS " + ShellQuotedConnectorURL(r.Opposite, flow.SourceConnectorClass, "/config") + " | jq " + finding.ShellQuote(program) +
			" | curl -fsS -o /dev/null -X POST -H 'Content-Type: application/json' -d @- " +
			finding.ShellQuote(cmp.Or(f.ConnectURL, "http://CONNECT:8083")+"/connectors"),
	}}
}

// createResourceSteps create a second KafkaMirrorMaker2, because all mirrors of a resource write to the cluster of its workers.
func (r *ReturnFlow) createResourceSteps(config map[string]any) []finding.FixStep {
	f, name := r.Flow, r.Flow.StrimziResource().Name
	quote := finding.JSONText
	mirror := map[string]any{"topicsPattern": noTopic, "sourceConnector": map[string]any{"config": config}}
	var spec string
	if HasV1Layout(f) {
		worker := map[string]string{"groupId": name, "configStorageTopic": name + "-configs", "offsetStorageTopic": name + "-offsets",
			"statusStorageTopic": name + "-status"}
		spec = fmt.Sprintf(`.target as $old | .target = .mirrors[%d].source + %s | .target.config += $old.config // {} | `+
			`.mirrors = [%s + {source: ($old | del(.config, .groupId, .configStorageTopic, .offsetStorageTopic, .statusStorageTopic))}]`,
			r.Opposite.StrimziResource().MirrorIndex, quote(worker), quote(mirror))
	} else {
		worker := map[string]string{"group.id": name, "config.storage.topic": name + "-configs", "offset.storage.topic": name + "-offsets",
			"status.storage.topic": name + "-status"}
		mirror["sourceCluster"], mirror["targetCluster"] = f.Source, f.Target
		spec = fmt.Sprintf(`(.clusters[] | select(.alias == %s) | .config // {} | with_entries(select(.key | endswith("replication.factor")))) `+
			`as $old | .connectCluster = %s | (.clusters[] | select(.alias == %[2]s) | .config) += $old + %s | .mirrors = [%s]`,
			quote(f.Source), quote(f.Target), quote(worker), quote(mirror))
	}
	program := fmt.Sprintf(`{apiVersion, kind, metadata: {name: %s}, spec: (.spec | %s)}`, quote(name), spec)
	return []finding.FixStep{
		{
			Text:    "create the KafkaMirrorMaker2 " + name + " for the opposite direction; from now on, give mm2doctor both resources",
			Command: KubectlCommand(r.Opposite, "get", "-o json") + " | jq " + finding.ShellQuote(program) + " | kubectl create" + NamespaceFlag(f) + " -f -",
			Undo:    "delete the resource",
		},
		{Text: "wait until it is ready", Command: KubectlCommand(f, "wait", "--for=condition=Ready --timeout=10m")}}
}

func settingsMap(values finding.NamedValues) map[string]any {
	out := map[string]any{}
	for _, v := range values {
		out[v.Name] = v.Value
	}
	return out
}
