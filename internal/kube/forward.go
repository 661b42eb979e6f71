package kube

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// forward is one kubectl port-forward process.
type forward struct {
	stop      context.CancelFunc
	listening chan struct{} // closed once localAddr is set
	localAddr string
	ended     chan struct{} // closed once the process has ended, and err and endedAt are set
	err       error
	endedAt   time.Time
	lastRead  atomic.Int64 // when any of its connections last received data, in Unix nanoseconds
}

var forwardingLine = lazy.MustCompile(`^Forwarding from (127\.0\.0\.1:\d+) `)

// startForward starts kubectl, which runs until ctx ends or the forward fails. It chooses a free local port.
func (c Client) startForward(ctx context.Context, to Destination, port string) *forward {
	c.Namespace = to.Namespace
	object := to.Kind + "/" + to.Name
	action := "forwarding a port to " + c.describe(object)
	ctx, stop := context.WithCancel(ctx)
	f := &forward{stop: stop, listening: make(chan struct{}), ended: make(chan struct{})}
	starting := time.AfterFunc(c.timeout(), stop)

	stdout, written := io.Pipe()
	task.Detach(func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			if m := forwardingLine.FindStringSubmatch(lines.Text()); m != nil && starting.Stop() {
				f.localAddr = m[1]
				close(f.listening)
				break
			}
		}
		_, _ = io.Copy(io.Discard, stdout) // kubectl prints a line for each connection, and would block on a full pipe
	}, func(*task.Panic) { stop() })
	run := func() {
		defer stop()
		defer written.Close()
		var stderr tailBuffer
		cmd := c.command(ctx, &stderr, "port-forward", "--address=127.0.0.1", object, ":"+port)
		cmd.Stdout = written
		err := cmd.Run()
		switch {
		case err == nil:
			f.err = c.classifyFailure(action, errors.New("it ended"), stderr.errorLine())
		case ctx.Err() != nil:
			f.err = c.timeoutError(action, stderr.errorLine())
		default:
			failure := c.classifyFailure(action, err, stderr.errorLine())
			if f.err = failure; failure.Reason == Failed {
				failure.Fix = "check that the brokers' pods are running: " + c.CommandLine("get", "pods")
			}
		}
	}
	task.Detach(func() {
		if bug := task.Catch(run); bug != nil {
			f.err = bug
		}
		f.endedAt = time.Now()
		close(f.ended)
	}, task.Ignore)
	return f
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// restartPause is the minimum wait before a port forward that failed to start is tried again. Without it, every retried
// Kafka request would start another kubectl process.
const restartPause = time.Second

func (f *forward) needsRestart() bool {
	return isClosed(f.ended) && (isClosed(f.listening) || time.Since(f.endedAt) > restartPause)
}

// errForwardEnded means that kubectl port-forward started successfully, but no longer listens on its local port.
var errForwardEnded = errors.New("kubectl port-forward ended")

func (f *forward) dial(ctx context.Context) (net.Conn, error) {
	select {
	case <-ctx.Done():
		return nil, &Error{Action: "forwarding a port", Message: "kubectl port-forward did not start in time",
			Fix: "check that the Kubernetes API server and the broker's node respond, or increase --timeout"}
	case <-f.listening:
	case <-f.ended:
		if !isClosed(f.listening) {
			return nil, f.err
		}
	}
	if isClosed(f.ended) { // another program may have the port by now
		return nil, errForwardEnded
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", f.localAddr)
	switch {
	case err == nil:
		return &forwardedConn{Conn: conn, forward: f}, nil
	case ctx.Err() != nil:
		return nil, err
	}
	f.stop()
	<-f.ended
	return nil, errForwardEnded
}

// forwardedConn is a connection through kubectl port-forward that stops kubectl if its tunnel hangs. kubectl exits when
// its tunnel is closed, but keeps accepting connections if the tunnel's packets are merely lost, as after a change of
// network.
type forwardedConn struct {
	net.Conn
	forward      *forward
	waitingSince atomic.Int64 // the first write since the last read, in Unix nanoseconds; 0 if there is none
}

// minSilence is how long a request must go unanswered before the port forward is considered hung. It distinguishes a
// request that timed out from one that was cancelled at once.
const minSilence = time.Second

func (c *forwardedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.waitingSince.Store(0)
		c.forward.lastRead.Store(time.Now().UnixNano())
	}
	return n, err
}

func (c *forwardedConn) Write(p []byte) (int, error) {
	c.waitingSince.CompareAndSwap(0, time.Now().UnixNano())
	return c.Conn.Write(p)
}

// Close closes the connection. It also stops kubectl if this connection has an unanswered request, and no connection
// through the same port forward has received data since that request was sent.
func (c *forwardedConn) Close() error {
	sent := c.waitingSince.Load()
	if sent > c.forward.lastRead.Load() && time.Since(time.Unix(0, sent)) > minSilence {
		c.forward.stop()
		<-c.forward.ended // the caller's next connection must not go to the dying process
	}
	return c.Conn.Close()
}
