package wire

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// Values of InitialConnectionError.Code. They are also the codes under which mm2doctor reports these errors to the user.
const (
	ConnectUnreachable  = 1
	ConnectAuthFailed   = 2
	ConnectAccessDenied = 3
	ConnectTooOld       = 4
)

type InitialConnectionError struct {
	Alias       string
	Code        int    // one of the constants above
	Summary     string // what failed, such as "initial connection to HOST:PORT failed"
	Cause       string // the underlying error, with an explanation
	Fix         string
	ProbeResult string // result of an unauthenticated probe of the address; empty if not probed
	Err         error
	// IsOtherService is set if an HTTP server or a KRaft controller has answered at the address.
	IsOtherService bool
	// ProtocolKey and Protocol are the setting that Fix advises for MirrorMaker 2's configuration, if it advises no other.
	ProtocolKey, Protocol string
}

func (e *InitialConnectionError) Error() string {
	s := e.Summary + ": " + e.Cause
	if e.ProbeResult != "" {
		s += "; at that address: " + e.ProbeResult
	}
	return s + "; " + e.Fix
}

func (e *InitialConnectionError) Unwrap() error { return e.Err }

// Connect fetches API versions and metadata from the first reachable bootstrap address, then checks the advertised
// addresses. The error is an *InitialConnectionError, or a *LostError. An authentication failure is not retried at the next address.
// Connect succeeds if only some brokers are unreachable; requests to those fail individually.
func (c *Client) Connect(ctx context.Context) error {
	if c.isLost {
		return &LostError{c.alias}
	}
	var first *InitialConnectionError
	for _, addr := range c.cfg.Bootstrap {
		// Divide the timeout among the addresses, so that unresponsive ones cost one timeout in total.
		share, cancel := context.WithTimeoutCause(ctx, max(c.timeout/time.Duration(len(c.cfg.Bootstrap)), min(c.timeout, recheckTimeout)), errNoProgress)
		err := c.handshake(share, node{-1, addr})
		cancel()
		if err == nil {
			c.mu.Lock()
			c.activeAddr = addr
			c.mu.Unlock()
			return c.checkAdvertised(ctx, addr)
		}
		if c.starvedByOtherCluster(ctx) { // another cluster used up --deadline; leave that error to the next request
			return nil
		}
		if ctx.Err() != nil && !errors.Is(err, errNoProgress) {
			return &InitialConnectionError{
				Alias:   c.alias,
				Code:    ConnectUnreachable,
				Summary: c.connectFailureSummary(addr),
				Cause:   c.ownDeadlineError(context.Cause(ctx)).Error(),
				Fix:     "check the address and that the broker is running, or allow more time",
				Err:     err,
			}
		}
		ce := c.lastConnectError(addr)
		if ce == nil && first != nil && errors.Is(err, errUnresponsive) { // found silent together with the first
			continue
		}
		if ce == nil || !errors.Is(err, errUnresponsive) {
			ce = c.explainConnectError(ctx, addr, err)
			ce.Fix = c.withWrittenKeys(ce.Fix) + c.settingOrigins(ce.Fix)
			c.setLastConnectError(addr, ce)
		}
		if first == nil || ce.Code != ConnectUnreachable {
			first = ce
		}
		if ce.Code != ConnectUnreachable {
			break
		}
	}
	return first
}

// lastConnectError returns the error of the last failed Connect to addr. After a timeout, an address is not contacted
// for a while, and Connect returns this error instead.
func (c *Client) lastConnectError(addr string) *InitialConnectionError {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.connectErrors[addr]
}

func (c *Client) setLastConnectError(addr string, e *InitialConnectionError) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connectErrors[addr] = e
}

// handshake fetches API versions and metadata from n. It retries corrupt responses. It retries a closed connection only without SASL,
// because failed authentication must never be repeated.
func (c *Client) handshake(ctx context.Context, n node) error {
	return c.retryIf(ctx, func(err error) bool {
		return isCorrupt(err) || isConnectionBroken(err) && c.cfg.SASL == nil
	}, func() error {
		versions, err := c.apiVersions(ctx, n)
		if err != nil {
			return err
		}
		if offersOnlyOlder(versions, kmsg.Metadata) {
			return errOldMetadata
		}
		md, err := c.metadataFrom(ctx, n, nil)
		c.mu.Lock()
		c.initialMetadata, c.initialMetadataAt = md, time.Now()
		c.mu.Unlock()
		return err
	})
}

func (c *Client) connectFailureSummary(addr string) string {
	s := "initial connection"
	if c.alias != "" {
		s = "cluster " + c.alias + ": " + s
	}
	s += " to " + addr
	if to := c.mappedAddress(addr); to != addr {
		s += " (mapped to " + to + ")"
	}
	return s + " failed"
}

// checkAdvertised returns an error if no broker is reachable at its advertised address, although the bootstrap address works,
// or if one of these addresses leads to another cluster.
func (c *Client) checkAdvertised(ctx context.Context, home string) error {
	c.mu.Lock()
	nodes := make([]node, 0, len(c.brokers))
	for id, a := range c.brokers {
		nodes = append(nodes, node{id, a})
	}
	c.mu.Unlock()
	slices.SortFunc(nodes, func(a, b node) int { return cmp.Compare(a.id, b.id) })
	// The bootstrap address works and is an advertised one, so check the other brokers in the background.
	if slices.ContainsFunc(nodes, func(n node) bool { return n.addr == home }) {
		for _, n := range nodes {
			if n.addr != home {
				c.goBackground(func(ctx context.Context) { c.apiVersions(ctx, n) }) // an error is ignored: the first real request to n will report it
			}
		}
		return nil
	}
	type failure struct {
		n   node
		err error
	}
	var mu sync.Mutex
	var wg task.Group
	var bad []failure
	dctx, cancel := context.WithTimeout(ctx, min(c.timeout, 5*time.Second))
	defer cancel()
	for _, n := range nodes {
		if n.addr == home {
			continue
		}
		wg.Go(func() {
			conn, err := c.dial(dctx, "tcp", n.addr)
			if err == nil {
				conn.Close()
				return
			}
			mu.Lock()
			bad = append(bad, failure{n, err})
			mu.Unlock()
		})
	}
	other := c.findOtherCluster(dctx, nodes)
	wg.Wait()
	what := "connection to the brokers behind " + home + " failed"
	if c.alias != "" {
		what = "cluster " + c.alias + ": " + what
	}
	if other != nil {
		why, next := other.CauseAndFix()
		return &InitialConnectionError{Alias: c.alias, Code: ConnectUnreachable, Summary: what, Cause: why, Fix: next, Err: other}
	}
	if len(bad) < len(nodes) || len(bad) == 0 {
		return nil
	}
	f := bad[0]
	for _, b := range bad {
		if b.n.id < f.n.id {
			f = b
		}
	}
	who := fmt.Sprintf("broker %d advertises %s", f.n.id, f.n.addr)
	if len(bad) > 1 {
		who = fmt.Sprintf("none of the %d advertised addresses is reachable, for example %s", len(bad), who)
	}
	if own, ok := errors.AsType[explainedError](f.err); ok {
		why, next := own.CauseAndFix()
		return &InitialConnectionError{
			Alias:   c.alias,
			Code:    ConnectUnreachable,
			Summary: what,
			Cause:   who + ": " + why,
			Fix:     next,
			Err:     f.err,
		}
	}
	return &InitialConnectionError{
		Alias:   c.alias,
		Code:    ConnectUnreachable,
		Summary: what,
		Cause:   fmt.Sprintf("the bootstrap address works, but %s: %v (%s)", who, f.err, explainDialError(f.err)),
		Fix:     fmt.Sprintf("use a listener whose advertised addresses are reachable from here, or map them: --resolve %s=HOST:PORT", f.n.addr),
		Err:     f.err,
	}
}

func explainDialError(err error) string {
	if p := explainNetError(err); p != "" {
		return p
	}
	var ne net.Error
	if errors.As(err, &ne) && ne.Timeout() {
		return "no response to the connection attempt: a firewall or the wrong network"
	}
	return "cannot connect to the address"
}

// explainConnectError turns a connection error into an InitialConnectionError with a suggested fix. It probes the
// listener if the error is ambiguous.
func (c *Client) explainConnectError(ctx context.Context, addr string, err error) *InitialConnectionError {
	e := &InitialConnectionError{Alias: c.alias, Summary: c.connectFailureSummary(addr), Cause: err.Error(), Err: err}
	if e.useOwnAdvice(err) {
		return e
	}
	if dialFailed(err) {
		e.Code, e.Cause = ConnectUnreachable, err.Error()+" ("+explainDialError(err)+")"
		e.Fix = "check the bootstrap address, the network, and that the broker is running"
		if _, ok := errors.AsType[*net.DNSError](err); ok {
			e.Fix = "check the host name, or map it: --resolve " + addr + "=HOST:PORT"
		}
		return e
	}
	if errors.Is(err, errOldMetadata) {
		e.setTooOld("0.11", "Metadata v4")
		return e
	}
	code := ErrorCodeOf(err)
	if code.IsAuthorizationFailure() {
		e.Code, e.Fix = ConnectAccessDenied, errorHelp[code].next
		return e
	}
	if isCorrupt(err) || errors.Is(err, errLoginRate) {
		e.Code, e.Fix = ConnectUnreachable, (&RequestError{Broker: -1, Err: err}).Fix()
		return e
	}
	if isTimeout(err) && c.cfg.TimeoutHint != "" {
		e.Code, e.Fix = ConnectUnreachable, c.cfg.TimeoutHint
		return e
	}
	wait := min(probeTimeout, c.timeout)
	if isTimeout(err) {
		wait = min(wait, time.Second) // probe only briefly, since the address has just timed out
	}
	l := c.probe(ctx, addr, wait)
	if c.cfg.SASL != nil && offersOnlyOlder(l.versions, kmsg.SASLHandshake) {
		e.setTooOld("1.0", "SaslHandshake v1") // KIP-152
		return e
	}
	e.ProbeResult, e.IsOtherService = l.String(), l.http || l.controller
	if code == kafka.SASLAuthenticationFailed {
		e.Code, e.Fix = ConnectAuthFailed, c.authenticationAdvice()
		return e
	}
	if c.diagnoseTLS(e, l, err) {
		return e
	}
	c.diagnoseListener(e, l)
	return e
}

func (c *Client) saslMechanismName() string {
	if c.cfg.SASL == nil {
		return "none"
	}
	return c.cfg.SASL.Name()
}

func (c *Client) diagnoseTLS(e *InitialConnectionError, l listenerProbeResult, err error) bool {
	var unknown x509.UnknownAuthorityError
	var host x509.HostnameError
	var invalid x509.CertificateInvalidError
	var verify *tls.CertificateVerificationError
	switch {
	case errors.As(err, &unknown):
		e.Fix = "specify a truststore (JKS, PKCS12 or PEM) with the CA that signed the broker's certificate: ssl.truststore.location"
	case errors.As(err, &host):
		e.Fix = "use a host name from the certificate as the bootstrap address (--resolve can map it), or, if you accept the risk, set ssl.endpoint.identification.algorithm= (empty)"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired && invalid.Cert != nil:
		e.Fix = "renew the broker's certificate: it expired on " + formatDate(invalid.Cert.NotAfter)
		if time.Now().Before(invalid.Cert.NotBefore) {
			e.Fix = "correct this host's clock: the broker's certificate is not valid before " + formatDate(invalid.Cert.NotBefore)
		}
	case errors.As(err, &invalid), errors.As(err, &verify):
		e.Fix = "renew or correct the broker's certificate"
	case isTLSAlert(err):
		e.Fix = "the broker rejected the client's TLS handshake"
		if advice := c.expiredCertificateAdvice(); advice != "" {
			e.Fix = advice
		} else if l.asksCert {
			e.Fix = "the listener requires a client certificate from a CA that it trusts: ssl.keystore.location and ssl.keystore.password"
		}
	default:
		return false
	}
	e.Code = ConnectAuthFailed
	return true
}

func formatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }

func (c *Client) diagnoseListener(e *InitialConnectionError, l listenerProbeResult) {
	wantTLS, wantSASL := c.cfg.TLS != nil, c.cfg.SASL != nil
	protocol := map[[2]bool]string{
		{false, false}: "PLAINTEXT",
		{true, false}:  "SSL",
		{false, true}:  "SASL_PLAINTEXT",
		{true, true}:   "SASL_SSL",
	}
	e.Code = ConnectAuthFailed
	isOtherProtocol := l.kafka && !l.controller && (l.tls != wantTLS || l.sasl != wantSASL)
	needsCredentials := l.asksCert || l.sasl && !wantSASL
	if isOtherProtocol && !needsCredentials && c.cfg.WrittenKey != nil {
		e.ProtocolKey, e.Protocol = c.cfg.WrittenKey("security.protocol"), protocol[[2]bool{l.tls, l.sasl}]
	}
	switch {
	case l.tls && !wantTLS && !l.controller && !l.http:
		e.Fix = "the listener uses TLS: set security.protocol=SSL (the configuration has " + protocol[[2]bool{wantTLS, wantSASL}] + ")"
		if l.sasl {
			e.Fix = fmt.Sprintf("set security.protocol=SASL_SSL (the configuration has %s)", protocol[[2]bool{wantTLS, wantSASL}]) + c.saslHint(l)
		}
		if l.asksCert {
			e.Fix += ", with a client certificate: ssl.keystore.location and ssl.keystore.password"
		}
	case !l.kafka || l.controller:
		e.Code = ConnectUnreachable
		switch {
		case l.controller:
			e.Fix = "this is a KRaft controller: use the address of a broker listener"
		case l.http:
			e.Fix = "this port serves HTTP, not Kafka (Kafka Connect, Schema Registry, a proxy?): use a broker's port"
		case l.silent:
			e.Fix = "the port accepts connections but does not respond: check that it is a broker (a load balancer without a backend, an overloaded broker?)"
		case l.tls && l.asksCert:
			e.Code = ConnectAuthFailed
			e.Fix = "the listener requires a client certificate from a CA that it trusts: ssl.keystore.location and ssl.keystore.password"
		default:
			e.Fix = "check that the address is a Kafka broker"
		}
	case l.tls != wantTLS || l.sasl != wantSASL:
		e.Fix = fmt.Sprintf("set security.protocol=%s (the configuration has %s)", protocol[[2]bool{l.tls, l.sasl}], protocol[[2]bool{wantTLS, wantSASL}])
		e.Fix += c.saslHint(l)
	case wantSASL && !containsFold(l.mechanisms, c.saslMechanismName()):
		e.Fix = fmt.Sprintf("set sasl.mechanism to one of %s (the configuration has %s)", strings.Join(l.mechanisms, ", "), c.saslMechanismName())
	case wantSASL:
		e.Fix = "the listener matches the configuration, so authentication itself failed: " + c.authenticationAdvice()
	default:
		e.Code = ConnectUnreachable
		e.Fix = "the listener matches the configuration: run again, and check the broker's log if it happens again"
	}
}

func (c *Client) saslHint(l listenerProbeResult) string {
	if !l.sasl || c.cfg.SASL != nil {
		return ""
	}
	return fmt.Sprintf(", sasl.jaas.config and sasl.mechanism (one of %s)", strings.Join(l.mechanisms, ", "))
}

func containsFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}
