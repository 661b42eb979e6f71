package security

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

func TestNotes(t *testing.T) {
	const secret, endpoint = `clientId="me" clientSecret="s3cret"`, "http://127.0.0.1:1/token"
	with := func(kv ...string) map[string]string {
		m := map[string]string{"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", jaasKey: plainJAAS}
		for i := 0; i < len(kv); i += 2 {
			m[kv[i]] = kv[i+1]
		}
		return m
	}
	kafka := func(options string, kv ...string) map[string]string {
		return oauthProperties(newHandler, options, append(kv, endpointKey, endpoint)...)
	}
	for _, tt := range []struct {
		properties map[string]string
		want       string // part of the only note; empty for none
	}{
		{with("ssl.protocol", "TLSv1.3", "ssl.cipher.suites", "", "ssl.keystore.type", "JKS", "ssl.trustmanager.algorithm", "PKIX",
			"sasl.login.retry.backoff.ms", "1", "sasl.kerberos.service.name", "kafka", "security.inter.broker.protocol", "SSL"), ""},
		{with("security.protocol", "PLAINTEXT", "ssl.provider", "BCJSSE"), ""},
		{with("ssl.protocol", "TLSv1.2", "ssl.enabled.protocols", "TLSv1.2"), ""},
		{with("ssl.protocol", "TLSv1.2"), "limit the versions with ssl.enabled.protocols"},
		{with("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384"), "ssl.cipher.suites: it is ignored"},
		{with("ssl.trustmanager.algorithm", "Spiffe"), "ssl.trustmanager.algorithm: it is not supported"},
		{with("ssl.truststore.pasword", "s3cret"), "ssl.truststore.pasword: it is not supported"},
		{with("security.providers", "a.B"), "security.providers: it is not supported"},
		{with("sasl.of.a.later.release", "s3cret"), "sasl.of.a.later.release: it is not supported"},
		{with(jaasKey, `a.VaultModule required username="u" password="s3cret";`), "the login module VaultModule is not run"},
		{with(confdoc.JAASOptionPrefix+"password", "s3cret\n"), "ends with a line break"},
		{with(confdoc.JAASOptionPrefix+"password", `s3cret\\`), "backslashes in the Secret for password"},
		{with("ssl.keystore.location", "keystore/testdata/unusual/two-keys.p12", "ssl.keystore.password", "store-pass"), "several private"},
		{kafka(secret), ""},
		{kafka(secret, retrieverKey, "a.B"), "so the principal may differ"},
		{kafka(secret, "sasl.login.class", "a.B"), "sasl.login.class: it is not supported"},
		{kafka(secret, assertionPrefix+"file", "/mnt/mm2doctor-test/a"), "the client secret is used instead"},
		{kafka(secret + ` ssl.provider="BCJSSE"`), "ssl.provider: it is not supported"},
		{oauthProperties(strimziHandler, `oauth.access.token="s3cret" oauth.access.token.location="/mnt/mm2doctor-test/a"`),
			"oauth.access.token.location is ignored"},
		{oauthProperties(amazonHandler, `awsRoleAccessKeyId="a" awsRoleSecretAccessKey="s3cret" awsShouldUseFips=true`), "awsShouldUseFips"},
	} {
		s, err := fromProperties(tt.properties)
		notes := strings.Join(s.Notes, "\n")
		if err != nil || len(s.Notes) != min(len(tt.want), 1) || !strings.Contains(notes, tt.want) || strings.Contains(notes, "s3cret") {
			t.Errorf("%q, not %q; %v", s.Notes, tt.want, err)
		}
	}
}
