package kube

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Role lists the Kubernetes permissions that mm2doctor needs in one namespace.
type Role struct {
	Context   string `json:"context,omitempty"`
	Namespace string `json:"namespace"`
	Rules     []Rule `json:"rules"`
}

type Rule struct {
	APIGroup      string   `json:"apiGroup"`
	Resource      string   `json:"resource"`
	ResourceNames []string `json:"resourceNames,omitempty"`
	Verbs         []string `json:"verbs"`
	Why           string   `json:"why"`
}

// Roles returns the Kubernetes Roles that mm2doctor needs. The first allows reading the named KafkaMirrorMaker2
// resources beside first, with their Secrets and pod logs. The Roles also allow port forwarding wherever Kafka
// brokers run; each element of brokers gives such a context and namespace.
func Roles(first *Resource, names, secrets []string, brokers []Client) []Role {
	own := Role{Context: first.Client.Context, Namespace: first.Client.Namespace}
	own.Rules = []Rule{{first.APIGroup(), "kafkamirrormaker2s", names, []string{"get"}, "the settings and the status"}}
	if len(secrets) > 0 { // a rule without names would cover every Secret
		own.Rules = append(own.Rules, Rule{"", "secrets", secrets, []string{"get"},
			"MirrorMaker 2's credentials and CAs; not needed with --source-config and --target-config"})
	}
	pods := Rule{"", "pods", nil, []string{"get", "list"}, "find the pods of MirrorMaker 2 or of the brokers"}
	own.Rules = append(own.Rules, pods, Rule{"", "pods/log", nil, []string{"get"}, "errors in MirrorMaker 2's logs"})

	roles := []Role{own}
	forwarding := []Rule{
		{"", "services", nil, []string{"get"}, "find a broker behind the bootstrap address"},
		// kubectl 1.31 and later first tries WebSockets, whose request the API server authorizes as get.
		{"", "pods/portforward", nil, []string{"create", "get"}, "reach the brokers from outside; it opens every port of every pod here"},
	}
	done := map[Client]bool{}
	for _, c := range brokers {
		switch {
		case done[c]:
		case c.Context == own.Context && c.Namespace == own.Namespace:
			roles[0].Rules = append(roles[0].Rules, forwarding...)
		default:
			roles = append(roles, Role{c.Context, c.Namespace, slices.Concat([]Rule{pods}, forwarding)})
		}
		done[c] = true
	}
	return roles
}

// YAML returns the Role as a manifest, preceded by the command that binds it to a user.
func (r Role) YAML() string {
	var b strings.Builder
	bind := r.client().CommandLine("create", "rolebinding", "mm2doctor", "--role=mm2doctor", "--user=USER")
	fmt.Fprintf(&b, "# grant it with: %s\n", strings.Join(strings.Fields(bind), " "))
	fmt.Fprintf(&b, "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: mm2doctor, namespace: %s}\nrules:\n", finding.JSONText(r.Namespace))
	for _, rule := range r.Rules {
		names := ""
		if len(rule.ResourceNames) > 0 {
			names = "resourceNames: " + finding.JSONText(rule.ResourceNames) + ", "
		}
		fmt.Fprintf(&b, "  # %s\n  - {apiGroups: [%s], resources: [%s], %sverbs: [%s]}\n",
			rule.Why, finding.JSONText(rule.APIGroup), rule.Resource, names, strings.Join(rule.Verbs, ", "))
	}
	return b.String()
}

// Script returns a shell command that creates or updates the Role.
func (r Role) Script() string {
	return r.client().CommandLine("apply", "--filename=-") + " <<'END'\n" + r.YAML() + "END\n"
}

func (r Role) client() Client { return Client{Context: r.Context, Namespace: r.Namespace} }
