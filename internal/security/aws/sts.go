package aws

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

type Role struct{ ARN, SessionName, ExternalID, Region string }

// AssumeRole returns a provider that calls STS AssumeRole for r, signed with the credentials from the given source.
func (l CredentialsLoader) AssumeRole(r Role, by CredentialsProvider) CredentialsProvider {
	return func(ctx context.Context) (Credentials, error) {
		base, err := by(ctx)
		if err != nil {
			return Credentials{}, err
		}
		form := url.Values{"Action": {"AssumeRole"}}
		if r.ExternalID != "" {
			form.Set("ExternalId", r.ExternalID)
		}
		return l.callSTS(ctx, r, form, &base)
	}
}

func (l CredentialsLoader) assumeWithWebIdentity(ctx context.Context, r Role, file string) (Credentials, error) {
	token, err := limit.Credentials.ReadFile(file)
	if err != nil {
		return Credentials{}, fmt.Errorf("web identity token: %w", err)
	}
	return l.callSTS(ctx, r, url.Values{"Action": {"AssumeRoleWithWebIdentity"}, "WebIdentityToken": {strings.TrimSpace(string(token))}}, nil)
}

// stsEndpoint returns the STS URL of a region. As in AWS's tools, AWS_ENDPOINT_URL_STS overrides it.
func (l CredentialsLoader) stsEndpoint(region string) string {
	switch own := l.env("AWS_ENDPOINT_URL_STS"); {
	case own != "":
		return own
	case strings.HasPrefix(region, "cn-"):
		return "https://sts." + region + ".amazonaws.com.cn/"
	case region == "":
		return "https://sts.amazonaws.com/"
	}
	return "https://sts." + region + ".amazonaws.com/"
}

func (l CredentialsLoader) callSTS(ctx context.Context, r Role, form url.Values, by *Credentials) (Credentials, error) {
	form.Set("Version", "2011-06-15")
	form.Set("RoleArn", r.ARN)
	form.Set("RoleSessionName", cmp.Or(r.SessionName, "mm2doctor"))
	body := form.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, l.stsEndpoint(r.Region), strings.NewReader(body))
	if err != nil {
		return Credentials{}, fmt.Errorf("AWS STS: %w", err)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
	if by != nil {
		sign(req, body, "sts", cmp.Or(r.Region, "us-east-1"), *by, time.Now())
	}
	answer, status, err := sendAndReadBody(httpClient(http.DefaultTransport), req)
	if err != nil {
		return Credentials{}, fmt.Errorf("AWS STS: %w", err)
	}
	type keys struct {
		AccessKeyID     string `xml:"AccessKeyId"`
		SecretAccessKey string
		SessionToken    string
		Expiration      time.Time
	}
	var out struct {
		ByRole  keys   `xml:"AssumeRoleResult>Credentials"`
		ByToken keys   `xml:"AssumeRoleWithWebIdentityResult>Credentials"`
		Code    string `xml:"Error>Code"`
	}
	bad := xml.Unmarshal(answer, &out)
	if !errorCodePattern.MatchString(out.Code) {
		out.Code = "no code"
	}
	if status != http.StatusOK || bad != nil {
		return Credentials{}, fmt.Errorf("cannot assume the role %s: %s returned %d (%s); check its trust policy and the region", r.ARN, req.URL.Host, status, out.Code)
	}
	k := out.ByRole
	if by == nil {
		k = out.ByToken
	}
	if k.AccessKeyID == "" {
		return Credentials{}, errors.New(req.URL.Host + " returned no credentials")
	}
	return Credentials{k.AccessKeyID, secret.New(k.SecretAccessKey), secret.New(k.SessionToken), k.Expiration}, nil
}

var errorCodePattern = lazy.MustCompile(`^[A-Za-z]{3,60}$`)

// FromInstanceMetadata fetches the instance role's credentials from the EC2 metadata service (IMDSv2). It is never used by default.
func (l CredentialsLoader) FromInstanceMetadata(ctx context.Context) (Credentials, error) {
	at := strings.TrimSuffix(cmp.Or(l.env("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "http://169.254.169.254"), "/")
	token := ""
	get := func(method, path string) (string, error) {
		req, err := http.NewRequestWithContext(ctx, method, at+path, nil)
		if err != nil {
			return "", fmt.Errorf("metadata service: %w", err)
		}
		req.Header.Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "300")
		if token != "" {
			req.Header.Set("X-Aws-Ec2-Metadata-Token", token)
		}
		b, status, err := sendAndReadBody(directClient(new(net.Dialer)), req)
		if err != nil || status != http.StatusOK {
			return "", fmt.Errorf("the instance metadata service returned no credentials (status %d, %v); check that this is an EC2 instance with a role", status, err)
		}
		return strings.TrimSpace(string(b)), nil
	}
	const path = "/latest/meta-data/iam/security-credentials/"
	var err error
	if token, err = get(http.MethodPut, "/latest/api/token"); err != nil {
		return Credentials{}, err
	}
	role, err := get(http.MethodGet, path)
	if err != nil {
		return Credentials{}, err
	}
	text, err := get(http.MethodGet, path+url.PathEscape(role))
	if err != nil {
		return Credentials{}, err
	}
	return credentialsFromJSON([]byte(text), "the instance metadata service")
}

func credentialsFromJSON(body []byte, sender string) (Credentials, error) {
	var k struct {
		AccessKeyID     string `json:"AccessKeyId"`
		SecretAccessKey string
		Token           string
		Expiration      time.Time
	}
	if json.Unmarshal(body, &k) != nil || k.AccessKeyID == "" {
		return Credentials{}, errors.New(sender + "'s response contains no credentials")
	}
	return Credentials{k.AccessKeyID, secret.New(k.SecretAccessKey), secret.New(k.Token), k.Expiration}, nil
}

func sendAndReadBody(client *http.Client, req *http.Request) ([]byte, int, error) {
	res, err := client.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err
		}
		return nil, 0, fmt.Errorf("%s did not respond: %w", req.URL.Host, err)
	}
	defer res.Body.Close()
	b, err := limit.Credentials.ReadAll("", res.Body)
	return b, res.StatusCode, err
}
