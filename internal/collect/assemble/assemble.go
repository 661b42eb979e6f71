// Package assemble builds a snapshot from pasted Kafka CLI output, as parsed by package paste. It works out which cluster each command ran
// against, and leaves values unknown if they are missing or out of date. It does not connect to Kafka or diagnose anything.
package assemble

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

// LabeledFile is a parsed file with the user's cluster label for it: "source", "target", a cluster alias, or empty.
type LabeledFile struct {
	*paste.ParsedFile
	ClusterLabel string
	IsLive       bool // mm2doctor read it from Kubernetes for this snapshot
}

// toolOutput is what one Kafka CLI command printed, with the file and cluster that it came from.
type toolOutput struct {
	*paste.CommandOutput
	text    LabeledFile
	cluster string // alias of the cluster that the command ran against; empty until determined
}

func (o *toolOutput) location() string { return fmt.Sprintf("%s:%d", o.text.File, o.Line) }

func (o *toolOutput) incompleteReason() *snapshot.UnknownReason {
	if o.IncompleteReason == "" {
		return nil
	}
	return notPastedReason(o.cluster, "the output at %s is incomplete: %s", o.location(), o.IncompleteReason)
}

func notPastedReason(cluster, format string, args ...any) *snapshot.UnknownReason {
	return &snapshot.UnknownReason{Code: snapshot.ReasonNotPasted, Cluster: cluster, Why: fmt.Sprintf(format, args...)}
}

// BuildSnapshot fills s from pasted CLI output. The caller must first give s either the configured flows and their clusters, or just two
// clusters (source first, aliases optional). If the output has no timestamps, the time already in s is kept.
func BuildSnapshot(s *snapshot.Snapshot, texts []LabeledFile, v mm2.Version) error {
	var all []*toolOutput
	for _, t := range texts {
		for _, o := range t.Outputs {
			all = append(all, &toolOutput{CommandOutput: o, text: t})
		}
	}
	discover := len(s.Flows) == 0
	if discover {
		if err := inferAliases(s, all, texts); err != nil {
			return err
		}
	}
	all = splitInspectorOutputs(s, all)
	if err := assignClusters(s, all); err != nil {
		return err
	}
	s.PastedInputs = &snapshot.PastedInputs{Offline: true}
	all = dropStaleOutputs(s, all, texts)
	clusters := map[string]*cluster{}
	for i := range s.Clusters {
		clusters[s.Clusters[i].Alias] = newCluster(&s.Clusters[i], all)
	}
	if f := &s.Flows[0]; discover {
		*f = collect.FlowFromTopics(f.Source, f.Target, clusters[f.Source].topicNames(), clusters[f.Target].topicNames())
	}
	for i := range s.Flows {
		f := flowBuilder{Flow: &s.Flows[i], source: clusters[s.Flows[i].Source], target: clusters[s.Flows[i].Target], version: v}
		f.fill(s)
	}
	for _, t := range texts {
		addConnectResponses(s, t)
	}
	for _, c := range clusters {
		c.storeGroupsAndTopics()
	}
	return nil
}

// addConnectResponses applies the worker and connector state in a file's JSON and YAML documents to the flows.
func addConnectResponses(s *snapshot.Snapshot, t LabeledFile) {
	for _, d := range t.Documents {
		docs, _ := confdoc.ParseJSONOrYAML(t.File, d.Bytes) // an unparsable document is noted as unused below
		taken := d.IsConfig
		for _, doc := range docs {
			for i := range s.Flows {
				taken = collect.ApplyPastedConnectStatus(&s.Flows[i], doc.Root) || taken
			}
		}
		if !taken {
			t.MarkUnused(d, "not used: it does not refer to a known connector; also pass the connector's configuration")
		}
	}
}

// splitInspectorOutputs splits each offset-sync-inspector table, which covers both clusters, into one toolOutput per cluster.
func splitInspectorOutputs(s *snapshot.Snapshot, all []*toolOutput) []*toolOutput {
	for _, o := range slices.Clone(all) {
		for i := 0; i < len(s.Flows) && o.Tool == paste.ToolOffsetSyncInspector; i++ {
			f := flowBuilder{Flow: &s.Flows[i]}
			source, target, misnamed := o.SplitByCluster(f.Name(), len(s.Flows) == 1, f.targetTopic)
			if misnamed {
				o.text.AddNote(o.Line, "its offsets on "+f.Target+" are not used: the inspector looks them up under the topic's name on "+f.Source+", but the target topic has a different name")
			}
			all = append(all, &toolOutput{source, o.text, f.Source}, &toolOutput{target, o.text, f.Target})
		}
	}
	return slices.DeleteFunc(all, func(o *toolOutput) bool { return o.Tool == paste.ToolOffsetSyncInspector })
}
