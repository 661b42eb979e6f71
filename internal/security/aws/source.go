// Package aws obtains AWS credentials from the environment, a profile, a web identity, an assumed role, a container's agent or instance
// metadata.
//
// There is no default credential chain: only the source that the caller names is read or contacted. Errors never contain secrets.
package aws

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Credentials is an AWS access key pair. Temporary credentials also have a session token and an expiry.
type Credentials struct {
	AccessKey    string
	SecretKey    secret.Text
	SessionToken secret.Text
	Expires      time.Time // zero if the credentials do not expire
}

type CredentialsProvider func(context.Context) (Credentials, error)

// CredentialsLoader provides the environment variables that credential sources use. The zero value uses the process's own.
type CredentialsLoader struct {
	Getenv func(string) string
}

func (l CredentialsLoader) env(name string) string {
	if l.Getenv != nil {
		return l.Getenv(name)
	}
	return os.Getenv(name)
}

// httpClient returns a client that follows no redirect, which could pass a token on to another host.
func httpClient(transport http.RoundTripper) *http.Client {
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &http.Client{Transport: transport, Timeout: 10 * time.Second, CheckRedirect: stay}
}

// directClient returns a client for an agent on this host. It ignores HTTP_PROXY: a proxy would see the credentials, or return its own.
func directClient(dialer *net.Dialer) *http.Client {
	return httpClient(&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true})
}

func StaticProvider(c Credentials) CredentialsProvider {
	return func(context.Context) (Credentials, error) { return c, nil }
}

func (l CredentialsLoader) FromEnvironment(context.Context) (Credentials, error) {
	c := Credentials{
		AccessKey:    l.env("AWS_ACCESS_KEY_ID"),
		SecretKey:    secret.New(l.env("AWS_SECRET_ACCESS_KEY")),
		SessionToken: secret.New(l.env("AWS_SESSION_TOKEN")),
	}
	if c.AccessKey == "" || c.SecretKey.IsEmpty() {
		return Credentials{}, errors.New("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are not both set in the environment")
	}
	return c, nil
}

// FromWebIdentity exchanges the token in AWS_WEB_IDENTITY_TOKEN_FILE for credentials of AWS_ROLE_ARN, as EKS pods do.
func (l CredentialsLoader) FromWebIdentity(ctx context.Context) (Credentials, error) {
	r := Role{ARN: l.env("AWS_ROLE_ARN"), SessionName: l.env("AWS_ROLE_SESSION_NAME"), Region: l.env("AWS_REGION")}
	file := l.env("AWS_WEB_IDENTITY_TOKEN_FILE")
	if r.ARN == "" || file == "" {
		return Credentials{}, errors.New("AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE are not both set in the environment")
	}
	return l.assumeWithWebIdentity(ctx, r, file)
}

// CachingProvider wraps s and caches its credentials until five minutes before they expire. If s then fails to renew
// them, the cached credentials stay in use until they expire.
func CachingProvider(s CredentialsProvider) CredentialsProvider {
	var c Credentials
	lock := make(chan struct{}, 1)
	return func(ctx context.Context) (Credentials, error) {
		select {
		case lock <- struct{}{}:
		case <-ctx.Done():
			return Credentials{}, fmt.Errorf("AWS credentials: %w", ctx.Err())
		}
		defer func() { <-lock }()
		if c.AccessKey != "" && (c.Expires.IsZero() || time.Until(c.Expires) > 5*time.Minute) {
			return c, nil
		}
		fresh, err := s(ctx)
		if err == nil {
			c = fresh
		} else if time.Now().Before(c.Expires) {
			return c, nil
		}
		return fresh, err
	}
}
