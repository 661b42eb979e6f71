package wire

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/segmentio/kafka-go/protocol"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// rawExchange is a protocol.RawExchanger: it sends a kmsg request on one of kafka-go's authenticated connections, bypassing kafka-go's codec.
type rawExchange struct {
	ctx         context.Context
	req         kmsg.Request
	client      *Client
	broker      node
	raw         []byte
	progress    func()
	onConnected func()      // called once the connection is established; may be nil
	idleLimit   time.Time   // a connection that has been idle since before then is not used
	begun       atomic.Bool // part of the request may have been sent
}

// maxMutedWait is how long a request may wait on a connection that the broker ignores because it has throttled a fetch there
// (KIP-219, 2.0). Beyond that, the connection is discarded, or the broker would seem silent.
const maxMutedWait = 500 * time.Millisecond

const correlationID = 0x6d6d3264

func (m *rawExchange) ApiKey() protocol.ApiKey                 { return protocol.ApiKey(m.req.Key()) }
func (m *rawExchange) Required(map[protocol.ApiKey]int16) bool { return true }

// Broker returns broker id -1, which makes the transport use the address passed to RoundTrip instead of routing the request.
func (m *rawExchange) Broker(protocol.Cluster) (protocol.Broker, error) {
	return protocol.Broker{ID: -1}, nil
}

// RawExchange sends the request and reads the response bytes without decoding them. It runs in a transport goroutine, where a panic would
// kill the process, so Client.send does the decoding.
func (m *rawExchange) RawExchange(rw io.ReadWriter) (protocol.Message, error) {
	c, err := brokerConnOf(rw)
	if err != nil {
		return nil, err
	}
	if c.usedAt.Before(m.idleLimit) || time.Until(c.mutedUntil) > maxMutedWait {
		return nil, errStaleConnection
	}
	m.progress()                                                                     // the connection is established, so restart the no-progress timeout
	stop := context.AfterFunc(m.ctx, func() { c.Conn.SetDeadline(time.Unix(1, 0)) }) // unblock I/O on cancellation
	if m.onConnected != nil {
		m.onConnected()
	}
	err = m.exchangeOn(c)
	// Even if the response arrived, a cancellation has set the connection's deadline. An error makes the transport close the connection;
	// in the pool, it would fail a later request with a timeout that looks like a silent broker.
	if wasCancelled := !stop(); wasCancelled && err == nil {
		err = context.Cause(m.ctx)
	}
	return m, err
}

func (m *rawExchange) exchangeOn(conn *brokerConn) (err error) {
	// ApiVersions tells which version of Metadata the check can use, and returns none of the cluster's data.
	if conn.isClusterChecked || m.req.Key() == int16(kmsg.ApiVersions) {
		err = m.transmit(conn)
	} else {
		err = m.checkClusterAndTransmit(conn)
	}
	if err == nil {
		m.raw, err = conn.receive(m.raw, m.progress)
	}
	if err == nil && m.req.Key() == int16(kmsg.Fetch) {
		conn.mutedUntil = time.Now().Add(throttleTimeOf(m.raw, m.req.GetVersion()))
	}
	return err
}

// transmit sends the request, behind the given ones.
func (m *rawExchange) transmit(conn *brokerConn, ahead ...kmsg.Request) error {
	m.begun.Store(true)
	if m.ctx.Err() != nil { // Client.send may have reported already that nothing was sent
		return context.Cause(m.ctx)
	}
	return conn.transmit(m.client.cfg.ClientID, append(ahead, m.req)...)
}

// checkClusterAndTransmit sends a read together with the check, which thus costs no round trip. A write waits for the
// check's result, because it must never reach another cluster.
func (m *rawExchange) checkClusterAndTransmit(conn *brokerConn) error {
	check, err := m.client.newClusterIDCheck(m.broker)
	if err != nil {
		return err
	}
	if !isWriteRequest(m.req) {
		if err := m.transmit(conn, check.req); err != nil {
			return err
		}
		return check.readResponse(conn, m.progress)
	}
	if err := conn.transmit(m.client.cfg.ClientID, check.req); err != nil {
		return err
	}
	if err := check.readResponse(conn, m.progress); err != nil {
		return err
	}
	return m.transmit(conn)
}

// decodeResponse returns the body of a response frame, and decodes it into resp unless that is nil.
func decodeResponse(req kmsg.Request, resp kmsg.Response, frame []byte) (body []byte, _ error) {
	r := kbin.Reader{Src: frame}
	// ApiVersions responses always use header version 0 (KIP-511); all other flexible responses have tagged fields in the header.
	if req.IsFlexible() && req.Key() != 18 {
		if skipTags(&r); !r.Ok() {
			return nil, malformedError{io.ErrUnexpectedEOF}
		}
	}
	if resp == nil {
		return r.Src, nil
	}
	return r.Src, decodeResponseBody(req, resp, r.Src)
}

// skipTags skips the tagged fields of a flexible message (KIP-482).
func skipTags(r *kbin.Reader) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		r.Uvarint()
		r.Span(int(r.Uvarint()))
	}
}

// send sends req to broker n, if the RequestGuard allows it, and returns the response body. buf is reused for the body if it is large
// enough, and must not be used again after an error.
func (c *Client) send(ctx context.Context, n node, req kmsg.Request, resp kmsg.Response, buf []byte) ([]byte, error) {
	if c.isLost {
		return nil, &LostError{c.alias}
	}
	if err := c.checkAndRecord(n, req); err != nil {
		return nil, err
	}
	begun, limit := time.Now(), c.timeoutFor(n.addr)
	if limit == 0 {
		return nil, errUnresponsive
	}
	var reads []brokerRead
	if c.keepsAsking.Load() {
		reads = readsIn(n.addr, req)
	}
	if c.stalled.hasAny(reads) {
		limit = min(limit, recheckTimeout)
	}
	defer c.waits.begin()()
	asked, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	quiet := time.AfterFunc(limit, func() { cancel(errNoProgress) })
	defer quiet.Stop()
	defer c.onSilence(func() { cancel(errNoProgress) })()
	var lastProgress atomic.Int64 // nanoseconds since begun
	progress := func() {
		quiet.Reset(limit)
		lastProgress.Store(int64(time.Since(begun)))
	}
	m := &rawExchange{ctx: asked, req: req, client: c, broker: n, raw: buf, progress: progress, idleLimit: c.brokenAt(n.addr)}
	if isFirstContact := n.id < 0 && req.Key() == 18; isFirstContact {
		m.onConnected = func() { c.openSpareConnections(n.addr) }
	}
	err := c.roundTrip(asked, n.addr, m)
	if err != nil && asked.Err() == nil {
		err = c.withRenewalError(err)
	}
	if callerGaveUp := ctx.Err() != nil && !errors.Is(err, errNoProgress); !callerGaveUp {
		c.recordOutcome(n.addr, begun, err)
		c.stalled.record(reads, err)
	} else {
		c.waits.recordStall(time.Since(begun) - time.Duration(lastProgress.Load()))
	}
	if err == nil {
		c.recordDuration(time.Since(begun))
		m.raw, err = decodeResponse(req, resp, m.raw)
	}
	if err != nil {
		if isWriteRequest(req) && m.begun.Load() {
			err = noResponseError{err}
		}
		return nil, err
	}
	return m.raw, nil
}

// noDeadlineContext hides the deadline from the transport. The transport would set it on the connection, and the resulting "i/o timeout"
// would mask the context's cause.
type noDeadlineContext struct{ context.Context }

func (noDeadlineContext) Deadline() (time.Time, bool) { return time.Time{}, false }

// noResponseError marks a write request that was at least partly sent but got no valid response, so its outcome is unknown.
type noResponseError struct{ error }

func (u noResponseError) Unwrap() error { return u.error }

func (c *Client) checkAndRecord(n node, req kmsg.Request) error {
	if err := c.cfg.Guard.check(req, c); err != nil {
		return err
	}
	if c.cfg.OnRequest != nil {
		c.cfg.OnRequest(SentRequest{Key: req.Key(), Version: req.GetVersion(), Broker: n.id, Addr: n.addr})
	}
	return nil
}

// request sends req at the highest version that both this package and the broker support.
func (c *Client) request(ctx context.Context, n node, req kmsg.Request) (kmsg.Response, error) {
	s := versionRangeOf(req.Key())
	return c.requestInRange(ctx, n, req, s.lo, s.hi)
}

func (c *Client) requestInRange(ctx context.Context, n node, req kmsg.Request, lo, hi int16) (kmsg.Response, error) {
	if err := c.negotiateVersion(ctx, n, req, lo, hi); err != nil {
		return nil, err
	}
	resp := req.ResponseKind()
	_, err := c.send(ctx, n, req, resp, nil)
	return resp, err
}

// recordDuration takes the time of a successful request. Of two concurrent calls, either may win.
func (c *Client) recordDuration(d time.Duration) {
	c.latestDuration.Store(int64(d))
	if shortest := c.RoundTrip(); shortest == 0 || d < shortest {
		c.shortestDuration.Store(int64(d))
	}
}

// RoundTrip estimates the network's delay by the fastest request so far. It is 0 before the first one.
func (c *Client) RoundTrip() time.Duration { return time.Duration(c.shortestDuration.Load()) }
