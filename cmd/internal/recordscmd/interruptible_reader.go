package recordscmd

import (
	"context"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/input"
)

// interruptibleReader is a reader that returns when ctx is canceled, even if the underlying read is blocked.
type interruptibleReader struct {
	ctx context.Context
	r   io.Reader
	buf []byte // read from r but not yet returned
	err error  // error to return once buf is drained
}

func (i *interruptibleReader) Read(b []byte) (n int, err error) {
	if len(i.buf) == 0 && i.err == nil {
		part := make([]byte, 256<<10)
		var came int
		var end error
		if stopped := input.RunOrAbandon(i.ctx, func() { came, end = i.r.Read(part) }); stopped != nil {
			return 0, stopped
		}
		i.buf, i.err = part[:came], end
	}
	n = copy(b, i.buf)
	if i.buf = i.buf[n:]; len(i.buf) == 0 {
		err = i.err
	}
	return n, err
}
