package aws

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestContainerURL sends no request.
func TestContainerURL(t *testing.T) {
	for _, tt := range []struct{ relative, full, want string }{
		{"/v2/credentials/id", "", "http://169.254.170.2/v2/credentials/id"},
		{"/id", "https://agent.example/id", "http://169.254.170.2/id"},
		{"@agent.example/id", "", "http://169.254.170.2/@agent.example/id"},
		{"", "http://169.254.170.23/v1/credentials", "http://169.254.170.23/v1/credentials"},
		{"", "http://[fd00:ec2::23]/v1/credentials", "http://[fd00:ec2::23]/v1/credentials"},
		{"", "http://127.0.0.2:81/id", "http://127.0.0.2:81/id"},
		{"", "https://192.0.2.1/id", "https://192.0.2.1/id"},
		{"", "http://192.0.2.1/id", errPlainHTTP.Error()},
		{"", "file:///id", "is not a valid HTTP address"},
		{"", "", "set one for a container that has a role"},
	} {
		env := map[string]string{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": tt.relative, "AWS_CONTAINER_CREDENTIALS_FULL_URI": tt.full}
		u, err := CredentialsLoader{Getenv: func(k string) string { return env[k] }}.containerURL()
		if err == nil && u.String() != tt.want || err != nil && !strings.HasSuffix(err.Error(), tt.want) {
			t.Errorf("%+v: %v, %v", tt, u, err)
		}
	}
	for address, want := range map[string]error{"[::1]:80": nil, "169.254.170.23:80": nil, "192.0.2.1:80": errPlainHTTP} {
		if err := refuseRemoteAddress("tcp", address, nil); err != want {
			t.Errorf("%s: %v", address, err)
		}
	}
}

func TestContainerCredentials(t *testing.T) {
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/", http.StatusFound)
			return
		}
		fmt.Fprintf(w, `{"AccessKeyId":"FOR-%s","SecretAccessKey":"s","Token":"t","Expiration":"2099-01-01T00:00:00Z"}`,
			r.Header.Get("Authorization"))
	}))
	defer agent.Close()
	dir := t.TempDir()
	write := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	env := map[string]string{"AWS_CONTAINER_CREDENTIALS_FULL_URI": agent.URL, "AWS_CONTAINER_AUTHORIZATION_TOKEN": "env",
		"AWS_SHARED_CREDENTIALS_FILE": write("credentials", "[task]\nrole_arn=arn:x\ncredential_source=EcsContainer"),
		"AWS_CONFIG_FILE":             os.DevNull}
	l, asked := fakeAWS(t, env)
	expect := func(source CredentialsProvider, key string) {
		t.Helper()
		c, err := source(t.Context())
		if err != nil || c.AccessKey != key || c.SessionToken.Reveal() != "t" || c.Expires.Year() != 2099 {
			t.Errorf("%+v, %v; want %s", c, err, key)
		}
	}
	expect(l.FromContainer, "FOR-env")
	for _, token := range []string{"first", "second"} {
		env["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = write("token", token+"\n")
		expect(l.FromContainer, "FOR-"+token)
	}
	expect(l.FromProfile("task", false), "ROLE")
	if got := strings.Join(*asked, " "); got != "POST / AssumeRole arn:x by FOR-second" {
		t.Errorf("STS got %q", got)
	}
	env["AWS_CONTAINER_CREDENTIALS_FULL_URI"] += "/moved"
	if _, err := l.FromContainer(t.Context()); !strings.Contains(fmt.Sprint(err), "returned 302") || strings.Contains(err.Error(), "moved") {
		t.Errorf("redirect: %v", err)
	}
	write("token", "s3cret\nmore")
	if _, err := l.FromContainer(t.Context()); err == nil || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("token of two lines: %v", err)
	}
	if directClient(nil).Transport.(*http.Transport).Proxy != nil {
		t.Error("the agent would be reached through a proxy")
	}
}

func TestCachedCredentialsOutlastAFailedRefresh(t *testing.T) {
	for left, want := range map[time.Duration]string{time.Minute: "A", -time.Second: ""} {
		next, failure := Credentials{AccessKey: "A", Expires: time.Now().Add(left)}, error(nil)
		source := CachingProvider(func(context.Context) (Credentials, error) { return next, failure })
		source(t.Context())
		next, failure = Credentials{}, errors.New("down")
		if c, err := source(t.Context()); c.AccessKey != want || (err == nil) != (want != "") {
			t.Errorf("%v left: %q, %v", left, c.AccessKey, err)
		}
	}
}
