package kube

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Dialer connects to the brokers of one Kafka cluster: through kubectl port-forward if their names belong to Kubernetes, else directly.
// Callers keep using the brokers' own names, so TLS verifies those. It is safe for concurrent use.
type Dialer struct {
	// OnDirect, if not nil, is called with each address that kubectl could not forward to, but that was reached by a
	// direct connection.
	OnDirect func(addr string)

	client Client
	direct func(ctx context.Context, network, addr string) (net.Conn, error)

	lifetime context.Context // ends with Close
	end      context.CancelFunc

	mu       sync.Mutex
	forwards map[string]*forward // by broker address
	isDirect map[string]bool     // addresses for which forwarding failed and a direct connection worked

	needsPod atomic.Bool
}

// NewDialer returns a dialer that resolves names as a pod in the client's context and namespace would. The caller must close it.
func NewDialer(c Client) *Dialer {
	d := &Dialer{client: c, direct: new(net.Dialer).DialContext, forwards: map[string]*forward{}, isDirect: map[string]bool{}}
	d.lifetime, d.end = context.WithCancel(context.Background())
	return d
}

// NeedsPod reports whether a broker could be reached neither directly nor through kubectl. Running mm2doctor in a pod
// may then help.
func (d *Dialer) NeedsPod() bool { return d.needsPod.Load() }

// Close ends all port forwards, and waits for their processes.
func (d *Dialer) Close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.end()
	for _, f := range d.forwards {
		<-f.ended
	}
}

// Dial connects to a broker's HOST:PORT.
//
// A name inside Kubernetes is forwarded even if it resolves from here: it may then belong to another Kubernetes cluster, such as the one
// that a VPN leads to, and the two sites of a failover often use the same names.
func (d *Dialer) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(addr)
	to, isCertain := DestinationOf(host, d.client.Namespace)
	d.mu.Lock()
	isDirect, wasForwarded := d.isDirect[addr], d.forwards[addr] != nil && isClosed(d.forwards[addr].listening)
	d.mu.Unlock()
	switch {
	case isDirect, d.client.Context == "": // without a context, mm2doctor runs in a pod of that cluster
		return d.direct(ctx, network, addr)
	case isCertain, wasForwarded:
		return d.dialThroughForwardOrDirect(ctx, addr, to, port)
	}
	conn, err := d.direct(ctx, network, addr)
	if err == nil || !isUnreachable(err) {
		return conn, err
	}
	if _, isUnknownName := errors.AsType[*net.DNSError](err); isUnknownName && to != (Destination{}) {
		if conn, err := d.dialThroughForward(ctx, addr, to, port); err == nil {
			return conn, nil
		}
	}
	d.needsPod.Store(true)
	return nil, dialError(&Error{Action: addr + " cannot be reached from here, nor by kubectl port-forward", Message: err.Error(),
		Fix: "if only pods can reach it, run mm2doctor as a Job; if it runs in another Kubernetes cluster, " +
			"name its internal listener: --source SERVICE.NAMESPACE.svc:PORT --source-context CONTEXT"})
}

// directDialTimeout limits the attempt to connect to a broker directly after the port forward to it has failed. It is
// short, because the broker's host name most likely does not resolve outside Kubernetes.
const directDialTimeout = time.Second

func (d *Dialer) dialThroughForwardOrDirect(ctx context.Context, addr string, to Destination, port string) (net.Conn, error) {
	conn, err := d.dialThroughForward(ctx, addr, to, port)
	if err == nil {
		return conn, nil
	}
	// If no Service has this name and the name has no dots, a pod would look it up outside the Kubernetes cluster.
	isOutside := reasonOf(err) == NotFound && addr == net.JoinHostPort(to.Name, port)
	if reasonOf(err) != Forbidden && !isOutside {
		return nil, dialError(err)
	}
	ctx, cancel := context.WithTimeout(ctx, directDialTimeout)
	defer cancel()
	if conn, directErr := d.direct(ctx, "tcp", addr); directErr == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		if !d.isDirect[addr] && d.OnDirect != nil {
			d.OnDirect(addr)
		}
		d.isDirect[addr] = true
		return conn, nil
	}
	return nil, dialError(err)
}

func (d *Dialer) dialThroughForward(ctx context.Context, addr string, to Destination, port string) (net.Conn, error) {
	conn, err := d.ensureForward(addr, to, port).dial(ctx)
	if errors.Is(err, errForwardEnded) {
		return d.ensureForward(addr, to, port).dial(ctx)
	}
	return conn, err
}

// ensureForward returns the forward for addr, and starts one if there is none or it has ended: kubectl exits when a pod restarts, and even when
// one connection is reset.
func (d *Dialer) ensureForward(addr string, to Destination, port string) *forward {
	d.mu.Lock()
	defer d.mu.Unlock()
	if f := d.forwards[addr]; f == nil || f.needsRestart() {
		d.forwards[addr] = d.client.startForward(d.lifetime, to, port)
	}
	return d.forwards[addr]
}

// isUnreachable reports whether err means an unknown host name, a timeout or a missing route. A refused connection does
// not count, because it shows that the host was reached.
func isUnreachable(err error) bool {
	_, isUnknownName := errors.AsType[*net.DNSError](err)
	timeout, isNetError := errors.AsType[net.Error](err)
	return isUnknownName || isNetError && timeout.Timeout() || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}

// dialError wraps err as a connection failure, so that callers retry it and do not mistake it for an authentication
// failure.
func dialError(err error) error { return &net.OpError{Op: "dial", Net: "tcp", Err: err} }
