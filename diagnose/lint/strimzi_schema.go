package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// strimziGroup is Strimzi's API group. Other vendors use the same schema in their own groups, and may extend it.
const strimziGroup = "kafka.strimzi.io/"

// resourceSchema lists the fields of KafkaMirrorMaker2 in one API version.
type resourceSchema struct {
	api                     string
	spec, mirror, connector []string
}

var (
	schemaV1 = resourceSchema{
		api: "v1",
		spec: []string{
			"version", "replicas", "image", "target", "mirrors", "resources", "livenessProbe", "readinessProbe",
			"jvmOptions", "jmxOptions", "logging", "clientRackInitImage", "rack", "metricsConfig", "tracing", "template",
		},
		mirror: []string{
			"source", "sourceConnector", "checkpointConnector", "topicsPattern", "topicsExcludePattern", "groupsPattern",
			"groupsExcludePattern",
		},
		connector: []string{"tasksMax", "config", "state", "autoRestart", "listOffsets", "alterOffsets", "version"},
	}
	// Newer operators accept the fields of v1 in v1beta2 too.
	schemaV1beta2 = resourceSchema{
		api:  "v1beta2",
		spec: slices.Concat([]string{"connectCluster", "clusters", "externalConfiguration"}, schemaV1.spec),
		mirror: slices.Concat(
			[]string{"sourceCluster", "targetCluster", "heartbeatConnector", "topicsBlacklistPattern", "groupsBlacklistPattern"},
			schemaV1.mirror),
		connector: slices.Concat([]string{"pause"}, schemaV1.connector),
	}

	clusterFields = []string{"alias", "bootstrapServers", "tls", "authentication", "config"}
	workerFields  = []string{"groupId", "configStorageTopic", "offsetStorageTopic", "statusStorageTopic"}

	requiredAuthenticationFields = map[string][]string{
		"plain":         {"username", "passwordSecret"},
		"scram-sha-256": {"username", "passwordSecret"},
		"scram-sha-512": {"username", "passwordSecret"},
		"tls":           {"certificateAndKey"},
	}
)

func (s *setup) schema() resourceSchema {
	if s.isV1() {
		return schemaV1
	}
	schema := schemaV1beta2
	if s.apiVersion() != strimziGroup+"v1beta2" { // v1alpha1, or another vendor's group
		schema.spec = slices.Concat([]string{"metrics", "affinity", "tolerations"}, schema.spec)
	}
	if s.apiVersion() == strimziGroup+"v1alpha1" {
		schema.api = "v1alpha1"
	}
	return schema
}

// findSchemaViolations reports what Kubernetes or the operator would drop from a KafkaMirrorMaker2 resource, or reject.
func findSchemaViolations(s *setup) (found problems) {
	spec := s.resource.Field("spec")
	if spec == nil {
		return problems{missingSpec{s}}
	}
	// KafkaMirrorMaker2 had v1alpha1 from Strimzi 0.17 to 0.22 and v1beta2 from 0.23 to 0.51, and has v1 since 0.49.
	api, isStrimzis := strings.CutPrefix(s.apiVersion(), strimziGroup)
	if isStrimzis && !isUnresolved(api) && !slices.Contains([]string{"v1alpha1", "v1beta2", "v1"}, api) {
		found = append(found, unknownAPIVersion{s, api})
	}
	if isStrimzis && api == "v1alpha1" {
		found = append(found, removedAPIVersion{s})
	}
	if s.isV1() && s.spec().Field("clusters") != nil && s.spec().Field("target") == nil {
		return append(found, unconvertedResource{s}) // its unknown and missing fields all follow from that
	}
	if s.overlay {
		found = append(found, likelyPatch{s, s.fieldLocation(spec, "spec")})
	}
	return slices.Concat(found,
		findUnknownFields(s),
		findMissingFields(s, s.fieldLocation(spec, "")),
		findWrongTypes(s),
		findRepeatedFields(s),
		findUnappliedResource(s),
		findOperatorRejections(s),
	)
}

func findUnknownFields(s *setup) (found problems) {
	schema := s.schema()
	check := func(n *confdoc.Node, path string, known []string) {
		if !n.IsKind(confdoc.MapNode) {
			return
		}
		for _, f := range n.Fields {
			if f.Key != "" && !slices.Contains(known, f.Key) && loader.FindPlaceholder(f.Key) == "" {
				found = append(found, unknownField{setup: s, field: f, path: path, known: known})
			}
		}
	}
	check(s.spec(), "spec.", schema.spec)
	check(s.spec().AtPath("target"), "spec.target.", slices.Concat(workerFields, clusterFields))
	for i, cluster := range s.spec().AtPath("clusters").ListItems() {
		check(cluster, clusterPathOf(i), clusterFields)
	}
	for i, mirror := range s.mirrors() {
		path := mirrorPathOf(i)
		check(mirror, path, schema.mirror)
		if s.isV1() {
			check(mirror.AtPath("source"), path+"source.", clusterFields)
		}
		for _, component := range allConnectors {
			check(mirror.AtPath(strimziSectionOf(component)), path+strimziSectionOf(component)+".", schema.connector)
		}
	}
	return found
}

func findMissingFields(s *setup, specAt location) (found problems) {
	if s.isV1() { // a template or a patch cannot add to a single element of a list
		for i, mirror := range s.mirrors() {
			found = append(found, s.requireFields(mirror, s.nodeLocation(mirror, ""), mirrorPathOf(i), "source")...)
		}
	}
	if s.isPartial() {
		return found
	}

	required := []string{"connectCluster", "clusters", "mirrors"}
	if s.isV1() {
		required = []string{"target", "replicas", "mirrors"}
	} else if isSet(s.spec().AtPath("target")) {
		required = []string{"mirrors"}
	}
	found = append(found, s.requireFields(s.spec(), specAt, "spec.", required...)...)
	found = append(found, findMissingTargetFields(s)...)
	for i, cluster := range s.spec().AtPath("clusters").ListItems() {
		found = append(found, findMissingClusterFields(s, cluster, clusterPathOf(i))...)
	}
	for i, mirror := range s.mirrors() {
		path, source := mirrorPathOf(i), mirror.AtPath("source")
		if s.isV1() && isSet(source) {
			found = append(found, findMissingClusterFields(s, source, path+"source.")...)
		} else if !s.isV1() && !isSet(source) {
			found = append(found, s.requireFields(mirror, s.nodeLocation(mirror, ""), path, "sourceCluster", "targetCluster")...)
		}
	}
	return found
}

// requireFields returns one problem for each of the named fields that n lacks.
func (s *setup) requireFields(n *confdoc.Node, at location, path string, names ...string) (found problems) {
	for _, name := range names {
		if !isSet(n.AtPath(name)) {
			found = append(found, missingFields{s, at, []string{path + name}})
		}
	}
	return found
}

func findMissingTargetFields(s *setup) problems {
	target := s.spec().Field("target")
	if target == nil || !isSet(target.Value) {
		return nil
	}
	var missing []string
	for _, name := range slices.Concat([]string{"alias", "bootstrapServers"}, workerFields) {
		if !isSet(target.Value.AtPath(name)) {
			missing = append(missing, "spec.target."+name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return problems{missingFields{s, s.fieldLocation(target, ""), missing}}
}

func findMissingClusterFields(s *setup, cluster *confdoc.Node, path string) problems {
	found := s.requireFields(cluster, s.nodeLocation(cluster, ""), path, "alias")
	auth := cluster.Field("authentication")
	if auth == nil || !auth.Value.IsKind(confdoc.MapNode) {
		return found
	}
	required := slices.Concat([]string{"type"}, requiredAuthenticationFields[auth.Value.AtPath("type").ScalarText()])
	return append(found, s.requireFields(auth.Value, s.fieldLocation(auth, ""), path+"authentication.", required...)...)
}

// findRepeatedFields reports fields of the resource that are set twice. It skips the connectors' sections, because
// connectorConfig.check reports repeated settings there.
func findRepeatedFields(s *setup) (found problems) {
	isConnector := func(name string) bool { return strings.HasSuffix(name, "Connector") }
	s.spec().Walk(func(path []string, f confdoc.Field) {
		if f.Duplicate && !slices.ContainsFunc(path[:len(path)-1], isConnector) {
			found = append(found, repeatedField{s, s.fieldLocation(&f, "spec."+strings.Join(path, ".")), f.Key})
		}
	})
	return found
}
