package security

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/jaas"
)

// Principal returns the Kafka principal ("User:name") of these settings, or "" if it cannot be derived.
func (s ConnectionSettings) Principal() string { return s.principal }

// PrincipalOf returns the principal ("User:name") that Kafka's default principal builder assigns to a PLAIN or SCRAM client with these properties.
// It returns "" for other mechanisms, delegation tokens (the token owner is the principal), mutual TLS (the broker may map the subject) and
// user names from a config provider. The result contains no secret.
func PrincipalOf(entries []Property) string {
	p := props{m: map[string]Property{}, used: map[string]string{}}
	for _, e := range entries {
		p.m[strings.TrimSpace(e.Key)] = e
	}
	return p.derivePrincipal()
}

func (p props) derivePrincipal() string {
	switch strings.ToUpper(p.get("security.protocol")) {
	case "SASL_PLAINTEXT", "SASL_SSL":
	default:
		return ""
	}
	switch mech := p.get("sasl.mechanism"); {
	case mech != "PLAIN" && !strings.HasPrefix(mech, "SCRAM-SHA-"):
		return ""
	}
	ms, err := jaas.Parse(p.get("sasl.jaas.config"))
	if err != nil || len(ms) != 1 || strings.EqualFold(ms[0].Options["tokenauth"], "true") || ms[0].Options["username"] == "" {
		return ""
	}
	if placeholderPattern.MatchString(ms[0].Options["username"]) {
		return ""
	}
	return "User:" + ms[0].Options["username"]
}
