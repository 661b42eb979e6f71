package repair

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// storedOffset is a source connector's offset in one partition, in the format of Connect's REST API (KIP-875).
type storedOffset struct {
	Partition map[string]any   `json:"partition"`
	Offset    map[string]int64 `json:"offset"`
}

// storedOffsets returns the offsets to store. MirrorMaker 2 stores the last replicated offset, and resumes after it. Topics that it already
// replicates are left alone, since it would replicate their records twice.
func (r *ReturnFlow) storedOffsets() (out []storedOffset) {
	for _, tp := range slices.SortedFunc(maps.Keys(r.StartOffsets), func(a, b kafka.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	}) {
		if start := r.StartOffsets[tp]; start > 0 && slices.Contains(r.Missing, tp.Topic) {
			out = append(out, storedOffset{map[string]any{"cluster": r.Flow.Source, "partition": tp.Partition, "topic": tp.Topic},
				map[string]int64{"offset": start - 1}})
		}
	}
	return out
}

const storeOffsetsText = "store the source connector's start offsets"

// createOffsetsTopicStep is needed if the flow's worker has never run: it refuses an auto-created topic, which is not compacted.
func createOffsetsTopicStep(f *flow.Flow) ManualStep {
	return ManualStep{Text: "create the worker's offset storage topic on " + f.Target + ", unless it exists",
		Command: TopicsCommand(f.Dst, "--create --if-not-exists --config cleanup.policy=compact --topic "+
			finding.ShellQuote(WorkerStorageTopic(f, "offset")))}
}

// produceOffsetsStep writes to the offset storage topic on the worker's cluster. The keys must match the worker's byte for byte.
func produceOffsetsStep(f *flow.Flow, worker *flow.Cluster, offsets []storedOffset) ManualStep {
	records := make([]string, len(offsets))
	for i, o := range offsets {
		key := finding.JSONText([]any{f.ConnectorName(flow.SourceConnectorClass), o.Partition})
		records[i] = finding.ShellQuote(key + "|" + finding.JSONText(o.Offset))
	}
	text, topic := storeOffsetsText, finding.ShellQuote(WorkerStorageTopic(f, "offset"))
	if (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect) && !f.Setting(flow.WorkerComponent, "offset.storage.topic").Known() {
		text, topic = text+"; set OFFSETS_TOPIC to the worker's offset.storage.topic first", `"${OFFSETS_TOPIC:?}"`
	}
	return ManualStep{Text: text, Command: fmt.Sprintf(`printf '%%s\n' %s | kafka-console-producer.sh --bootstrap-server %s --topic %s`+
		` --sync --property parse.key=true --property 'key.separator=|'`,
		strings.Join(records, " "), BootstrapArgsWithConfigFlag(worker, "--producer.config"), topic)}
}

func offsetsJSON(offsets []storedOffset) string {
	return finding.JSONText(map[string]any{"offsets": offsets})
}

func alterOffsetsByREST(f *flow.Flow, offsets []storedOffset) []finding.FixStep {
	if len(offsets) == 0 {
		return nil
	}
	return []finding.FixStep{{Text: storeOffsetsText + " (Kafka 3.6 or newer); continue only if this succeeds",
		Command: "curl -fsS -X PATCH -H 'Content-Type: application/json' -d " + finding.ShellQuote(offsetsJSON(offsets)) + " " +
			ShellQuotedConnectorURL(f, flow.SourceConnectorClass, "/offsets")}}
}

// alterOffsetsByOperator hands the offsets to Strimzi in a ConfigMap. The operator removes the annotations once it has stored them.
func alterOffsetsByOperator(f *flow.Flow, offsets []storedOffset) []finding.FixStep {
	if len(offsets) == 0 {
		return nil
	}
	configMap, connector := f.StrimziResource().Name+"-start-offsets", f.ConnectorName(flow.SourceConnectorClass)
	entry := strings.ReplaceAll(connector, "->", "--") + ".json=" + offsetsJSON(offsets)
	reference := PatchOp{Op: "add", Path: StrimziMirrorJSONPointer(f) + "/sourceConnector/alterOffsets",
		Value: map[string]any{"fromConfigMap": map[string]string{"name": configMap}}}
	pending := KubectlCommand(f, "get", `-o jsonpath='{.metadata.annotations.strimzi\.io/connector-offsets}'`)
	return []finding.FixStep{
		{Text: "put the start offsets in a ConfigMap", Command: "kubectl create configmap " + finding.ShellQuote(configMap) + NamespaceFlag(f) +
			" --from-literal " + finding.ShellQuote(entry) + " --dry-run=client -o yaml | kubectl apply" + NamespaceFlag(f) + " -f -"},
		{Text: "refer to it in the resource (Strimzi 0.44 or newer)", Command: KubectlPatchCommand(f, reference)},
		{Text: storeOffsetsText, Command: KubectlCommand(f, "annotate", "--overwrite strimzi.io/connector-offsets=alter "+
			finding.ShellQuote("strimzi.io/mirrormaker-connector="+connector))},
		{Text: "wait until the operator has removed the annotation; if it stays, the resource's conditions say why",
			Command: `until pending=$(` + pending + `) && [ -z "$pending" ]; do sleep 2; done`}}
}
