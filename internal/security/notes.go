package security

import (
	"slices"
	"strings"
)

// harmlessPrefixes lists the key prefixes of the Kafka 4.3 settings that can be ignored without telling the user. Any
// other security setting that is ignored gets a note.
var harmlessPrefixes = []string{
	// Timeouts, retries and the timing of renewals.
	"sasl.login.connect.", "sasl.login.read.", "sasl.login.retry.", "sasl.login.refresh.",
	"sasl.kerberos.kinit.cmd", "sasl.kerberos.min.time.before.relogin", "sasl.kerberos.ticket.renew.",
	// Java's source of random numbers, and its check of a token that the broker checks anyway.
	"ssl.secure.random.implementation", "sasl.oauthbearer.jwt.validator.class", "sasl.oauthbearer.jwks.", "sasl.oauthbearer.expected.",
	"sasl.oauthbearer.clock.skew.seconds", "sasl.oauthbearer.sub.claim.name", "sasl.oauthbearer.scope.claim.name",
	// Supported settings. If one of them was not read, it belongs to a store or mechanism that is not in use.
	"ssl.keystore.type", "ssl.keystore.password", "ssl.truststore.type", "ssl.truststore.password", "ssl.key.password",
	"sasl.kerberos.service.name", assertionPrefix, endpointKey, retrieverKey,
	"sasl.oauthbearer.client.credentials.", "sasl.oauthbearer.scope", "sasl.oauthbearer.header.urlencode",
	// Broker settings, which Kafka's clients ignore too.
	"ssl.client.auth", "ssl.principal.mapping.rules", "sasl.enabled.mechanisms", "sasl.mechanism.", "sasl.server.",
	"sasl.kerberos.principal.to.local.rules", "security.inter.broker.protocol",
}

// standardValues lists, for some unsupported settings, the values that match what mm2doctor does anyway. Ignoring a
// setting with such a value needs no note.
var standardValues = map[string][]string{
	"ssl.protocol":               {"TLS", "TLSv1.3"},
	"ssl.provider":               {"SunJSSE"},
	"ssl.keymanager.algorithm":   {"SunX509", "NewSunX509", "PKIX"},
	"ssl.trustmanager.algorithm": {"SunX509", "PKIX"},
}

// unsupportedOptions lists the options of supported login modules that affect authentication in Java but not here. Unknown options are
// never named: with misplaced quotes, part of a password can look like one.
var unsupportedOptions = []string{"awsMskRegionProvider", "awsShouldUseFips"}

// note adds a message for the user that a setting has a different effect in mm2doctor than in MirrorMaker 2. Unlike an
// error, a note does not prevent the connection.
func (p props) note(key, text string) {
	text = key + ": " + text
	if origin := p.m[key].Origin; origin != "" {
		text = origin + ": " + text
	}
	if p.notes != nil && !slices.Contains(*p.notes, text) {
		*p.notes = append(*p.notes, text)
	}
}

// noteIgnored adds a note for each setting with the given key prefix that was ignored, if the setting may affect the
// client's identity, the certificates that it trusts, or the ciphers.
func (p props) noteIgnored(prefix string) {
	for _, key := range p.keys() {
		_, read := p.used[key]
		value := strings.TrimSpace(p.m[key].Value)
		isHarmless := slices.ContainsFunc(harmlessPrefixes, func(start string) bool { return strings.HasPrefix(key, start) })
		switch {
		case read, isHarmless, value == "", !strings.HasPrefix(key, prefix):
		case slices.Contains(standardValues[key], value), strings.HasPrefix(value, "org.apache.kafka.common.security."):
		case key == "ssl.protocol" && value == p.get("ssl.enabled.protocols"):
		case key == "ssl.protocol":
			p.note(key, "it is ignored, so a newer TLS version may be used; limit the versions with ssl.enabled.protocols")
		case key == "ssl.cipher.suites":
			p.note(key, "it is ignored; Go's default cipher suites are offered")
		default:
			p.note(key, "it is not supported and is ignored, so this connection may differ from that of a Java client")
		}
	}
}
