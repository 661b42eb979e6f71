package checks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A worker connected to a cluster other than the target is reported only if no checkpoints reach the target.
func TestWorkerOnWrongCluster(t *testing.T) {
	idOfA := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-211/bundle.json").Flows[0].WorkerCluster
	for _, c := range []struct {
		name   string
		change func(*snapshot.Flow)
		slug   string // empty: no finding
	}{
		{"attached to the target", func(*snapshot.Flow) {}, ""},
		{"attached to the source", func(f *snapshot.Flow) { f.WorkerCluster = idOfA }, "connect-cluster-not-target"},
		{"attached to a third cluster", func(f *snapshot.Flow) { f.WorkerCluster = "third" }, "connect-cluster-not-target"},
		{"attached to the source, and checkpoints arrive", func(f *snapshot.Flow) {
			f.WorkerCluster = idOfA
			flows.EditFact(&f.CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Records = 1 })
		}, ""},
		{"attached to the source, with a producer of its own", func(f *snapshot.Flow) {
			f.WorkerCluster = idOfA
			flows.EditFact(&f.RunningConfig, func(c *snapshot.ConnectorConfigs) {
				flows.SetConfig(&c.Checkpoint, mm2.KeyProducerOverrideBootstrap, "b:9092")
			})
		}, ""},
		{"not told, checkpoints on the source", func(f *snapshot.Flow) {
			f.WorkerCluster = ""
			f.MisplacedCheckpointsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "a", Topic: f.CheckpointsTopic, Records: 3})
		}, "checkpoints-on-wrong-cluster"},
		{"not told, an empty topic on the source", func(f *snapshot.Flow) {
			f.WorkerCluster = ""
			f.MisplacedCheckpointsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "a", Topic: f.CheckpointsTopic})
		}, ""},
	} {
		s := flows.OnConnect(t)
		c.change(&s.Flows[0])
		r, _ := engine.Run(s, engine.Options{})
		slug := ""
		if f := flows.FindingOf(r, "MM2D-211"); f != nil {
			slug = string(f.Slug)
		}
		if slug != c.slug {
			t.Errorf("%s: %q, want %q", c.name, slug, c.slug)
		}
	}
}

// The connectors' running configuration decides. The worker's converter applies if a connector sets none.
func TestConverterFindings(t *testing.T) {
	const json, own = "org.apache.kafka.connect.json.JsonConverter", "com.example.RawConverter"
	for _, c := range []struct {
		name              string
		checkpoint, src   string
		workers           string
		slug, severity    string
		connectorIsNotOwn bool
	}{
		{name: "nothing is known of converters"},
		{name: "bytes", checkpoint: mm2.ByteArrayConverterClass, src: mm2.ByteArrayConverterClass, workers: json},
		{name: "JSON on the checkpoint connector", checkpoint: json, src: mm2.ByteArrayConverterClass, slug: "non-bytearray-converter", severity: "warning"},
		{name: "JSON on the source connector", checkpoint: mm2.ByteArrayConverterClass, src: json, slug: "non-bytearray-converter", severity: "error"},
		{name: "none, and JSON by the worker", workers: json, slug: "converter-missing", severity: "error"},
		{name: "a class that nobody knows", checkpoint: own, src: own},
	} {
		s := flows.OnConnect(t)
		f := &s.Flows[0]
		flows.EditFact(&f.RunningConfig, func(cs *snapshot.ConnectorConfigs) {
			for _, x := range []struct {
				es    *[]snapshot.ConfigEntry
				value string
			}{{&cs.Checkpoint, c.checkpoint}, {&cs.Source, c.src}} {
				if x.value != "" {
					flows.SetConfig(x.es, mm2.KeyKeyConverter, x.value)
					flows.SetConfig(x.es, mm2.KeyValueConverter, x.value)
				}
			}
		})
		if c.workers != "" {
			f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Worker: []snapshot.ConfigEntry{{Key: mm2.KeyKeyConverter, Value: c.workers, File: "worker.properties", Line: 4}, {Key: mm2.KeyValueConverter, Value: c.workers}}})
		}
		r, _ := engine.Run(s, engine.Options{})
		slug, severity := "", ""
		if fd := flows.FindingOf(r, "MM2D-210"); fd != nil {
			slug, severity = string(fd.Slug), fd.Severity.String()
		}
		if slug != c.slug || severity != c.severity {
			t.Errorf("%s: %q %s, want %q %s", c.name, slug, severity, c.slug, c.severity)
		}
	}
}

// Settings that produce different topic names are reported; settings that differ only in spelling are not.
func TestNamingMismatch(t *testing.T) {
	for _, c := range []struct {
		name       string
		src, chk   map[string]string
		want, says string
	}{
		{"both default", nil, nil, "", ""},
		{"the default, written out", map[string]string{mm2.KeyPolicyClass: mm2.DefaultPolicyClass, mm2.KeySeparator: "."}, nil, "", ""},
		{"another separator", map[string]string{mm2.KeySeparator: "_"}, nil, "policy-mismatch", `separator "_"`},
		{"the same separator, other internal names", map[string]string{mm2.KeySeparator: "_"}, map[string]string{mm2.KeySeparator: "_", mm2.KeyInternalSeparator: "false"}, "policy-mismatch", "mm2-offset-syncs_b_internal"},
		{"identity on one", map[string]string{mm2.KeyPolicyClass: mm2.IdentityPolicyClass}, nil, "policy-mismatch", "IdentityReplicationPolicy"},
		{"a class that nobody knows, and its copies are where the checkpoints say", map[string]string{mm2.KeyPolicyClass: "com.example.P"}, nil, "", ""},
	} {
		s := flows.OnConnect(t)
		flows.EditFact(&s.Flows[0].RunningConfig, func(cs *snapshot.ConnectorConfigs) {
			for k, v := range c.src {
				flows.SetConfig(&cs.Source, k, v)
			}
			for k, v := range c.chk {
				flows.SetConfig(&cs.Checkpoint, k, v)
			}
		})
		r, _ := engine.Run(s, engine.Options{})
		slug, because := "", ""
		if f := flows.FindingOf(r, "MM2D-209"); f != nil {
			slug, because = string(f.Slug), f.Cause
		}
		if slug != c.want || !strings.Contains(because, c.says) {
			t.Errorf("%s: %q (%s), want %q with %s", c.name, slug, because, c.want, c.says)
		}
	}
}

// Two connectors with different target aliases appear as two flows with one connector each. Both flows report the mismatch.
func TestAliasMismatch(t *testing.T) {
	s := flows.OnConnect(t)
	half := s.Flows[0]
	flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) { c.Checkpoint = nil })
	half.Target, half.SyncsTopic = "target", "mm2-offset-syncs.target.internal"
	half.Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{Cluster: "a", Topic: half.SyncsTopic})
	flows.EditFact(&half.RunningConfig, func(c *snapshot.ConnectorConfigs) {
		c.Source, c.Checkpoint = nil, slices.Clone(c.Checkpoint)
		flows.SetConfig(&c.Checkpoint, mm2.KeyTargetAlias, "target")
	})
	s.Flows = append(s.Flows, half)
	other := s.Clusters[1]
	other.Alias = "target"
	s.Clusters = append(s.Clusters, other)
	r, _ := engine.Run(s, engine.Options{})
	n := 0
	for _, f := range r.Findings {
		if f.Severity < finding.Warning {
			continue
		}
		if f.Slug != "alias-mismatch" || !strings.Contains(f.Consequence, "mm2-offset-syncs.b.internal but read from mm2-offset-syncs.target.internal") {
			t.Errorf("%s %s: %s", f.CodeText, f.Slug, f.Consequence)
		}
		if got := f.Fixes[0].Steps[0].Properties; len(got) != 1 || got[0].Name != mm2.KeyTargetAlias || got[0].Value != "b" {
			t.Errorf("repair %v", got)
		}
		n++
	}
	if n != 2 {
		t.Errorf("%d findings, want one for each half", n)
	}
	if f := flows.FindingOf(r, "MM2D-406"); f != nil {
		t.Errorf("the copies are those that the syncs speak of: %s", f.Cause)
	}
	s.Clusters[2].ID = snapshot.KnownFact("elsewhere")
	r, _ = engine.Run(s, engine.Options{})
	if f := flows.FindingOf(r, "MM2D-209"); f != nil {
		t.Errorf("two targets: %s", f.Cause)
	}
}

// An empty target topic does not prove that it was recreated if the offset syncs refer to a target topic with another name.
func TestEmptyTargetTopicWithOtherNaming(t *testing.T) {
	says := func(s *snapshot.Snapshot) (own bool, under string) {
		r, _ := engine.Run(s, engine.Options{})
		for _, f := range r.Findings {
			for _, e := range f.Consequences {
				if e.Code == "MM2D-406" {
					under = string(f.Slug)
				}
			}
		}
		return flows.FindingOf(r, "MM2D-406") != nil, under
	}
	empty := func() *snapshot.Snapshot {
		s := flows.OnConnect(t)
		s.Clusters[1].Topics = flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-211/near.json").Clusters[1].Topics
		return s
	}
	if own, _ := says(empty()); !own {
		t.Error("one flow, its copy is empty: not told")
	}
	s := empty()
	flows.EditFact(&s.Flows[0].RunningConfig, func(cs *snapshot.ConnectorConfigs) {
		flows.SetConfig(&cs.Source, mm2.KeyPolicyClass, mm2.IdentityPolicyClass)
		flows.SetConfig(&cs.Checkpoint, mm2.KeyPolicyClass, mm2.DefaultPolicyClass)
	})
	if own, under := says(s); own || under != "policy-mismatch" {
		t.Errorf("another policy: by itself %v, under %q", own, under)
	}
	s = empty()
	half := s.Flows[0]
	half.Source = "x"
	flows.EditFact(&half.RunningConfig, func(c *snapshot.ConnectorConfigs) { c.Checkpoint = nil })
	flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) { c.Source = nil })
	s.Flows = append(s.Flows, half)
	other := s.Clusters[0]
	other.Alias = "x"
	s.Clusters = append(s.Clusters, other)
	if own, under := says(s); own || under != "" {
		t.Errorf("the source connector has another alias: by itself %v, under %q", own, under)
	}
}

// The worker's cluster is taken from the Strimzi resource if the worker was not queried.
func TestWorkerClusterFromStrimziResource(t *testing.T) {
	idOfA := flows.OnConnect(t).Clusters[0].ID.ValueOr("")
	for _, c := range []struct {
		name, on, id string // on is Resource.WorkerCluster; id is its cluster ID if it is a third alias
		arrive       bool
		slug         string
	}{
		{name: "the target", on: "b"},
		{name: "the source", on: "a", slug: "connect-cluster-not-target"},
		{name: "the source, and checkpoints arrive", on: "a", arrive: true},
		{name: "another alias of the source", on: "c", id: idOfA, slug: "connect-cluster-not-target"},
		{name: "another alias of the target", on: "c", id: flows.OnConnect(t).Clusters[1].ID.ValueOr("")},
		{name: "a third cluster", on: "c", id: "third", slug: "connect-cluster-not-target"},
		{name: "a resource without connectCluster"},
	} {
		s := flows.OnConnect(t)
		f := &s.Flows[0]
		flows.UseStrimziResource(f, "kafka.strimzi.io/v1beta2")
		f.WorkerCluster, f.Resource.WorkerCluster = "", c.on
		if c.id != "" {
			s.Clusters = append(s.Clusters, snapshot.Cluster{Alias: c.on, ID: snapshot.KnownFact(c.id)})
		}
		if c.arrive {
			flows.EditFact(&f.CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Records = 1 })
		}
		r, _ := engine.Run(s, engine.Options{})
		fd := flows.FindingOf(r, "MM2D-211")
		slug := ""
		if fd != nil {
			slug = string(fd.Slug)
			if cmd := fd.Fixes[0].Steps[0].Command; !strings.Contains(cmd, `{"op":"add","path":"/spec/connectCluster","value":"b"}`) || fd.Fixes[0].Steps[0].Undo != "set it back to "+c.on {
				t.Errorf("%s: %s", c.name, cmd)
			}
		}
		if slug != c.slug {
			t.Errorf("%s: %q, want %q", c.name, slug, c.slug)
		}
	}
}
