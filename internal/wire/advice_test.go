package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/segmentio/kafka-go/sasl"
	saslplain "github.com/segmentio/kafka-go/sasl/plain"
	"github.com/twmb/franz-go/pkg/kfake"
)

// tokenless is a SASL mechanism that fails before contacting the broker, with its own advice.
type tokenless struct{}

func (tokenless) Name() string { return "PLAIN" }
func (tokenless) Start(context.Context) (sasl.StateMachine, []byte, error) {
	return nil, nil, noToken{errors.New("c.properties:5: no token")}
}

type noToken struct{ error }

func (e noToken) CauseAndFix() (why, next string) { return e.Error(), "ask somebody else" }

// TestConnectErrorAdvice: the advice names the setting, its location and the fix.
func TestConnectErrorAdvice(t *testing.T) {
	good, trusted := certFor(t, "broker")
	past := time.Date(2024, 5, 6, 7, 8, 9, 0, time.UTC)
	old, trustsOld := certUntil(t, "old", past)
	oldBroker := fake(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{old}})).ListenAddrs()[0]
	strict := fake(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{good}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: trustsOld})).ListenAddrs()[0]
	login := fake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "s3cret")).ListenAddrs()[0]
	for _, tt := range []struct {
		name, addr string
		mod        func(*Config)
		why, next  string
	}{
		{"the broker's certificate ended", oldBroker, func(c *Config) { c.TLS = &tls.Config{RootCAs: trustsOld} }, "expired",
			"renew the broker's certificate: it expired on 2024-05-06"},
		{"our certificate ended", strict, func(c *Config) { c.TLS = &tls.Config{RootCAs: trusted, Certificates: []tls.Certificate{old}} }, "remote error",
			"renew the client certificate in ssl.keystore.location: it expired on 2024-05-06; ssl.keystore.location is set at c.properties:7"},
		{"a login that knows why", login, func(c *Config) { c.SASL = tokenless{} }, "c.properties:5: no token", "ask somebody else"},
		{"a wrong password", login, func(c *Config) { c.SASL = saslplain.Mechanism{Username: "admin", Password: "no"} }, "",
			"check the username and password in sasl.jaas.config for mechanism PLAIN, and that the user exists on this cluster; sasl.jaas.config is set at c.properties:3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := open(t, []string{tt.addr}, func(cfg *Config) {
				cfg.Timeout = liveTimeout
				cfg.SettingOrigins = map[string]string{"sasl.jaas.config": "c.properties:3", "ssl.keystore.location": "c.properties:7", "ssl.keystore": "c.properties:9", "sasl.mechanism": ""}
				tt.mod(cfg)
			})
			var ce *InitialConnectionError
			if err := c.Connect(ctx(t)); !errors.As(err, &ce) || ce.Code != ConnectAuthFailed || !strings.HasSuffix(ce.Fix, tt.next) || !strings.Contains(ce.Cause, tt.why) {
				t.Errorf("%v", err)
			}
		})
	}
}

func TestAdviceHasThePrefixOfTheConfiguration(t *testing.T) {
	cert, _ := certFor(t, "broker")
	broker := fake(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{cert}}))
	c := open(t, broker.ListenAddrs()[:1], func(cfg *Config) {
		cfg.Timeout = liveTimeout
		cfg.WrittenKey = func(key string) string { return "source.cluster." + key }
	})
	// The embedded broker always offers SASL, so the protocol is not all that is missing.
	const want = "set source.cluster.security.protocol=SASL_SSL (the configuration has PLAINTEXT), source.cluster.sasl.jaas.config"
	ce, ok := errors.AsType[*InitialConnectionError](c.Connect(ctx(t)))
	if !ok || !strings.HasPrefix(ce.Fix, want) || ce.Protocol != "" {
		t.Errorf("%#v", ce)
	}
	var onlyTLS InitialConnectionError
	c.diagnoseListener(&onlyTLS, listenerProbeResult{kafka: true, tls: true})
	if onlyTLS.ProtocolKey != "source.cluster.security.protocol" || onlyTLS.Protocol != "SSL" {
		t.Errorf("%#v", onlyTLS)
	}
}
