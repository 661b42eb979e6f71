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
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties " +
			"--add --allow-principal User:CN=mm2,O=x --operation Read --group 'billing eu'",
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties " +
			"--add --allow-principal User:CN=mm2,O=x --operation DescribeConfigs --operation Read --topic a.orders",
		"kafka-acls.sh --bootstrap-server b1:9092 --command-config admin-b.properties " +
			"--add --allow-principal User:CN=mm2,O=x --operation Create --cluster",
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

func TestACLsOfManyGroupsAreOneStepThatLogsIn(t *testing.T) {
	cluster := snapshot.Cluster{Alias: "b", Bootstrap: []string{"b1:9092"}, UsesMM2Credentials: true}
	c := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{cluster}}).Clusters["b"]
	var missing []access.Operation
	for group := range strings.FieldsSeq("g1 g2 g3 g4 g5") {
		missing = append(missing, access.Operation{Operation: "READ", Resource: "GROUP", Name: group})
	}
	fix := RenderFixes(nil, nil, GrantACLsFixes(c, "User:mm2", "Grant them.", missing))[0]
	if len(fix.Steps) != 1 || !fix.NeedsScript() || fix.Text != "Grant them. Put an administrator's client properties in admin-b.properties." {
		t.Fatalf("%+v", fix)
	}
	step := fix.Steps[0]
	if strings.Count(step.Command, "--command-config admin-b.properties --add") != 5 || strings.Count(step.UndoCommand, "--remove") != 5 {
		t.Errorf("%s\n%s", step.Command, step.UndoCommand)
	}
}
