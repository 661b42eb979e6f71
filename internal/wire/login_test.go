package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/segmentio/kafka-go/sasl"
	saslplain "github.com/segmentio/kafka-go/sasl/plain"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// admitted tries a login every 50 ms, records outcome for each that is admitted, and returns their times in seconds.
func admitted(s *loginState, start time.Time, span time.Duration, outcome error) (seconds []float64) {
	for d := time.Duration(0); d < span; d += 50 * time.Millisecond {
		if s.admit(start.Add(d), 0) == nil {
			seconds = append(seconds, d.Seconds())
			s.record(start.Add(d), 0, outcome)
		}
	}
	return seconds
}

func TestLoginBackoffAndPacing(t *testing.T) {
	var s loginState
	start, wrong := time.Now(), errors.New("wrong password")
	if got := admitted(&s, start, 100*time.Second, wrong); !slices.Equal(got, []float64{0, 1, 3, 7, 15, 31, 61, 91}) {
		t.Errorf("a wrong password was tried at %v", got)
	}
	if now := start.Add(100 * time.Second); s.admit(now, 0) != wrong || s.admit(now, 1) != nil {
		t.Error("only renewed credentials may be tried at once")
	}
	s = loginState{}
	if got := admitted(&s, start, time.Second, nil); len(got) != 20 {
		t.Errorf("an ordinary broker got logins at %v", got)
	}
	s.record(start, 0, errLoginRate)
	if got := admitted(&s, start, 2100*time.Millisecond, nil); !slices.Equal(got, []float64{1, 1.35, 1.7, 2.05}) {
		t.Errorf("a limited broker got logins at %v", got)
	}
}

// refusingBroker refuses a login with the message that refuse returns, unless that is empty.
func refusingBroker(t *testing.T, refuse func() string, mod func(*Config)) *Client {
	k := fake(t, kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "s3cret"))
	k.ControlKey(36, func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		message := refuse()
		if message == "" {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		resp.ErrorCode, resp.ErrorMessage = int16(kafka.SASLAuthenticationFailed), &message
		return resp, nil, true
	})
	return open(t, k.ListenAddrs(), func(cfg *Config) {
		cfg.SASL = saslplain.Mechanism{Username: "admin", Password: "s3cret"}
		mod(cfg)
	})
}

func TestLoginRateIsWaitedFor(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		var logins atomic.Int32
		c := refusingBroker(t, func() string {
			if logins.Add(1) == 2 {
				return ""
			}
			return "[446c81dc]: Too many connects"
		}, func(cfg *Config) { cfg.Timeout = 15 * time.Second })
		if err := c.Connect(ctx(t)); err != nil {
			t.Fatal(err)
		}
		var requests sync.WaitGroup
		for range 12 { // they share the only connection that the broker accepts
			requests.Go(func() {
				if _, err := c.Metadata(ctx(t), nil); err != nil {
					t.Error(err)
				}
			})
		}
		requests.Wait()
	})
}

func TestLastingLoginRateIsNoWrongPassword(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c := refusingBroker(t, func() string { return "Too many connects" }, func(cfg *Config) { cfg.Timeout = 1500 * time.Millisecond })
		var e *InitialConnectionError
		if err := c.Connect(ctx(t)); !errors.As(err, &e) || e.Code != ConnectUnreachable || !errors.Is(err, errLoginRate) ||
			!strings.Contains(e.Fix, "reconnect.backoff.ms") {
			t.Errorf("%v", err)
		}
	})
}

func TestRejectedCredentialsAreNotRepeatedUntilRenewed(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		var logins, generation atomic.Int32
		c := refusingBroker(t, func() string {
			if logins.Add(1); generation.Load() == 0 {
				return "invalid credentials"
			}
			return ""
		}, func(cfg *Config) {
			cfg.Credentials = func() (*tls.Config, int, error) {
				return nil, int(generation.Load()), errors.New("no file password.txt")
			}
		})
		begun := time.Now()
		for range 20 {
			_, err := c.Metadata(ctx(t), nil)
			if ErrorCodeOf(err) != kafka.SASLAuthenticationFailed || !strings.Contains(fmt.Sprint(err), "no file password.txt") {
				t.Fatal(err)
			}
		}
		if most := 1 + int32(time.Since(begun)/minLoginBackoff); logins.Load() > most {
			t.Errorf("%d logins, at most %d expected", logins.Load(), most)
		}
		generation.Add(1)
		if _, err := c.Metadata(ctx(t), nil); err != nil {
			t.Error(err)
		}
	})
}

// hangingMechanism waits for a token that never comes.
type hangingMechanism struct {
	saslplain.Mechanism
	released <-chan struct{}
}

func (m hangingMechanism) Start(context.Context) (sasl.StateMachine, []byte, error) {
	<-m.released
	return nil, nil, errors.New("no token")
}

func TestSlowTokenIsNotBlamedOnTheCredentials(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c := refusingBroker(t, func() string { return "" }, func(cfg *Config) {
			cfg.SASL, cfg.Timeout = hangingMechanism{released: t.Context().Done()}, time.Second
		})
		if err := c.Connect(t.Context()); err == nil || !strings.Contains(err.Error(), "check that this host can reach the token endpoint") {
			t.Error(err)
		}
	})
}
