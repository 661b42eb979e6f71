package security

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestConfigProviderReferences(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		f := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(f), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(f, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return f
	}
	file := write("secret.properties", "other=x\npass\\ word = geheim\\u00b2\n")
	write("user-a/password", "geheim²")
	env := func(k string) string { return map[string]string{"PASSWORD": "geheim²"}[k] }
	all := CredentialOptions{ResolveProviders: true, SecretsDir: dir, Getenv: env}
	for _, tt := range []struct {
		password string
		given    CredentialOptions
		err      string
	}{
		{"${file:" + file + ":pass word}", all, ""},
		{"${env:PASSWORD}", all, ""},
		{"${env::PASSWORD}", all, ""},
		{"${directory:" + dir + "/user-a:password}", all, ""},
		{"${strimzidir:" + dir + "/user-a:password}", all, ""},
		{"${secrets:user-a:password}", all, ""},
		{"${secrets:kafka/user-a:password}", all, ""},
		{"${secrets:user-a:pass*}", all, ""},
		{"ge${secrets:user-a:none}", all, "file " + dir + "/user-a/none does not exist"},
		{"${env:ELSE}", all, "ELSE is not set in this environment"},
		{"${file:" + file + ":third}", all, "has no key third"},
		{"${file:/none:third}", all, "no such file"},
		{"${directory:/etc:../etc/passwd}", all, "is not a file name"},
		{"${vault:secret/kafka:password}", all, "the config provider vault cannot be resolved here"},
		{"${env:PASSWORD}", CredentialOptions{SecretsDir: dir, Getenv: env}, "add --resolve-secrets"},
		{"${secrets:user-a:password}", CredentialOptions{ResolveProviders: true}, "add --secrets-dir DIR"},
	} {
		s, err := ParseConnectionSettings([]Property{{"security.protocol", "SASL_PLAINTEXT", ""}, {"sasl.mechanism", "SCRAM-SHA-256", ""},
			{"sasl.jaas.config", `a.ScramLoginModule required username="app" password="` + tt.password + `";`, "mm2.properties:3"}}, tt.given)
		if tt.err != "" {
			if err == nil || !strings.Contains(err.Error(), tt.err) || !strings.HasPrefix(err.Error(), "mm2.properties:3: sasl.jaas.config: ") {
				t.Errorf("%s: %v, not %q", tt.password, err, tt.err)
			}
			continue
		}
		if err != nil || s.SASL.(scram).password.Reveal() != "geheim²" || s.Principal() != "User:app" {
			t.Errorf("%s: %+v %v", tt.password, s.SASL, err)
		}
	}
}
