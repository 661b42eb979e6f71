package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// tlsRulesFor returns the rules about keystores and truststores that apply to a client.
func tlsRulesFor(c client) []clientRule {
	protocol := strings.ToUpper(c.text("security.protocol"))
	if strings.HasSuffix(protocol, "PLAINTEXT") {
		return nil
	}
	isSetElsewhere := c.isOfWorker() || c.flow.setup.mode == mm2.ModeStrimzi || c.has("ssl.engine.factory.class")
	if !strings.HasSuffix(protocol, "SSL") || isSetElsewhere || !c.flow.isComplete(c.component) {
		return tlsFormatRules
	}
	return slices.Concat(tlsFormatRules, tlsDependencyRules)
}

var nonPKCS8PrivateKey = lazy.MustCompile(`-----BEGIN (?:RSA|EC|DSA) PRIVATE KEY-----`)

var tlsFormatRules = slices.Concat(
	pemRules("ssl.keystore.", "ssl.keystore.key"),
	pemRules("ssl.truststore.", "ssl.truststore.certificates"),
	[]clientRule{
		{
			key:      "ssl.keystore.key",
			isBroken: func(c client) bool { return nonPKCS8PrivateKey.MatchString(c.text("ssl.keystore.key")) },
			cause:    "Kafka reads only PKCS#8 private keys, which begin with BEGIN PRIVATE KEY or BEGIN ENCRYPTED PRIVATE KEY.",
			fix: func(c client, _ setting) []remedy {
				return c.flow.setup.textOnlyFix("Convert it: openssl pkcs8 -topk8 -in KEY.")
			},
		},
		{
			key: "ssl.key.password",
			isBroken: func(c client) bool {
				isUnencrypted := strings.Contains(c.text("ssl.keystore.key"), "-----BEGIN PRIVATE KEY-----")
				return isUnencrypted && c.text("ssl.key.password") != ""
			},
			cause: "The private key is not encrypted, so Kafka fails when it tries to decrypt it with the password.",
			fix:   removeSetting,
		},
	},
)

// pemRules returns the rules of a PEM store (KIP-651). inlineKey is the setting that holds its content.
func pemRules(store, inlineKey string) []clientRule {
	isPEM := func(c client) bool { return c.text(store+"type") == "PEM" }
	isPEMInAnyCase := func(c client) bool { return strings.EqualFold(c.text(store+"type"), "PEM") }
	hasContent := func(c client) bool { return c.has(inlineKey) || c.has(store+"location") }
	return []clientRule{
		{
			key:      store + "type",
			isBroken: func(c client) bool { return !isPEM(c) && isPEMInAnyCase(c) && hasContent(c) },
			cause:    "Kafka recognizes the PEM store type only in upper case.",
			fix:      setOnSameClient(store+"type", "PEM"),
		},
		{
			key:      inlineKey,
			isBroken: func(c client) bool { return !isPEMInAnyCase(c) },
			cause:    "{key} is read only with " + store + "type = PEM; the default type is JKS.",
			fix:      setOnSameClient(store+"type", "PEM"),
		},
		{
			key:      store + "password",
			isBroken: func(c client) bool { return isPEM(c) && c.text(store+"password") != "" },
			cause:    "A PEM store has no password of its own, and Kafka clients fail if one is set.",
			fix:      removeSetting,
		},
	}
}

var tlsDependencyRules = []clientRule{
	needsOneOf("ssl.truststore.password", "ssl.truststore.location", "ssl.truststore.certificates"),
	needsOneOf("ssl.keystore.password", "ssl.keystore.location", "ssl.keystore.key"),
	needsOneOf("ssl.keystore.key", "ssl.keystore.certificate.chain"),
	needsOneOf("ssl.keystore.certificate.chain", "ssl.keystore.key"),
}

// needsOneOf returns the rule that a Kafka client rejects key unless at least one of the other settings is set too.
func needsOneOf(key string, others ...string) clientRule {
	return clientRule{
		key:      key,
		isBroken: func(c client) bool { return !slices.ContainsFunc(others, c.has) },
		cause:    "Kafka clients reject " + key + " without " + others[0] + ".",
		fix: func(_ client, s setting) []remedy {
			return s.removeFix("Add %s, or remove the line.", s.writtenPrefix()+others[0])
		},
	}
}
