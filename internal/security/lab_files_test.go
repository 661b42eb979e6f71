//go:build lab

package security_test

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Listeners of the secured broker, as offsets from its first port.
const (
	plaintext, saslPlaintext, ssl, saslSSL, mutualTLS = 0, 2, 3, 4, 5
)

// Lines of a properties file. Paths are relative to the certificate directory.
const (
	bySSL     = "security.protocol=SSL\n"
	bySASL    = "security.protocol=SASL_PLAINTEXT\n"
	bySASLSSL = "security.protocol=SASL_SSL\n"
	trustJKS  = "ssl.truststore.location=trust.jks\nssl.truststore.password=store-pass\n"
	keyJKS    = "ssl.keystore.location=key.jks\nssl.keystore.password=store-pass\nssl.key.password=key-pass\n"
	jaas      = "sasl.jaas.config=org.apache.kafka.common.security."
	plainApp  = "sasl.mechanism=PLAIN\n" + jaas + `plain.PlainLoginModule required username="app" password="app-secret";` + "\n"
	scramApp  = jaas + `scram.ScramLoginModule required username="app" password="app-secret";` + "\n"
	special   = jaas + `scram.ScramLoginModule required username="special" password="geheim\u00b2";` + "\n"
	sha256Is  = "sasl.mechanism=SCRAM-SHA-256\n"
	sha512Is  = "sasl.mechanism=SCRAM-SHA-512\n"
	bearer    = "sasl.mechanism=OAUTHBEARER\n" + jaas + `oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="app";` + "\n"
	kerberos  = "sasl.kerberos.service.name=kafka\nsasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "
	byKeytab  = kerberos + `useKeyTab=true storeKey=true keyTab="../krb5/doctor.keytab" principal="doctor@LAB.TEST";` + "\n"
	byTicket  = kerberos + `useTicketCache=true ticketCache="../krb5/doctor.cache";` + "\n"
)

func with(lines, right, wrong string) string { return strings.Replace(lines, right, wrong, 1) }

var (
	trustStores = map[string]string{
		"JKS": trustJKS, "JKS without password": "ssl.truststore.location=trust.jks\n",
		"JKS, any name": trustJKS + "ssl.endpoint.identification.algorithm=\n",
		"PKCS12":        with(trustJKS, "jks", "pkcs12\nssl.truststore.type=PKCS12"), "PKCS12 without type": with(trustJKS, "jks", "pkcs12"),
		"PEM": "ssl.truststore.location=ca.crt\nssl.truststore.type=PEM\n",
	}
	keyStores = map[string]string{
		"JKS": keyJKS, "PEM": "ssl.keystore.type=PEM\nssl.keystore.location=client.pem\n",
		"PKCS12":  "ssl.keystore.type=PKCS12\nssl.keystore.location=key.pkcs12\nssl.keystore.password=store-pass\nssl.key.password=store-pass\n",
		"openssl": "ssl.keystore.type=PKCS12\nssl.keystore.location=openssl.p12\nssl.keystore.password=store-pass\n",
	}
	logins = map[string]string{
		"PLAIN": plainApp, "SCRAM-SHA-256": sha256Is + scramApp, "SCRAM-SHA-512": sha512Is + scramApp, "OAUTHBEARER": bearer,
		"SCRAM-SHA-256 without SASLprep": sha256Is + special, "SCRAM-SHA-512 without SASLprep": sha512Is + special,
		"keytab": byKeytab, "ticket cache": byTicket,
		"by env":       with(plainApp, "app-secret", "${envVarProvider:LAB_PASSWORD}"),
		"by file":      with(plainApp, "app-secret", "${file:login.properties:password}"),
		"by directory": with(plainApp, "app-secret", "${directory:.:password}"),
		"by secret":    with(plainApp, "app-secret", "${secrets:kafka/pki:password}"),
	}
)

var mistakes = []struct {
	name        string
	listener    int
	lines, want string
}{
	{"plain text to TLS", ssl, "security.protocol=PLAINTEXT\n", "set security.protocol=SSL"},
	{"TLS to plain text", plaintext, bySSL + trustJKS, "set security.protocol=PLAINTEXT"},
	{"no login", saslSSL, bySSL + trustJKS, "set security.protocol=SASL_SSL"},
	{"a login where none is asked", ssl, bySASLSSL + trustJKS + plainApp, "set security.protocol=SSL"},
	{"a login without TLS", saslSSL, bySASL + plainApp, "set security.protocol=SASL_SSL"},
	{"a login with TLS", saslPlaintext, bySASLSSL + trustJKS + plainApp, "set security.protocol=SASL_PLAINTEXT"},
	{"misspelt protocol", saslSSL, "security.protocol=SASL-SSL\n", "or SASL_SSL"},
	{"no trust store", ssl, bySSL, "ssl.truststore.location"},
	{"another authority", ssl, bySSL + with(trustStores["PEM"], "ca.crt", "otherca.crt"), "with the CA that signed"},
	{"no such store", ssl, bySSL + with(trustJKS, "trust.jks", "none.jks"), "file none.jks does not exist"},
	{"wrong store password", ssl, bySSL + with(trustJKS, "store-pass", "hunter2"), "ssl.truststore.password"},
	{"wrong type of store", ssl, bySSL + "ssl.truststore.location=trust.jks\nssl.truststore.type=PEM\n", "JKS"},
	{"name check set to false", ssl, bySSL + trustJKS + "ssl.endpoint.identification.algorithm=false\n", "leave it empty"},
	{"no client certificate", mutualTLS, bySSL + trustJKS, "ssl.keystore.location"},
	{"a stranger's certificate", mutualTLS, bySSL + trustJKS + with(keyStores["PEM"], "client", "stranger"), "from a CA that it trusts"},
	{"wrong key password", mutualTLS, bySSL + trustJKS + with(keyJKS, "key-pass", "hunter2"), "ssl.key.password"},
	{"trust store as key store", mutualTLS, bySSL + trustJKS + with(keyJKS, "key.jks", "trust.jks"), "ssl.keystore.location"},
	{"wrong password", saslPlaintext, bySASL + with(plainApp, "app-secret", "hunter2"), "check the username and password"},
	{"password as SASLprep has it", saslPlaintext, bySASL + sha256Is + with(special, `\u00b2`, "2"), "check the username and password"},
	{"password in UTF-8", saslPlaintext, bySASL + sha512Is + with(special, `\u00b2`, "²"), `\uXXXX`},
	{"no mechanism", saslPlaintext, bySASL + scramApp, "set sasl.mechanism=SCRAM-SHA-512"},
	{"misspelt mechanism", saslPlaintext, bySASL + "sasl.mechanism=SCRAM\n" + scramApp, "SCRAM-SHA-512"},
	{"no login module", saslPlaintext, bySASL + sha512Is, "ScramLoginModule required"},
	{"no semicolon", saslPlaintext, bySASL + with(plainApp, ";", ""), "semicolon"},
	{"no backslash", saslPlaintext, bySASL + with(plainApp, "required ", "required\n"), "backslash"},
	{"variable not set", saslPlaintext, bySASL + with(plainApp, "app-secret", "${env:LAB_NONE}"), "LAB_NONE is not set"},
	{"endpoint without handler", saslPlaintext, bySASL + bearer + "sasl.oauthbearer.token.endpoint.url=file:///none\n", "set sasl.login.callback.handler.class"},
	{"another service", saslPlaintext, bySASL + with(byKeytab, "=kafka", "=kafka-server"), "the realm has no service kafka-server/127.0.0.1"},
	{"another keytab", saslPlaintext, bySASL + with(byKeytab, "doctor.keytab", "broker.keytab"), "has no key for doctor@LAB.TEST"},
	{"no ticket", saslPlaintext, bySASL + with(byTicket, "doctor.cache", "none"), "run kinit"},
	{"empty ticket cache", saslPlaintext, bySASL + with(byTicket, "../krb5/doctor.cache", "empty"), "is corrupt"},
}

func write(t *testing.T, file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// ask runs the CLI with the lines once as MirrorMaker 2 settings and once as client properties, and expects the same messages from both. It
// requests a nonexistent topic, because only a broker can report that.
func (s secured) ask(t *testing.T, name string, listener int, lines string, want ...string) {
	t.Run(name, func(t *testing.T) {
		if _, err := os.Stat("../krb5"); err != nil && strings.Contains(lines, "Krb5") {
			t.Skip("there is no KDC")
		}
		flow := fmt.Sprintf("clusters=a,b\na->b.enabled=true\na.bootstrap.servers=%[1]s:%[2]d\nb.bootstrap.servers=%[1]s:%[2]d\n", s.host, s.port+listener)
		write(t, "bare.properties", flow)
		write(t, "client.properties", lines)
		write(t, "mm2.properties", flow+regexp.MustCompile(`(?m)^s`).ReplaceAllString(lines, "b.s"))
		for _, evidence := range []string{"mm2.properties", "bare.properties --target-config client.properties"} {
			var out bytes.Buffer
			cmd.Main(strings.Fields("records heartbeats --resolve-secrets --secrets-dir .. "+evidence), &term.Streams{Out: &out, Err: &out})
			for _, pattern := range want {
				if evidence == "mm2.properties" { // there, the key to set has the cluster's prefix
					pattern = strings.Replace(pattern, `set security\.`, `set b\.security\.`, 1)
				}
				if !regexp.MustCompile(pattern).Match(out.Bytes()) {
					t.Errorf("%s: no %s in: %s", evidence, pattern, &out)
				}
			}
			if regexp.MustCompile(`hunter2|app-secret|-pass|geheim`).Match(out.Bytes()) {
				t.Errorf("%s: a password is shown: %s", evidence, &out)
			}
			if evidence == "mm2.properties" {
				t.Log(strings.TrimSpace(out.String()))
			}
		}
	})
}

// TestLabFiles tries each kind of listener with each store and mechanism, and the usual mistakes.
func TestLabFiles(t *testing.T) {
	s := lab(t)
	s.stores(t)
	t.Chdir(s.pki)
	t.Setenv("KRB5_CONFIG", "../krb5/krb5.conf")
	t.Setenv("LAB_PASSWORD", "app-secret")
	write(t, "password", "app-secret")
	write(t, "login.properties", "password=app-secret\n")
	write(t, "empty", "")
	const answered = "TOPIC_AUTHORIZATION_FAILED|UNKNOWN_TOPIC_OR_PARTITION|no topic heartbeats"
	s.ask(t, "PLAINTEXT", plaintext, "", answered)
	for login, lines := range logins {
		s.ask(t, "SASL_PLAINTEXT/"+login, saslPlaintext, bySASL+lines, answered)
		s.ask(t, "SASL_SSL/"+login, saslSSL, bySASLSSL+trustJKS+lines, answered)
	}
	for store, trust := range trustStores {
		s.ask(t, "SSL/"+store, ssl, bySSL+trust, answered)
		s.ask(t, "SASL_SSL/"+store, saslSSL, bySASLSSL+trust+plainApp, answered)
	}
	for store, key := range keyStores {
		s.ask(t, "mutual TLS/"+store, mutualTLS, bySSL+trustJKS+key, answered)
	}
	for _, m := range mistakes {
		s.ask(t, "mistake/"+m.name, m.listener, m.lines, regexp.QuoteMeta(m.want), `(mm2|client)\.properties:\d+`)
	}
}
