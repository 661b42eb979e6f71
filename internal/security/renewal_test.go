package security

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/segmentio/kafka-go/sasl"
)

// renewalTrial is a Renewer over properties given as lines KEY=VALUE.
type renewalTrial struct {
	*Renewer
	t        *testing.T
	lines    string
	settings ConnectionSettings
}

func newRenewalTrial(t *testing.T, options CredentialOptions, lines string) *renewalTrial {
	t.Helper()
	r := &renewalTrial{t: t, lines: lines}
	var err error
	r.Renewer, r.settings, err = NewRenewer(func() (entries []Property, _ error) {
		for line := range strings.Lines(r.lines) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			entries = append(entries, Property{Key: key, Value: value})
		}
		return entries, nil
	}, options)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// expectLogin starts a login as if a check were due. Its first message must contain secret, and the renewal's error must contain problem.
func (r *renewalTrial) expectLogin(secret string, number int, problem string) {
	r.t.Helper()
	r.checkedAt = time.Time{}
	r.Current()
	ctx := sasl.WithMetadata(r.t.Context(), &sasl.Metadata{Host: "b-1.demo.abc.c2.kafka.eu-west-1.amazonaws.com", Port: 9098})
	_, first, err := r.settings.SASL.Start(ctx)
	if err != nil || !strings.Contains(string(first), secret) {
		r.t.Fatalf("login %q, %v; want %q", first, err, secret)
	}
	_, got, err := r.Current()
	if got != number || (err == nil) != (problem == "") || !strings.Contains(fmt.Sprint(err), problem) {
		r.t.Fatalf("generation %d, %v; want %d, %q", got, err, number, problem)
	}
}

func rewrite(t *testing.T, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func plainLines(password string) string {
	return "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=a.PlainLoginModule required username=app password=\"" +
		password + `";`
}

func TestRenewedProviderValues(t *testing.T) {
	dir := t.TempDir()
	name := dir + "/user/password"
	for placeholder, prefix := range map[string]string{
		"${file:" + name + ":p}": "p=", "${directory:" + dir + "/user:password}": "", "${strimzisecrets:kafka/user:password}": "",
	} {
		rewrite(t, name, prefix+"first")
		r := newRenewalTrial(t, CredentialOptions{ResolveProviders: true, SecretsDir: dir}, plainLines(placeholder))
		r.expectLogin("first", 0, "")
		rewrite(t, name, prefix+"other")
		r.expectLogin("other", 1, "")
		os.Remove(name)
		r.expectLogin("other", 1, name)
		rewrite(t, name, prefix+"other")
		r.expectLogin("other", 1, "")
	}
}

func TestRenewedPropertiesCannotChangeTheProtocol(t *testing.T) {
	r := newRenewalTrial(t, CredentialOptions{}, plainLines("first"))
	r.lines = ""
	r.expectLogin("first", 0, "security.protocol: it or sasl.mechanism has changed since the start")
	if config, _, _ := r.Current(); config == nil {
		t.Error("an empty file turned TLS off")
	}
	r.lines = plainLines("second")
	r.expectLogin("second", 1, "")
}

func TestSecretIsCheckedOnceASecondAndNotAwaitedLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reads, password, delay, failure := 0, "first", time.Duration(0), error(nil)
		r := newRenewalTrial(t, CredentialOptions{ReadSecret: func(string, string) (map[string][]byte, error) {
			reads++
			time.Sleep(delay)
			return map[string][]byte{"password": []byte(password)}, failure
		}}, plainLines("${secrets:user:password}"))
		for range 25 {
			time.Sleep(100 * time.Millisecond)
			r.Current()
		}
		if reads != 3 {
			t.Errorf("%d reads in 2.5 s", reads)
		}
		password, failure = "second", errors.New("the API server is down")
		r.expectLogin("first", 0, "the API server is down")
		delay, failure = time.Minute, nil
		time.Sleep(checkInterval)
		begun := time.Now()
		r.Current()
		if r.Current(); time.Since(begun) != maxCheckWait {
			t.Errorf("waited %v", time.Since(begun))
		}
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		delay = 0
		r.expectLogin("second", 1, "")
	})
}

func TestRenewedStores(t *testing.T) {
	first, second := newPKI(t, "first"), newPKI(t, "second")
	keys, trusted := file(t, "key.pem", first.key+first.cert), file(t, "ca.pem", first.ca)
	r := newRenewalTrial(t, CredentialOptions{}, "security.protocol=SSL\nssl.keystore.type=PEM\nssl.truststore.type=PEM\n"+
		"ssl.keystore.location="+keys+"\nssl.truststore.location="+trusted)
	for _, step := range []struct {
		file, text, want string
	}{
		{keys, second.key, "first, first CA true, generation 0, failed true"},
		{keys, second.key + second.cert, "second, first CA true, generation 1, failed false"},
		{trusted, second.ca, "second, first CA false, generation 2, failed false"},
	} {
		rewrite(t, step.file, step.text)
		r.checkedAt = time.Time{}
		config, number, err := r.Current()
		got := fmt.Sprintf("%s, first CA %v, generation %d, failed %v",
			config.Certificates[0].Leaf.Subject.CommonName, config.RootCAs.Equal(r.settings.TLS.RootCAs), number, err != nil)
		if got != step.want {
			t.Errorf("%s (%v), not %s", got, err, step.want)
		}
	}
}

func TestRenewedTokenFile(t *testing.T) {
	token := func(signature string) string {
		return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Unix()+3600)) + "." + signature
	}
	name := filepath.Join(t.TempDir(), "token")
	for _, source := range []string{
		";\n" + handlerKey + "=" + newHandler + "\n" + endpointKey + "=file://" + name,
		` oauth.access.token.location="` + name + "\";\n" + handlerKey + "=" + strimziHandler,
	} {
		rewrite(t, name, token("first"))
		r := newRenewalTrial(t, CredentialOptions{},
			"security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=a.OAuthBearerLoginModule required"+source)
		r.expectLogin("first", 0, "")
		os.Remove(name)
		r.expectLogin("first", 1, name)
		rewrite(t, name, token("second")) // long before the first expires
		r.expectLogin("second", 2, "")
	}
}

// stsDouble returns an environment with a profile file, and counts the requests to its STS, which returns the key ROLE.
func stsDouble(t *testing.T, profiles string) (getenv func(string) string, requests *atomic.Int32) {
	requests = new(atomic.Int32)
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "<R><AssumeRoleResult><Credentials><AccessKeyId>ROLE%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"+
			"<Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></R>", requests.Add(1))
	}))
	t.Cleanup(sts.Close)
	env := map[string]string{"AWS_ENDPOINT_URL_STS": sts.URL, "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": profiles}
	return func(name string) string { return env[name] }, requests
}

const profileAndRole = "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=" + iamModule +
	` awsProfileName="p" awsRoleArn="arn:aws:iam::1:role/r";`

func TestRenewedProfileAssumesItsRoleAgainOnlyAfterAChange(t *testing.T) {
	profiles := file(t, "credentials", "[p]\naws_access_key_id=FIRST\naws_secret_access_key=s")
	getenv, _ := stsDouble(t, profiles)
	r := newRenewalTrial(t, CredentialOptions{AWSCredentials: "profile:p", Getenv: getenv}, profileAndRole)
	r.expectLogin("ROLE1/", 0, "")
	rewrite(t, profiles, "[p]\naws_access_key_id=FIRST\naws_secret_access_key=s")
	r.expectLogin("ROLE1/", 0, "")
	rewrite(t, profiles, "[p]\naws_access_key_id=SEC")
	r.expectLogin("ROLE1/", 1, profiles)
	rewrite(t, profiles, "[p]\naws_access_key_id=SECOND\naws_secret_access_key=s")
	r.expectLogin("ROLE2/", 2, "")
}

func TestProfileInLoginModuleComesBeforeItsRole(t *testing.T) {
	getenv, requests := stsDouble(t, file(t, "credentials", "[p]\naws_access_key_id=OWN\naws_secret_access_key=s"))
	r := newRenewalTrial(t, CredentialOptions{Getenv: getenv}, profileAndRole)
	r.expectLogin("OWN/", 0, "")
	if note := strings.Join(r.settings.Notes, "\n"); requests.Load() != 0 || !strings.HasSuffix(note, "add --aws-credentials profile:p") {
		t.Errorf("%d requests to STS, note %q", requests.Load(), note)
	}
}
