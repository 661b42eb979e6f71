package session

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/input"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startCluster returns the address of an embedded cluster.
func startCluster(t *testing.T, opts ...kfake.Opt) string {
	k := fakekafka.Start(t, opts...)
	return k.ListenAddrs()[0]
}

func mustOpen(t *testing.T, o Config) *Session {
	t.Helper()
	o.Timeout = time.Minute
	s, err := Open(t.Context(), o)
	must(t, err)
	t.Cleanup(s.Close)
	return s
}

// fakeKubectl installs a kubectl that prints the answer set for its second argument, or fails with it if it begins with "Error".
func fakeKubectl(t *testing.T) (answer func(kind, text string)) {
	host.Need(t, host.Shell())
	dir := t.TempDir()
	const script = "#!/bin/sh\nf=\"${0%/*}/$2\"\nif grep -q ^Error \"$f\"; then cat \"$f\" >&2; exit 1; fi\ncat \"$f\"\n"
	must(t, os.WriteFile(filepath.Join(dir, "kubectl"), []byte(script), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return func(kind, text string) { must(t, os.WriteFile(filepath.Join(dir, kind), []byte(text), 0o600)) }
}

const resourceWithSecret = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: to-b, namespace: kafka, generation: 1}
spec:
  connectCluster: b
  clusters:
    - alias: a
      bootstrapServers: %s
      authentication: {type: plain, username: mm2, passwordSecret: {secretName: a-login, password: password}}
    - alias: b
      bootstrapServers: %s
  mirrors:
    - {sourceCluster: a, targetCluster: b, sourceConnector: {}, checkpointConnector: {}}
`

func TestReopeningAfterAnUnreadableSecret(t *testing.T) {
	answer := fakeKubectl(t)
	resource := fmt.Sprintf(resourceWithSecret, startCluster(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "mm2", "pw")), startCluster(t))
	answer("current-context", "dr")
	answer("kafkamirrormaker2s", resource)
	answer("secrets", `Error from server (NotFound): secrets "a-login" not found`)
	config := Config{Options: input.Options{Files: []string{"kmm2/to-b"}}}

	s := mustOpen(t, config)
	if !s.ShouldReopen() || s.Fork().ShouldReopen() || s.HasConfigurationChanged(t.Context()) {
		t.Error("without the Secret, the session should be incomplete and unchanged, and its fork should not ask to be opened again")
	}
	if err := s.CheckReachable(t.Context()); err == nil || !strings.Contains(err.Error(), "Secret a-login") {
		t.Errorf("the source, without the Secret: %v", err)
	}
	must(t, s.Request.Clusters[1].Client.Connect(t.Context())) // the target needs none

	own := config
	own.SourceConfig = filepath.Join(t.TempDir(), "client.properties")
	must(t, os.WriteFile(own.SourceConfig, nil, 0o600))
	if mustOpen(t, own).ShouldReopen() {
		t.Error("with --source-config, the Secret is not needed")
	}

	answer("secrets", `{"data":{"password":"cHc="}}`)
	if s = mustOpen(t, config); s.ShouldReopen() {
		t.Error("incomplete with the Secret")
	}
	must(t, s.CheckReachable(t.Context()))

	answer("kafkamirrormaker2s", strings.Replace(resource, "generation: 1", "generation: 2", 1))
	if !s.HasConfigurationChanged(t.Context()) {
		t.Error("a new generation of the resource is no change")
	}
	answer("kafkamirrormaker2s", "Error from server: etcdserver: request timed out")
	config.Timeout = time.Minute
	if _, err := Open(t.Context(), config); !IsTransient(err) || s.HasConfigurationChanged(t.Context()) {
		t.Errorf("a failing API server should be tried again, and be no change: %v", err)
	}
}

// fakeWorker is a Connect worker with the given MirrorSourceConnectors. With nil, it drops every connection.
type fakeWorker struct {
	kafkaClusterID string
	connectors     atomic.Pointer[[]map[string]string]
}

func (f *fakeWorker) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	connectors := f.connectors.Load()
	if connectors == nil {
		panic(http.ErrAbortHandler)
	}
	var answer any = []string{}
	switch {
	case r.URL.Path == "/":
		answer = map[string]string{"version": "3.9.1", "kafka_cluster_id": cmp.Or(f.kafkaClusterID, "b")}
	case r.URL.Query().Has("expand"):
		expanded := map[string]any{}
		for _, c := range *connectors {
			expanded[c["name"]] = map[string]any{"info": map[string]any{"config": c}}
		}
		answer = expanded
	}
	json.NewEncoder(w).Encode(answer)
}

func TestReopeningWithConnectURL(t *testing.T) {
	var worker fakeWorker
	server := httptest.NewServer(&worker)
	defer server.Close()
	config := Config{ConnectURL: parseURLs(server.URL), Timeout: time.Minute}

	if _, err := Open(t.Context(), config); err == nil || !IsTransient(err) {
		t.Errorf("an absent worker should be tried again: %v", err)
	}
	worker.connectors.Store(&[]map[string]string{})
	if s := mustOpen(t, config); !s.ShouldReopen() || s.Fork().ShouldReopen() {
		t.Error("without connectors, the session should be incomplete, and its fork should not ask to be opened again")
	}
	worker.connectors.Store(&[]map[string]string{{"name": "source",
		"connector.class":      "org.apache.kafka.connect.mirror.MirrorSourceConnector",
		"source.cluster.alias": "a", "source.cluster.bootstrap.servers": startCluster(t),
		"target.cluster.alias": "b", "target.cluster.bootstrap.servers": startCluster(t)}})
	s := mustOpen(t, config)
	if flows := s.Flows(); len(flows) != 1 || flows[0].Name() != "a->b" || s.ShouldReopen() || s.HasConfigurationChanged(t.Context()) {
		t.Errorf("with a connector: %d flows, incomplete: %t", len(flows), s.ShouldReopen())
	}
	s.Fork().Close()
	must(t, s.CheckReachable(t.Context())) // a fork leaves the borrowed clients open
}

// watchedListener tells when the cluster closes a connection, which it does once the client has.
type watchedListener struct {
	net.Listener
	accepted, closed *atomic.Int64
}

type watchedConn struct {
	net.Conn
	isClosed atomic.Bool
	closed   *atomic.Int64
}

func (l watchedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.accepted.Add(1)
	return &watchedConn{Conn: c, closed: l.closed}, nil
}

func (c *watchedConn) Close() error {
	if !c.isClosed.Swap(true) {
		c.closed.Add(1)
	}
	return c.Conn.Close()
}

// watch tries a failed Open again in every round, so that connections would pile up.
func TestFailedOpenClosesItsConnections(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		var accepted, closed atomic.Int64
		listen := kfake.ListenFn(func(network, address string) (net.Listener, error) {
			l, err := fakekafka.NetworkOf(t).Listen(network, address)
			return watchedListener{l, &accepted, &closed}, err
		})
		source := startCluster(t, listen, kfake.ClusterID("a"), kfake.SeedTopics(1, "orders", "mm2-offset-syncs.b.internal"))
		target := startCluster(t, listen, kfake.ClusterID("b"), kfake.SeedTopics(1, "a.orders", "a.checkpoints.internal"))
		s, err := Open(t.Context(), Config{Options: input.Options{Flows: []string{"x:y"}}, Source: []string{source}, Target: []string{target},
			Timeout: time.Minute, Dial: fakekafka.NetworkOf(t).DialContext})
		if s != nil || err == nil || accepted.Load() == 0 {
			t.Fatalf("a session: %t, after %d connections: %v", s != nil, accepted.Load(), err)
		}
		for begun := time.Now(); closed.Load() < accepted.Load(); time.Sleep(time.Millisecond) {
			if time.Since(begun) > 10*time.Second {
				t.Fatalf("%d of %d connections were closed", closed.Load(), accepted.Load())
			}
		}
	})
}
