package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// tokenEndpoint requests OAuth 2 tokens (RFC 6749) exactly as Kafka's and Strimzi's clients do. An OAuth library would URL-encode the
// client ID and secret in the header, which Kafka by default does not (sasl.oauthbearer.header.urlencode).
type tokenEndpoint struct {
	p         props
	key       string // the property that configures the endpoint, for errors
	url       string
	id        string
	secret    secret.Text
	basicAuth bool // send id and secret in the Authorization header
	escape    bool // URL-encode them there
	// retryUnescaped repeats a rejected request without URL-encoding id and secret. Strimzi's callback handler encodes
	// them only from 0.18 (Strimzi 1.2) on, and some identity providers do not decode them.
	retryUnescaped bool
	omitAccept     bool
	form           url.Values
	proofField     string      // the field of the form that proof fills for each request
	proof          tokenSource // an assertion, a refresh token or a user's password, or nil
	http           *http.Client
}

func (t tokenEndpoint) setField(name, value string) {
	if value != "" {
		t.form.Set(name, value)
	}
}

// kafkaTokenSource returns the token source configured for Kafka's own callback handler: a file or an HTTP endpoint.
func kafkaTokenSource(l loginModule) (tokenSource, error) {
	p := l.p
	retriever := cmp.Or(p.get(retrieverKey), "DefaultJwtRetriever")
	switch simpleName(retriever) {
	case "DefaultJwtRetriever", "ClientCredentialsJwtRetriever", "FileJwtRetriever", "JwtBearerJwtRetriever":
		return standardTokenSource(l, simpleName(retriever) == "JwtBearerJwtRetriever")
	}
	source, err := standardTokenSource(l, false)
	if err != nil {
		return nil, p.err(retrieverKey, "fetching tokens with the Java class "+retriever+" is not supported", "remove it; "+tokenFileHint)
	}
	p.note(retrieverKey, "the Java class is ignored; the token comes from "+endpointKey+", so the principal may differ from MirrorMaker 2's")
	return source, nil
}

// standardTokenSource obtains tokens as Kafka's built-in JWT retrievers do. If jwtBearer is set, it exchanges a JWT
// assertion for the token (Kafka 4.1+, KIP-1139). Otherwise it uses the client credentials grant, in which a configured
// assertion takes precedence over the client secret (Kafka 4.3+, KIP-1258).
func standardTokenSource(l loginModule, jwtBearer bool) (tokenSource, error) {
	p := l.p
	where := p.get(endpointKey)
	if where == "" {
		return nil, p.err(endpointKey, "it is not set, so no token can be requested", "set it to the URL of your identity provider's token endpoint, or to file:///PATH")
	}
	u, err := url.Parse(where)
	switch {
	case err == nil && u.Scheme == "file":
		return fileTokenSource(p, endpointKey, u.Path), nil
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Host == "":
		return nil, p.err(endpointKey, "it is not a valid URL", "use https://HOST/PATH or file:///PATH")
	}
	clientSecret := cmp.Or(p.get("sasl.oauthbearer.client.credentials.client.secret"), l.options["clientSecret"])
	t := tokenEndpoint{p: p, key: endpointKey, url: where, form: url.Values{"grant_type": {"client_credentials"}},
		id:     cmp.Or(p.get("sasl.oauthbearer.client.credentials.client.id"), l.options["clientId"]),
		secret: secret.New(clientSecret),
		escape: strings.EqualFold(p.get("sasl.oauthbearer.header.urlencode"), "true")}
	t.setField("scope", cmp.Or(p.get("sasl.oauthbearer.scope"), l.options["scope"]))
	hasSecret := t.id != "" && !t.secret.IsEmpty()
	var unusable *PropertyError
	if jwtBearer || p.get(assertionPrefix+"file") != "" || p.get(assertionPrefix+"claim.iss") != "" {
		t.proof, err = assertionSource(p)
	}
	switch {
	case errors.As(err, &unusable) && hasSecret && !jwtBearer:
		p.note(unusable.Key, unusable.Cause+"; the client secret is used instead of an assertion")
		t.proof, t.basicAuth = nil, true
	case err != nil:
		return nil, err
	case jwtBearer:
		t.form.Set("grant_type", jwtBearerGrant)
		t.form.Del("scope")
		t.setField("scope", p.get("sasl.oauthbearer.scope")) // this retriever ignores the JAAS option
		t.proofField = "assertion"
	case t.proof != nil:
		t.form.Set("client_assertion_type", jwtAssertionType)
		t.setField("client_id", t.id)
		t.proofField = "client_assertion"
	case hasSecret:
		t.basicAuth = true
	default:
		return nil, l.err("the login module has no clientId and clientSecret", "use "+exampleJAAS["OAUTHBEARER"])
	}
	t.http, err = l.httpClient("")
	return t.fetch, err
}

// httpClient returns a client that uses the login module's ssl.* options. The top-level ssl.* properties apply only to brokers.
func (l loginModule) httpClient(prefix string) (*http.Client, error) {
	p := l.p
	p.m, p.used = map[string]Property{}, map[string]string{}
	for k, v := range l.options {
		if k = strings.TrimPrefix(k, prefix); strings.HasPrefix(k, "ssl.") {
			p.m[k] = Property{Key: k, Value: v, Origin: l.p.m[jaasKey].Origin}
		}
	}
	cfg, err := tlsConfig(p)
	if err != nil {
		return nil, err
	}
	p.noteIgnored("ssl.")
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.TLSClientConfig = cfg
	return &http.Client{
		Transport:     t,
		Timeout:       15 * time.Second,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, nil
}

func (t tokenEndpoint) fetch(ctx context.Context) (secret.Text, error) {
	form := maps.Clone(t.form)
	if t.proof != nil {
		proof, err := t.proof(ctx)
		if err != nil {
			return secret.Text{}, err
		}
		form.Set(t.proofField, proof.Reveal())
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, strings.NewReader(form.Encode()))
	if err != nil {
		return secret.Text{}, t.p.err(t.key, "it is not a valid URL", "use https://HOST/PATH")
	}
	id, password := t.id, t.secret.Reveal()
	if t.escape {
		id, password = url.QueryEscape(id), url.QueryEscape(password)
	}
	if t.basicAuth {
		req.SetBasicAuth(id, password)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if !t.omitAccept {
		req.Header.Set("Accept", "application/json")
	}
	res, err := t.http.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err // drop the URL, which may contain a password
		}
		if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
			return secret.Text{}, t.p.err(t.key,
				"no token: the certificate of "+req.URL.Host+" is not accepted: "+err.Error(),
				"check the host name, and name the provider's CA in the login module's option ssl.truststore.location "+
					"(with Strimzi's handler: oauth.ssl.truststore.location; in a resource: tlsTrustedCertificates)")
		}
		return secret.Text{}, t.p.err(t.key, "no token: the endpoint "+req.URL.Host+" did not respond: "+err.Error(),
			"check the URL, and that this host can reach it")
	}
	defer res.Body.Close()
	body, err := limit.Credentials.ReadAll("", res.Body)
	if err != nil {
		return secret.Text{}, t.p.err(t.key, "no token: the response from "+req.URL.Host+" was cut off: "+err.Error(),
			"run again")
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
	clientRejected := res.StatusCode == http.StatusUnauthorized || answer.Error == "invalid_client" || answer.Error == "unauthorized_client"
	switch {
	case answer.Error == "invalid_grant":
		return secret.Text{}, t.p.err(t.key, said,
			"check the user's password, the refresh token or the assertion: it is wrong or has expired")
	case clientRejected && t.basicAuth && t.retryUnescaped && id+password != t.id+t.secret.Reveal():
		t.escape = false
		return t.fetch(ctx)
	case clientRejected && t.basicAuth:
		return secret.Text{}, t.p.err(t.key, said,
			"check the client ID and secret; the client must be allowed to use the "+form.Get("grant_type")+" grant")
	case clientRejected:
		return secret.Text{}, t.p.err(t.key, said,
			"check the client ID and the "+t.proofField+" against the client's registration at the provider")
	case answer.Error == "invalid_scope":
		return secret.Text{}, t.p.err(t.key, said, "correct or remove the scope")
	case res.StatusCode/100 == 3:
		return secret.Text{}, t.p.err(t.key, said, "use the URL that it redirects to")
	case res.StatusCode/100 != 2:
		return secret.Text{}, t.p.err(t.key, said,
			"check that this is the token endpoint, and check the provider's log")
	case notJSON:
		return secret.Text{}, t.p.err(t.key, said+" without JSON",
			"check that this is the token endpoint: it often ends in /token")
	}
	return validateToken(t.p, t.key, cmp.Or(answer.Token, answer.ID))
}

// errorCode matches OAuth error codes (RFC 6749, 5.2). No other part of a response body is ever shown.
var errorCode = lazy.MustCompile(`^[a-z_]{3,40}$`)

// fileTokenSource returns a token source that reads the file on every call, because another process renews the token.
// If the file cannot be read, as while that process replaces it, the last token is used.
func fileTokenSource(p props, key, file string) tokenSource {
	var last secret.Text
	return func(context.Context) (secret.Text, error) {
		b, err := p.readFile(key, file)
		if err == nil {
			last = secret.New(string(textfile.Decode(b)))
		}
		token, invalid := validateToken(p, key, strings.TrimSpace(last.Reveal()))
		if invalid != nil {
			return secret.Text{}, cmp.Or(err, invalid)
		}
		return token, nil
	}
}

func validateToken(p props, key, token string) (secret.Text, error) {
	if token == "" {
		return secret.Text{}, p.err(key, "the response contains no token",
			"check that this is the token endpoint, or a file that contains only the token")
	}
	if strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return secret.Text{}, p.err(key, "the value is not a token: it contains spaces or other invalid characters",
			"provide only the token")
	}
	if c, ok := parseJWTClaims(token); ok && c.ExpiresAt != 0 {
		if end := time.Unix(int64(c.ExpiresAt), 0); end.Before(time.Now()) {
			return secret.Text{}, p.err(key, "the token expired at "+end.UTC().Format(time.RFC3339), "get a new one")
		}
	}
	return secret.New(token), nil
}
