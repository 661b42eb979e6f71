package wire

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// message carries one kmsg request through kafka-go's Transport by protocol.RawExchanger: the transport gives it an
// authenticated connection, neither kafka-go's registry nor its codec is touched.
type message struct {
	ctx      context.Context
	req      kmsg.Request
	resp     kmsg.Response // nil: leave the body undecoded
	client   string
	raw      []byte
	progress func()
	stands   func()      // told when the connection is there; may be nil
	begun    atomic.Bool // something of the request may have left
}

const correlation = 0x6d6d3264

func (m *message) ApiKey() protocol.ApiKey                 { return protocol.ApiKey(m.req.Key()) }
func (m *message) Required(map[protocol.ApiKey]int16) bool { return true }

// Broker routes to the address that the pool was made for.
func (m *message) Broker(protocol.Cluster) (protocol.Broker, error) {
	return protocol.Broker{ID: -1}, nil
}

// RawExchange runs in a goroutine of the transport, so that it only carries bytes: they are read in send.
func (m *message) RawExchange(rw io.ReadWriter) (protocol.Message, error) {
	l, err := linkOf(rw)
	if err != nil {
		return nil, err
	}
	m.progress()                                                                     // the connection stands
	stop := context.AfterFunc(m.ctx, func() { l.Conn.SetDeadline(time.Unix(1, 0)) }) // a cancelled context frees it at once
	defer stop()
	if m.stands != nil {
		m.stands()
	}
	m.begun.Store(true)
	f := kmsg.NewRequestFormatter(kmsg.FormatterClientID(m.client))
	m.raw, err = l.exchange(f.AppendRequest(nil, m.req, correlation), m.raw, m.progress)
	return m, err
}

// read takes the answer's head off, and fills resp where there is one.
func (m *message) read() error {
	// ApiVersions answers with header version 0 always (KIP-511); every other flexible answer has tags in its header.
	if m.req.IsFlexible() && m.req.Key() != 18 {
		r := kbin.Reader{Src: m.raw}
		if skipTags(&r); !r.Ok() {
			return garbled{io.ErrUnexpectedEOF}
		}
		m.raw = r.Src
	}
	if m.resp == nil {
		return nil
	}
	return decode(m.req, m.resp, m.raw)
}

// skipTags passes over the tagged fields of a flexible message (KIP-482).
func skipTags(r *kbin.Reader) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		r.Uvarint()
		r.Span(int(r.Uvarint()))
	}
}

// send is the one place from which messages of the doctor leave: guard and recorder stand here.
// buf is reused for the body where it is large enough; after an error it must not be used again.
func (c *Client) send(ctx context.Context, n node, req kmsg.Request, resp kmsg.Response, buf []byte) ([]byte, error) {
	if err := c.admit(n, req); err != nil {
		return nil, err
	}
	begun, limit := time.Now(), c.wait(n.addr)
	if limit == 0 {
		return nil, errSilent
	}
	defer c.waits.begin()()
	asked, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	quiet := time.AfterFunc(limit, func() { cancel(errNoProgress) })
	defer quiet.Stop()
	var lastProgress atomic.Int64 // since begun
	progress := func() {
		quiet.Reset(limit)
		lastProgress.Store(int64(time.Since(begun)))
	}
	m := &message{ctx: asked, req: req, resp: resp, client: c.cfg.ClientID, raw: buf, progress: progress}
	if isFirstContact := n.id < 0 && req.Key() == 18; isFirstContact {
		m.stands = func() { c.warm(n.addr) }
	}
	_, err := c.transport.RoundTrip(cancelled{asked}, kafkago.TCP(n.addr), m)
	if cause := context.Cause(asked); err != nil && cause != nil {
		err = cause
	}
	if callerGaveUp := ctx.Err() != nil && !errors.Is(err, errNoProgress); !callerGaveUp {
		c.heard(n.addr, begun, err)
	} else {
		c.waits.gaveUpAfter(time.Since(begun) - time.Duration(lastProgress.Load()))
	}
	if err == nil {
		err = m.read()
	}
	if err != nil {
		if writes(req) && m.begun.Load() {
			err = unanswered{err}
		}
		return nil, err
	}
	return m.raw, nil
}

// cancelled hides a context's deadline from the transport, which would set it on the connection: its "i/o timeout" came before the
// context could say why it ended.
type cancelled struct{ context.Context }

func (cancelled) Deadline() (time.Time, bool) { return time.Time{}, false }

// unanswered is a writing request that left, or began to, and whose answer did not come: whether it was done is not known.
type unanswered struct{ error }

func (u unanswered) Unwrap() error { return u.error }

func (c *Client) admit(n node, req kmsg.Request) error {
	if err := c.cfg.Guard.check(req, c); err != nil {
		return err
	}
	if c.cfg.Recorder != nil {
		c.cfg.Recorder(Sent{Key: req.Key(), Version: req.GetVersion(), Broker: n.id, Addr: n.addr})
	}
	return nil
}

// ask negotiates the version of req with the broker, within the doctor's own range for the API, and sends it.
func (c *Client) ask(ctx context.Context, n node, req kmsg.Request) (kmsg.Response, error) {
	s := spanOf(req.Key())
	return c.askWithin(ctx, n, req, s.lo, s.hi)
}

func (c *Client) askWithin(ctx context.Context, n node, req kmsg.Request, lo, hi int16) (kmsg.Response, error) {
	if err := c.negotiate(ctx, n, req, lo, hi); err != nil {
		return nil, err
	}
	resp := req.ResponseKind()
	_, err := c.send(ctx, n, req, resp, nil)
	return resp, err
}
