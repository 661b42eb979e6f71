package security

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// tokenEndpoint requests OAuth 2 tokens with the client credentials grant (RFC 6749, 4.4), exactly as Kafka's client does. An OAuth library
// would URL-encode the client ID and secret in the header, which Kafka by default does not (sasl.oauthbearer.header.urlencode).
type tokenEndpoint struct {
	p          props
	key        string // the property that configures the endpoint, for errors
	url        string
	id, secret string
	form       url.Values
	escape     bool
	http       *http.Client
}

// kafkaTokenSource returns the token source configured for Kafka's own callback handler: a file or an HTTP endpoint.
func kafkaTokenSource(l loginModule) (func(context.Context) (string, error), error) {
	p := l.p
	if class := p.get(retrieverKey); strings.HasSuffix(class, ".JwtBearerJwtRetriever") {
		return nil, p.err(retrieverKey, "the JWT bearer grant is not supported", tokenFileHint)
	}
	where := p.get(endpointKey)
	if where == "" {
		return nil, p.err(endpointKey, "it is not set, so no token can be requested", "set it to the URL of your identity provider's token endpoint, or to file:///PATH")
	}
	u, err := url.Parse(where)
	switch {
	case err == nil && u.Scheme == "file":
		return tokenFile(p, endpointKey, u.Path), nil
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Host == "":
		return nil, p.err(endpointKey, "it is not a valid URL", "use https://HOST/PATH or file:///PATH")
	}
	t := tokenEndpoint{p: p, key: endpointKey, url: where, form: url.Values{"grant_type": {"client_credentials"}},
		id:     cmp.Or(p.get("sasl.oauthbearer.client.credentials.client.id"), l.options["clientId"]),
		secret: cmp.Or(p.get("sasl.oauthbearer.client.credentials.client.secret"), l.options["clientSecret"]),
		escape: strings.EqualFold(p.get("sasl.oauthbearer.header.urlencode"), "true")}
	if scope := cmp.Or(p.get("sasl.oauthbearer.scope"), l.options["scope"]); scope != "" {
		t.form.Set("scope", scope)
	}
	if t.id == "" || t.secret == "" {
		return nil, l.err("the login module has no clientId and clientSecret", "use "+exampleJAAS["OAUTHBEARER"])
	}
	t.http, err = l.httpClient("")
	return t.fetch, err
}

func strimziTokenSource(l loginModule) (func(context.Context) (string, error), error) {
	o := l.options
	if token := o["oauth.access.token"]; token != "" {
		return func(context.Context) (string, error) { return token, nil }, nil
	}
	if file := o["oauth.access.token.location"]; file != "" {
		return tokenFile(l.p, jaasKey, file), nil
	}
	t := tokenEndpoint{p: l.p, key: jaasKey, url: o["oauth.token.endpoint.uri"], id: o["oauth.client.id"], secret: o["oauth.client.secret"], escape: true,
		form: url.Values{"grant_type": {"client_credentials"}}}
	for option, field := range map[string]string{"oauth.scope": "scope", "oauth.audience": "audience"} {
		if o[option] != "" {
			t.form.Set(field, o[option])
		}
	}
	if t.url == "" || t.id == "" || t.secret == "" {
		return nil, l.err("of Strimzi's token options, oauth.client.secret, oauth.access.token and oauth.access.token.location are supported, but none is fully configured",
			"set oauth.token.endpoint.uri, oauth.client.id and oauth.client.secret")
	}
	var err error
	t.http, err = l.httpClient("oauth.")
	return t.fetch, err
}

// httpClient returns a client that uses the login module's ssl.* options. The top-level ssl.* properties apply only to brokers.
func (l loginModule) httpClient(prefix string) (*http.Client, error) {
	p := props{m: map[string]Property{}, used: map[string]string{}}
	for k, v := range l.options {
		if k = strings.TrimPrefix(k, prefix); strings.HasPrefix(k, "ssl.") {
			p.m[k] = Property{Key: k, Value: v, Origin: l.p.m[jaasKey].Origin}
		}
	}
	cfg, err := tlsConfig(p)
	if err != nil {
		return nil, err
	}
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.TLSClientConfig = cfg
	return &http.Client{Transport: t, Timeout: 15 * time.Second, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}, nil
}

func (t tokenEndpoint) fetch(ctx context.Context) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, strings.NewReader(t.form.Encode()))
	if err != nil {
		return "", t.p.err(t.key, "it is not a valid URL", "use https://HOST/PATH")
	}
	id, secret := t.id, t.secret
	if t.escape {
		id, secret = url.QueryEscape(id), url.QueryEscape(secret)
	}
	req.SetBasicAuth(id, secret)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Accept", "application/json")
	res, err := t.http.Do(req)
	if err != nil {
		var u *url.Error
		if errors.As(err, &u) {
			err = u.Err // drop the URL, which may contain a password
		}
		return "", t.p.err(t.key, "no token: the endpoint "+req.URL.Host+" did not respond: "+err.Error(), "check the URL, and that this host can reach it")
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err != nil {
		return "", t.p.err(t.key, "no token: the response from "+req.URL.Host+" was cut off: "+err.Error(), "run again")
	}
	var answer struct {
		Token string `json:"access_token"`
		ID    string `json:"id_token"`
		Error string `json:"error"`
	}
	notJSON := json.Unmarshal(body, &answer) != nil
	said := fmt.Sprintf("no token: %s returned %s", req.URL.Host, res.Status)
	if errorCode.MatchString(answer.Error) {
		said += " (" + answer.Error + ")"
	}
	switch {
	case res.StatusCode == http.StatusUnauthorized, answer.Error == "invalid_client", answer.Error == "unauthorized_client":
		return "", t.p.err(t.key, said, "check the client ID and secret; the client must be allowed to use the client_credentials grant")
	case answer.Error == "invalid_scope":
		return "", t.p.err(t.key, said, "correct or remove the scope")
	case res.StatusCode/100 == 3:
		return "", t.p.err(t.key, said, "use the URL that it redirects to")
	case res.StatusCode/100 != 2:
		return "", t.p.err(t.key, said, "check that this is the token endpoint, and check the provider's log")
	case notJSON:
		return "", t.p.err(t.key, said+" without JSON", "check that this is the token endpoint: it often ends in /token")
	}
	return validateToken(t.p, t.key, cmp.Or(answer.Token, answer.ID))
}

// errorCode matches OAuth error codes (RFC 6749, 5.2). No other part of a response body is ever shown.
var errorCode = lazy.MustCompile(`^[a-z_]{3,40}$`)

// tokenFile rereads the file on every call, because another process renews the token.
func tokenFile(p props, key, file string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) {
		b, err := limit.Credentials.ReadFile(file)
		if err != nil {
			return "", p.err(key, "no token: "+err.Error(), "specify a file that this user can read and that contains only the token")
		}
		return validateToken(p, key, strings.TrimSpace(string(b)))
	}
}

func validateToken(p props, key, token string) (string, error) {
	if token == "" {
		return "", p.err(key, "the response contains no token", "check that this is the token endpoint, or a file that contains only the token")
	}
	if strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", p.err(key, "the value is not a token: it contains spaces or other invalid characters", "provide only the token")
	}
	if c, ok := claimsOf(token); ok && c.ExpiresAt != 0 {
		if end := time.Unix(int64(c.ExpiresAt), 0); end.Before(time.Now()) {
			return "", p.err(key, "the token expired at "+end.UTC().Format(time.RFC3339), "get a new one")
		}
	}
	return token, nil
}
