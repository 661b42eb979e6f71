package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestGrantACLsAsCommandsAndKafkaUser(t *testing.T) {
	cluster := snapshot.Cluster{Alias: "b", Bootstrap: []string{"b1:9092"}, CommandConfig: "b.properties"}
	c := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{cluster}}).Clusters["b"]
	rs := []access.Operation{{Operation: "READ", Resource: "GROUP", Name: "billing eu"}, {Operation: "DESCRIBE_CONFIGS", Resource: "TOPIC", Name: "a.orders"}, {Operation: "READ", Resource: "TOPIC", Name: "a.orders"}, {Operation: "CREATE", Resource: "CLUSTER", Name: access.ClusterResourceName}}
	fixes := RenderFixes(nil, nil, GrantACLsFixes(c, "User:CN=mm2,O=x", "t", rs))
	want := []string{
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties --add --allow-principal User:CN=mm2,O=x --operation Read --group 'billing eu'",
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties --add --allow-principal User:CN=mm2,O=x --operation DescribeConfigs --operation Read --topic a.orders",
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties --add --allow-principal User:CN=mm2,O=x --operation Create --cluster",
	}
	for i, s := range fixes[0].Steps {
		if s.Command != want[i] {
			t.Errorf("step %d: %s", i, s.Command)
		}
	}
	rules := []string{
		`{resource: {type: group, name: "billing eu", patternType: literal}, operations: [Read]}`,
		`{resource: {type: topic, name: "a.orders", patternType: literal}, operations: [DescribeConfigs, Read]}`,
		`{resource: {type: cluster}, operations: [Create]}`,
	}
	if fixes[1].Mode != "strimzi" || len(fixes[1].Steps) != len(rules) {
		t.Fatalf("%+v", fixes[1])
	}
	for i, s := range fixes[1].Steps {
		if !strings.HasSuffix(s.Text, "KafkaUser mm2") || s.Properties[0].Value != rules[i] || s.Command != "" {
			t.Errorf("step %d: %+v", i, s)
		}
	}
}
