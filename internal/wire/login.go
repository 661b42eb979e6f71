package wire

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl"
)

const (
	// Amazon MSK limits new IAM connections per broker, to 4 a second on kafka.t3.small. It refuses the rest with
	// SASL_AUTHENTICATION_FAILED, like a wrong password, and only the message differs. Amazon advises a pause of one second.
	loginRateMessage = "Too many connects"
	loginRatePause   = time.Second
	loginRateSpacing = 350 * time.Millisecond

	// Credentials that failed are tried again after a pause that doubles, because repeated failures can lock an account.
	minLoginBackoff = time.Second
	maxLoginBackoff = 30 * time.Second
)

var errLoginRate = errors.New("the broker limits new connections per second, and accepted none in time (" + loginRateMessage + ")")

// slowCredentialsError means that a request timed out while the client was still waiting for a token, a Kerberos ticket
// or AWS credentials, rather than for the broker.
type slowCredentialsError struct{}

func (slowCredentialsError) Error() string {
	return "no token, ticket or AWS credentials were obtained within the timeout"
}

func (e slowCredentialsError) CauseAndFix() (why, next string) {
	return e.Error(), "check that this host can reach the token endpoint, KDC or credentials endpoint, or increase --timeout"
}

// loginState decides when a client may log in to one broker. The zero value allows every login at once.
type loginState struct {
	nextSlot time.Time // earliest time of the next login; zero until the broker has enforced its connection rate limit

	failure    error // of the latest login; nil after a success
	generation int   // of the credentials that failed
	failedAt   time.Time
	backoff    time.Duration
	retryAt    time.Time
}

// admit returns nil if a login may begin now. Otherwise it returns the previous login's error while the backoff after
// that failure lasts, or errLoginRate if logins must be spaced out for the broker's connection rate limit. A new
// generation of credentials ends the backoff.
func (s *loginState) admit(now time.Time, generation int) error {
	if s.failure != nil && s.generation != generation {
		s.failure = nil
	}
	if s.failure != nil && now.Before(s.retryAt) {
		return s.failure
	}
	if now.Before(s.nextSlot) {
		return errLoginRate
	}
	if !s.nextSlot.IsZero() {
		s.nextSlot = now.Add(loginRateSpacing)
	}
	s.retryAt = now.Add(s.backoff) // after a failure, admit only one login per backoff period
	return nil
}

func (s *loginState) record(now time.Time, generation int, err error) {
	switch {
	case err == errLoginRate:
		s.nextSlot = now.Add(loginRatePause)
		return
	case err == nil, s.failure == nil:
		s.backoff = minLoginBackoff
	case now.Sub(s.failedAt) >= s.backoff: // logins that fail together count once
		s.backoff = min(2*s.backoff, maxLoginBackoff)
	}
	s.failure, s.generation, s.failedAt, s.retryAt = err, generation, now, now.Add(s.backoff)
}

func (c *Client) admitLogin(addr string, generation int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.logins[addr]
	err := s.admit(time.Now(), generation)
	c.logins[addr] = s
	return err
}

func (c *Client) recordLogin(addr string, generation int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.logins[addr]
	s.record(time.Now(), generation, err)
	c.logins[addr] = s
}

// loginError converts the error code and message of a SaslAuthenticate response to a Go error. It returns errLoginRate
// if the message says that the broker's connection rate limit was exceeded.
func loginError(code int16, message string) error {
	if strings.Contains(message, loginRateMessage) {
		return errLoginRate
	}
	return fmt.Errorf("%w: %s", kafkago.Error(code), message)
}

// roundTrip sends m, and tries another connection if a pooled one is stale. While the broker's connection rate limit
// allows no new connection, it waits until one is allowed or a pooled connection becomes free. In both cases no part of
// m has been sent yet, so trying again is safe for writes too.
func (c *Client) roundTrip(ctx context.Context, addr string, m *rawExchange) error {
	for hasWaited := false; ; hasWaited = true {
		_, err := c.transport.RoundTrip(noDeadlineContext{ctx}, kafkago.TCP(addr), m)
		isLimited := errors.Is(err, errLoginRate)
		if errors.Is(err, errStaleConnection) || isLimited && c.pause(ctx, minBackoff) == nil {
			continue
		}
		cause := context.Cause(ctx)
		switch {
		case err == nil, cause == nil:
			return err
		case errors.Is(cause, errNoProgress) && (isLimited || hasWaited && !m.begun.Load()):
			return errLoginRate
		case errors.Is(cause, errNoProgress) && !m.begun.Load() && c.pendingLogins.Load() > 0:
			return slowCredentialsError{}
		}
		return cause
	}
}

// withRenewalError extends err with the reason why the credentials could not be renewed, if a renewal has failed.
// Outdated credentials can cause almost any error: for example, a broker may just close the connection when a
// certificate has expired. So only dial errors, timeouts and rate limit errors are left unchanged.
func (c *Client) withRenewalError(err error) error {
	if dialFailed(err) || isTimeout(err) || errors.Is(err, errLoginRate) {
		return err
	}
	if _, _, renewalErr := c.cfg.Credentials(); renewalErr != nil {
		return fmt.Errorf("%w (the previous credentials were used, because the current ones are unusable: %v)", err, renewalErr)
	}
	return err
}

// recordingMechanism wraps a SASL mechanism to tell the client's login backoff about logins that succeed, and about
// those that fail because no token or Kerberos ticket could be obtained. Logins that the broker rejects are recorded by
// brokerConn instead.
type recordingMechanism struct {
	sasl.Mechanism
	client *Client
}

type recordingSession struct {
	sasl.StateMachine
	onSuccess func()
}

func (m recordingMechanism) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	broker := sasl.MetadataFromContext(ctx)
	addr := net.JoinHostPort(broker.Host, strconv.Itoa(broker.Port))
	_, generation, _ := m.client.cfg.Credentials()
	m.client.pendingLogins.Add(1)
	session, first, err := m.Mechanism.Start(ctx)
	m.client.pendingLogins.Add(-1)
	if errors.As(err, new(explainedError)) && ctx.Err() == nil {
		m.client.recordLogin(addr, generation, err)
	}
	return recordingSession{session, func() { m.client.recordLogin(addr, generation, nil) }}, first, err
}

func (s recordingSession) Next(ctx context.Context, challenge []byte) (bool, []byte, error) {
	done, response, err := s.StateMachine.Next(ctx, challenge)
	if done && err == nil {
		s.onSuccess()
	}
	return done, response, err
}
