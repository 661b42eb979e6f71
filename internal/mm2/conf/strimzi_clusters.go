package conf

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// resourceCluster is a cluster in a KafkaMirrorMaker2 resource: spec.clusters[i], spec.target or spec.mirrors[i].source.
type resourceCluster struct {
	node  *confdoc.Node
	path  string
	alias string
}

// sameAddress reports whether two cluster entries have the same bootstrap servers, that is, are one cluster under two aliases.
func sameAddress(a, b *confdoc.Node) bool {
	return a.AtPath("bootstrapServers").IsScalar() && a.AtPath("bootstrapServers").ScalarText() == b.AtPath("bootstrapServers").ScalarText()
}

func (r *resourceResolver) aliases() []string {
	return lists.Map(r.setup.Clusters, func(c Cluster) string { return c.Alias })
}

func (r *resourceResolver) addCluster(rc resourceCluster) {
	if slices.Contains(r.aliases(), rc.alias) {
		e := r.addProblem(rc.node, "two clusters have the alias "+rc.alias, "aliases must be unique", "rename one of them")
		e.Kind, e.Key = DuplicateEntry, "alias"
		return
	}
	c := Cluster{Alias: rc.alias, client: settings{}}
	for k, e := range r.clusterSettings(rc) {
		c.client.put(k, e)
	}
	c.Bootstrap = c.client["bootstrap.servers"]
	if strings.TrimSpace(c.Bootstrap.Value) == "" {
		r.addProblem(rc.node, "cluster "+rc.alias+" has no bootstrap servers", rc.path+".bootstrapServers is missing",
			"add bootstrapServers: host:9092")
	}
	c.Secrets, c.Credentials = r.secrets(rc), r.credentials(rc)
	r.setup.Clusters = append(r.setup.Clusters, c)
}

// clusterSettings returns the settings that a cluster entry contributes under source.cluster. or target.cluster.
func (r *resourceResolver) clusterSettings(rc resourceCluster) settings {
	out := settings{}
	out.put("alias", r.nodeValue(rc.node.AtPath("alias"), rc.path+".alias", RuleStrimziCluster))
	if b := rc.node.AtPath("bootstrapServers"); b != nil {
		out.put("bootstrap.servers", r.nodeValue(b, rc.path+".bootstrapServers", RuleStrimziCluster))
	}
	auth := rc.node.AtPath("authentication")
	protocol, mechanism := "PLAINTEXT", saslMechanism(auth)
	sasl := mechanism != "" || isCustomAuthentication(auth) && isTrue(auth.AtPath("sasl"))
	switch tls := isSet(rc.node.AtPath("tls")); {
	case tls && sasl:
		protocol = "SASL_SSL"
	case sasl:
		protocol = "SASL_PLAINTEXT"
	case tls:
		protocol = "SSL"
	}
	out.put("security.protocol", operatorValue(protocol))
	if mechanism != "" {
		out.put("sasl.mechanism", operatorValue(mechanism))
	}
	for _, f := range customConfig(auth) {
		out.put(f.Key, r.fieldValue(f, rc.path+".authentication.config."+f.Key, RuleStrimziCluster))
	}
	for _, f := range rc.node.AtPath("config").EffectiveFields() {
		if f.Value.IsScalar() {
			out.put(f.Key, r.fieldValue(f, rc.path+".config."+f.Key, RuleStrimziCluster))
		}
	}
	return out
}

// saslMechanism returns the SASL mechanism of an authentication section, or "" for no authentication, mutual TLS and type custom.
func saslMechanism(auth *confdoc.Node) string {
	switch t := auth.AtPath("type").ScalarText(); t {
	case "plain":
		return "PLAIN"
	case "scram-sha-256", "scram-sha-512":
		return strings.ToUpper(t)
	case "oauth":
		return "OAUTHBEARER"
	}
	return ""
}

// isCustomAuthentication reports whether an authentication section holds Kafka's own settings instead of references to Secrets.
func isCustomAuthentication(auth *confdoc.Node) bool {
	return auth.AtPath("type").ScalarText() == "custom"
}

// customConfig returns the settings of a Strimzi authentication section with type: custom that the operator passes on
// to Kafka's clients, which are sasl.* and ssl.keystore.*.
func customConfig(auth *confdoc.Node) (out []confdoc.Field) {
	for _, f := range auth.AtPath("config").EffectiveFields() {
		allowed := strings.HasPrefix(f.Key, "sasl.") || strings.HasPrefix(f.Key, "ssl.keystore.")
		if isCustomAuthentication(auth) && allowed && f.Value.IsScalar() {
			out = append(out, f)
		}
	}
	return out
}

func isTrue(n *confdoc.Node) bool { return n.IsScalar() && KubernetesScalarValue(n) == "true" }

func (r *resourceResolver) secrets(rc resourceCluster) []EffectiveSetting {
	var out []EffectiveSetting
	if auth := rc.node.AtPath("authentication"); isSet(auth) && !isCustomAuthentication(auth) {
		e := r.nodeValue(auth, rc.path+".authentication", RuleStrimziCluster)
		e.Value = auth.AtPath("type").ScalarText()
		out = append(out, e)
	}
	if certs := rc.node.AtPath("tls", "trustedCertificates"); len(certs.ListItems()) > 0 {
		e := r.nodeValue(certs, rc.path+".tls.trustedCertificates", RuleStrimziCluster)
		e.Value = "trusted certificates"
		out = append(out, e)
	}
	return out
}
