package watchcmd

import (
	"context"
	"io"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/session"
)

// open opens a session, which watch may do in every round. Each warning and note about the input is printed only the first time.
func (o *watchOptions) open(ctx context.Context) (*session.Session, error) {
	opener, streams := o.CommonOptions, *o.Streams
	opener.Streams, streams.Err = &streams, onceWriter{o.Streams.Err, &o.printed}
	s, err := opener.Connect(ctx)
	o.Kubernetes = opener.Kubernetes // later sessions use the same context, even if the user switches to another
	return s, err
}

// onceWriter drops a message that was written before. Each Write must be one whole message.
type onceWriter struct {
	out     io.Writer
	written *sync.Map
}

func (w onceWriter) Write(message []byte) (int, error) {
	if _, isRepeat := w.written.LoadOrStore(string(message), true); isRepeat {
		return len(message), nil
	}
	return w.out.Write(message)
}
