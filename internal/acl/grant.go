// Package acl derives the ACLs that MirrorMaker 2 and mm2doctor need from the configuration, and renders them as kafka-acls.sh commands or
// Strimzi KafkaUser resources. It does not check which ACLs a cluster has.
package acl

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"gopkg.in/yaml.v3"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// ACL resource types, as named in the Kafka protocol.
const (
	kindTopic       = "TOPIC"
	kindGroup       = "GROUP"
	kindCluster     = "CLUSTER"
	kindTransaction = "TRANSACTIONAL_ID"
)

// Wildcard is the literal resource name that matches every resource of a type.
const Wildcard = "*"

type Resource struct {
	Kind     string `json:"resource"`
	Name     string `json:"name,omitempty"`
	Prefixed bool   `json:"prefixed,omitempty"` // prefixed pattern type (KIP-290, Kafka 2.0+)
}

// Grant is a set of operations that are allowed on one resource.
type Grant struct {
	Resource
	Operations []string `json:"operations"`
}

// MergeGrants combines grants on the same resource, preserving their order.
func MergeGrants(grants []Grant) []Grant {
	var out []Grant
	index := map[Resource]int{}
	for _, g := range grants {
		i, seen := index[g.Resource]
		if !seen {
			i, out = len(out), append(out, Grant{Resource: g.Resource})
			index[g.Resource] = i
		}
		for _, operation := range g.Operations {
			out[i].Operations = lists.AppendNew(out[i].Operations, operation)
		}
	}
	return out
}

// GrantCommand returns a kafka-acls.sh command that allows operations on resources, which must be all literal or all prefixed. config is an
// optional --command-config file.
func GrantCommand(bootstrap, config, principal string, operations []string, resources ...Resource) string {
	words := []string{"kafka-acls.sh", "--bootstrap-server", finding.ShellQuote(bootstrap)}
	if config != "" {
		words = append(words, "--command-config", finding.ShellQuote(config))
	}
	words = append(words, "--add", "--allow-principal", finding.ShellQuote(principal))
	for _, operation := range operations {
		words = append(words, "--operation", camelCase(operation))
	}
	for _, r := range resources {
		flag := "--" + strings.ReplaceAll(strings.ToLower(r.Kind), "_", "-")
		switch {
		case r.Kind == kindCluster:
			words = append(words, flag)
		case strings.HasPrefix(r.Name, "-"):
			words = append(words, flag+"="+finding.ShellQuote(r.Name))
		default:
			words = append(words, flag, finding.ShellQuote(r.Name))
		}
	}
	if resources[0].Prefixed {
		words = append(words, "--resource-pattern-type", "prefixed")
	}
	return strings.Join(words, " ")
}

// camelCase converts DESCRIBE_CONFIGS to DescribeConfigs, the spelling used by kafka-acls.sh and Strimzi.
func camelCase(word string) string {
	var b strings.Builder
	for part := range strings.SplitSeq(word, "_") {
		if part != "" {
			b.WriteString(part[:1] + strings.ToLower(part[1:]))
		}
	}
	return b.String()
}

// KafkaUserName returns the name of the Strimzi KafkaUser that has the given principal: "mm2" for "User:CN=mm2".
func KafkaUserName(principal string) string {
	name := strings.TrimPrefix(principal, "User:")
	if common, ok := strings.CutPrefix(name, "CN="); ok { // with mutual TLS, Strimzi uses the KafkaUser name as the common name
		name, _, _ = strings.Cut(common, ",")
	}
	return name
}

// KafkaUserYAML returns the YAML of a Strimzi KafkaUser with the given ACLs. kafka is the value of its strimzi.io/cluster label, or "" for
// none.
func KafkaUserYAML(principal, kafka string, grants []Grant) string {
	var b strings.Builder
	fmt.Fprintf(&b, "kind: KafkaUser\nmetadata:\n  name: %s\n", yamlScalar(KafkaUserName(principal)))
	if kafka != "" {
		fmt.Fprintf(&b, "  labels:\n    strimzi.io/cluster: %s\n", yamlScalar(kafka))
	}
	b.WriteString("spec:\n  authorization:\n    type: simple\n    acls:")
	for _, g := range grants {
		fields, operations := g.strimziRule(yamlScalar)
		fmt.Fprintf(&b, "\n      - resource:\n          %s\n        %s", strings.Join(fields, "\n          "), operations)
	}
	return b.String()
}

// KafkaUserRule returns the grant as an element of a KafkaUser's spec.authorization.acls, on one line.
func (g Grant) KafkaUserRule() string {
	fields, operations := g.strimziRule(strconv.Quote) // inside braces, a name with a comma needs quotes too
	return fmt.Sprintf("{resource: {%s}, %s}", strings.Join(fields, ", "), operations)
}

// strimziRule returns the YAML fields of the grant's resource, and the field that lists its operations.
func (g Grant) strimziRule(quote func(string) string) (resource []string, operations string) {
	resource = []string{"type: " + strings.ToLower(g.Kind[:1]) + camelCase(g.Kind)[1:]}
	pattern := "literal"
	if g.Prefixed {
		pattern = "prefix"
	}
	if g.Kind != kindCluster {
		resource = append(resource, "name: "+quote(g.Name), "patternType: "+pattern)
	}
	names := lists.Map(g.Operations, camelCase)
	return resource, "operations: [" + strings.Join(names, ", ") + "]"
}

func yamlScalar(text string) string {
	written, _ := yaml.Marshal(text) // marshalling a string cannot fail
	switch {
	case string(written) == text+"\n" && !strings.Contains(text, " "):
		return text
	case strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }):
		return fmt.Sprintf("%q", text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}
