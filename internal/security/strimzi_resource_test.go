package security_test

import (
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/security"
)

// firstSASLMessage resolves a resource whose source cluster has the given fields, with one Secret, and starts to authenticate.
func firstSASLMessage(t *testing.T, fields string, secret map[string][]byte) (string, error) {
	t.Helper()
	all, err := conf.ParseStrimzi("mm2.yaml", []byte(`apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: x}
spec:
  connectCluster: b
  clusters:
  - {alias: a, bootstrapServers: 'a:1', `+fields+`}
  - {alias: b, bootstrapServers: 'b:1'}
  mirrors:
  - {sourceCluster: a, targetCluster: b, sourceConnector: {}}
`), mm2.Version{})
	if err != nil {
		t.Fatal(err)
	}
	settings, _ := all[0].AdminClientSettings("a")
	var properties []security.Property
	for _, e := range append(settings, all[0].Clusters[0].Credentials...) {
		properties = append(properties, security.Property{Key: e.Key, Value: e.Value, Origin: e.Origin()})
	}
	s, err := security.ParseConnectionSettings(properties, security.CredentialOptions{
		ReadSecret: func(_, _ string) (map[string][]byte, error) { return secret, nil }})
	if err != nil || s.SASL == nil {
		return s.Protocol, err
	}
	_, first, err := s.SASL.Start(t.Context())
	return string(first), err
}

func TestStrimziOAuthFields(t *testing.T) {
	requests := make(chan string, 2)
	idp := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.ParseForm()
		form, _ := url.QueryUnescape(r.PostForm.Encode())
		id, secret, _ := r.BasicAuth()
		if secret == "a%2Bb" { // this provider does not decode
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		requests <- strings.TrimSpace(id + ":" + secret + " " + form + " " + r.Header.Get("Accept"))
		fmt.Fprint(w, `{"access_token":"issued"}`)
	}))
	idp.Config.ErrorLog = log.New(io.Discard, "", 0)
	idp.StartTLS()
	defer idp.Close()
	tokenFile := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(tokenFile, []byte("from-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	secret := map[string][]byte{"k": []byte("value\n"), "plus": []byte("a+b"),
		"ca.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: idp.Certificate().Raw})}
	const ref, trust = "{secretName: s, key: k}", "tlsTrustedCertificates: [{secretName: s, pattern: '*.crt'}], "
	endpoint := "clientId: me, tokenEndpointUri: '" + idp.URL + "', "
	otherName := strings.Replace(endpoint, "127.0.0.1", "localhost", 1)
	const issued, withSecret = "issued\x01", "me:value grant_type=client_credentials application/json"
	for _, tt := range []struct{ fields, request, want string }{
		{endpoint + trust + "clientSecret: " + ref, withSecret, issued},
		{endpoint + trust + "clientSecret: {secretName: s, key: plus}", "me:a+b grant_type=client_credentials application/json", issued},
		{endpoint + trust + "grantType: own, scope: s, audience: a, includeAcceptHeader: false, clientSecret: " + ref,
			"me:value audience=a&grant_type=own&scope=s", issued},
		{endpoint + trust + "saslExtensions: {logicalCluster: lkc-1, identityPoolId: pool-2}, clientSecret: " + ref,
			withSecret, issued + "identityPoolId=pool-2\x01logicalCluster=lkc-1\x01"},
		{endpoint + trust + "refreshToken: " + ref, ": client_id=me&grant_type=refresh_token&refresh_token=value application/json", issued},
		{endpoint + trust + "username: u, passwordSecret: {secretName: s, password: k}",
			"me: grant_type=password&password=value&username=u application/json", issued},
		{endpoint + trust + "clientAssertionType: t, clientAssertion: " + ref,
			": client_assertion=value&client_assertion_type=t&client_id=me&grant_type=client_credentials application/json", issued},
		{endpoint + trust + "clientAssertionType: t, clientAssertionLocation: '" + tokenFile + "'",
			": client_assertion=from-file&client_assertion_type=t&client_id=me&grant_type=client_credentials application/json", issued},
		{otherName + trust + "disableTlsHostnameVerification: true, clientSecret: " + ref, withSecret, issued},
		{endpoint + trust + "accessTokenLocation: /mnt/mm2doctor-test/token, clientSecret: " + ref, withSecret, issued},
		{"accessToken: " + ref, "", "value\x01"},
		{"accessTokenLocation: '" + tokenFile + "', accessToken: " + ref, "", "from-file\x01"},
	} {
		got, err := firstSASLMessage(t, "authentication: {type: oauth, "+tt.fields+"}", secret)
		request := ""
		if len(requests) > 0 {
			request = <-requests
		}
		if err != nil || got != "n,,\x01auth=Bearer "+tt.want+"\x01" || request != tt.request {
			t.Errorf("%s: request %q, message %q, %v", tt.fields, request, got, err)
		}
	}
	for fields, want := range map[string]string{
		endpoint + "clientSecret: " + ref:                "in a resource: tlsTrustedCertificates",
		otherName + trust + "clientSecret: " + ref:       "not localhost",
		"accessTokenLocation: /mnt/mm2doctor-test/token": "a path inside the MirrorMaker 2 pod",
	} {
		_, err := firstSASLMessage(t, "authentication: {type: oauth, "+fields+"}", secret)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", fields, err)
		}
	}
}

// TestStrimziPasswords: a Secret gives the password that MirrorMaker 2 sends, which has passed through JAAS text unescaped.
func TestStrimziPasswords(t *testing.T) {
	const plain = "authentication: {type: plain, username: u, passwordSecret: {secretName: s, password: k}}"
	for content, want := range map[string]string{
		"s3cret": "s3cret", "s3cret\n": "s3cret", "s3cret\r\n": "s3cret", " s3 'cret'; ": " s3 'cret'; ", "${env:s3cret}": "${env:s3cret}",
		`s3\"cret`: `s3"cret`, `s3\\cret`: `s3\cret`, `s3\cret`: "s3cret",
		`s3"cret`: "", `s3cret\`: "", "s3\ncret": "",
	} {
		got, err := firstSASLMessage(t, plain, map[string][]byte{"k": []byte(content)})
		if want != "" && (err != nil || got != "\x00u\x00"+want) {
			t.Errorf("%q: %q, %v", content, got, err)
		}
		if want == "" && (err == nil || !strings.Contains(err.Error(), "Strimzi does not escape") || strings.Contains(err.Error(), "s3")) {
			t.Errorf("%q: %v", content, err)
		}
	}
}

func TestStrimziCustomAuthenticationAndOverrides(t *testing.T) {
	const login = `sasl.mechanism: PLAIN, sasl.jaas.config: 'a.PlainLoginModule required username="own" password="${secrets:ns/s:k}";'`
	const overridden = "authentication: {type: plain, username: u, passwordSecret: {secretName: s, password: other}}"
	for fields, want := range map[string]string{
		"authentication: {type: custom, sasl: true, config: {security.protocol: SSL, " + login + "}}": "\x00own\x00value",
		"authentication: {type: custom, config: {" + login + "}}":                                     "PLAINTEXT",
		overridden + ", config: {" + login + "}":                                                      "\x00own\x00value",
	} {
		if got, err := firstSASLMessage(t, fields, map[string][]byte{"k": []byte("value")}); err != nil || got != want {
			t.Errorf("%s: %q, %v", fields, got, err)
		}
	}
}
