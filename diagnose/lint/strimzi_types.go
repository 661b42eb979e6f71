package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// fieldTypes maps the fields of one object in a KafkaMirrorMaker2 resource to their types.
type fieldTypes map[string]confdoc.NodeKind

var (
	specTypes = fieldTypes{
		"version":        confdoc.StringNode,
		"connectCluster": confdoc.StringNode,
		"replicas":       confdoc.NumberNode,
		"clusters":       confdoc.ListNode,
		"mirrors":        confdoc.ListNode,
		"target":         confdoc.MapNode,
	}
	clusterTypes = fieldTypes{
		"alias":            confdoc.StringNode,
		"bootstrapServers": confdoc.StringNode,
		"config":           confdoc.MapNode,
		"tls":              confdoc.MapNode,
		"authentication":   confdoc.MapNode,
	}
	mirrorTypes = fieldTypes{
		"sourceCluster":          confdoc.StringNode,
		"targetCluster":          confdoc.StringNode,
		"topicsPattern":          confdoc.StringNode,
		"topicsExcludePattern":   confdoc.StringNode,
		"topicsBlacklistPattern": confdoc.StringNode,
		"groupsPattern":          confdoc.StringNode,
		"groupsExcludePattern":   confdoc.StringNode,
		"groupsBlacklistPattern": confdoc.StringNode,
		"source":                 confdoc.MapNode,
		"sourceConnector":        confdoc.MapNode,
		"checkpointConnector":    confdoc.MapNode,
		"heartbeatConnector":     confdoc.MapNode,
	}
	connectorTypes = fieldTypes{
		"config":   confdoc.MapNode,
		"pause":    confdoc.BoolNode,
		"tasksMax": confdoc.NumberNode,
		"state":    confdoc.StringNode,
	}
)

// findWrongTypes reports values that the resource's OpenAPI schema does not allow, so that Kubernetes rejects it.
func findWrongTypes(s *setup) problems {
	found := checkFieldTypes(s, s.spec(), "spec.", specTypes)
	for i, cluster := range s.spec().AtPath("clusters").ListItems() {
		found = append(found, checkClusterTypes(s, cluster, clusterPathOf(i))...)
	}
	found = append(found, checkClusterTypes(s, s.spec().AtPath("target"), "spec.target.")...)
	for i, mirror := range s.mirrors() {
		path := mirrorPathOf(i)
		found = append(found, checkFieldTypes(s, mirror, path, mirrorTypes)...)
		found = append(found, checkClusterTypes(s, mirror.AtPath("source"), path+"source.")...)
		for _, component := range allConnectors {
			found = append(found, checkConnectorTypes(s, mirror.AtPath(strimziSectionOf(component)), path+strimziSectionOf(component)+".")...)
		}
	}
	return found
}

func checkFieldTypes(s *setup, parent *confdoc.Node, path string, types fieldTypes) (found problems) {
	for _, f := range parent.EffectiveFields() {
		want, isKnown := types[f.Key]
		switch {
		case !isKnown:
		case want != confdoc.MapNode && isBracePlaceholder(f.Value):
			found = append(found, placeholder{at: s.nodeLocation(f.Value, path+f.Key)})
		case hasWrongType(f.Value, want):
			found = append(found, wrongType{s, s.fieldLocation(&f, path+f.Key), f, want})
		}
	}
	return found
}

// hasWrongType reports whether a field is set to a value of another type than want. It is false for a template
// placeholder, which may render to any type.
func hasWrongType(n *confdoc.Node, want confdoc.NodeKind) bool {
	return isLiteral(n) && !n.IsKind(want) && !isBracePlaceholder(n)
}

func isLiteral(n *confdoc.Node) bool { return isSet(n) && loader.FindPlaceholder(n.ScalarText()) == "" }

// isBracePlaceholder recognizes {NAME}, which YAML parses as a map with one key and no value.
func isBracePlaceholder(n *confdoc.Node) bool {
	return n.IsKind(confdoc.MapNode) && len(n.Fields) == 1 && n.Fields[0].Value.IsKind(confdoc.NullNode)
}

func checkClusterTypes(s *setup, cluster *confdoc.Node, path string) problems {
	found := checkFieldTypes(s, cluster, path, clusterTypes)
	api, isStrimzis := strings.CutPrefix(s.apiVersion(), strimziGroup)
	f := cluster.AtPath("authentication").Field("type")
	if f == nil || !isStrimzis || !f.Value.IsScalar() || isUnresolved(f.Value.ScalarText()) {
		return found
	}
	supported := []string{"tls", "scram-sha-256", "scram-sha-512", "plain", "oauth", "custom"}
	if api == "v1" {
		supported = slices.DeleteFunc(supported, func(name string) bool { return name == "oauth" })
	}
	if name := f.Value.ScalarText(); !slices.Contains(supported, name) {
		at := s.fieldLocation(f, path+"authentication.type")
		found = append(found, unknownAuthentication{setup: s, at: at, api: api, name: name, supported: supported})
	}
	return found
}

func checkConnectorTypes(s *setup, connector *confdoc.Node, path string) problems {
	found := checkFieldTypes(s, connector, path, connectorTypes)
	if f := connector.Field("tasksMax"); f != nil && isLiteral(f.Value) && f.Value.IsKind(confdoc.NumberNode) {
		if n, err := strconv.Atoi(f.Value.ScalarText()); err != nil || n < 1 {
			found = append(found, tooFewTasks{s, s.fieldLocation(f, path+f.Key), f.Value.ScalarText()})
		}
	}
	if f := connector.Field("state"); f != nil && isLiteral(f.Value) && f.Value.IsKind(confdoc.StringNode) {
		if state := f.Value.ScalarText(); !slices.Contains([]string{"running", "paused", "stopped"}, state) {
			found = append(found, unknownState{s, s.fieldLocation(f, path+f.Key), state})
		}
	}
	return found
}

func rejectedByKubernetes(s *setup, at location, about, cause, advice string) draft {
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Error,
		at:          at,
		about:       about,
		cause:       cause,
		consequence: "Kubernetes rejects the resource.",
		fixes:       textFix(s.mode, advice),
	}
}

type wrongType struct {
	setup *setup
	at    location
	field confdoc.Field
	want  confdoc.NodeKind
}

func (p wrongType) describe() draft {
	advice := map[confdoc.NodeKind]string{
		confdoc.StringNode: "Use one quoted string; separate list items with commas inside it.",
		confdoc.NumberNode: "Use a number without quotes.",
		confdoc.BoolNode:   "Use true or false without quotes.",
		confdoc.MapNode:    "Nest fields under it.",
		confdoc.ListNode:   "Begin each entry with a hyphen.",
	}
	cause := fmt.Sprintf(" is a %s, but must be a %s.", p.field.Value.Kind, p.want)
	return rejectedByKubernetes(p.setup, p.at, p.field.Key, cause, advice[p.want])
}

type tooFewTasks struct {
	setup *setup
	at    location
	value string
}

func (p tooFewTasks) describe() draft {
	return rejectedByKubernetes(p.setup, p.at, "tasksMax", " is "+p.value+", but must be at least 1.", "Use an integer of 1 or more.")
}

type unknownState struct {
	setup *setup
	at    location
	state string
}

func (p unknownState) describe() draft {
	cause := fmt.Sprintf("%q is not one of running, paused, stopped.", printable(p.state))
	return rejectedByKubernetes(p.setup, p.at, "", cause, "Use running, paused or stopped.")
}

type unknownAuthentication struct {
	setup     *setup
	at        location
	api, name string
	supported []string
}

func (p unknownAuthentication) describe() draft {
	supported := strings.Join(p.supported, ", ")
	advice := "Use one of " + supported + "."
	if p.name == "oauth" {
		advice = "Use type: custom with sasl: true, and put the authentication settings under config."
	}
	cause := fmt.Sprintf("%q is not one of %s, the types that %s of the resource supports.", printable(p.name), supported, p.api)
	return rejectedByKubernetes(p.setup, p.at, "", cause, advice)
}
