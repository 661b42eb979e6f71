package security

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/segmentio/kafka-go/sasl"
)

const (
	handlerKey   = "sasl.login.callback.handler.class"
	endpointKey  = "sasl.oauthbearer.token.endpoint.url"
	retrieverKey = "sasl.oauthbearer.jwt.retriever.class"

	// Kafka 3.1 to 3.3 have only oldHandler, 3.4 to 3.9 have both classes, and 4.0+ has only newHandler.
	oldHandler     = "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler"
	newHandler     = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
	strimziHandler = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler"
	amazonHandler  = "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler"
	googleHandler  = "com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler"

	googleHint = "Google also accepts PLAIN: pass a client properties file (--source-config, --target-config) with " +
		"security.protocol=SASL_SSL, sasl.mechanism=PLAIN and " + jaasKey + "=org.apache.kafka.common.security.plain.PlainLoginModule " +
		`required username="EMAIL" password="TOKEN"; EMAIL is the service account, and TOKEN its key file in base64 on one line, ` +
		"or for one hour its access token (gcloud auth print-access-token)"
	tokenFileHint = "get a token in your usual way, save it to a file, and set " + endpointKey + "=file:///PATH with " + handlerKey + "=" + newHandler
)

// oauthMechanism builds OAUTHBEARER. The configured login callback handler selects the token source; there is no default endpoint.
func oauthMechanism(l loginModule) (sasl.Mechanism, error) {
	o := &oauth{}
	handler := l.p.get(handlerKey)
	extensionPrefixes := []string{"extension_", "unsecuredLoginExtension_"}
	var err error
	switch {
	case handler == "" && l.p.get(endpointKey) != "":
		return nil, l.p.err(endpointKey, "Kafka ignores it while "+handlerKey+" is not set", "set "+handlerKey+"="+newHandler+" (before Kafka 3.4: "+oldHandler+")")
	case handler == "":
		o.fetch, err = unsecuredTokenSource(l)
	case handler == oldHandler, handler == newHandler:
		o.fetch, err = kafkaTokenSource(l)
	case handler == strimziHandler:
		o.fetch, err = strimziTokenSource(l)
		extensionPrefixes = append(extensionPrefixes, "oauth.sasl.extension.")
	case handler == googleHandler:
		return nil, l.p.err(handlerKey, "fetching tokens with the Java class "+handler+" is not supported", googleHint)
	default:
		return nil, l.p.err(handlerKey, "fetching tokens with the Java class "+handler+" is not supported", tokenFileHint)
	}
	if err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(l.options))
	for _, k := range names { // SASL extensions (KIP-342), for instance logicalCluster of Confluent Cloud
		for _, prefix := range extensionPrefixes {
			if name, ok := strings.CutPrefix(k, prefix); ok {
				o.extensions += name + "=" + l.options[k] + "\x01"
			}
		}
	}
	return o, nil
}

// tokenSource returns a current token or assertion.
type tokenSource func(context.Context) (secret.Text, error)

// oauth implements OAUTHBEARER (RFC 7628). All connections share one token until it nears expiry.
type oauth struct {
	fetch      tokenSource
	extensions string

	mu        sync.Mutex
	token     secret.Text
	refreshAt time.Time
}

func (o *oauth) Name() string { return "OAUTHBEARER" }

func (o *oauth) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.token.IsEmpty() || time.Now().After(o.refreshAt) {
		token, err := o.fetch(ctx)
		if err != nil {
			return nil, nil, err
		}
		o.token, o.refreshAt = token, refreshTime(token.Reveal(), time.Now())
	}
	return &oauthExchange{}, []byte("n,,\x01auth=Bearer " + o.token.Reveal() + "\x01" + o.extensions + "\x01"), nil
}

// refreshTime returns when to fetch a new token: after 80% of the remaining lifetime, as Kafka does, or now if the expiry is unknown.
func refreshTime(token string, now time.Time) time.Time {
	claims, ok := parseJWTClaims(token)
	if !ok || claims.ExpiresAt == 0 {
		return now
	}
	left := time.Unix(int64(claims.ExpiresAt), 0).Sub(now)
	return now.Add(left * 8 / 10)
}

type claims struct {
	Subject   string  `json:"sub"`
	ExpiresAt float64 `json:"exp"`
}

func parseJWTClaims(token string) (claims, bool) {
	var c claims
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return c, false
	}
	b, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(parts[1], "="))
	return c, err == nil && json.Unmarshal(b, &c) == nil
}

type oauthExchange struct{ refused bool }

// Next completes the exchange. A broker rejects a token with a JSON message, which the client acknowledges with one byte; the broker then
// returns a Kafka error.
func (o *oauthExchange) Next(_ context.Context, challenge []byte) (bool, []byte, error) {
	switch {
	case len(challenge) == 0:
		return true, nil, nil
	case o.refused:
		return false, nil, errors.New("the broker rejected the token")
	}
	o.refused = true
	return false, []byte{1}, nil
}

// unsecuredTokenSource creates unsigned test tokens from the login module's claims, as Kafka does when no handler is configured.
func unsecuredTokenSource(l loginModule) (tokenSource, error) {
	claims := map[string]any{}
	for k, v := range l.options {
		if name, ok := strings.CutPrefix(k, "unsecuredLoginStringClaim_"); ok {
			claims[name] = v
		}
		if name, ok := strings.CutPrefix(k, "unsecuredLoginListClaim_"); ok && v != "" {
			claims[name] = strings.Split(v[1:], v[:1])
		}
		if name, ok := strings.CutPrefix(k, "unsecuredLoginNumberClaim_"); ok {
			n, err := strconv.ParseFloat(v, 64)
			if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
				return nil, l.err("the option "+k+" is not a number", "correct it")
			}
			claims[name] = n
		}
	}
	principal := cmp.Or(l.options["unsecuredLoginPrincipalClaimName"], "sub")
	if _, ok := claims[principal]; !ok {
		return nil, l.err("no "+handlerKey+" is set, so Kafka creates an unsigned token, but the login module specifies no principal for it",
			"set "+handlerKey+"="+newHandler+" and "+endpointKey+"; for a test cluster, use unsecuredLoginStringClaim_"+principal+"=\"NAME\"")
	}
	life := 3600.0
	if v := l.options["unsecuredLoginLifetimeSeconds"]; v != "" {
		var err error
		if life, err = strconv.ParseFloat(v, 64); err != nil || math.IsNaN(life) || math.IsInf(life, 0) {
			return nil, l.err("the option unsecuredLoginLifetimeSeconds is not a number", "correct it")
		}
	}
	return func(context.Context) (secret.Text, error) {
		now := float64(time.Now().Unix())
		claims["iat"], claims["exp"] = now, now+life
		return secret.New(encodeJWTPart(map[string]any{"alg": "none"}) + "." + encodeJWTPart(claims) + "."), nil
	}, nil
}
