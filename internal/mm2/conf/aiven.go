package conf

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// aivenArguments maps connector settings to the arguments of the Terraform resource aiven_mirrormaker_replication_flow.
var aivenArguments = map[string]string{
	"source.cluster.alias":                "source_cluster",
	"target.cluster.alias":                "target_cluster",
	"topics":                              "topics",
	"topics.exclude":                      "topics_blacklist",
	"replication.policy.class":            "replication_policy_class",
	"offset-syncs.topic.location":         "offset_syncs_topic_location",
	"sync.group.offsets.enabled":          "sync_group_offsets_enabled",
	"sync.group.offsets.interval.seconds": "sync_group_offsets_interval_seconds",
}

// ConnectorsOfAivenFlow returns the source and checkpoint connectors that Aiven runs for a replication flow, or nil if resource is no such
// flow or is disabled.
func ConnectorsOfAivenFlow(file string, resource *confdoc.Node) []Connector {
	enable := resource.Field("enable")
	if enable == nil || enable.Value.ScalarText() == "false" || resource.Field("source_cluster") == nil || resource.Field("target_cluster") == nil {
		return nil
	}

	config := &confdoc.Node{Kind: confdoc.MapNode}
	if resource.Field("sync_group_offsets_enabled") == nil { // the documented default
		config.Fields = append(config.Fields, confdoc.Field{Key: "sync.group.offsets.enabled", Line: enable.Line, Column: enable.Column,
			Value: &confdoc.Node{Kind: confdoc.BoolNode, Value: "false"}})
	}
	for _, key := range slices.Sorted(maps.Keys(aivenArguments)) {
		if f := resource.Field(aivenArguments[key]); f != nil {
			config.Fields = append(config.Fields, confdoc.Field{Key: key, Line: f.Line, Column: f.Column, Value: joinList(f.Value)})
		}
	}
	source := Connector{Component: SourceConnector, File: file, Line: enable.Line, Column: enable.Column, Config: config,
		ProviderKeys: aivenArguments}
	checkpoint := source
	checkpoint.Component = CheckpointConnector
	return []Connector{source, checkpoint}
}

// joinList returns a list as one comma-separated string, and any other value as it is.
func joinList(n *confdoc.Node) *confdoc.Node {
	if !n.IsKind(confdoc.ListNode) {
		return n
	}
	items := lists.Map(n.Items, (*confdoc.Node).ScalarText)
	return &confdoc.Node{Kind: confdoc.StringNode, Value: strings.Join(items, ",")}
}
