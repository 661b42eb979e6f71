package wire

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/segmentio/kafka-go/sasl"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// brokerConn wraps a broker connection held by kafka-go's Transport.
//
// The transport sends its own ApiVersions, Metadata and SASL requests. Its decoder trusts length fields and runs in goroutines where a
// panic kills the process, so it must never see raw broker bytes. The wrapper therefore answers ApiVersions and Metadata itself, and
// validates and re-encodes SASL responses. Client does its own version negotiation and routing, and sends its requests through the transmit
// method.
type brokerConn struct {
	net.Conn
	saslTimeout   time.Duration
	onAuthFailure func(error)
	mutedUntil    time.Time // the end of the latest throttle time
	usedAt        time.Time // when it was opened, or its last exchange ended

	isClusterChecked bool // see clusterIDCheck

	req      kmsg.Request // the SASL request whose response is still unread
	id       int32
	response bytes.Buffer
}

// brokerConnAddr lets Client recover a brokerConn from kafka-go's Transport, which hides connections in a wrapper but forwards LocalAddr.
type brokerConnAddr struct {
	net.Addr
	link *brokerConn
}

func (c *brokerConn) LocalAddr() net.Addr { return brokerConnAddr{c.Conn.LocalAddr(), c} }

// firstDial records whether kafka-go's first connection to an address failed. kafka-go dials twice, even if the first
// dial fails: for its own Metadata request, and then for mm2doctor's request.
type firstDial struct {
	err error // returned for the second dial, to avoid another timeout
}

// connect is the transport's dial function. It includes the TLS handshake.
func (c *Client) connect(ctx context.Context, network, addr string) (net.Conn, error) {
	isFirst, fault := c.noteDial(addr)
	if fault != nil {
		return nil, fault
	}
	tlsConfig, generation, _ := c.cfg.Credentials()
	if err := c.admitLogin(addr, generation); err != nil {
		return nil, err
	}
	conn, err := c.dial(ctx, network, addr)
	if err == nil && tlsConfig != nil {
		conn, err = startTLS(ctx, conn, addr, tlsConfig.Clone())
	}
	if err != nil {
		if isFirst {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.firstDials[addr].err = err
		}
		return nil, err
	}
	onAuthFailure := func(err error) { c.recordLogin(addr, generation, err) }
	return &brokerConn{Conn: conn, saslTimeout: min(c.timeout, maxDial), onAuthFailure: onAuthFailure, usedAt: time.Now()}, nil
}

// noteDial records a dial to addr and reports whether it is the first. If the first dial has failed, the next call
// returns that error as fault, so that kafka-go's second dial need not wait for the same failure.
func (c *Client) noteDial(addr string) (isFirst bool, fault error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.firstDials[addr]
	if o == nil {
		c.firstDials[addr] = &firstDial{}
		return true, nil
	}
	fault, o.err = o.err, nil
	return false, fault
}

func startTLS(ctx context.Context, conn net.Conn, addr string, cfg *tls.Config) (net.Conn, error) {
	if cfg.ServerName == "" {
		cfg.ServerName, _, _ = net.SplitHostPort(addr)
	}
	if !cfg.InsecureSkipVerify && cfg.ServerName != "" {
		verifyAsJava(cfg)
	}
	t := tls.Client(conn, cfg)
	if err := t.HandshakeContext(ctx); err != nil {
		conn.Close()
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: the port does not respond to TLS", errNoProgress)
		}
		return nil, err
	}
	return t, nil
}

// Write takes one complete request made by kafka-go. It sends SASL requests to the broker, and answers ApiVersions and Metadata itself.
func (c *brokerConn) Write(b []byte) (int, error) {
	if len(b) < 12 {
		return 0, errors.New("the request is truncated")
	}
	key, version := int16(binary.BigEndian.Uint16(b[4:])), int16(binary.BigEndian.Uint16(b[6:]))
	c.id = int32(binary.BigEndian.Uint32(b[8:]))
	switch key {
	case 18:
		resp := kmsg.NewPtrApiVersionsResponse()
		for _, v := range [][3]int16{{3, 1, 1}, {17, 1, 1}, {18, 0, 0}, {36, 0, 1}} {
			k := kmsg.NewApiVersionsResponseApiKey()
			k.ApiKey, k.MinVersion, k.MaxVersion = v[0], v[1], v[2]
			resp.ApiKeys = append(resp.ApiKeys, k)
		}
		c.queueResponse(resp, version)
		return len(b), nil
	case 3:
		c.queueResponse(kmsg.NewPtrMetadataResponse(), version)
		return len(b), nil
	case 17, 36:
		c.req = kmsg.RequestForKey(key)
		c.req.SetVersion(version)
		c.Conn.SetDeadline(time.Now().Add(c.saslTimeout))
		return c.Conn.Write(b)
	}
	return 0, fmt.Errorf("%s was not sent: only authentication requests are allowed", kmsg.NameForKey(key))
}

func (c *brokerConn) Read(b []byte) (int, error) {
	if c.response.Len() == 0 && c.req != nil {
		req := c.req
		c.req = nil
		body, err := readFrame(c.Conn, c.id, nil, func() {})
		if err != nil {
			return 0, err
		}
		resp := req.ResponseKind()
		if err := decodeResponseBody(req, resp, body); err != nil {
			return 0, err
		}
		c.Conn.SetDeadline(time.Time{})
		if a, ok := resp.(*kmsg.SASLAuthenticateResponse); ok && a.ErrorCode != 0 {
			err := loginError(a.ErrorCode, stringOrEmpty(a.ErrorMessage))
			c.onAuthFailure(err)
			return 0, err
		}
		c.queueResponse(resp, req.GetVersion())
	}
	return c.response.Read(b)
}

func (c *brokerConn) queueResponse(resp kmsg.Response, version int16) {
	resp.SetVersion(version)
	head := binary.BigEndian.AppendUint32(make([]byte, 4), uint32(c.id))
	frame := resp.AppendTo(head)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	c.response.Write(frame)
}

// transmit writes Client's own requests directly to the connection. A broker answers them in this order.
func (c *brokerConn) transmit(clientID string, requests ...kmsg.Request) error {
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID))
	frames := lists.FlatMap(requests, func(req kmsg.Request) []byte { return formatter.AppendRequest(nil, req, correlationID) })
	_, err := c.Conn.Write(frames)
	return err
}

// receive reads the response to the oldest unanswered request of transmit.
func (c *brokerConn) receive(buf []byte, progress func()) ([]byte, error) {
	defer func() { c.usedAt = time.Now() }()
	return readFrame(c.Conn, correlationID, buf, progress)
}

func brokerConnOf(rw io.ReadWriter) (*brokerConn, error) {
	if c, ok := rw.(net.Conn); ok {
		if a, ok := c.LocalAddr().(brokerConnAddr); ok {
			return a.link, nil
		}
	}
	return nil, errors.New("the connection was not opened by mm2doctor")
}

// panicSafeMechanism converts a panic in a SASL mechanism, caused by malformed broker data, into an error.
type panicSafeMechanism struct{ sasl.Mechanism }

type panicSafeSession struct{ sasl.StateMachine }

func (m panicSafeMechanism) Start(ctx context.Context) (s sasl.StateMachine, first []byte, err error) {
	defer recoverAsError(m.Name(), &err)
	s, first, err = m.Mechanism.Start(ctx)
	return panicSafeSession{s}, first, err
}

func (s panicSafeSession) Next(ctx context.Context, challenge []byte) (done bool, response []byte, err error) {
	defer recoverAsError("authentication", &err)
	return s.StateMachine.Next(ctx, challenge)
}

func recoverAsError(what string, err *error) {
	if p := recover(); p != nil {
		*err = malformedError{fmt.Errorf("%s cannot parse the broker's message: %v", what, p)}
	}
}
