package session

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// TestConnectTLS: the CA from --connect-config is trusted; without it, the error explains how to provide it.
func TestConnectTLS(t *testing.T) {
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if u, p, ok := r.BasicAuth(); !ok || u != "me" || p != "pw" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Write([]byte(`{"version":"3.9.1","kafka_cluster_id":"b"}`))
	}))
	defer srv.Close()

	dir := t.TempDir()
	ca, conf := filepath.Join(dir, "ca.pem"), filepath.Join(dir, "connect.properties")
	write := func(file, text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw})))
	urls := parseURLs("https://me:pw@" + strings.TrimPrefix(srv.URL, "https://"))

	write(conf, "ssl.truststore.type=PEM\nssl.truststore.location="+ca+"\n")
	o := &Config{}
	o.ConnectTLSFile, o.Timeout = conf, time.Minute
	hc, err := o.newConnectHTTPClient()
	if err != nil {
		t.Fatal(err)
	}
	w, err := (&collect.ConnectClient{URLs: append(parseURLs("https://127.0.0.1:1"), urls...), HTTP: hc}).Worker(t.Context())
	if err != nil || w.Version != "3.9.1" || w.URL != srv.URL {
		t.Errorf("%+v, %v", w, err)
	}
	if _, err := (&collect.ConnectClient{URLs: urls}).Worker(t.Context()); err == nil || !strings.Contains(err.Error(), "--connect-config") || strings.Contains(err.Error(), "pw") {
		t.Errorf("without the CA: %v", err)
	}
	write(conf, "ssl.truststore.location=/nowhere/ca.jks\n")
	if _, err := o.newConnectHTTPClient(); err == nil || !strings.Contains(err.Error(), "--connect-config") {
		t.Errorf("a Java key store: %v", err)
	}
}

// startWorker serves HTTP on the test's network, which httptest cannot, and returns the URL.
func startWorker(t *testing.T, handler http.HandlerFunc) string {
	l, err := fakekafka.NetworkOf(t).Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := &http.Server{Handler: handler}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
	return "http://" + l.Addr().String()
}

// TestHangingWorkerCostsOneTimeout: --timeout is spent once, however many requests follow.
func TestHangingWorkerCostsOneTimeout(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		stop := make(chan struct{})
		var unanswered atomic.Int32
		hangs := startWorker(t, func(http.ResponseWriter, *http.Request) {
			unanswered.Add(1)
			<-stop
		})
		defer close(stop)
		works := startWorker(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/" {
				w.Write([]byte(`{"version":"3.9.1","kafka_cluster_id":"b"}`))
				return
			}
			if r.URL.RawQuery == "" {
				w.Write([]byte(`[]`))
				return
			}
			w.Write([]byte(`{}`))
		})
		o := &Config{}
		o.Timeout, o.ConnectURL = time.Second, parseURLs(hangs, works)
		hc, err := o.newConnectHTTPClient()
		if err != nil {
			t.Fatal(err)
		}
		hc.Transport = &http.Transport{DialContext: fakekafka.NetworkOf(t).DialContext}
		c := &collect.ConnectClient{URLs: o.ConnectURL, HTTP: hc}
		for range 6 {
			if _, err := c.Worker(t.Context()); err != nil {
				t.Fatal(err)
			}
			if _, err := c.ListMirrorConnectors(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if n := unanswered.Load(); n > 1 {
			t.Errorf("the hanging worker got %d requests", n)
		}
	})
}

// TestInvalidConnectResponses: a response that is not from a Connect worker is an error with a fix, never "no connectors".
func TestInvalidConnectResponses(t *testing.T) {
	root := `{"version":"3.9.1","kafka_cluster_id":"b"}`
	for _, tt := range []struct {
		name, root, connectors string
		status                 int
		user                   string
		want                   string // the suggested fix
	}{
		{"null for all", "null", "null", 200, "", "is that the REST port?"},
		{"an empty object at the root", "{}", "{}", 200, "", "is that the REST port?"},
		{"null for the connectors", root, "null", 200, "", "is that the REST port?"},
		{"HTML", "<html>", "<html>", 200, "", "is that the REST port?"},
		{"half an answer", root, `{"a":{"info"`, 200, "", "is that the REST port?"},
		{"a rebalance", `{"message":"Request timed out"}`, "", 500, "", "try again"},
		{"not found", "{}", "", 404, "", "check the address"},
		{"no login", "{}", "", 401, "", "USER:PASSWORD@"},
		{"a wrong login", "{}", "", 401, "me:geheim@", "rejected user me"},
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(tt.status)
			if r.URL.Path == "/" {
				w.Write([]byte(tt.root))
				return
			}
			w.Write([]byte(tt.connectors))
		}))
		c := &collect.ConnectClient{URLs: parseURLs(strings.Replace(srv.URL, "http://", "http://"+tt.user, 1)), HTTP: srv.Client()}
		_, err := c.Worker(t.Context())
		if err == nil {
			_, err = c.ListMirrorConnectors(t.Context())
		}
		srv.Close()
		if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "geheim") {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func parseURLs(texts ...string) (urls []secret.URL) {
	for _, text := range texts {
		urls = append(urls, secret.ParseURL(text))
	}
	return urls
}
