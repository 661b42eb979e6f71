package security

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// strimziTokenSource follows the callback handler of strimzi-kafka-oauth, which uses the first of these that is configured: an access
// token, a refresh token, a user's password, the client secret, a client assertion.
func strimziTokenSource(l loginModule) (tokenSource, error) {
	if token := l.strimziToken("oauth.access.token"); token != nil {
		return token, nil
	}
	o := l.options
	t := tokenEndpoint{p: l.p, key: jaasKey, url: o["oauth.token.endpoint.uri"], id: o["oauth.client.id"],
		secret: secret.New(o["oauth.client.secret"]),
		escape: true, retryUnescaped: true,
		omitAccept: slices.Contains([]string{"false", "no", "n", "0"}, strings.ToLower(o["oauth.include.accept.header"]))}
	t.form = url.Values{"grant_type": {cmp.Or(o["oauth.client.credentials.grant.type"], "client_credentials")}}
	t.setField("scope", o["oauth.scope"])
	t.setField("audience", o["oauth.audience"])
	if t.url == "" || t.id == "" {
		return nil, l.err("the login module has no access token, and no token endpoint and client ID to request one with",
			"set oauth.token.endpoint.uri and oauth.client.id (in a resource: tokenEndpointUri and clientId)")
	}
	switch refreshToken := l.strimziToken("oauth.refresh.token"); {
	case refreshToken != nil:
		t.form.Set("grant_type", "refresh_token")
		t.form.Set("client_id", t.id)
		t.proofField, t.proof, t.basicAuth = "refresh_token", refreshToken, !t.secret.IsEmpty()
	case o["oauth.password.grant.username"] != "":
		t.form.Set("grant_type", "password")
		t.form.Set("username", o["oauth.password.grant.username"])
		t.proofField, t.proof = "password", fixedTokenSource(secret.New(o["oauth.password.grant.password"]))
		t.basicAuth = true
	case !t.secret.IsEmpty():
		t.basicAuth = true
	default:
		t.form.Set("client_id", t.id)
		t.form.Set("client_assertion_type", cmp.Or(o["oauth.client.assertion.type"], jwtAssertionType))
		if t.proofField, t.proof = "client_assertion", l.strimziToken("oauth.client.assertion"); t.proof == nil {
			return nil, l.err("the login module has no credentials for the token endpoint",
				"set oauth.client.secret, oauth.client.assertion, oauth.refresh.token or oauth.password.grant.username")
		}
	}
	var err error
	t.http, err = l.httpClient("oauth.")
	return t.fetch, err
}

// strimziToken returns a source for the token in the file that the login module option OPTION.location names, or else
// in OPTION itself. It returns nil if neither is set. The file may exist only in MirrorMaker 2's pod, so a missing file
// is ignored if OPTION or a client secret is set.
func (l loginModule) strimziToken(option string) tokenSource {
	file, token := l.options[option+".location"], l.options[option]
	if file != "" {
		_, err := os.Stat(file)
		if !errors.Is(err, fs.ErrNotExist) || token == "" && l.options["oauth.client.secret"] == "" {
			return fileTokenSource(l.p, jaasKey, file)
		}
		l.p.note(jaasKey, option+".location is ignored, because "+file+" does not exist on this host; the other credentials are used")
	}
	if token == "" {
		return nil
	}
	return fixedTokenSource(secret.New(token))
}

func fixedTokenSource(token secret.Text) tokenSource {
	return func(context.Context) (secret.Text, error) { return token, nil }
}
