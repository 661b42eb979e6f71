package secret

import (
	"strings"
	"testing"
)

func TestIsKey(t *testing.T) {
	for want, keys := range map[bool]string{
		true: "b.ssl.key.password a.pasword db.PWD x.passphrase ssl.key.pass storepass client.secret access.token " +
			"credentials sasl.jaas.config sasl.jass.config basic.auth.user.info license ssl.keystore.key api_key " +
			"db.pass DB_PASS dbPass db.passwd db.pw ssl.key.pem sasl.oauthbearer.config",
		false: "topics key.converter secrets->b.enabled config.providers.secrets.class ssl.keystore.location " +
			"sasl.oauthbearer.token.endpoint.url proxy.bypass ssl.passthrough ssl.certificate.pem",
	} {
		for key := range strings.FieldsSeq(keys) {
			if IsKey(key) != want {
				t.Errorf("IsKey(%q) is not %v", key, want)
			}
		}
	}
}
