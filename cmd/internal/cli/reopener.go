package cli

import (
	"context"
	"io"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/session"
)

// Reopener returns a function that opens a session each time that the configuration has changed. Later sessions keep the
// kubectl context and each cluster's client file, and no warning or note is printed twice.
func (o *CommonOptions) Reopener() func(context.Context) (*session.Session, error) {
	opener, streams := *o, *o.Streams
	opener.Streams, streams.Err = &streams, onceWriter{o.Streams.Err, &sync.Map{}}
	opener.Quiet = true // progress lines would come between the lines of the log
	return func(ctx context.Context) (*session.Session, error) {
		if settings, err := ReadSettings(opener.Settings); err == nil && settings != nil { // the diagnosis reports invalid ones
			opener.Homes, opener.Purposes = settings.Homes, settings.Purposes
		}
		s, err := opener.Connect(ctx)
		if err == nil {
			opener.EarlierSurvey = s.Survey()
		}
		return s, err
	}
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
