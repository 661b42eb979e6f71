package aws

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// TestSign uses the example in the AWS documentation of Signature Version 4.
func TestSign(t *testing.T) {
	req, _ := http.NewRequest(http.MethodGet, "https://iam.amazonaws.com/?Action=ListUsers&Version=2010-05-08", nil)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
	keys := Credentials{AccessKey: "AKIDEXAMPLE", SecretKey: secret.New("wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY")}
	sign(req, "", "iam", "us-east-1", keys, time.Date(2015, 8, 30, 12, 36, 0, 0, time.UTC))
	if want := "Signature=5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7"; !strings.HasSuffix(req.Header.Get("Authorization"), want) {
		t.Errorf("%s, not %s", req.Header.Get("Authorization"), want)
	}
}

// fakeAWS serves STS and the instance metadata service locally, and records the requests.
func fakeAWS(t *testing.T, env map[string]string) (CredentialsLoader, *[]string) {
	t.Helper()
	var asked []string
	keys := `<Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration></Credentials>`
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.ParseForm()
		signed := ""
		if a := r.Header.Get("Authorization"); a != "" {
			signed = " by " + strings.TrimPrefix(strings.Split(a, "/")[0], "AWS4-HMAC-SHA256 Credential=")
		}
		asked = append(asked, strings.TrimSpace(r.Method+" "+r.URL.Path+" "+r.Form.Get("Action")+" "+r.Form.Get("RoleArn")+signed))
		switch action := r.Form.Get("Action"); {
		case strings.HasSuffix(r.Form.Get("RoleArn"), "denied"):
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>`)
		case action != "":
			fmt.Fprintf(w, "<%sResponse><%sResult>%s</%sResult></%sResponse>", action, action, keys, action, action)
		case r.Method == http.MethodPut:
			fmt.Fprint(w, "imds-token")
		case r.Header.Get("X-Aws-Ec2-Metadata-Token") != "imds-token":
			w.WriteHeader(http.StatusUnauthorized)
		case strings.HasSuffix(r.URL.Path, "/"):
			fmt.Fprint(w, "node")
		default:
			fmt.Fprint(w, `{"AccessKeyId":"NODE","SecretAccessKey":"s","Token":"t","Expiration":"2099-01-01T00:00:00Z"}`)
		}
	}))
	t.Cleanup(s.Close)
	return CredentialsLoader{Getenv: func(k string) string {
		if k == "AWS_ENDPOINT_URL_STS" || k == "AWS_EC2_METADATA_SERVICE_ENDPOINT" {
			return s.URL
		}
		return env[k]
	}}, &asked
}

const profiles = `[default]
aws_access_key_id = DEFAULT
aws_secret_access_key = s
[plain]
aws_access_key_id=PLAIN   # a comment
aws_secret_access_key=s
`

const config = `[profile role]
role_arn = arn:aws:iam::1:role/r
source_profile = plain
region = eu-west-1
[profile loop]
role_arn = arn:aws:iam::1:role/r
source_profile = loop2
[profile loop2]
role_arn = arn:aws:iam::1:role/r
source_profile = loop
[profile denied]
role_arn = arn:aws:iam::1:role/denied
source_profile = plain
[profile sso]
sso_session = corp
[profile node]
role_arn = arn:aws:iam::1:role/r
credential_source = Ec2InstanceMetadata
[profile web]
role_arn = arn:aws:iam::1:role/w
web_identity_token_file = TOKEN
`

func TestCredentialSources(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		f := filepath.Join(dir, name)
		if err := os.WriteFile(f, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return f
	}
	token := write("token", "web-token\n")
	env := map[string]string{"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s", "AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn:aws:iam::1:role/pod",
		"AWS_SHARED_CREDENTIALS_FILE": write("credentials", profiles), "AWS_CONFIG_FILE": write("config", strings.ReplaceAll(config, "TOKEN", token))}
	l, asked := fakeAWS(t, env)
	nothing, _ := fakeAWS(t, nil)
	for _, tt := range []struct {
		name   string
		source CredentialsProvider
		key    string
		err    string
		asked  string
	}{
		{"environment", l.FromEnvironment, "ENV", "", ""},
		{"environment without", nothing.FromEnvironment, "", "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", ""},
		{"web identity", l.FromWebIdentity, "ROLE", "", "POST / AssumeRoleWithWebIdentity arn:aws:iam::1:role/pod"},
		{"web identity without", nothing.FromWebIdentity, "", "AWS_ROLE_ARN", ""},
		{"profile", l.FromProfile("plain", false), "PLAIN", "", ""},
		{"default profile", l.FromProfile("default", false), "DEFAULT", "", ""},
		{"profile with a role", l.FromProfile("role", false), "ROLE", "", "POST / AssumeRole arn:aws:iam::1:role/r by PLAIN"},
		{"profile with a web identity", l.FromProfile("web", false), "ROLE", "", "POST / AssumeRoleWithWebIdentity arn:aws:iam::1:role/w"},
		{"loop", l.FromProfile("loop", false), "", "refers back to itself", ""},
		{"denied", l.FromProfile("denied", false), "", "returned 403 (AccessDenied); check its trust policy", "POST / AssumeRole arn:aws:iam::1:role/denied by PLAIN"},
		{"sso", l.FromProfile("sso", false), "", "aws configure export-credentials --profile sso", ""},
		{"no such profile", l.FromProfile("prod", false), "", `no AWS profile "prod"`, ""},
		{"the instance unasked", l.FromProfile("node", false), "", "--aws-instance-metadata", ""},
		{"the instance asked", l.FromProfile("node", true), "ROLE", "", "PUT /latest/api/token GET /latest/meta-data/iam/security-credentials/ GET /latest/meta-data/iam/security-credentials/node POST / AssumeRole arn:aws:iam::1:role/r by NODE"},
		{"role of the environment", l.AssumeRole(Role{ARN: "arn:x"}, l.FromEnvironment), "ROLE", "", "POST / AssumeRole arn:x by ENV"},
	} {
		*asked = nil
		c, err := tt.source(context.Background())
		if c.AccessKey != tt.key || tt.err == "" && err != nil || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
			t.Errorf("%s: %q %v", tt.name, c.AccessKey, err)
		}
		if got := strings.Join(*asked, " "); got != tt.asked {
			t.Errorf("%s asked %q, not %q", tt.name, got, tt.asked)
		}
	}
}

func TestCredentialsAreCachedUntilNearExpiry(t *testing.T) {
	n := 0
	ends := time.Now().Add(time.Hour)
	s := CachingProvider(func(context.Context) (Credentials, error) {
		n++
		return Credentials{AccessKey: "A", Expires: ends}, nil
	})
	for range 3 {
		s(context.Background())
	}
	if n != 1 {
		t.Errorf("fetched %d times", n)
	}
	ends = time.Now().Add(time.Minute)
	s = CachingProvider(func(context.Context) (Credentials, error) {
		n++
		return Credentials{AccessKey: "A", Expires: ends}, nil
	})
	s(context.Background())
	if s(context.Background()); n != 3 {
		t.Errorf("credentials about to end were kept: %d", n)
	}
}

func TestEndpoint(t *testing.T) {
	l := CredentialsLoader{Getenv: func(string) string { return "" }}
	for region, want := range map[string]string{"": "https://sts.amazonaws.com/", "eu-west-1": "https://sts.eu-west-1.amazonaws.com/", "cn-north-1": "https://sts.cn-north-1.amazonaws.com.cn/"} {
		if got := l.stsEndpoint(region); got != want {
			t.Errorf("%s: %s", region, got)
		}
	}
}
