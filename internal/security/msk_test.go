package security

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/segmentio/kafka-go/sasl"
)

const iamModule = "software.amazon.msk.auth.iam.IAMLoginModule required"

// start begins authentication as for an MSK broker and returns the first message. It opens no connection.
func start(t *testing.T, jaas string, given CredentialOptions) ([]byte, error) {
	t.Helper()
	s, err := ParseConnectionSettings([]Property{{"security.protocol", "SASL_SSL", ""}, {"sasl.mechanism", "AWS_MSK_IAM", ""}, {"sasl.jaas.config", jaas, "c.properties:3"},
		{"sasl.client.callback.handler.class", iamHandler, ""}}, given)
	if err != nil {
		return nil, err
	}
	ctx := sasl.WithMetadata(context.Background(), &sasl.Metadata{Host: "b-1.demo.abc.c2.kafka.eu-west-1.amazonaws.com", Port: 9098})
	_, first, err := s.SASL.Start(ctx)
	return first, err
}

// TestMSKSignature recomputes the signature from the format that Amazon published with its client.
func TestMSKSignature(t *testing.T) {
	env := map[string]string{"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "s3cret/word+", "AWS_SESSION_TOKEN": "to/ken=="}
	first, err := start(t, iamModule+";", CredentialOptions{AWSCredentials: "env", Getenv: func(k string) string { return env[k] }})
	if err != nil {
		t.Fatal(err)
	}
	var said map[string]string
	if err := json.Unmarshal(first, &said); err != nil {
		t.Fatal(err)
	}
	const host = "b-1.demo.abc.c2.kafka.eu-west-1.amazonaws.com"
	stamp := said["x-amz-date"]
	scope := stamp[:8] + "/eu-west-1/kafka-cluster/aws4_request"
	for k, want := range map[string]string{"version": "2020_10_22", "host": host, "user-agent": "mm2doctor", "action": "kafka-cluster:Connect", "x-amz-algorithm": "AWS4-HMAC-SHA256",
		"x-amz-credential": "AKIDEXAMPLE/" + scope, "x-amz-security-token": "to/ken==", "x-amz-signedheaders": "host", "x-amz-expires": "900"} {
		if said[k] != want {
			t.Errorf("%s is %q, not %q", k, said[k], want)
		}
	}
	if len(said) != 11 {
		t.Errorf("%d fields: %v", len(said), said)
	}
	query := "Action=kafka-cluster%3AConnect&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=" + url.QueryEscape(said["x-amz-credential"]) + "&X-Amz-Date=" + stamp +
		"&X-Amz-Expires=900&X-Amz-Security-Token=to%2Fken%3D%3D&X-Amz-SignedHeaders=host"
	hash := func(s string) string { sum := sha256.Sum256([]byte(s)); return hex.EncodeToString(sum[:]) }
	request := "GET\n/\n" + query + "\nhost:" + host + "\n\nhost\n" + hash("")
	key := []byte("AWS4" + env["AWS_SECRET_ACCESS_KEY"])
	for _, part := range []string{stamp[:8], "eu-west-1", "kafka-cluster", "aws4_request", "AWS4-HMAC-SHA256\n" + stamp + "\n" + scope + "\n" + hash(request)} {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(part))
		key = h.Sum(nil)
	}
	if said["x-amz-signature"] != hex.EncodeToString(key) {
		t.Errorf("signature %s, not %x", said["x-amz-signature"], key)
	}
}

// TestMSKUsesOnlyConfiguredCredentialSource: if none is configured, none is read.
func TestMSKUsesOnlyConfiguredCredentialSource(t *testing.T) {
	asked := false
	env := func(k string) string {
		asked = true
		return map[string]string{"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s3cret", "AWS_SHARED_CREDENTIALS_FILE": "/none", "AWS_CONFIG_FILE": "/none"}[k]
	}
	static := iamModule + ` awsRoleAccessKeyId="STATIC" awsRoleSecretAccessKey="s3cret";`
	for _, tt := range []struct{ name, jaas, flag, key, err string }{
		{"nothing named", iamModule + ";", "", "", "specifies no AWS credentials, and default locations are not searched; choose a source: --aws-credentials env"},
		{"in the login module", static, "", "STATIC/", ""},
		{"a flag before the module", static, "env", "ENV/", ""},
		{"a profile that is not there", iamModule + ` awsProfileName="prod";`, "", "", `no AWS profile "prod" in /none`},
	} {
		asked = false
		first, err := start(t, tt.jaas, CredentialOptions{AWSCredentials: tt.flag, Getenv: env})
		if tt.err == "" && (err != nil || !strings.Contains(string(first), `"x-amz-credential":"`+tt.key)) || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
			t.Errorf("%s: %s %v", tt.name, first, err)
		}
		var own *PropertyError
		if err != nil && (!errors.As(err, &own) || own.Origin != "c.properties:3" || strings.Contains(err.Error(), "s3cret")) {
			t.Errorf("%s: %v", tt.name, err)
		}
		if tt.name == "nothing named" && asked {
			t.Error("the environment was looked at without being named")
		}
	}
}

func TestMSKSignsForRegionInHostName(t *testing.T) {
	env := map[string]string{"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "ca-central-1"}
	properties := []Property{{"security.protocol", "SASL_SSL", ""}, {"sasl.mechanism", "AWS_MSK_IAM", ""}, {"sasl.jaas.config", iamModule + ";", ""}}
	s, err := ParseConnectionSettings(properties, CredentialOptions{AWSCredentials: "env", Getenv: func(k string) string { return env[k] }})
	if err != nil {
		t.Fatal(err)
	}
	for host, region := range map[string]string{
		"b-1.eu-west-1.example.com":                              "eu-west-1",
		"kafka-ap-southeast-2-b1.example.com":                    "ap-southeast-2",
		"b-1.us-east-1.abc.c2.kafka.us-gov-west-1.amazonaws.com": "us-gov-west-1",
		"b-1.x.c2.kafka.eusc-de-east-1.amazonaws.eu":             "eusc-de-east-1",
		"b-1.x.c2.kafka.cn-northwest-1.amazonaws.com.cn":         "cn-northwest-1",
		"my-broker-1.example.com":                                "ca-central-1",
	} {
		_, login, err := s.SASL.Start(sasl.WithMetadata(context.Background(), &sasl.Metadata{Host: host, Port: 9098}))
		if err != nil || !strings.Contains(string(login), "/"+region+"/kafka-cluster/") {
			t.Errorf("%s: %v, want %s in %s", host, err, region, login)
		}
	}
}
