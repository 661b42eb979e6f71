package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The cases are configurations that Kafka clients 2.8.2 to 4.3.1 accepted or rejected on construction.
func TestClientSettingCombinations(t *testing.T) {
	const key, chain = "-----BEGIN PRIVATE KEY-----\\nx", "-----BEGIN CERTIFICATE-----\\nx"
	const plain = `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="${env:P}";`
	pem := "west.ssl.keystore.type = PEM\nwest.ssl.keystore.key = " + key + "\nwest.ssl.keystore.certificate.chain = " + chain + "\n"
	for _, c := range []struct {
		name, text string
		version    mm2.Version
		want       string // line numbers reported as malformed-value errors
	}{
		{name: "idempotence without all acks", text: "west.producer.enable.idempotence = true\nwest.producer.acks = 1\n", want: "7"},
		{name: "one ack, and idempotence by default", text: "west.producer.acks = 1\n"},
		{name: "idempotence without retries", text: "west.producer.enable.idempotence = true\nwest.producer.retries = 0\n", want: "7"},
		{name: "six in flight, 3.9.1", text: "west.producer.max.in.flight.requests.per.connection = 6\n", version: mm2.V(3, 9, 1)},
		{name: "six in flight for the worker, which is not idempotent", text: "west.producer.max.in.flight.requests.per.connection = 6\n", version: mm2.V(4, 3, 1)},
		{name: "a password without a store", text: "west.security.protocol = SSL\nwest.ssl.truststore.password = x\n", want: "7"},
		{name: "a store that is not used", text: pem + "west.ssl.keystore.password = x\nwest.security.protocol = PLAINTEXT\n"},
		{name: "six in flight, 4.3.1", text: "east.producer.max.in.flight.requests.per.connection = 6\n", version: mm2.V(4, 3, 1), want: "6"},
		{name: "six in flight without idempotence", text: "west.producer.max.in.flight.requests.per.connection = 6\nwest.producer.enable.idempotence = false\n", version: mm2.V(4, 3, 1)},
		{name: "a delivery shorter than a request", text: "west.producer.delivery.timeout.ms = 1000\n", want: "6"},
		{name: "both short", text: "west.producer.delivery.timeout.ms = 20000\nwest.producer.request.timeout.ms = 19000\n"},
		{name: "both short, and a wait", text: "west.producer.delivery.timeout.ms = 20000\nwest.producer.request.timeout.ms = 19000\nwest.producer.linger.ms = 2000\n", want: "6"},
		{name: "an admin client's time", text: "east.admin.default.api.timeout.ms = 1000\n", want: "6"},
		{name: "a consumer's time", text: "east.consumer.default.api.timeout.ms = 1000\n"},
		{name: "PEM", text: pem},
		{name: "PEM with a password for the store", text: pem + "west.ssl.keystore.password = x\n", want: "9"},
		{name: "PEM with a password for an open key", text: pem + "west.ssl.key.password = x\n", want: "9"},
		{name: "pem", text: strings.Replace(pem, "PEM", "pem", 1), want: "6"},
		{name: "no format", text: strings.SplitN(pem, "\n", 2)[1], want: "6"},
		{name: "an old key", text: strings.Replace(pem, "BEGIN PRIVATE", "BEGIN RSA PRIVATE", 1), want: "7"},
		{name: "certificates with a password", text: "west.ssl.truststore.type = PEM\nwest.ssl.truststore.location = /x\nwest.ssl.truststore.password = x\n", want: "8"},
		{name: "one login", text: "west.security.protocol = SASL_SSL\nwest.sasl.mechanism = PLAIN\nwest.sasl.jaas.config = " + plain + "\n"},
		{name: "two logins", text: "west.security.protocol = SASL_SSL\nwest.sasl.mechanism = PLAIN\nwest.sasl.jaas.config = " + plain + " " + plain + "\n", want: "8"},
		{name: "a handler that was renamed", text: "west.sasl.login.callback.handler.class = org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler\n", version: mm2.V(4, 0, 0), want: "6"},
		{name: "a handler before it was renamed", text: "west.sasl.login.callback.handler.class = org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler\n", version: mm2.V(3, 9, 1)},
	} {
		var lines []string
		for _, said := range check("f", head+c.text, c.version) {
			if line, ok := strings.CutSuffix(said, " error malformed-value"); ok {
				lines = append(lines, line)
			}
		}
		if got := strings.Join(lines, " "); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// The expected results follow Kafka's config validators.
func TestValueValidationByRelease(t *testing.T) {
	for _, c := range []struct {
		setting string
		version mm2.Version
		want    string
	}{
		{"east.consumer.auto.offset.reset = by_duration:PT1H", mm2.V(3, 9, 1), "error"}, {"east.consumer.auto.offset.reset = by_duration:PT1H", mm2.V(4, 1, 1), ""},
		{"east.consumer.auto.offset.reset = Earliest", mm2.Version{}, "error"},
		{"east.consumer.client.dns.lookup = default", mm2.V(2, 8, 2), ""}, {"east.consumer.client.dns.lookup = default", mm2.V(3, 4, 0), "error"},
		{"east.consumer.client.dns.lookup = default", mm2.Version{}, "warning"},
		{"west.security.protocol = ssl", mm2.V(3, 4, 0), "error"}, {"west.security.protocol = ssl", mm2.V(3, 6, 2), ""}, {"west.security.protocol = ssl", mm2.Version{}, "warning"},
		{"west.producer.compression.gzip.level = 0", mm2.V(4, 1, 1), "error"}, {"west.producer.linger.ms = -1", mm2.V(2, 8, 2), "error"},
		{"east.consumer.max.poll.records = 0", mm2.Version{}, "error"}, {"west.sasl.login.refresh.window.factor = 0.9d", mm2.Version{}, ""},
		{"topics = a,a", mm2.V(4, 1, 1), ""}, {"topics = a,a", mm2.V(4, 2, 0), "error"},
		{"east.consumer.auto.offset.reset = by_duration:P1M", mm2.V(4, 1, 1), "error"},
		{"west.producer.delivery.timeout.ms = 30000", mm2.V(3, 9, 1), "warning"}, {"west.producer.delivery.timeout.ms = 30000", mm2.V(4, 1, 1), "error"},
		{"west.sasl.jaas.config = x.PlainLoginModule required password=123;", mm2.Version{}, "error"},
		{"groups = billing,", mm2.V(4, 1, 1), ""}, {"groups = billing,", mm2.V(4, 3, 1), "error"}, {"groups = billing,", mm2.Version{}, "warning"},
	} {
		got := ""
		for _, said := range check("f", head+c.setting+"\n", c.version) {
			if severity, ok := strings.CutSuffix(said, " malformed-value"); ok {
				got = severity[2:]
			}
		}
		if got != c.want {
			t.Errorf("%s with %v: %q, want %q", c.setting, c.version, got, c.want)
		}
	}
}
