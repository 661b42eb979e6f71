package conf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var connectorSections = []struct {
	r    Component
	name string
}{{SourceConnector, "sourceConnector"}, {CheckpointConnector, "checkpointConnector"}, {HeartbeatConnector, "heartbeatConnector"}}

func (r *resourceResolver) addMirror(n *confdoc.Node, index int, source, target, worker resourceCluster) {
	m := r.baseMirror
	m.Index = index
	path := fmt.Sprintf("spec.mirrors[%d]", index)
	f := &Flow{Source: source.alias, Target: target.alias, StrimziMirror: &m, version: r.version, perConnector: map[Component]settings{},
		states: map[Component]EffectiveSetting{}, base: settings{}, worker: r.workerSettings(worker)}
	if other, ok := r.setup.Flow(f.Name()); ok {
		e := r.addProblem(n, "the flow "+f.Name()+" appears twice in spec.mirrors",
			fmt.Sprintf("entry %d already defines it, and both create connectors with the same names", other.StrimziMirror.Index),
			"merge the two entries")
		e.Kind, e.Key = DuplicateEntry, "spec.mirrors"
		return
	}
	if worker.node.AtPath("config").IsKind(confdoc.MapNode) {
		m.ExistingPaths = append(m.ExistingPaths, m.ConnectClusterPath+".config")
	}
	for _, sec := range connectorSections {
		c := n.AtPath(sec.name)
		if !isSet(c) || sec.r == HeartbeatConnector &&
			isV1(m.APIVersion) { // the operator drops heartbeatConnector in Strimzi's v1 API
			continue
		}
		m.ExistingPaths = append(m.ExistingPaths, sec.name)
		if c.AtPath("config").IsKind(confdoc.MapNode) {
			m.ExistingPaths = append(m.ExistingPaths, sec.name+".config")
		}
		if isSet(c.AtPath("pause")) {
			m.ExistingPaths = append(m.ExistingPaths, sec.name+".pause")
		}
		f.perConnector[sec.r] = r.connectorSettings(n, c, path, sec.name, sec.r, source, target)
		if e, ok := r.requestedState(c, path+"."+sec.name); ok {
			f.states[sec.r] = e
		}
		f.Enabled = f.Enabled || sec.r != HeartbeatConnector
	}
	f.HasHerder = f.Enabled
	f.base = f.perConnector[f.namingConnector()]
	r.setup.Flows = append(r.setup.Flows, f)
}

// patternFields maps the filter fields of a spec.mirrors entry to connector settings. The current field name overrides the old one.
var patternFields = []struct{ field, old, key, oldKey string }{
	{"topicsPattern", "", "topics", ""},
	{"topicsExcludePattern", "topicsBlacklistPattern", "topics.exclude", "topics.blacklist"},
	{"groupsPattern", "", "groups", ""},
	{"groupsExcludePattern", "groupsBlacklistPattern", "groups.exclude", "groups.blacklist"},
}

// connectorSettings returns a connector's settings as the Strimzi operator builds them. The mirror's topic and group patterns always
// win. Since Strimzi 0.49 the connector's config overrides the cluster settings; before, the cluster settings won.
func (r *resourceResolver) connectorSettings(mirror, c *confdoc.Node, path, section string, reader Component, source, target resourceCluster) settings {
	s := settings{}
	clusters := func() {
		for k, e := range r.clusterSettings(target) {
			s.put("target.cluster."+k, e)
		}
		for k, e := range r.clusterSettings(source) {
			s.put("source.cluster."+k, e)
		}
	}
	clusters()
	for _, f := range c.AtPath("config").EffectiveFields() {
		if f.Value.IsScalar() && !slices.Contains([]string{"name", "connector.class", "tasks.max"},
			f.Key) { // the Strimzi operator ignores these keys in a connector's config
			s.put(f.Key, r.fieldValue(f, path+"."+section+".config."+f.Key, RuleStrimziConnector))
		}
	}
	if !r.connectorOverridesCluster() {
		clusters()
	}
	for _, p := range patternFields {
		field := mirror.Field(p.field)
		if field == nil && p.old != "" && !isV1(r.baseMirror.APIVersion) { // in Strimzi's v1 API, Kubernetes drops deprecated fields such as topicsBlacklistPattern
			field = mirror.Field(p.old)
		}
		if field == nil || !field.Value.IsScalar() {
			continue
		}
		key := p.key
		if p.oldKey != "" && !r.version.IsZero() && r.version.Before(2, 7, 0) {
			key = p.oldKey
		}
		s.put(key, r.fieldValue(*field, path+"."+field.Key, RuleStrimziMirror))
	}
	if f := c.Field("tasksMax"); f != nil && f.Value.IsScalar() {
		s.put("tasks.max", r.fieldValue(*f, path+"."+section+".tasksMax", RuleStrimziConnector))
	}
	s.putIfAbsent("name", operatorValue(source.alias+"->"+target.alias+"."+reader.String()))
	s.putIfAbsent("connector.class", operatorValue("org.apache.kafka.connect.mirror."+reader.String()))
	return s
}

var imageStrimziVersion = lazy.MustCompile(`:(\d+)\.(\d+)\.\d+-kafka-`)

// connectorOverridesCluster reports whether a connector's own source.cluster.* and target.cluster.* settings take precedence, as they do since Strimzi
// 0.49. For v1beta2, the operator's release is inferred from spec.target, the image tag or the Kafka version.
func (r *resourceResolver) connectorOverridesCluster() bool {
	if isV1(r.baseMirror.APIVersion) || isSet(r.spec.AtPath("target")) {
		return true
	}
	if m := imageStrimziVersion.FindStringSubmatch(r.spec.AtPath("image").ScalarText()); m != nil {
		minor, _ := strconv.Atoi(m[2])
		return m[1] != "0" || minor >= 49
	}
	return !r.version.IsZero() && r.version.AtLeast(4, 0, 1) && r.version.Compare(mm2.V(4, 1, 0)) != 0 // Strimzi 0.48 supports Kafka 4.0.0 and 4.1.0, so any other release from 4.0.1 on implies 0.49 or later
}

// requestedState returns the requested connector state (running, paused or stopped) from the state field or, up to v1beta2, the pause field.
func (r *resourceResolver) requestedState(c *confdoc.Node, path string) (EffectiveSetting, bool) {
	if f := c.Field("state"); f != nil && f.Value.IsScalar() {
		return r.fieldValue(*f, path+".state", RuleStrimziConnector), true
	}
	if f := c.Field("pause"); f != nil && KubernetesScalarValue(f.Value) == "true" && !isV1(r.baseMirror.APIVersion) { // Strimzi's v1 API has no pause field
		e := r.fieldValue(*f, path+".pause", RuleStrimziConnector)
		e.Value = "paused"
		return e, true
	}
	return EffectiveSetting{}, false
}

// forbiddenWorkerPrefixes lists the prefixes of worker settings that the Strimzi operator drops from a cluster's config.
var forbiddenWorkerPrefixes = []string{"ssl.", "sasl.", "security.", "listeners", "plugin.path", "rest.", "bootstrap.servers",
	"consumer.interceptor.classes", "producer.interceptor.classes"}

// workerSettings returns the Connect worker's settings: the operator's defaults, overridden by the config of the worker's cluster.
func (r *resourceResolver) workerSettings(rc resourceCluster) settings {
	s := settings{}
	for _, part := range []string{"key", "value", "header"} {
		s.put(part+".converter", operatorValue(mm2.ByteArrayConverterClass))
	}
	if !isV1(r.baseMirror.APIVersion) {
		for _, name := range mm2.WorkerNames {
			s.put(name.Key(), operatorValue(name.StrimziDefault()))
		}
	}
	for _, f := range rc.node.AtPath("config").EffectiveFields() {
		if f.Value.IsScalar() && !slices.ContainsFunc(forbiddenWorkerPrefixes, func(p string) bool { return strings.HasPrefix(f.Key, p) }) {
			s.put(f.Key, r.fieldValue(f, rc.path+".config."+f.Key, RuleStrimziCluster))
		}
	}
	for field, key := range map[string]string{"groupId": "group.id", "offsetStorageTopic": "offset.storage.topic",
		"configStorageTopic": "config.storage.topic", "statusStorageTopic": "status.storage.topic"} {
		if f := rc.node.Field(field); f != nil && f.Value.IsScalar() {
			s.put(key, r.fieldValue(*f, rc.path+"."+field, RuleStrimziCluster))
		}
	}
	return s
}
