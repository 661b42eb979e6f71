package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// maxResponseSize is far above any real response (a fetch returns at most 8 MiB plus one batch). It still rejects a TLS or HTTP reply,
	// whose first four bytes decode to a larger size.
	maxResponseSize = 256 << 20
	readStep        = 256 << 10
)

// malformedError marks a response that cannot be decoded: it was corrupted in transit, or the peer is not a Kafka broker.
type malformedError struct{ error }

func (m malformedError) Unwrap() error { return m.error }

type wrongProtocolError struct{ protocol string }

func (w wrongProtocolError) Error() string {
	return "the response is " + w.protocol + ", not the Kafka protocol"
}

func frameSize(head []byte) (int, error) {
	size := int32(binary.BigEndian.Uint32(head))
	switch isTLSRecord := head[0] >= 0x14 && head[0] <= 0x17 && head[1] == 3; {
	case isTLSRecord:
		return 0, wrongProtocolError{"TLS"}
	case string(head[:4]) == "HTTP":
		return 0, wrongProtocolError{"HTTP"}
	case size < 4: // every response has at least a 4-byte correlation ID
		return 0, malformedError{fmt.Errorf("the response declares a size of %d bytes", size)}
	case size > maxResponseSize:
		return 0, malformedError{fmt.Errorf("the response declares a size of %d bytes, above the maximum (%d)", size, maxResponseSize)}
	}
	return int(size), nil
}

// readFrame reads one response and returns the bytes after its correlation id, reusing buf if possible. The buffer grows as data arrives,
// so a bogus size prefix cannot force a large allocation. progress is called whenever bytes arrive.
func readFrame(r io.Reader, id int32, buf []byte, progress func()) ([]byte, error) {
	r = progressReader{r, progress}
	var head [8]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, detectProtocol(head[:], err)
	}
	size, err := frameSize(head[:4])
	if err != nil {
		return nil, err
	}
	if binary.BigEndian.Uint32(head[4:]) != uint32(id) {
		return nil, malformedError{errors.New("the response belongs to another request")}
	}
	b := buf[:0]
	for n := size - 4; len(b) < n; {
		step := min(n-len(b), readStep)
		if cap(b)-len(b) < step {
			needed := n
			if n > readStep { // rounded up, or a reused buffer would be replaced for every slightly larger response
				needed = (n + 2*readStep - 1) / (2 * readStep) * (2 * readStep)
			}
			wider := make([]byte, len(b), min(needed, max(16*len(b), len(b)+step)))
			copy(wider, b)
			b = wider
		}
		at := len(b)
		b = b[:at+step]
		if _, err := io.ReadFull(r, b[at:]); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// progressReader calls progress after each non-empty read, so that a large response on a slow link does not time out.
type progressReader struct {
	io.Reader
	progress func()
}

func (p progressReader) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	if n > 0 {
		p.progress()
	}
	return n, err
}

// detectProtocol turns an unexpected EOF into a wrongProtocolError if the bytes read so far are TLS or HTTP. A TLS alert causes such an
// EOF, because it is shorter than a Kafka response header.
func detectProtocol(head []byte, err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		if _, wrong := frameSize(head[:4]); errors.As(wrong, new(wrongProtocolError)) {
			return wrong
		}
	}
	return err
}

// decodeResponseBody decodes a complete response body into resp. kmsg checks every length field against the remaining bytes.
func decodeResponseBody(req kmsg.Request, resp kmsg.Response, body []byte) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = malformedError{fmt.Errorf("the response cannot be parsed: %v", p)}
		}
	}()
	resp.SetVersion(req.GetVersion())
	if err := resp.ReadFrom(body); err != nil {
		return malformedError{fmt.Errorf("the response cannot be parsed: %w", err)}
	}
	if hasTrailingBytes(req, resp, body) {
		return malformedError{errors.New("the response has trailing bytes")}
	}
	return nil
}

// hasTrailingBytes reports whether body is longer than the response decoded from it. This catches a corrupt all-zero body, which decodes as
// "no error, no groups". kmsg does not report how many bytes it consumed, so the test is whether body still decodes without its last byte.
func hasTrailingBytes(req kmsg.Request, resp kmsg.Response, body []byte) bool {
	if len(body) == 0 || bytes.Equal(resp.AppendTo(make([]byte, 0, len(body))), body) { // fast path: resp encodes back to exactly body
		return false
	}
	again := req.ResponseKind()
	again.SetVersion(req.GetVersion())
	if u, ok := again.(kmsg.UnsafeReadFrom); ok {
		return u.UnsafeReadFrom(body[:len(body)-1]) == nil
	}
	return again.ReadFrom(body[:len(body)-1]) == nil
}
