package security

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"maps"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// pki is a CA with a certificate and key for both server and client use, as PEM.
type pki struct{ ca, cert, key string }

func newPKI(t *testing.T, name string) pki {
	t.Helper()
	caKey, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	ca := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "CA of " + name}, NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	leaf := &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour), DNSNames: []string{name}}
	der, err := x509.CreateCertificate(rand.Reader, leaf, ca, key.Public(), caKey)
	if err != nil {
		t.Fatal(err)
	}
	k8, _ := x509.MarshalPKCS8PrivateKey(key)
	enc := func(typ string, b []byte) string { return string(pem.EncodeToMemory(&pem.Block{Type: typ, Bytes: b})) }
	return pki{enc("CERTIFICATE", caDER), enc("CERTIFICATE", der), enc("PRIVATE KEY", k8)}
}

func file(t *testing.T, name, text string) string {
	t.Helper()
	f := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(f, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return f
}

const plainJAAS = `org.apache.kafka.common.security.plain.PlainLoginModule required username="app" password="s3cret-word";`

func TestProtocols(t *testing.T) {
	for _, tt := range []struct {
		protocol  string
		want      string
		tls, sasl bool
	}{
		{"", "PLAINTEXT", false, false}, {"PLAINTEXT", "PLAINTEXT", false, false}, {"ssl", "SSL", true, false},
		{"SASL_PLAINTEXT", "SASL_PLAINTEXT", false, true}, {" SASL_SSL ", "SASL_SSL", true, true},
	} {
		p := map[string]string{"bootstrap.servers": "x:1", "sasl.mechanism": "PLAIN", "sasl.jaas.config": plainJAAS}
		if tt.protocol != "" {
			p["security.protocol"] = tt.protocol
		}
		s, err := fromProperties(p)
		if err != nil || s.Protocol != tt.want || (s.TLS != nil) != tt.tls || (s.SASL != nil) != tt.sasl {
			t.Errorf("%q: %+v %v", tt.protocol, s, err)
		}
		if (s.MechanismName == "PLAIN") != tt.sasl {
			t.Errorf("%q: mechanism %q", tt.protocol, s.MechanismName)
		}
	}
}

func fromProperties(props map[string]string) (ConnectionSettings, error) {
	var es []Property
	for _, k := range slices.Sorted(maps.Keys(props)) {
		es = append(es, Property{Key: k, Value: props[k]})
	}
	return ParseConnectionSettings(es, CredentialOptions{})
}

func TestOriginsAndLastValueWins(t *testing.T) {
	s, err := ParseConnectionSettings([]Property{
		{"security.protocol", "SSL", "c.properties:1"}, {"security.protocol", "SASL_PLAINTEXT", "c.properties:9"},
		{"sasl.mechanism", "SCRAM-SHA-512", "c.properties:2"}, {"sasl.jaas.config", plainJAAS, "c.properties:3"}, {"group.id", "g", "c.properties:4"},
	}, CredentialOptions{})
	if err != nil || s.Protocol != "SASL_PLAINTEXT" || s.SASL.Name() != "SCRAM-SHA-512" {
		t.Fatalf("%+v %v", s, err)
	}
	if s.Origins["security.protocol"] != "c.properties:9" || s.Origins["sasl.jaas.config"] != "c.properties:3" || len(s.Origins) != 3 {
		t.Errorf("%v", s.Origins)
	}
}

func TestMechanisms(t *testing.T) {
	for _, name := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"} {
		s, err := fromProperties(map[string]string{"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": name, "sasl.jaas.config": plainJAAS})
		if err != nil || s.SASL.Name() != name || s.MechanismName != name {
			t.Errorf("%s: %+v %v", name, s, err)
		}
		if m, ok := s.SASL.(plainLogin); name == "PLAIN" && (!ok || m.user != "app" || m.password.Reveal() != "s3cret-word") {
			t.Errorf("%+v", s.SASL)
		}
	}
}

// TestInvalidSettingsErrors: each error names the key, its origin, the cause and the fix, and contains no secret.
func TestInvalidSettingsErrors(t *testing.T) {
	p := newPKI(t, "broker")
	other := newPKI(t, "other")
	ca := file(t, "ca.pem", p.ca)
	binary := file(t, "store.jks", "\xfe\xed\xfe\xed binary")
	sasl := func(kv ...string) []string {
		return append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN"}, kv...)
	}
	ssl := func(kv ...string) []string { return append([]string{"security.protocol", "SSL"}, kv...) }
	oauth := func(kv ...string) []string {
		return append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "OAUTHBEARER", "sasl.jaas.config", `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="me" clientSecret="s3cret-word";`}, kv...)
	}
	for _, tt := range []struct {
		name, key, why, next string
		kv                   []string
	}{
		{"protocol", "security.protocol", `"TLS" is not a Kafka security protocol`, "SASL_SSL", []string{"security.protocol", "TLS"}},
		{"damaged", "ssl.truststore.location", "truncated or corrupt", "copy the file again", ssl("ssl.truststore.location", binary)},
		{"neither", "ssl.keystore.location", "neither JKS nor PKCS#12", "keytool -importkeystore", ssl("ssl.keystore.location", file(t, "a.txt", "hello"), "ssl.keystore.password", "s3cret-word")},
		{"BCFKS", "ssl.truststore.type", "can only be read by a Java provider", "ssl.truststore.type=PKCS12", ssl("ssl.truststore.location", binary, "ssl.truststore.type", "BCFKS")},
		{"JKS said to be PEM", "ssl.truststore.location", "it contains a store of type JKS", "set ssl.truststore.type=JKS", ssl("ssl.truststore.location", binary, "ssl.truststore.type", "PEM")},
		{"wrong store password", "ssl.truststore.password", "it is not the password of keystore/testdata/trust17.p12", "correct it", ssl("ssl.truststore.location", "keystore/testdata/trust17.p12", "ssl.truststore.password", "s3cret-word")},
		{"PKCS#12 without password", "ssl.truststore.password", "it is not set", "set ssl.truststore.password", ssl("ssl.truststore.location", "keystore/testdata/trust17.p12")},
		{"openssl's trust store", "ssl.truststore.location", "it contains no certificate that Java would trust", "keytool -importcert", ssl("ssl.truststore.location", "keystore/testdata/unmarked.p12", "ssl.truststore.password", "store-pass")},
		{"key password missing", "ssl.key.password", "has a different password than the store", "the key's password", ssl("ssl.keystore.location", "keystore/testdata/key17.jks", "ssl.keystore.password", "store-pass")},
		{"key password of PKCS#12", "ssl.key.password", "does not decrypt the private key", "usually the store password", ssl("ssl.keystore.location", "keystore/testdata/key17.p12", "ssl.keystore.password", "store-pass", "ssl.key.password", "s3cret-word")},
		{"trust store as key store", "ssl.keystore.location", "no private key", "belongs in ssl.truststore.location", ssl("ssl.keystore.location", "keystore/testdata/trust17.jks", "ssl.keystore.password", "store-pass")},
		{"PEM key without password", "ssl.key.password", "is encrypted", "set it", ssl("ssl.keystore.type", "PEM", "ssl.keystore.location", "keystore/testdata/key-pbes2.pem")},
		{"PEM said to be JKS", "ssl.truststore.location", "it contains PEM", "set ssl.truststore.type=PEM", ssl("ssl.truststore.location", ca)},
		{"inline without type", "ssl.truststore.certificates", "it contains PEM", "set ssl.truststore.type=PEM", ssl("ssl.truststore.certificates", p.ca)},
		{"file missing", "ssl.truststore.location", "does not exist on this host", "correct the path", ssl("ssl.truststore.type", "PEM", "ssl.truststore.location", ca+".not")},
		{"quotes around a path", "ssl.truststore.location", "does not exist on this host", "remove the quotes", ssl("ssl.truststore.location", `"/etc/kafka/trust.jks"`)},
		{"Windows path", "ssl.truststore.location", "file C:kafkatrust.jks does not exist", "a single backslash is dropped", ssl("ssl.truststore.location", "C:kafkatrust.jks")},
		{"home", "ssl.truststore.location", "file ~/trust.jks does not exist", "no shell processes it", ssl("ssl.truststore.location", "~/trust.jks")},
		{"relative path", "ssl.truststore.location", "file none/trust.jks does not exist", "from the current working directory", ssl("ssl.truststore.location", "none/trust.jks")},
		{"quotes around a password", "ssl.truststore.password", "it is not the password", "remove the quotes", ssl("ssl.truststore.location", "keystore/testdata/trust17.jks", "ssl.truststore.password", `"store-pass"`)},
		{"no certificate in it", "ssl.truststore.location", "no PEM certificate", "BEGIN CERTIFICATE", ssl("ssl.truststore.type", "PEM", "ssl.truststore.location", file(t, "b.txt", "hello"))},
		{"both", "ssl.truststore.certificates", "accepts only one", "remove one", ssl("ssl.truststore.type", "PEM", "ssl.truststore.location", ca, "ssl.truststore.certificates", p.ca)},
		{"encrypted key, old form", "ssl.keystore.key", "legacy encrypted format", "openssl pkcs8 -topk8", ssl("ssl.keystore.type", "PEM", "ssl.keystore.key", "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nczNj\n-----END RSA PRIVATE KEY-----", "ssl.keystore.certificate.chain", p.cert)},
		{"key missing", "ssl.keystore.certificate.chain", "no private key", "ssl.keystore.key", ssl("ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", p.cert)},
		{"chain missing", "ssl.keystore.key", "no certificate", "ssl.keystore.certificate.chain", ssl("ssl.keystore.type", "PEM", "ssl.keystore.key", p.key)},
		{"not a pair", "ssl.keystore.key", "does not match the certificate", "issued for this key", ssl("ssl.keystore.type", "PEM", "ssl.keystore.key", p.key, "ssl.keystore.certificate.chain", other.cert)},
		{"identification", "ssl.endpoint.identification.algorithm", "neither https nor empty", "https", ssl("ssl.endpoint.identification.algorithm", "LDAPS")},
		{"enabled protocols", "ssl.enabled.protocols", "SSLv3", "TLSv1.2", ssl("ssl.enabled.protocols", "TLSv1.2,SSLv3")},
		{"engine", "ssl.engine.factory.class", "through a Java class", "ssl.truststore.location", ssl("ssl.engine.factory.class", "a.B")},
		{"no mechanism", "sasl.jaas.config", "PlainLoginModule is the login module for PLAIN, but sasl.mechanism is GSSAPI, Kafka's default", "set sasl.mechanism=PLAIN", []string{"security.protocol", "SASL_SSL", "sasl.jaas.config", plainJAAS}},
		{"OAUTHBEARER", "sasl.jaas.config", "PlainLoginModule is the login module for PLAIN", "OAuthBearerLoginModule required", nil},
		{"NTLM", "sasl.mechanism", `"NTLM" is not a supported mechanism`, "use AWS_MSK_IAM, GSSAPI, OAUTHBEARER, PLAIN, SCRAM-SHA-256, SCRAM-SHA-512", nil},
		{"handler", "sasl.client.callback.handler.class", "fetching credentials with a Java class", "sasl.jaas.config", sasl("sasl.jaas.config", plainJAAS, "sasl.client.callback.handler.class", "a.B")},
		{"no jaas", "sasl.jaas.config", "it is not set", "PlainLoginModule", sasl()},
		{"semicolon", "sasl.jaas.config", "final semicolon is missing", "including the semicolon", sasl("sasl.jaas.config", strings.TrimSuffix(plainJAAS, ";"))},
		{"quotes around the login module", "sasl.jaas.config", "the control flag after the login module is missing", "remove the quotes around the whole value", sasl("sasl.jaas.config", `'`+plainJAAS+`'`)},
		{"lines that do not go on", "sasl.jaas.config", "final semicolon is missing", "end this line with a backslash", sasl("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required")},
		{"a token server without handler", "sasl.oauthbearer.token.endpoint.url", "Kafka ignores it", "set sasl.login.callback.handler.class=", oauth("sasl.oauthbearer.token.endpoint.url", "https://idp.invalid/token")},
		{"a handler without server", "sasl.oauthbearer.token.endpoint.url", "it is not set", "token endpoint", oauth("sasl.login.callback.handler.class", newHandler)},
		{"another handler", "sasl.login.callback.handler.class", "with the Java class com.example.Tokens", "file:///PATH", oauth("sasl.login.callback.handler.class", "com.example.Tokens")},
		{"neither handler nor name", "sasl.jaas.config", "specifies no principal", "set sasl.login.callback.handler.class=", oauth()},
		{"Kerberos without service", "sasl.kerberos.service.name", "it is not set", "usually kafka", []string{"security.protocol", "SASL_SSL", "sasl.jaas.config", "com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;"}},
		{"no password", "sasl.jaas.config", "has no password", "password=", sasl("sasl.jaas.config", `a.Plain required username="app";`)},
		{"two modules", "sasl.jaas.config", "2 login modules", "keep the one", sasl("sasl.jaas.config", plainJAAS+plainJAAS)},
		{"placeholder", "sasl.jaas.config", "the config provider placeholder ${file:/etc/kafka/secret.properties:jaas}", "--source-config", sasl("sasl.jaas.config", "${file:/etc/kafka/secret.properties:jaas}")},
		{"placeholder within", "sasl.jaas.config", "${env:PASSWORD}", "--target-config", sasl("sasl.jaas.config", `a.Plain required username="app" password="${env:PASSWORD}";`)},
		{"placeholder in the protocol", "security.protocol", "${env:PROTO}", "--source-config", []string{"security.protocol", "${env:PROTO}"}},
	} {
		kv := tt.kv
		if kv == nil {
			kv = []string{"security.protocol", "SASL_SSL", "sasl.mechanism", tt.name, "sasl.jaas.config", plainJAAS}
		}
		var es []Property
		for i := 0; i < len(kv); i += 2 {
			es = append(es, Property{kv[i], kv[i+1], "client.properties:7"})
		}
		_, err := ParseConnectionSettings(es, CredentialOptions{})
		var e *PropertyError
		if !errors.As(err, &e) {
			t.Errorf("%s: %v", tt.name, err)
			continue
		}
		if e.Key != tt.key || !strings.Contains(e.Cause, tt.why) || !strings.Contains(e.Fix, tt.next) {
			t.Errorf("%s: key %q, why %q, next %q", tt.name, e.Key, e.Cause, e.Fix)
		}
		if strings.Contains(err.Error(), "s3cret") || strings.Contains(err.Error(), "czNj") {
			t.Errorf("%s shows a secret: %v", tt.name, err)
		}
		if _, given := index(kv, e.Key); given && !strings.HasPrefix(err.Error(), "client.properties:7: "+e.Key+": ") {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func index(kv []string, key string) (int, bool) {
	for i := 0; i < len(kv); i += 2 {
		if kv[i] == key {
			return i, true
		}
	}
	return 0, false
}

// TestHandshake checks each TLS setting against a real server.
func TestHandshake(t *testing.T) {
	p, stranger := newPKI(t, "broker.example"), newPKI(t, "stranger")
	server, err := tls.X509KeyPair([]byte(p.cert), []byte(p.key))
	if err != nil {
		t.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM([]byte(p.ca))
	oneLine := strings.ReplaceAll(strings.TrimSpace(p.ca), "\n", " ")
	trust := []string{"ssl.truststore.type", "PEM", "ssl.truststore.location", file(t, "ca.pem", "# a comment\n"+p.ca)}
	for _, tt := range []struct {
		name, host, want string
		auth             tls.ClientAuthType
		kv               []string
	}{
		{"file", "broker.example", "", tls.NoClientCert, trust},
		{"inline on one line", "broker.example", "", tls.NoClientCert, []string{"ssl.truststore.type", "PEM", "ssl.truststore.certificates", oneLine}},
		{"no trust store: the system's", "broker.example", "certificate", tls.NoClientCert, nil},
		{"wrong name", "elsewhere.example", "not elsewhere.example", tls.NoClientCert, trust},
		{"wrong name allowed", "elsewhere.example", "", tls.NoClientCert, append([]string{"ssl.endpoint.identification.algorithm", ""}, trust...)},
		{"wrong CA, any name", "elsewhere.example", "unknown authority", tls.NoClientCert, []string{"ssl.endpoint.identification.algorithm", "", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", stranger.ca}},
		{"client certificate", "broker.example", "", tls.RequireAndVerifyClientCert, append([]string{"ssl.keystore.type", "pem", "ssl.keystore.location", file(t, "me.pem", p.key+p.cert)}, trust...)},
		{"client certificate inline", "broker.example", "", tls.RequireAndVerifyClientCert, append([]string{"ssl.keystore.type", "PEM", "ssl.keystore.key", p.key, "ssl.keystore.certificate.chain", p.cert}, trust...)},
		{"client certificate missing", "broker.example", "certificate required", tls.RequireAndVerifyClientCert, trust},
	} {
		kv := map[string]string{"security.protocol": "SSL"}
		for i := 0; i < len(tt.kv); i += 2 {
			kv[tt.kv[i]] = tt.kv[i+1]
		}
		s, err := fromProperties(kv)
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
			continue
		}
		a, b := net.Pipe()
		deadline := time.Now().Add(pace.Patience)
		a.SetDeadline(deadline)
		b.SetDeadline(deadline)
		go func() {
			c := tls.Server(a, &tls.Config{Certificates: []tls.Certificate{server}, ClientAuth: tt.auth, ClientCAs: clients})
			c.Write([]byte("ok"))
			a.Close()
		}()
		cfg := s.TLS.Clone()
		cfg.ServerName = tt.host
		c := tls.Client(b, cfg)
		buf := make([]byte, 2)
		_, err = c.Read(buf)
		b.Close()
		if tt.want == "" && (err != nil || string(buf) != "ok") || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func TestEnabledProtocols(t *testing.T) {
	s, err := fromProperties(map[string]string{"security.protocol": "SSL", "ssl.enabled.protocols": "TLSv1.2"})
	if err != nil || s.TLS.MinVersion != tls.VersionTLS12 || s.TLS.MaxVersion != tls.VersionTLS12 {
		t.Errorf("%+v %v", s.TLS, err)
	}
}

// TestHintForMisdecodedPassword: Java's decoding of a UTF-8 properties file changes non-ASCII passwords.
func TestHintForMisdecodedPassword(t *testing.T) {
	for password, want := range map[string]bool{"geheim\u00c2\u00b2": true, "geheim\u00b2": false, "geheim": false, "\u043f\u0430\u0440\u043e\u043b\u044c": false} {
		s, err := fromProperties(map[string]string{"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.jaas.config": `a.PlainLoginModule required username="u" password="` + password + `";`})
		if err != nil || strings.Contains(s.AuthFailureHint, "ISO-8859-1") != want {
			t.Errorf("%q: %q %v", password, s.AuthFailureHint, err)
		}
	}
}
