package security

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security/keystore"
)

const oauthModule = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"

func oauthProperties(handler, options string, kv ...string) map[string]string {
	m := map[string]string{"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER", handlerKey: handler,
		jaasKey: oauthModule + " " + options + ";"}
	for i := 0; i < len(kv); i += 2 {
		m[kv[i]] = kv[i+1]
	}
	return m
}

// requestToken authenticates with Kafka's handler, and returns the form and the Authorization header that the token endpoint received.
func requestToken(t *testing.T, options string, kv ...string) (form url.Values, authorization string) {
	t.Helper()
	idp := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.ParseForm()
		form, authorization = r.PostForm, r.Header.Get("Authorization")
		fmt.Fprint(w, `{"access_token":"issued"}`)
	}))
	s, err := fromProperties(oauthProperties(newHandler, options, append(kv, endpointKey, idp.URL)...))
	if err != nil {
		t.Fatal(err)
	}
	_, first, err := s.SASL.Start(t.Context())
	idp.Close()
	if err != nil || string(first) != "n,,\x01auth=Bearer issued\x01\x01" {
		t.Fatalf("%q, %v", first, err)
	}
	return form, authorization
}

func TestKafkaTokenRequests(t *testing.T) {
	const secret, basic = `clientId="me" clientSecret="a+b"`, "Basic bWU6YSti"
	const bearer = "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever"
	assertion := file(t, "assertion", "h.p.s\n")
	for _, tt := range []struct {
		name, options       string
		kv                  []string
		form, authorization string
	}{
		{"secret", secret + ` scope="s"`, nil, "grant_type=client_credentials&scope=s", basic},
		{"an assertion goes before the secret", secret, []string{assertionPrefix + "file", assertion},
			"client_assertion=h.p.s&client_assertion_type=" + jwtAssertionType + "&client_id=me&grant_type=client_credentials", ""},
		{"the secret replaces a missing assertion", secret, []string{assertionPrefix + "file", assertion + ".not"},
			"grant_type=client_credentials", basic},
		{"JWT bearer grant", `scope="ignored"`,
			[]string{assertionPrefix + "file", assertion, retrieverKey, bearer, "sasl.oauthbearer.scope", "s"},
			"assertion=h.p.s&grant_type=" + jwtBearerGrant + "&scope=s", ""},
		{"another retriever", secret, []string{retrieverKey, "com.example.Tokens"}, "grant_type=client_credentials", basic},
	} {
		form, authorization := requestToken(t, tt.options, tt.kv...)
		if got, _ := url.QueryUnescape(form.Encode()); got != tt.form || authorization != tt.authorization {
			t.Errorf("%s: %s with %q", tt.name, got, authorization)
		}
	}
}

func TestSignedAssertions(t *testing.T) {
	const encryptedRSA = "keystore/testdata/key-pbes2.pem"
	text, _ := os.ReadFile(encryptedRSA)
	rsaPair, err := keystore.ClientCertificateFromPEM(text, keystore.Password{Text: secret.New("key-pass"), Set: true})
	if err != nil {
		t.Fatal(err)
	}
	ec := newPKI(t, "client")
	block, _ := pem.Decode([]byte(ec.cert))
	ecCertificate, _ := x509.ParseCertificate(block.Bytes)
	template := file(t, "template.json", `{"header":{"kid":"7","alg":"none"},"payload":{"sub":"from template","exp":1}}`)
	for algorithm, keyFile := range map[string]string{"RS256": encryptedRSA, "ES256": file(t, "key.pem", ec.key)} {
		form, _ := requestToken(t, "", assertionPrefix+"algorithm", algorithm, assertionPrefix+"private.key.file", keyFile,
			assertionPrefix+"private.key.passphrase", "key-pass", assertionPrefix+"template.file", template,
			assertionPrefix+"claim.iss", "me", assertionPrefix+"claim.sub", "overridden", assertionPrefix+"claim.aud", "idp",
			assertionPrefix+"claim.exp.seconds", "100", assertionPrefix+"claim.jti.include", "true")
		parts := strings.Split(form.Get("client_assertion"), ".")
		decoded := func(i int) []byte { b, _ := base64.RawURLEncoding.DecodeString(parts[i]); return b }
		if want := `{"alg":"` + algorithm + `","kid":"7","typ":"JWT"}`; string(decoded(0)) != want {
			t.Errorf("header %s", decoded(0))
		}
		var c struct {
			Iss, Sub, Aud, Jti string
			Iat, Exp, Nbf      int64
		}
		err := json.Unmarshal(decoded(1), &c)
		if err != nil || c.Iss != "me" || c.Sub != "from template" || c.Aud != "idp" || c.Jti == "" ||
			c.Exp != c.Iat+100 || c.Nbf != c.Iat-60 {
			t.Errorf("claims %s, %v", decoded(1), err)
		}
		digest, signature := sha256.Sum256([]byte(parts[0]+"."+parts[1])), decoded(2)
		valid := rsa.VerifyPKCS1v15(rsaPair.Leaf.PublicKey.(*rsa.PublicKey), crypto.SHA256, digest[:], signature) == nil
		if algorithm == "ES256" {
			r, s := new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])
			valid = ecdsa.Verify(ecCertificate.PublicKey.(*ecdsa.PublicKey), digest[:], r, s)
		}
		if !valid {
			t.Errorf("%s: the signature is wrong", algorithm)
		}
	}
}

func TestOAuthRefusals(t *testing.T) {
	kafka := func(kv ...string) map[string]string {
		return oauthProperties(newHandler, "", append(kv, endpointKey, "http://127.0.0.1:1/token")...)
	}
	const keyFileKey = assertionPrefix + "private.key.file"
	ecKey := file(t, "key.pem", newPKI(t, "client").key)
	for want, properties := range map[string]map[string]string{
		"sasl.mechanism=PLAIN and sasl.jaas.config=":     oauthProperties(googleHandler, ""),
		"Java class com.example.Tokens is not supported": kafka(retrieverKey, "com.example.Tokens"),
		"no assertion can be signed":                     kafka(assertionPrefix+"claim.iss", "me"),
		"RS256 does not fit the private key":             kafka(assertionPrefix+"claim.iss", "me", keyFileKey, ecKey),
		"a path inside the MirrorMaker 2 pod":            kafka(assertionPrefix+"file", "/mnt/mm2doctor-test/assertion"),
	} {
		if _, err := fromProperties(properties); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
}

func TestIAMOverOAuthBearerUsesAWSMSKIAM(t *testing.T) {
	s, err := fromProperties(oauthProperties(amazonHandler, `awsRoleAccessKeyId="AKIDEXAMPLE" awsRoleSecretAccessKey="secret"`,
		clientHandlerKey, amazonHandler))
	if err != nil || s.MechanismName != "AWS_MSK_IAM" || s.SASL.Name() != "AWS_MSK_IAM" {
		t.Fatalf("%+v, %v", s, err)
	}
	// Start only signs; it connects to nothing.
	_, first, err := s.SASL.Start(sasl.WithMetadata(t.Context(), &sasl.Metadata{Host: "b-1.x.kafka.eu-west-1.amazonaws.com", Port: 9098}))
	if err != nil || !strings.Contains(string(first), `"x-amz-credential":"AKIDEXAMPLE/`) {
		t.Errorf("%s, %v", first, err)
	}
}

func TestTheBrokersCAsChooseAmongSeveralKeys(t *testing.T) {
	for _, store := range []string{"two-keys.jks", "two-keys.p12"} {
		s, err := fromProperties(map[string]string{"security.protocol": "SSL", "ssl.keystore.password": "store-pass",
			"ssl.keystore.location": "keystore/testdata/unusual/" + store})
		if err != nil || len(s.TLS.Certificates) != 2 {
			t.Fatal(err)
		}
		for _, want := range s.TLS.Certificates {
			got, _ := s.TLS.GetClientCertificate(&tls.CertificateRequestInfo{AcceptableCAs: [][]byte{want.Leaf.RawIssuer},
				Version: tls.VersionTLS13, SignatureSchemes: []tls.SignatureScheme{tls.ECDSAWithP256AndSHA256}})
			if !got.Leaf.Equal(want.Leaf) {
				t.Errorf("%s: %s, not %s", store, got.Leaf.Subject, want.Leaf.Subject)
			}
		}
	}
}
