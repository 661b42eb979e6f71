package wire

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	saslplain "github.com/segmentio/kafka-go/sasl/plain"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// certFor creates a self-signed certificate for 127.0.0.1.
func certFor(t *testing.T, name string) (tls.Certificate, *x509.CertPool) {
	t.Helper()
	return certUntil(t, name, time.Now().Add(time.Hour))
}

func certUntil(t *testing.T, name string, end time.Time) (tls.Certificate, *x509.CertPool) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotAfter: end, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, _ := x509.ParseCertificate(der)
	pool := x509.NewCertPool()
	pool.AddCert(leaf)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, pool
}

// withoutSASL returns the address of a cluster that answers a SASL handshake with ILLEGAL_SASL_STATE, as real brokers do.
// kfake would accept it on any listener.
func withoutSASL(k *kfake.Cluster) string {
	k.ControlKey(17, func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		resp := r.ResponseKind().(*kmsg.SASLHandshakeResponse)
		resp.ErrorCode = 34
		return resp, nil, true
	})
	return k.ListenAddrs()[0]
}

func TestConnectErrors(t *testing.T) {
	t.Parallel()
	cert, pool := certFor(t, "broker")
	_, otherPool := certFor(t, "other")
	plainBroker := withoutSASL(fake(t))
	tlsBroker := withoutSASL(fake(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{cert}})))
	mtlsBroker := fake(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: pool})).ListenAddrs()[0]
	saslBroker := fake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "s3cret")).ListenAddrs()[0]
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { silent.Close() })
	go func() {
		for {
			c, err := silent.Accept()
			if err != nil {
				return
			}
			go io.Copy(io.Discard, c)
		}
	}()
	login := saslplain.Mechanism{Username: "admin", Password: "s3cret"}
	for _, tt := range []struct {
		name     string
		addr     string
		mod      func(*Config)
		code     int // 0 for success
		next     string
		listener string
	}{
		{"works", plainBroker, nil, 0, "", ""},
		{"works with TLS", tlsBroker, func(c *Config) { c.TLS = &tls.Config{RootCAs: pool} }, 0, "", ""},
		{"works with SASL", saslBroker, func(c *Config) { c.SASL = login }, 0, "", ""},
		{"refused", "127.0.0.1:1", nil, ConnectUnreachable, "check the bootstrap address", ""},
		{"name unknown", "no-such-host.invalid:9092", nil, ConnectUnreachable, "--resolve no-such-host.invalid:9092=HOST:PORT", ""},
		{"HTTP", strings.TrimPrefix(web.URL, "http://"), nil, ConnectUnreachable, "this port serves HTTP", "HTTP, not Kafka"},
		{"silent", silent.Addr().String(), nil, ConnectUnreachable, "the port accepts connections but does not respond", "a port that accepts connections but does not respond"},
		{"plaintext to TLS", tlsBroker, nil, ConnectAuthFailed, "set security.protocol=SSL", "certificate of CN=broker"},
		{"unknown CA", tlsBroker, func(c *Config) { c.TLS = &tls.Config{RootCAs: otherPool} }, ConnectAuthFailed, "ssl.truststore.location", "certificate of CN=broker"},
		{"wrong name", tlsBroker, func(c *Config) { c.TLS = &tls.Config{RootCAs: pool, ServerName: "kafka.example.com"} }, ConnectAuthFailed, "ssl.endpoint.identification.algorithm", ""},
		{"client certificate missing", mtlsBroker, func(c *Config) { c.TLS = &tls.Config{RootCAs: pool} }, ConnectAuthFailed, "ssl.keystore.location", "client certificate requested"},
		{"SASL missing", saslBroker, nil, ConnectAuthFailed, "set security.protocol=SASL_PLAINTEXT", "Kafka with SASL, mechanisms"},
		{"SASL not wanted", plainBroker, func(c *Config) { c.SASL = login }, ConnectAuthFailed, "set security.protocol=PLAINTEXT (the configuration has SASL_PLAINTEXT)", "Kafka without SASL"},
		{"wrong password", saslBroker, func(c *Config) { c.SASL = saslplain.Mechanism{Username: "admin", Password: "hidden-word"} }, ConnectAuthFailed, "check the username and password", "Kafka with SASL"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := open(t, []string{tt.addr}, func(cfg *Config) {
				cfg.Timeout = liveTimeout
				if tt.name == "silent" { // waits for the full timeout
					cfg.Timeout = 600 * time.Millisecond
				}
				if tt.mod != nil {
					tt.mod(cfg)
				}
			})
			err := c.Connect(ctx(t))
			var ce *InitialConnectionError
			switch {
			case tt.code == 0:
				if err != nil {
					t.Error(err)
				}
			case !errors.As(err, &ce):
				t.Errorf("%v", err)
			case ce.Code != tt.code || !strings.Contains(ce.Fix, tt.next) || !strings.Contains(ce.ProbeResult, tt.listener):
				t.Errorf("code %d, next %q, listener %q", ce.Code, ce.Fix, ce.ProbeResult)
			case !strings.Contains(ce.Error(), "cluster a") || !strings.Contains(ce.Error(), tt.addr) || strings.Contains(ce.Error(), "hidden-word"):
				t.Errorf("text %q", ce.Error())
			}
		})
	}
}

// The handshake runs into the timeout, and the probe after it has only a second.
func TestConnectWithTLSToPlaintext(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		addr := withoutSASL(fake(t))
		err := open(t, []string{addr}, func(cfg *Config) { cfg.TLS = &tls.Config{} }).Connect(ctx(t))
		var ce *InitialConnectionError
		switch {
		case !errors.As(err, &ce):
			t.Errorf("%v", err)
		case ce.Code != ConnectAuthFailed || !strings.Contains(ce.Fix, "set security.protocol=PLAINTEXT (the configuration has SSL)"):
			t.Errorf("code %d, next %q", ce.Code, ce.Fix)
		case !strings.Contains(ce.ProbeResult, "Kafka without SASL; no TLS"):
			t.Errorf("listener %q", ce.ProbeResult)
		case !strings.Contains(ce.Error(), "cluster a") || !strings.Contains(ce.Error(), addr):
			t.Errorf("text %q", ce.Error())
		}
	})
}

func TestConnectUsesFirstReachableAddress(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		c := open(t, append([]string{"127.0.0.1:1"}, k.ListenAddrs()...), nil)
		if err := c.Connect(ctx(t)); err != nil {
			t.Fatal(err)
		}
		if md, err := c.Metadata(ctx(t), nil); err != nil || md.ClusterID != "fake" || len(md.Brokers) != 3 {
			t.Errorf("%+v %v", md, err)
		}
	})
}

func TestUnreachableAdvertisedAddresses(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		a := k.ListenAddrs()
		// Only the bootstrap address reaches a broker; the advertised addresses map to a closed port.
		resolve := map[string]string{"bootstrap.example:9092": a[0]}
		for _, x := range a {
			resolve[x] = "127.0.0.1:1"
		}
		c := open(t, []string{"bootstrap.example:9092"}, func(cfg *Config) { cfg.AddressMap = resolve })
		err := c.Connect(ctx(t))
		var ce *InitialConnectionError
		if !errors.As(err, &ce) || ce.Code != ConnectUnreachable || !strings.Contains(ce.Cause, "the bootstrap address works, but none of the 3 advertised addresses is reachable, for example broker 0 advertises "+a[0]) || !strings.Contains(ce.Fix, "--resolve "+a[0]) {
			t.Errorf("%v", err)
		}
		// Connect succeeds if one of three brokers is down.
		delete(resolve, a[1])
		delete(resolve, a[2])
		c = withShortRetries(open(t, []string{"bootstrap.example:9092"}, func(cfg *Config) { cfg.AddressMap = resolve }))
		if err := c.Connect(ctx(t)); err != nil {
			t.Fatal(err)
		}
		l, err := c.ListGroups(ctx(t))
		if err != nil || len(l.Errs) != 1 || l.Errs[0] == nil || !strings.Contains(l.Errs[0].Error(), "--resolve") {
			t.Errorf("%+v %v", l, err)
		}
	})
}

func TestOpenRefusesBadAddresses(t *testing.T) {
	for _, tt := range []struct{ addr, want string }{
		{"", "not HOST:PORT"}, {"kafka", "not HOST:PORT"}, {":9092", "not HOST:PORT"}, {"kafka:", "not HOST:PORT"}, {"::1:9092", "not HOST:PORT"},
		{"SASL_SSL://kafka:9092", "security.protocol"},
	} {
		if _, err := NewClient(Config{Bootstrap: []string{tt.addr}, Alias: "a"}); err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), "cluster a") {
			t.Errorf("%q: %v", tt.addr, err)
		}
	}
	if _, err := NewClient(Config{}); err == nil {
		t.Error("no address was taken")
	}
}

func TestCancelledContextEndsAtOnce(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		c := open(t, k.ListenAddrs(), nil)
		done, cancel := context.WithCancel(t.Context())
		cancel()
		begin := time.Now()
		if _, err := c.Metadata(done, nil); !errors.Is(err, context.Canceled) || time.Since(begin) > time.Second {
			t.Errorf("%v", err)
		}
	})
}
