package scripts

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
)

// scriptEnv holds the clusters and proxies that one script has started.
type scriptEnv struct {
	ctx     context.Context
	pair    *program.RunningPair // the last of pairs, unless it was stopped
	pairs   []*program.RunningPair
	brokers []*kfake.Cluster
	proxies map[string]*proxy
}

type scriptEnvKey struct{}

func scriptEnvOf(ts *testscript.TestScript) *scriptEnv { return ts.Value(scriptEnvKey{}).(*scriptEnv) }

func (s *scriptEnv) close() (err error) {
	for _, p := range s.proxies {
		p.die()
	}
	for _, b := range s.brokers {
		b.Close()
	}
	for _, p := range s.pairs {
		err = errors.Join(err, p.Stop())
	}
	return err
}

func pair(ts *testscript.TestScript, _ bool, args []string) {
	s := scriptEnvOf(ts)
	p, err := program.StartRunningPair(s.ctx, args[0], slices.Contains(args, "fixed"))
	ts.Check(err)
	s.pair, s.pairs = p, append(s.pairs, p)
	b, err := os.ReadFile(p.PropertiesPath)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs("mm2.properties"), b, 0o600))
	ts.Setenv("A", p.SourceAddrs[0])
	ts.Setenv("B", p.TargetAddrs[0])
}

func stop(ts *testscript.TestScript, _ bool, _ []string) {
	s := scriptEnvOf(ts)
	ts.Check(s.pair.Stop())
	s.pair = nil
}

func broker(ts *testscript.TestScript, _ bool, args []string) {
	opts := []kfake.Opt{kfake.ClusterID(args[0])}
	switch args[1] {
	case "tls":
		// Reuse httptest's self-signed certificate, which is valid for 127.0.0.1.
		h := httptest.NewUnstartedServer(nil)
		h.StartTLS()
		defer h.Close()
		opts = append(opts, kfake.TLS(&tls.Config{Certificates: h.TLS.Certificates}))
	case "sasl":
		opts = append(opts, kfake.EnableSASL(), kfake.Superuser("PLAIN", "doctor", "right"))
	default:
		ts.Fatalf("usage: broker NAME tls|sasl")
	}
	k, err := fakekafka.New(opts...)
	ts.Check(err)
	s := scriptEnvOf(ts)
	s.brokers = append(s.brokers, k)
	ts.Setenv(args[0], k.ListenAddrs()[0])
}

func startProxy(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 5 && len(args) != 6 {
		ts.Fatalf("usage: proxy NAME ADDR KEY N die|hang [FILE]")
	}
	key, err1 := strconv.Atoi(args[2])
	n, err2 := strconv.Atoi(args[3])
	ts.Check(errors.Join(err1, err2))
	p, err := newProxy(args[1], int16(key), n, args[4] == "die")
	ts.Check(err)
	if len(args) == 6 {
		p.awaitFile(ts.MkAbs(args[5]))
	}
	scriptEnvOf(ts).proxies[args[0]] = p
	ts.Setenv(args[0], p.addr())
}

func interrupted(ts *testscript.TestScript, _ bool, args []string) {
	path, err := exec.LookPath("mm2doctor")
	ts.Check(err)
	if args[0] == "-" {
		interruptedPipe(ts, path, args[1:])
		return
	}
	p := scriptEnvOf(ts).proxies[args[0]]
	var out, errs bytes.Buffer
	// The request that hangs outlasts the watchdog, so only the interrupt can end the command in time.
	c := exec.Command(path, append(args[1:], "--timeout", (2*pace.Patience).String())...)
	c.Dir, c.Stdout, c.Stderr = ts.MkAbs("."), &out, &errs
	ts.Check(c.Start())
	select {
	case <-p.reached:
	case <-time.After(pace.Patience):
		c.Process.Kill()
		ts.Fatalf("the proxy was never reached\n%s", errs.String())
	}
	watchdog := time.AfterFunc(interruptLimit, func() { c.Process.Kill() })
	ts.Check(c.Process.Signal(syscall.SIGINT))
	_ = c.Wait()
	if !watchdog.Stop() {
		ts.Fatalf("%v goes on waiting for the broker after an interrupt", args[1:])
	}
	if got := c.ProcessState.ExitCode(); got != exit.Interrupted || out.Len() > 0 || !strings.Contains(errs.String(), "interrupted") {
		ts.Fatalf("exit %d\n%s\n%s", got, out.String(), errs.String())
	}
}

// interruptedPipe interrupts mm2doctor while it reads from a pipe that stays open.
func interruptedPipe(ts *testscript.TestScript, path string, args []string) {
	c := exec.Command(path, args...)
	c.Dir = ts.MkAbs(".")
	var errs bytes.Buffer
	c.Stderr = &errs
	in, err := c.StdinPipe()
	ts.Check(err)
	defer in.Close()
	ts.Check(c.Start())
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	_, err = in.Write(bytes.Repeat([]byte("\n"), 128<<10)) // exceeds the pipe buffer, so this blocks until mm2doctor reads
	ts.Check(err)
	ts.Check(c.Process.Signal(syscall.SIGINT))
	select {
	case <-ended:
	case <-time.After(pace.Patience):
		c.Process.Kill()
		ts.Fatalf("%v goes on reading the pipe after an interrupt", args)
	}
	if got := c.ProcessState.ExitCode(); got != exit.Interrupted || !strings.Contains(errs.String(), "interrupted") {
		ts.Fatalf("exit %d\n%s", got, errs.String())
	}
}

// proxy forwards requests until the nth one with a given API key. It then closes all connections (kill) or leaves all requests unanswered.
type proxy struct {
	to      string
	key     int16
	kill    bool
	l       net.Listener
	reached chan struct{} // closed at the nth request

	mu          sync.Mutex
	remaining   int
	awaitedFile string        // if set, no request counts towards the nth until this file exists
	seen        map[int16]int // requests by API key
	conns       []net.Conn
}

func newProxy(to string, key int16, n int, kill bool) (*proxy, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{to: to, key: key, remaining: n, kill: kill, l: l, seen: map[int16]int{}, reached: make(chan struct{})}
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			go p.serve(in)
		}
	}()
	return p, nil
}

func (p *proxy) addr() string { return p.l.Addr().String() }

func (p *proxy) serve(in net.Conn) {
	defer in.Close()
	out, err := net.Dial("tcp", p.to)
	if err != nil {
		return
	}
	defer out.Close()
	p.mu.Lock()
	p.conns = append(p.conns, in, out)
	p.mu.Unlock()
	go func() { io.Copy(in, out); in.Close() }()
	for {
		var size [4]byte
		if _, err := io.ReadFull(in, size[:]); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(size[:]))
		if _, err := io.ReadFull(in, frame); err != nil {
			return
		}
		switch key := int16(binary.BigEndian.Uint16(frame)); {
		case !p.countRequest(key):
			out.Write(append(size[:], frame...))
		case p.kill:
			p.die()
			return
		}
	}
}

func (p *proxy) awaitFile(path string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.awaitedFile = path
}

func (p *proxy) isAwaitingFile() bool {
	if p.awaitedFile == "" {
		return false
	}
	_, err := os.Stat(p.awaitedFile)
	return err != nil
}

// countRequest counts a request and reports whether the proxy has stopped forwarding.
func (p *proxy) countRequest(key int16) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen[key]++
	if key == p.key && p.remaining > 0 && !p.isAwaitingFile() {
		if p.remaining--; p.remaining == 0 {
			close(p.reached)
		}
	}
	return p.remaining == 0
}

func (p *proxy) die() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.l.Close()
	for _, c := range p.conns {
		c.Close()
	}
}

func TestPairOfAScriptEmitsHeartbeats(t *testing.T) {
	t.Parallel()
	p, err := program.StartRunningPair(t.Context(), "healthy", false)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Stop()
	next := kgo.NewOffset().AtEnd()
	consumer := fakekafka.Client(t, p.TargetAddrs, kgo.ConsumeTopics("heartbeats"), kgo.ConsumeResetOffset(next))
	ctx, cancel := context.WithTimeout(t.Context(), pace.Patience)
	defer cancel()
	if fetched := consumer.PollRecords(ctx, 1); fetched.NumRecords() == 0 {
		t.Errorf("no new heartbeat: %v", fetched.Err())
	}
}
