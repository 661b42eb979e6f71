package conf

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

var loginModules = map[string]string{
	"plain":         "org.apache.kafka.common.security.plain.PlainLoginModule",
	"scram-sha-256": "org.apache.kafka.common.security.scram.ScramLoginModule",
	"scram-sha-512": "org.apache.kafka.common.security.scram.ScramLoginModule",
	"oauth":         "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
}

// oauthFields maps the fields of authentication type oauth to the options of Strimzi's callback handler. It omits the
// fields for timeouts, retries, metrics and the token's lifetime. If a field refers to a Kubernetes Secret, secretKey
// is its subfield that names the key within that Secret.
var oauthFields = []struct{ field, option, secretKey string }{
	{"clientId", "oauth.client.id", ""},
	{"tokenEndpointUri", "oauth.token.endpoint.uri", ""},
	{"scope", "oauth.scope", ""},
	{"audience", "oauth.audience", ""},
	{"grantType", "oauth.client.credentials.grant.type", ""},
	{"username", "oauth.password.grant.username", ""},
	{"accessTokenLocation", "oauth.access.token.location", ""},
	{"clientAssertionLocation", "oauth.client.assertion.location", ""},
	{"clientAssertionType", "oauth.client.assertion.type", ""},
	{"includeAcceptHeader", "oauth.include.accept.header", ""},
	{"clientSecret", "oauth.client.secret", "key"},
	{"accessToken", "oauth.access.token", "key"},
	{"refreshToken", "oauth.refresh.token", "key"},
	{"clientAssertion", "oauth.client.assertion", "key"},
	{"passwordSecret", "oauth.password.grant.password", "password"},
}

// credentials returns the client settings that the Strimzi operator derives from Kubernetes Secrets, with ${secrets:NAME:KEY} placeholders.
func (r *resourceResolver) credentials(rc resourceCluster) []EffectiveSetting {
	var out []EffectiveSetting
	put := func(at *confdoc.Node, path, key, value string) {
		e := r.nodeValue(at, path, RuleStrimziCluster)
		e.Key, e.Value = key, value
		out = append(out, e)
	}
	if certs := rc.node.AtPath("tls", "trustedCertificates"); len(certs.ListItems()) > 0 {
		path := rc.path + ".tls.trustedCertificates"
		put(certs, path, "ssl.truststore.type", "PEM")
		put(certs, path, "ssl.truststore.certificates", certificateRefs(certs))
	}
	auth, path := rc.node.AtPath("authentication"), rc.path+".authentication"
	ref := func(field, key string) string {
		return secretRef(auth.AtPath(field, "secretName"), auth.AtPath(field, key))
	}
	switch t := auth.AtPath("type").ScalarText(); t {
	case "tls":
		put(auth, path, "ssl.keystore.type", "PEM")
		put(auth, path, "ssl.keystore.certificate.chain", ref("certificateAndKey", "certificate"))
		put(auth, path, "ssl.keystore.key", ref("certificateAndKey", "key"))
	case "plain", "scram-sha-256", "scram-sha-512":
		put(auth, path, "sasl.jaas.config", loginModules[t]+" required"+jaasOption("username", auth.AtPath("username").ScalarText())+";")
		put(auth, path, confdoc.JAASOptionPrefix+"password", ref("passwordSecret", "password"))
	case "oauth":
		put(auth, path, "sasl.jaas.config", loginModules[t]+" required"+oauthOptions(auth)+";")
		put(auth, path, "sasl.login.callback.handler.class", "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler")
		for _, f := range oauthFields {
			if f.secretKey != "" && isSet(auth.AtPath(f.field)) {
				put(auth, path, confdoc.JAASOptionPrefix+f.option, ref(f.field, f.secretKey))
			}
		}
		if certs := auth.AtPath("tlsTrustedCertificates"); len(certs.ListItems()) > 0 {
			put(certs, path+".tlsTrustedCertificates", confdoc.JAASOptionPrefix+"oauth.ssl.truststore.certificates", certificateRefs(certs))
		}
	case "custom":
		for _, f := range customConfig(auth) {
			if strings.Contains(f.Value.ScalarText(), "${") { // a config provider may name a Secret
				put(f.Value, path+".config."+f.Key, f.Key, f.Value.ScalarText())
			}
		}
	}
	// The operator applies the cluster's config last, so its SASL settings win.
	return slices.DeleteFunc(out, func(e EffectiveSetting) bool {
		if strings.HasPrefix(e.Key, confdoc.JAASOptionPrefix) {
			return rc.node.AtPath("config", "sasl.jaas.config").IsScalar()
		}
		return strings.HasPrefix(e.Key, "sasl.") && rc.node.AtPath("config", e.Key).IsScalar()
	})
}

// oauthOptions returns the JAAS options of authentication type oauth that do not come from Secrets.
func oauthOptions(auth *confdoc.Node) string {
	options := ""
	for _, f := range oauthFields {
		if v := auth.AtPath(f.field); v.IsScalar() {
			options += jaasOption(f.option, KubernetesScalarValue(v))
		}
	}
	for _, f := range auth.AtPath("saslExtensions").EffectiveFields() {
		options += jaasOption("oauth.sasl.extension."+f.Key, f.Value.ScalarText())
	}
	if isTrue(auth.AtPath("disableTlsHostnameVerification")) {
		options += jaasOption("oauth.ssl.endpoint.identification.algorithm", "")
	}
	if len(auth.AtPath("tlsTrustedCertificates").ListItems()) > 0 {
		options += jaasOption("oauth.ssl.truststore.type", "PEM")
	}
	return options
}

// jaasOption quotes a value without escaping it, as the operator does.
func jaasOption(name, value string) string { return " " + name + `="` + value + `"` }

func certificateRefs(certs *confdoc.Node) string {
	var refs []string
	for _, c := range certs.ListItems() {
		key := c.AtPath("certificate")
		if key == nil {
			key = c.AtPath("pattern")
		}
		refs = append(refs, secretRef(c.AtPath("secretName"), key))
	}
	return strings.Join(refs, "\n")
}

func secretRef(name, key *confdoc.Node) string {
	return "${secrets:" + name.ScalarText() + ":" + key.ScalarText() + "}"
}
