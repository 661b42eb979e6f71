package acl

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// formatResources lists resource names and marks prefixed ones with a trailing +.
func formatResources(resources []Resource) string {
	var names []string
	for _, r := range resources {
		if r.Prefixed {
			r.Name += "+"
		}
		names = append(names, r.Name)
	}
	return strings.Join(names, " ")
}

func TestResourcesForTopicPatterns(t *testing.T) {
	for list, want := range map[string]string{
		"orders, payments": "orders payments", "shop.orders": "shop.orders", `shop\..*`: "shop.+", "shop..*": "shop+",
		"^(eu|us)-orders$": "eu-orders us-orders", "app-[12]": "app-1 app-2", `app-\d+-x`: "app-+", "orders?": "order orders",
		"a.*|bc": "a+ bc", "x[^-]y": "x+", ".*": "*", "orders, .*-eu": "*", "(?i)orders": "*", "(?!test).*": "*", "": "",
	} {
		if got := formatResources(ResourcesFor(kindTopic, list)); got != want {
			t.Errorf("%q: %q, want %q", list, got, want)
		}
	}
}

// FuzzMatching checks that the ACL resources cover every name that MirrorMaker 2's filter includes, except names matched by an unescaped
// dot.
func FuzzMatching(f *testing.F) {
	f.Add("(eu|us)-[a-c]+, x?y", "us-ab")
	f.Fuzz(func(t *testing.T, list, name string) {
		granted := map[Resource]bool{}
		for _, r := range ResourcesFor(kindTopic, list) {
			granted[r] = true
		}
		filter, err := mm2.NewFilter(list, "", false)
		isLegal := name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") == ""
		if err == nil && isLegal && !strings.Contains(list, ".") && filter.Decide(name).Passes() && !isCovered(Resource{kindTopic, name, false}, granted) {
			t.Errorf("%q lets %q through, and %v do not cover it", list, name, granted)
		}
	})
}

func TestRequiredACLsDependOnSettings(t *testing.T) {
	const identity = "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	for _, c := range []struct {
		lines                          string
		use                            Purpose
		cluster, kind, operation, want string
	}{
		{"topics=orders", PurposeDiagnose, "a", kindTopic, read, "mm2-offset-syncs.b.internal"},
		{"topics=orders\noffset-syncs.topic.location=target", PurposeTranslate, "a", kindTopic, read, "orders __consumer_offsets"},
		{"", PurposeTranslate, "b", kindGroup, read, ""},
		{"groups=app-.*", PurposeApply, "b", kindGroup, remove, "app-+"},
		{"", PurposeApply, "a", kindGroup, read, ""},
		{"groups=app-.*", PurposeFollow, "b", kindGroup, read, "app-+"},
		{"", PurposeFollow, "a", kindGroup, read, ""},
		{"topics=orders", PurposeCompare, "a", kindTopic, read, "orders"},
		{"topics=orders", PurposeCompare, "b", kindTopic, read, "a.orders"},
		{"", PurposeCompare, "b", kindGroup, describe, ""},
		{"", PurposeFailback, "a", kindGroup, read, "*"},
		{"", PurposeMirrorMaker, "b", kindTopic, "ALTER", "a.+"},
		{"", PurposeMirrorMaker, "a", kindTopic, "ALTER", ""},
		{"replication.policy.separator=_", PurposeMirrorMaker, "b", kindTopic, "ALTER", "a_+"},
		{"topics=orders\n" + identity, PurposeMirrorMaker, "b", kindTopic, "ALTER", "orders a.heartbeats"},
		{"topics=orders\nreplication.policy.class=com.example.Own", PurposeMirrorMaker, "b", kindTopic, "ALTER", "*"},
		{"", PurposeMirrorMaker, "b", kindGroup, read, "a-mm2"},
		{"", PurposeMirrorMaker, "a", kindGroup, read, "b-mm2"},
		{"b->a.emit.heartbeats.enabled=false", PurposeMirrorMaker, "a", kindGroup, read, ""},
		{"groups=billing\nsync.group.offsets.enabled=true", PurposeMirrorMaker, "b", kindGroup, read, "a-mm2 billing"},
		{"b.exactly.once.source.support=enabled", PurposeMirrorMaker, "b", kindTransaction, "WRITE", "connect-cluster-a-mm2 a-mm2-+"},
	} {
		text := "clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\n" + c.lines
		setup, err := conf.ParseMM2Properties("mm2.properties", []byte(text), mm2.Version{})
		if err != nil {
			t.Fatal(err)
		}
		var got []Resource
		for _, need := range ComputeRequirements(setup, setup.Flows, []Purpose{c.use}).Items {
			if need.Cluster == c.cluster && slices.Contains(need.Operations, c.operation) {
				got = append(got, slices.DeleteFunc(need.Resources, func(r Resource) bool { return r.Kind != c.kind })...)
			}
		}
		if formatResources(got) != c.want {
			t.Errorf("%+v: %q", c, formatResources(got))
		}
	}
}

func TestNamesRemainStringsInYAML(t *testing.T) {
	for _, name := range []string{"*", "no", "007", "a: b # c", "it's", "two\nlines", "\x1b[2J", strings.Repeat("long name ", 30)} {
		var got map[string]any
		if err := yaml.Unmarshal([]byte("name: "+yamlScalar(name)), &got); err != nil || got["name"] != name {
			t.Errorf("%q: %v %v", name, got, err)
		}
	}
}

func TestTheReturnFlowIsCoveredBeforeItExists(t *testing.T) {
	dedicated, err := conf.ParseMM2Properties("mm2.properties",
		[]byte("clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\na->b.topics=orders"), mm2.Version{})
	strimzi, strimziErr := conf.ParseStrimzi("mm2.yaml", []byte(`{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaMirrorMaker2, metadata: {name: dr},
  spec: {connectCluster: b, clusters: [{alias: a, bootstrapServers: "a:1"}, {alias: b, bootstrapServers: "b:1"}],
    mirrors: [{sourceCluster: a, targetCluster: b, topicsPattern: orders, sourceConnector: {}, checkpointConnector: {}}]}}`), mm2.Version{})
	if err = cmp.Or(err, strimziErr); err != nil {
		t.Fatal(err)
	}
	for setup, want := range map[*conf.Deployment]string{
		dedicated: "b.checkpoints.internal b.heartbeats b.orders heartbeats mm2-configs.b.internal mm2-offset-syncs.b.internal " +
			"mm2-offsets.b.internal mm2-status.b.internal",
		strimzi[0]: "b.heartbeats b.orders dr-return-configs dr-return-offsets dr-return-status mm2-offset-syncs.b.internal",
	} {
		var written []string
		for _, need := range ComputeRequirements(setup, setup.Flows, []Purpose{PurposeFailback, PurposeMirrorMaker}).Items {
			if need.Cluster == "a" && slices.Contains(need.Operations, "WRITE") {
				written = append(written, strings.Fields(formatResources(need.Resources))...)
			}
			if need.Cluster == "a" && (need.isRisky && need.Purpose == PurposeMirrorMaker || slices.Contains(need.Operations, "ALTER_CONFIGS")) {
				t.Errorf("a return flow syncs neither ACLs nor settings: %+v", need)
			}
		}
		if slices.Sort(written); strings.Join(written, " ") != want {
			t.Errorf("%s writes %q on a, want %q", setup.File, written, want)
		}
	}
}

func TestAnExistingReturnFlowGetsTheOtherTopics(t *testing.T) {
	setup, _ := conf.ParseMM2Properties("mm2.properties",
		[]byte("clusters=a,b\na->b.enabled=true\na->b.topics=orders,payments\nb->a.enabled=true\nb->a.topics=orders"), mm2.Version{})
	needs := ComputeRequirements(setup, setup.Flows, []Purpose{PurposeFailback, PurposeMirrorMaker}).Items
	if !slices.ContainsFunc(needs, func(need Requirement) bool {
		return slices.Contains(need.Operations, "WRITE") && strings.Contains(formatResources(need.Resources), "b.payments")
	}) {
		t.Errorf("nothing may write b.payments: %+v", needs)
	}
}
