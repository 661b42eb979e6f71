package conf

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestParseErrors(t *testing.T) {
	const servers = "a.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\n"
	for _, tc := range []struct {
		name, text, want string
	}{
		{"empty file", "# nothing\n", "mm2.properties: the file contains no settings: connect-mirror-maker reads a Java properties file, with lines such as clusters = a, b; pass the mm2.properties that MirrorMaker 2 was started with"},
		{"JSON", `{"name": "x", "config": {}}`, "mm2.properties: the file is JSON, not properties: connect-mirror-maker reads a Java properties file, with lines such as clusters = a, b; pass it as a connector configuration, or pass the mm2.properties"},
		{"YAML", "apiVersion: kafka.strimzi.io/v1\nkind: KafkaMirrorMaker2\n", "mm2.properties: the file is YAML, not properties: connect-mirror-maker reads a Java properties file, with lines such as clusters = a, b; pass it as a Strimzi resource, or pass the mm2.properties"},
		{"malformed escape", "clusters = a, b\na.x = C:\\users\n", `mm2.properties:2: the properties file cannot be parsed: malformed \u escape (four hexadecimal digits must follow): Java rejects the whole file; write a backslash as \\; correct the line; MirrorMaker 2 does not start with it`},
		{"no clusters", servers, "mm2.properties: no clusters: the clusters setting is missing, and MirrorMaker 2 does not start without it; add the line: clusters = a, b"},
		{"singular", "cluster = a, b\n" + servers, `mm2.properties:1: no clusters: the clusters setting is missing, and MirrorMaker 2 does not start without it (the file has "cluster" instead); add the line: clusters = a, b`},
		{"empty clusters", "clusters =\n" + servers, "mm2.properties:1: no clusters: the clusters setting is empty, so there are no flows; add the line: clusters = a, b"},
		{"one cluster", "clusters = a\n" + servers, "mm2.properties:1: no flow: clusters lists only a; a flow needs two; add the other cluster to clusters"},
		{"no addresses", "clusters = a, b\na.bootstrap.servers = a:9092\na->b.enabled = true\n", "mm2.properties:1: cluster b has no bootstrap servers: there is no b.bootstrap.servers, so MirrorMaker 2 cannot connect to it; add the line: b.bootstrap.servers = host:9092"},
		{"empty addresses", "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers =\na->b.enabled = true\n", "mm2.properties:3: cluster b has no bootstrap servers: b.bootstrap.servers is empty; add the line: b.bootstrap.servers = host:9092"},
		{"no flow enabled", "clusters = a, b\n" + servers + "b->a.topics = x\n", "mm2.properties:1: no flow is enabled: flows are disabled by default, and each must be enabled separately; possible flows: a->b, b->a; add the line: b->a.enabled = true"},
		{"flow switched off", "clusters = a, b\n" + servers + "a->b.enabled = false\n", "mm2.properties:4: no flow is enabled: flows are disabled by default, and each must be enabled separately; possible flows: a->b, b->a; mm2.properties:4 sets a->b.enabled = false; add the line: a->b.enabled = true"},
		{"switch from a provider", "clusters = a, b\n" + servers + "a->b.enabled = ${env:ON}\n", `mm2.properties:4: a->b.enabled = "${env:ON}": the value comes from a config provider (${env:ON}) and cannot be resolved here; resolve the file where the provider is reachable, or use the literal value for this check`},
		{"clusters from a provider", "clusters = ${env:CLUSTERS}\n" + servers, `mm2.properties:1: clusters = "${env:CLUSTERS}": the value comes from a config provider (${env:CLUSTERS}) and cannot be resolved here; resolve the file where the provider is reachable, or use the literal value for this check`},
		{"switch that is no boolean", "clusters = a, b\n" + servers + "a->b.enabled = yes\n", `mm2.properties:4: a->b.enabled = "yes": MirrorSourceConnector expects true or false and does not start with any other value; use true or false`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			_, err := ParseMM2Properties("mm2.properties", []byte(tc.text), mm2.Version{})
			var e *Error
			if !errors.As(err, &e) || e.Summary == "" || e.Reason == "" || e.Fix == "" {
				t.Fatalf("got %#v, want an error of three parts", err)
			}
			if d := cmp.Diff(tc.want, err.Error()); d != "" {
				t.Errorf("(-want +got):\n%s", d)
			}
		})
	}
}

const sample = `clusters = a, b
a.bootstrap.servers = a:9092
b.bootstrap.servers = b:9092
b.security.protocol = SASL_SSL
ssl.truststore.location = /trust
b.admin.sasl.mechanism = PLAIN
b.sasl.jaas.config = x password="${file:/p:k}";
a->b.enabled = true
a->b.groups = g.*, orders
a->b.emit.checkpoints.interval.seconds = 5
a->b.sync.group.offsets.enabled = True
a->b.sync.group.offsets.interval.seconds = 60 # seconds
groups.exclude = x{
topics = {{ topics }}
b.offset.flush.interval.ms = 5000
tasks.max = ${file:/p:tasks}
replication.factor = 99999999999
a->b.topics.exclude =
`

func resolved(t *testing.T, text string, v mm2.Version) *Deployment {
	t.Helper()
	d, err := ParseMM2Properties("mm2.properties", []byte(text), v)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestGet(t *testing.T) {
	f, ok := resolved(t, sample, mm2.V(3, 9, 1)).Flow("a->b")
	if !ok || !f.Enabled {
		t.Fatal("a->b is not enabled")
	}
	on, e, err := f.BoolSetting(CheckpointConnector, "sync.group.offsets.enabled")
	want := EffectiveSetting{Key: "sync.group.offsets.enabled", Value: "True", OriginalKey: "a->b.sync.group.offsets.enabled", File: "mm2.properties", Line: 11, Column: 1, Rule: RuleFlowPrefix}
	if !on || err != nil || e != want {
		t.Errorf("got %v, %+v, %v", on, e, err)
	}
	if d, e, err := f.IntSetting(CheckpointConnector, "emit.checkpoints.interval.seconds"); d != 5 || e.Origin() != "mm2.properties:10" || err != nil {
		t.Errorf("got %v from %s, %v", d, e.Origin(), err)
	}
	if d, e, err := f.IntSetting(CheckpointConnector, "refresh.groups.interval.seconds"); d != 600 || !e.IsDefault() || e.Rule != RuleDefault || err != nil {
		t.Errorf("default: got %v, %+v, %v", d, e, err)
	}
	if d, e, err := f.IntSetting(Worker, "offset.flush.interval.ms"); d != 5000 || e.Rule != RuleClusterPrefix || err != nil {
		t.Errorf("worker: got %v, %+v, %v", d, e, err)
	}
	if _, ok := f.SettingOrDefault(CheckpointConnector, "offset.lag.max"); ok {
		t.Error("the checkpoint connector has no offset.lag.max")
	}
	if n, _, err := f.IntSetting(SourceConnector, "offset.lag.max"); n != 100 || err != nil {
		t.Errorf("offset.lag.max = %d, %v", n, err)
	}
}

func TestBadValues(t *testing.T) {
	f, _ := resolved(t, sample, mm2.V(3, 9, 1)).Flow("a->b")
	_, _, comment := f.IntSetting(CheckpointConnector, "sync.group.offsets.interval.seconds")
	_, _, provider := f.IntSetting(SourceConnector, "tasks.max")
	_, _, big := f.IntSetting(SourceConnector, "replication.factor")
	_, group := f.GroupFilter()
	_, topic := f.TopicFilter(SourceConnector)
	for _, tc := range []struct {
		name, want string
		err        error
	}{
		{"comment behind a value", `mm2.properties:12: a->b.sync.group.offsets.interval.seconds = "60 # seconds": MirrorCheckpointConnector expects a 64-bit integer and does not start with any other value; a # after a value is part of the value; move the comment to its own line`, comment},
		{"config provider", `mm2.properties:16: tasks.max = "${file:/p:tasks}": the value comes from a config provider (${file:/p:tasks}) and cannot be resolved here; resolve the file where the provider is reachable, or use the literal value for this check`, provider},
		{"too big", `mm2.properties:17: replication.factor = "99999999999": MirrorSourceConnector expects a 32-bit integer and does not start with any other value; use a 32-bit integer`, big},
		{"pattern", `mm2.properties:13: groups.exclude = "x{": exclude list "x{": Java rejects the regular expression "x{": Illegal repetition near index 2; MirrorCheckpointConnector does not start; use comma-separated Java regular expressions that match whole names`, group},
		{"template", `mm2.properties:14: topics = "{{ topics }}": include list "{{ topics }}": Java rejects the regular expression "{{ topics }}": Illegal repetition near index 1; MirrorSourceConnector does not start; render the template first, then check the result`, topic},
	} {
		if tc.err == nil {
			t.Errorf("%s: no error", tc.name)
			continue
		}
		if d := cmp.Diff(tc.want, tc.err.Error()); d != "" {
			t.Errorf("%s (-want +got):\n%s", tc.name, d)
		}
	}
}

func TestClientSettings(t *testing.T) {
	s := resolved(t, sample, mm2.Version{})
	got, ok := s.AdminClientSettings("b")
	if !ok {
		t.Fatal("no cluster b")
	}
	var lines []string
	for _, e := range got {
		lines = append(lines, e.Key+" = "+e.Value+" ("+e.Origin()+")")
	}
	want := []string{
		"bootstrap.servers = b:9092 (mm2.properties:3)",
		`sasl.jaas.config = x password="${file:/p:k}"; (mm2.properties:7)`,
		"sasl.mechanism = PLAIN (mm2.properties:6)",
		"security.protocol = SASL_SSL (mm2.properties:4)",
		"ssl.truststore.location = /trust (mm2.properties:5)",
	}
	if d := cmp.Diff(want, lines); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if p := ConfigProviderRefs(got[1].Value); len(p) != 1 || p[0] != "${file:/p:k}" {
		t.Errorf("placeholders %q", p)
	}
	if _, ok := s.AdminClientSettings("c"); ok {
		t.Error("there is no cluster c")
	}
}

func TestExcludeListByRelease(t *testing.T) {
	const head = "clusters = a, b\na.bootstrap.servers = a:1\nb.bootstrap.servers = b:1\na->b.enabled = true\n"
	for _, tc := range []struct {
		name, text string
		v          mm2.Version
		group      string
		want       mm2.FilterVerdict
	}{
		{"default in 2.6", "", mm2.V(2, 6, 0), "connect-x", mm2.Excluded},
		{"default in 3.9", "", mm2.V(3, 9, 1), "connect-x", mm2.Excluded},
		{"setting it replaces the default", "groups.exclude = x", mm2.V(3, 9, 1), "connect-x", mm2.Included},
		{"exclude unknown before 2.7", "groups.exclude = x", mm2.V(2, 6, 0), "x", mm2.Included},
		{"blacklist in 2.6", "groups.blacklist = x", mm2.V(2, 6, 0), "x", mm2.Excluded},
		{"blacklist still read in 3.9", "groups.blacklist = x", mm2.V(3, 9, 1), "x", mm2.Excluded},
		{"exclude wins over blacklist", "groups.blacklist = x\ngroups.exclude = y", mm2.V(3, 9, 1), "x", mm2.Included},
		{"blacklist gone in 4.0", "groups.blacklist = x", mm2.V(4, 0, 0), "x", mm2.Included},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f, _ := resolved(t, head+tc.text, tc.v).Flow("a->b")
			filter, err := f.GroupFilter()
			if err != nil {
				t.Fatal(err)
			}
			if got := filter.Decide(tc.group); got.Verdict != tc.want {
				t.Errorf("got %+v, want %v", got, tc.want)
			}
		})
	}
}

func TestListFromProvider(t *testing.T) {
	d := resolved(t, strings.Replace(sample, "a->b.groups = g.*, orders", "a->b.groups = ${file:/p:groups}", 1), mm2.V(3, 9, 1))
	f, _ := d.Flow("a->b")
	_, err := f.GroupFilter()
	const want = `mm2.properties:9: a->b.groups = "${file:/p:groups}": the value comes from a config provider (${file:/p:groups}) and cannot be resolved here; resolve the file where the provider is reachable, or use the literal value for this check`
	if err == nil || err.Error() != want {
		t.Errorf("got %v", err)
	}
}

func TestCustomFilterClassGivesNoFilter(t *testing.T) {
	d := resolved(t, sample+"group.filter.class = com.example.Filter\n", mm2.V(3, 9, 1))
	f, _ := d.Flow("a->b")
	if filter, err := f.GroupFilter(); filter != nil || err != nil {
		t.Errorf("got %v, %v; what another class lets through is not known", filter, err)
	}
}

func TestInternalTopicNamesOfFlow(t *testing.T) {
	s := resolved(t, "clusters = a, b\na.bootstrap.servers = a:1\nb.bootstrap.servers = b:1\na->b.enabled = true\nreplication.policy.separator = _\noffset-syncs.topic.location = target\nb.offset.storage.topic = mine\n", mm2.V(3, 9, 1))
	f, _ := s.Flow("a->b")
	want := mm2.InternalTopics{OffsetSyncs: "mm2-offset-syncs_a_internal", OffsetSyncsCluster: "b", Checkpoints: "a_checkpoints_internal", Heartbeats: "heartbeats",
		ConnectOffsets: "mine", ConnectStatus: "mm2-status.a.internal", ConnectConfigs: "mm2-configs.a.internal", Certain: true}
	if d := cmp.Diff(want, f.InternalTopicNames()); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{sample, "clusters=a,b\na->b.enabled", "clusters=,\n", "cluster a\n->.x=1", "clusters=a->b,a\na->b->a.enabled=true"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := ParseMM2Properties("f", []byte(text), mm2.Version{})
		if d == nil && err == nil {
			t.Fatalf("neither set-up nor error for %q", text)
		}
		if d == nil {
			return
		}
		for _, flow := range d.Flows {
			flow.InternalTopicNames()
			_, _ = flow.TopicFilter(SourceConnector)
			_, _ = flow.GroupFilter()
		}
	})
}

func TestErrorsExplainJavaParsingSurprises(t *testing.T) {
	const addresses = "a.bootstrap.servers = a:1\nb.bootstrap.servers = b:1\n"
	for text, want := range map[string]string{
		"\ufeffclusters = a, b\n" + addresses:                  "save the file without the byte order mark",
		addresses + "clusters = \"a, b\"\na->b.enabled = true": "the quotes are part of the value; set clusters = a, b",
		addresses + "clusters = a, b\na->b.enabled = \"true\"": "the quotes are part of the value; set a->b.enabled = true",
	} {
		if _, err := ParseMM2Properties("f", []byte(text), mm2.Version{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
