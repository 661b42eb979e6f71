package lint

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// client is a Kafka client that a flow creates. Its settings are looked up under key prefixes such as "source.producer.", in order.
type client struct {
	flow      *flow
	component conf.Component
	prefixes  []string
}

func clientsOf(f *flow) []client {
	out := []client{{f, conf.SourceConnector, []string{"producer.override."}}, {f, conf.Worker, []string{"producer."}}}
	for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
		for _, side := range []string{"source.", "target."} {
			for _, kind := range clientKinds {
				out = append(out, client{f, component, []string{side + kind, kind, side + "cluster."}})
			}
		}
	}
	return out
}

var clientKinds = []string{"consumer.", "producer.", "admin."}

// get returns a client setting as written in a file. The bool is false if it is missing, invalid or a placeholder.
func (c client) get(l *linter, key string) (conf.EffectiveSetting, bool) {
	for _, p := range c.prefixes {
		if e, ok := c.flow.ExplicitSetting(c.component, p+key); ok && e.File != "" {
			return e, l.isValid(e)
		}
	}
	return conf.EffectiveSetting{}, false
}

// has reports whether the setting is in a file, even with an invalid value.
func (c client) has(l *linter, key string) bool {
	e, _ := c.get(l, key)
	return e.File != ""
}

func (c client) text(l *linter, key string) string {
	e, _ := c.get(l, key)
	return strings.TrimSpace(e.Value)
}

func (c client) number(l *linter, key string, otherwise int) int {
	if n, err := strconv.Atoi(c.text(l, key)); err == nil {
		return n
	}
	return otherwise
}

// checkClientConflicts reports combinations of settings that Kafka clients reject. Verified on 2.8.2, 3.4.0, 3.9.1 and 4.3.1.
func (l *linter) checkClientConflicts(f *flow) {
	if !f.runs() {
		return
	}
	for _, c := range clientsOf(f) {
		if !f.HasComponent(c.component) {
			continue
		}
		if strings.HasPrefix(c.prefixes[0], "producer.") || strings.HasSuffix(c.prefixes[0], ".producer.") {
			l.checkProducer(c)
		}
		if strings.HasSuffix(c.prefixes[0], ".admin.") && c.number(l, "default.api.timeout.ms", 60000) < c.number(l,
			"request.timeout.ms", 30000) {
			l.reportClientConflict(c, "default.api.timeout.ms",
				"The admin client rejects a default.api.timeout.ms lower than request.timeout.ms (default 30000).",
				"Raise it, or lower request.timeout.ms.")
		}
		if strings.HasSuffix(c.prefixes[0], ".consumer.") {
			l.checkConsumer(c)
		}
		l.checkSSLStores(c)
		l.checkTokenURL(c)
	}
}

func (l *linter) reportClientConflict(c client, key, because, fix string) {
	e, ok := c.get(l, key)
	if !ok {
		return
	}
	l.add(draft{slug: slugs.MalformedValue, severity: finding.Error, at: c.flow.locate(c.component, e, key), flow: c.flow.Name(),
		cause:       because,
		consequence: "The client does not start, nor does anything that depends on it.", fixes: c.flow.setup.textOnlyFix("%s", fix)})
}

func (l *linter) checkConsumer(c client) {
	const assignor = "group.remote.assignor"
	if c.text(l, assignor) != "" && conf.IsKeySupported(assignor, c.flow.setup.version) && !strings.EqualFold(c.text(l, "group.protocol"), "consumer") {
		l.reportClientConflict(c, assignor, "The consumer rejects "+assignor+" unless group.protocol is consumer.", "Remove the line.")
	}
}

func (l *linter) checkProducer(c client) {
	inFlight := c.number(l, "max.in.flight.requests.per.connection", 1)
	idempotence := strings.ToLower(c.text(l, "enable.idempotence"))
	acks := c.text(l, "acks")
	weakAcks := acks != "" && acks != "all" && acks != "-1"
	writesSyncs := c.prefixes[0] == map[bool]string{false: "source.producer.", true: "target.producer."}[c.flow.syncsOnTarget()]
	// Only the offset sync producer is idempotent by default: the worker disables idempotence for its own producers (KAFKA-13759).
	byDefault := idempotence == "" && writesSyncs && !c.flow.setup.version.IsZero() && c.flow.setup.atLeast(4, 0, 0)
	if idempotence == "true" && weakAcks {
		l.reportClientConflict(c, "acks", "The producer rejects enable.idempotence = true with acks = "+printable(acks)+".",
			"Set acks = all.")
	}
	if idempotence == "true" && c.number(l, "retries", 1) == 0 {
		l.reportClientConflict(c, "retries", "The producer rejects enable.idempotence = true with retries = 0.",
			"Remove the line.")
	}
	if inFlight > 5 && (idempotence == "true" || byDefault) {
		l.reportClientConflict(c, "max.in.flight.requests.per.connection",
			"An idempotent producer (the default) rejects more than 5 in-flight requests.",
			"Set it to 5 or less.")
	}
	linger := 0
	if !c.flow.setup.version.IsZero() && c.flow.setup.atLeast(4, 0, 0) {
		linger = 5 // the default of linger.ms since 4.0 (KIP-1030)
	}
	if c.number(l, "delivery.timeout.ms", 1<<31-1) < c.number(l, "request.timeout.ms", 30000)+c.number(l, "linger.ms", linger) {
		l.reportClientConflict(c, "delivery.timeout.ms",
			"The producer rejects a delivery.timeout.ms lower than the sum of request.timeout.ms (default 30000) and linger.ms "+
				"(default 5 from 4.0 on).",
			"Raise it, or lower request.timeout.ms.")
	}
}

// checkSSLStores checks the keystore and truststore settings, unless the security protocol is plaintext.
func (l *linter) checkSSLStores(c client) {
	protocol := strings.ToUpper(c.text(l, "security.protocol"))
	if strings.HasSuffix(protocol, "PLAINTEXT") {
		return
	}
	l.checkPEMStore(c, "ssl.keystore.", "ssl.keystore.key")
	l.checkPEMStore(c, "ssl.truststore.", "ssl.truststore.certificates")
	l.checkPrivateKey(c)
	ofWorker := len(c.prefixes) == 1
	mayComeFromElsewhere := ofWorker || c.flow.setup.mode == mm2.ModeStrimzi || !c.flow.isComplete(c.component) || c.has(l, "ssl.engine.factory.class")
	if !strings.HasSuffix(protocol, "SSL") || mayComeFromElsewhere {
		return
	}
	for _, h := range sslDependencies {
		if !slices.ContainsFunc(h.needs, func(key string) bool { return c.has(l, key) }) {
			l.reportClientConflict(c, h.key, "Kafka clients reject "+h.key+" without "+h.needs[0]+".",
				"Add "+h.needs[0]+", or remove the line.")
		}
	}
}

// sslDependencies lists SSL settings that depend on others. Each key requires at least one of the settings listed with it.
var sslDependencies = []struct {
	key   string
	needs []string
}{
	{"ssl.truststore.password", []string{"ssl.truststore.location", "ssl.truststore.certificates"}},
	{"ssl.keystore.password", []string{"ssl.keystore.location", "ssl.keystore.key"}},
	{"ssl.keystore.key", []string{"ssl.keystore.certificate.chain"}},
	{"ssl.keystore.certificate.chain", []string{"ssl.keystore.key"}},
}

// checkPEMStore checks a PEM keystore or truststore: the type must be "PEM" in upper case, and there must be no store password.
func (l *linter) checkPEMStore(c client, store, inline string) {
	format := c.text(l, store+"type")
	_, given := c.get(l, inline)
	switch {
	case format != "PEM" && strings.EqualFold(format, "PEM") && (c.has(l, inline) || c.has(l, store+"location")):
		l.reportClientConflict(c, store+"type", "Kafka recognizes the PEM store type only in upper case.",
			"Set "+store+"type = PEM.")
	case format != "PEM" && given:
		l.reportClientConflict(c, inline, inline+" is read only with "+store+"type = PEM; the default type is JKS.",
			"Set "+store+"type = PEM.")
	case format == "PEM" && c.text(l, store+"password") != "":
		l.reportClientConflict(c, store+"password",
			"A PEM store has no password of its own, and Kafka clients fail if one is set.", "Remove the line.")
	}
}

var (
	unencryptedPrivateKey = lazy.MustCompile(`-----BEGIN PRIVATE KEY-----`)
	nonPKCS8PrivateKey    = lazy.MustCompile(`-----BEGIN (?:RSA|EC|DSA) PRIVATE KEY-----`)
)

func (l *linter) checkPrivateKey(c client) {
	key := c.text(l, "ssl.keystore.key")
	if nonPKCS8PrivateKey.MatchString(key) {
		l.reportClientConflict(c, "ssl.keystore.key",
			"Kafka reads only PKCS#8 private keys, which begin with BEGIN PRIVATE KEY or BEGIN ENCRYPTED PRIVATE KEY.",
			"Convert it: openssl pkcs8 -topk8 -in KEY.")
	}
	if unencryptedPrivateKey.MatchString(key) && c.text(l, "ssl.key.password") != "" {
		l.reportClientConflict(c, "ssl.key.password",
			"The private key is not encrypted, so Kafka fails when it tries to decrypt it with the password.", "Remove the line.")
	}
}

// checkTokenURL reminds the user that since 4.0 a JVM property must allow the OAuth token URL (CVE-2025-27817). Lint cannot see it.
func (l *linter) checkTokenURL(c client) {
	const key = "sasl.oauthbearer.token.endpoint.url"
	e, _ := c.get(l, key)
	if e.File == "" || c.flow.setup.version.IsZero() || !c.flow.setup.atLeast(4, 0, 0) {
		return
	}
	l.add(draft{slug: slugs.CredentialsMissing, severity: finding.Info, at: c.flow.locate(c.component, e, key), flow: c.flow.Name(),
		cause: "From 4.0 on, Kafka clients do not start with this URL unless it is listed in the JVM property " +
			"org.apache.kafka.sasl.oauthbearer.allowed.urls.",
		fixes: c.flow.setup.textOnlyFix("Add -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls= followed by the URL to KAFKA_OPTS.")})
}
