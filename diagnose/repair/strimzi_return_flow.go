package repair

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ownershipLabels matches the labels by which Helm, Argo CD and Flux recognise their resources. They would delete a
// resource that has one but is not in their sources.
const ownershipLabels = `^app.kubernetes.io/(instance|managed-by)$|argoproj.io/|fluxcd.io/|^helm.sh/`

// create creates a second KafkaMirrorMaker2, because all mirrors of a resource write to the cluster of its workers. It
// copies the labels, since an operator may be set to handle only resources with certain ones.
func (d strimzi) create(r *ReturnFlow, settings finding.NamedValues) action {
	name := d.StrimziResource().Name
	labels := "(.metadata.labels // {} | with_entries(select(.key | test(" + finding.JSONText(ownershipLabels) + ") | not)))"
	program := fmt.Sprintf(`{apiVersion, kind, metadata: {name: %s, labels: %s}, spec: (.spec | %s)}`,
		finding.JSONText(name), labels, d.reverseSpecProgram(r.Opposite, settings))
	create := pipeThroughJQ(KubectlCommand(r.Opposite, "get", "-o json"), program,
		"kubectl create"+NamespaceFlag(d.Flow)+" -f -")
	return action{
		note: returnFlowPermissionsNote(d.Flow),
		instructions: []finding.FixStep{{
			Text: "create the KafkaMirrorMaker2 " + name + " for the opposite direction; from now on, give mm2doctor " +
				"both resources",
			Command: chain(
				unlessDone(d.readFilter(mm2.KeyTopics), `[ -z "$now" ]`, name+" exists", create),
				await(d.reconciled(), operatorLimit)),
			Undo: "delete the resource; if it has replicated records, these steps would replicate them again when " +
				"repeated afterwards",
			UndoCommand: KubectlCommand(d.Flow, "delete", "--ignore-not-found"),
		}},
	}
}

// reverseSpecProgram returns a jq program that turns the spec of the opposite flow into that of the return flow. The new
// workers get their own group and storage topics.
func (d strimzi) reverseSpecProgram(opposite *flow.Flow, settings finding.NamedValues) string {
	name, quote := d.StrimziResource().Name, finding.JSONText
	mirror := map[string]any{"topicsPattern": noTopic, "sourceConnector": map[string]any{"config": settingsMap(settings)}}
	if HasV1Layout(d.Flow) {
		worker := map[string]string{
			"groupId":            name,
			"configStorageTopic": name + "-configs",
			"offsetStorageTopic": name + "-offsets",
			"statusStorageTopic": name + "-status",
		}
		return fmt.Sprintf(`.target as $old | .target = .mirrors[%d].source + %s | .target.config += $old.config // {} | `+
			`.mirrors = [%s + {source: ($old | del(.config, .groupId, .configStorageTopic, .offsetStorageTopic, `+
			`.statusStorageTopic))}]`,
			opposite.StrimziResource().MirrorIndex, quote(worker), quote(mirror))
	}
	worker := map[string]string{
		"group.id":             name,
		"config.storage.topic": name + "-configs",
		"offset.storage.topic": name + "-offsets",
		"status.storage.topic": name + "-status",
	}
	mirror["sourceCluster"], mirror["targetCluster"] = d.Source, d.Target
	return fmt.Sprintf(`(.clusters[] | select(.alias == %s) | .config // {} | `+
		`with_entries(select(.key | endswith("replication.factor")))) as $old | .connectCluster = %s | `+
		`(.clusters[] | select(.alias == %[2]s) | .config) += $old + %s | .mirrors = [%s]`,
		quote(d.Source), quote(d.Target), quote(worker), quote(mirror))
}

func (d strimzi) readFilter(key string) string {
	return d.get("{."+yamlPath(d.patternPointer(key))+"}") + " --ignore-not-found"
}

func (d strimzi) filterInEffect(key, value string) condition {
	inEffect := d.reconciled()
	inEffect.test = "{ " + outputIs(d.readFilter(key), value) + " &&\n  " + inEffect.test + "; }"
	return inEffect
}

// hasOffsetsAPI is true from Strimzi 0.44 on. Kafka 3.8.0 does not tell, because 0.43 has it too.
func (d strimzi) hasOffsetsAPI() bool {
	return HasV1Layout(d.Flow) || workerAtLeast(d.Flow, 3, 8, 1) == tristate.Yes
}

const (
	connectorOffsetsAnnotation = "strimzi.io/connector-offsets"
	// requestedOffsetsAnnotation holds a checksum of the offsets that were last handed to the operator. The
	// resource does not show a connector's offsets, so a finished request would look like one that was never made.
	requestedOffsetsAnnotation = "mm2doctor/start-offsets"
)

func checksumOf(offsets []sourceOffset) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(offsetsJSON(offsets))))
}

// alterOffsets hands the offsets to the operator in a ConfigMap.
func (d strimzi) alterOffsets(offsets []sourceOffset) []finding.FixStep {
	configMap, connector := d.offsetsConfigMap(), d.ConnectorName(flow.SourceConnectorClass)
	namedConfigMap := "configmap " + finding.ShellQuote(configMap) + NamespaceFlag(d.Flow)
	entry := strings.ReplaceAll(connector, "->", "--") + ".json=" + offsetsJSON(offsets)
	manifest := "kubectl create " + namedConfigMap + " --from-literal " + finding.ShellQuote(entry) +
		" --dry-run=client -o yaml"
	apply := `printf '%s\n' "$yaml" | kubectl apply` + NamespaceFlag(d.Flow) + " -f -"
	store := finding.FixStep{
		Text:        "put the start offsets in a ConfigMap",
		Command:     "(" + chain("yaml=$("+manifest+")", apply) + ")",
		Undo:        "delete the ConfigMap",
		UndoCommand: "kubectl delete " + namedConfigMap + " --ignore-not-found",
	}
	reference := d.edit(finding.FixStep{Text: "refer to it in the resource", Undo: "remove the reference"}, []fieldChange{{
		path:  d.connectorPointer(flow.SourceConnectorClass) + "/alterOffsets",
		value: map[string]any{"fromConfigMap": map[string]any{"name": configMap}},
	}})
	annotate := KubectlCommand(d.Flow, "annotate", "--overwrite "+connectorOffsetsAnnotation+"=alter "+
		finding.ShellQuote("strimzi.io/mirrormaker-connector="+connector)+" "+
		requestedOffsetsAnnotation+"="+checksumOf(offsets))
	annotateOnce := unlessDone(d.get(annotationPath(requestedOffsetsAnnotation)), nowIsNot(checksumOf(offsets)),
		"the operator has already been given these offsets", annotate)
	request := finding.FixStep{
		Text:    storeOffsetsText,
		Command: chain(annotateOnce, await(d.annotationsGone(connectorOffsetsAnnotation), operatorLimit)),
	}
	return []finding.FixStep{store, reference.instructions[0], request}
}

func (d strimzi) offsetsConfigMap() string { return d.StrimziResource().Name + "-start-offsets" }

// offsetsStored holds if these offsets were requested, and the operator has removed the request.
func (d strimzi) offsetsStored(offsets []sourceOffset) condition {
	read := d.get(annotationPath(requestedOffsetsAnnotation) + annotationPath(connectorOffsetsAnnotation))
	return condition{test: outputIs(read, checksumOf(offsets)), failure: offsetsNotStoredText}
}
