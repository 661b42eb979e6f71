package drift

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestSameValue(t *testing.T) {
	for _, c := range []struct {
		t    conf.Type
		a, b string
		want bool
	}{
		{conf.Boolean, "true", "TRUE ", true},
		{conf.Boolean, "true", "false", false},
		{conf.List, "a, b", "b,a", true},
		{conf.List, "a,b,", "a, b", true},
		{conf.List, "a", "a, b", false},
		{conf.Long, " 60", "+60", true},
		{conf.Long, "60", "600", false},
		{conf.String, "a.b", "A.b", false},
	} {
		if got := sameValue(c.t, c.a, c.b); got != c.want {
			t.Errorf("%q %q: %v", c.a, c.b, got)
		}
	}
}

func properties(text string) map[string]string {
	all := map[string]string{}
	for setting := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(setting, "=")
		all[key] = value
	}
	return all
}

func TestOfConnector(t *testing.T) {
	for _, c := range []struct{ name, file, running, want string }{
		{"changed, added and removed", "x=1 y=1 same=1", "x=2 z=1 same=1", "x y z"},
		{"a password", "ssl.key.password=new", "ssl.key.password=old", "ssl.key.password"},
		{"the order of transforms", "transforms=a,b", "transforms=b,a", "transforms"},
		{"the name", "", "name=n", ""},
		{"providers and templates", "x=${file:/f:k} y={{y}} z=$SECRET", "x=1 y=1 z=1", ""},
		{"masks", "x=1 y=1 z=REDACTED", "x=******** y=[hidden] z=1", ""},
		{"a default", "admin.timeout.ms=60000", "", ""},
		{"an older name", "config.properties.blacklist=x", "config.properties.exclude=x", ""},
		{"another connector's", "groups=a", "groups=b", ""},
		{"parts of secrets", "", `hunter2 password"hunter2=x`, ""},
	} {
		got := OfConnector(conf.SourceConnector, properties(c.file), properties(c.running), mm2.Version{})
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func dedicatedFlow(t *testing.T, settings string, v mm2.Version) *conf.Flow {
	text := "clusters=a,b a.bootstrap.servers=a:1 b.bootstrap.servers=b:1 a->b.enabled=true " + settings
	d, err := conf.ParseMM2Properties("f", []byte(strings.ReplaceAll(text, " ", "\n")), v)
	if err != nil {
		t.Fatal(err)
	}
	return d.Flows[0]
}

func TestOfFlowWithUnknownRelease(t *testing.T) {
	const byRelease = "config.providers=file replication.policy.own=1 use.incremental.alter.configs=never " +
		"heartbeats.replication.enabled=false sasl.oauthbearer.scope=s a.sasl.oauthbearer.header.urlencode=true"
	for _, c := range []struct{ name, file, startedWith, want string }{
		{"unchanged", byRelease, byRelease, ""},
		{"added", "a.consumer.max.poll.records=9 admin.timeout.ms=9", "", "admin.timeout.ms source.consumer.max.poll.records"},
		{"removed", "", "a->b.own=1", "own"},
		{"copied to each client", "a.ssl.key.password=new", "a.ssl.key.password=old", "source.cluster.ssl.key.password"},
	} {
		for _, v := range []mm2.Version{mm2.V(2, 8, 2), mm2.V(3, 6, 2), mm2.V(4, 1, 1)} {
			running := map[string]string{}
			for _, e := range dedicatedFlow(t, c.startedWith, v).ExplicitSettings(conf.SourceConnector) {
				running[e.Key] = e.Value
			}
			got := OfFlow(dedicatedFlow(t, c.file, mm2.Version{}), conf.SourceConnector, running, mm2.Version{})
			if strings.Join(got, " ") != c.want {
				t.Errorf("%s on %s: %q, want %q", c.name, v, got, c.want)
			}
		}
	}
}

func TestWhatStrimziSetsIsNoDifference(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: m}
spec:
  connectCluster: b
  clusters: [{alias: a, bootstrapServers: "a:1", tls: {}}, {alias: b, bootstrapServers: "b:1"}]
  mirrors:
    - {sourceCluster: a, targetCluster: b, sourceConnector: {config: {changed: 2, same: true, metric.reporters: Own}}}
`
	loaded, err := loader.LoadExact(loader.File{Name: "f.yaml", Bytes: []byte(resource)}, mm2.Version{})
	if err != nil {
		t.Fatal(err)
	}
	running := properties("changed=1 same=true metric.reporters=Own,Strimzi source.cluster.ssl.truststore.type=PKCS12")
	if got := OfFlow(loaded.Strimzi[0].Flows[0], conf.SourceConnector, running, mm2.Version{}); strings.Join(got, " ") != "changed" {
		t.Errorf("got %q", got)
	}
}
