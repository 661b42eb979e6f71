package kube

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestDestinationOf(t *testing.T) {
	for _, c := range []struct {
		host      string
		want      Destination
		isCertain bool
	}{
		{"a-kafka-bootstrap", Destination{"own", "service", "a-kafka-bootstrap"}, true},
		{"a-kafka-bootstrap.site.svc", Destination{"site", "service", "a-kafka-bootstrap"}, true},
		{"A-Kafka-0.site.svc.cluster.local.", Destination{"site", "service", "a-kafka-0"}, true},
		{"a-pool-0.a-kafka-brokers.site.svc", Destination{"site", "pod", "a-pool-0"}, true},
		{"a-pool-0.a-kafka-brokers.svc.svc.cluster.local", Destination{"svc", "pod", "a-pool-0"}, true},
		{"kafka.site", Destination{"site", "service", "kafka"}, false},
		{"kafka-0.kafka-headless", Destination{"own", "pod", "kafka-0"}, false},
		{"kafka-0.kafka-headless.site", Destination{"site", "pod", "kafka-0"}, false},
		{host: "kafka.example.com"}, {host: "b-1.prod.abc.kafka.eu-west-1.example.com"}, {host: "localhost"}, {host: "10.0.0.1"}, {host: "::1"},
		{host: "--kubeconfig=x.site.svc"},
	} {
		if got, isCertain := DestinationOf(c.host, "own"); got != c.want || isCertain != c.isCertain {
			t.Errorf("%s: %v, %v; want %v, %v", c.host, got, isCertain, c.want, c.isCertain)
		}
	}
}

// echoServer stands in for a broker.
func echoServer(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go io.Copy(conn, conn)
		}
	}()
	return listener.Addr().String()
}

// newTestDialer resolves names by hosts instead of DNS.
func newTestDialer(t *testing.T, c Client, hosts map[string]string) *Dialer {
	d := NewDialer(c)
	t.Cleanup(d.Close)
	d.direct = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if hosts[addr] == "" {
			return nil, &net.DNSError{Name: addr, Err: "no such host", IsNotFound: true}
		}
		return new(net.Dialer).DialContext(ctx, network, hosts[addr])
	}
	return d
}

func echo(ctx context.Context, d *Dialer, addr string, limit time.Duration) error {
	conn, err := d.Dial(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.Write([]byte("x"))
	conn.SetDeadline(time.Now().Add(limit))
	_, err = conn.Read(make([]byte, 1))
	conn.SetDeadline(time.Time{})
	conn.Write(nil) // as TLS announces the close
	return err
}

func mustEcho(t *testing.T, d *Dialer, addr string) {
	t.Helper()
	if err := echo(t.Context(), d, addr, time.Minute); err != nil {
		t.Errorf("%s: %v", addr, err)
	}
}

const (
	brokerAddr    = "a-kafka-0.a-kafka-brokers.site.svc:9093"
	brokerForward = "port-forward --address=127.0.0.1 pod/a-kafka-0"
	brokerCall    = brokerForward + " :9093 --context=dr --namespace=site"
)

func TestForwardIsSharedRestartedAndEnded(t *testing.T) {
	k := newFakeKubectl(t)
	k.answer(brokerForward, echoServer(t))
	d := newTestDialer(t, site, map[string]string{brokerAddr: "127.0.0.1:1"}) // the name leads elsewhere from here
	var dialing sync.WaitGroup
	for range 8 {
		dialing.Go(func() { mustEcho(t, d, brokerAddr) })
	}
	dialing.Wait()
	k.expectCalls(brokerCall)

	d.forwards[brokerAddr].stop()
	<-d.forwards[brokerAddr].ended
	mustEcho(t, d, brokerAddr)
	k.expectCalls(brokerCall, brokerCall)

	d.Close()
	if _, err := net.Dial("tcp", d.forwards[brokerAddr].localAddr); err == nil {
		t.Error("the port is still forwarded after Close")
	}
	if err := echo(t.Context(), d, brokerAddr, time.Minute); err == nil {
		t.Error("a closed dialer connects")
	}
	k.expectCalls(brokerCall, brokerCall)
}

func TestHangingForwardIsReplaced(t *testing.T) {
	k := newFakeKubectl(t)
	k.answer(brokerForward, "127.0.0.1:1")
	d := newTestDialer(t, site, nil)
	if err := echo(t.Context(), d, brokerAddr, minSilence+100*time.Millisecond); err == nil {
		t.Fatal("the hanging forward answered")
	}
	k.answer(brokerForward, echoServer(t))
	mustEcho(t, d, brokerAddr)
	k.expectCalls(brokerCall, brokerCall)
}

func TestChoiceOfRoute(t *testing.T) {
	const forbidden = `!error: error upgrading connection: pods "a-kafka-0" is forbidden: ` +
		`User "u" cannot create resource "pods/portforward" in API group "" in the namespace "site"`
	broker := echoServer(t)
	for name, c := range map[string]struct {
		client        Client
		addr, kubectl string
		resolves      bool
		calls         int
		wantErr       string
		needsPod      bool
	}{
		"outside, reachable":   {client: site, addr: "kafka.example.com:9093", resolves: true},
		"outside, unknown":     {client: site, addr: "kafka.example.com:9093", wantErr: "if only pods can reach it", needsPod: true},
		"in a pod":             {client: Client{Namespace: "site"}, addr: brokerAddr, resolves: true},
		"without svc":          {client: site, addr: "a-kafka-0.a-kafka-brokers.site:9093", kubectl: broker, calls: 1},
		"forbidden":            {client: site, addr: brokerAddr, kubectl: forbidden, calls: 1, wantErr: "u lacks the permission to create pods/portforward"},
		"forbidden, reachable": {client: site, addr: brokerAddr, kubectl: forbidden, resolves: true, calls: 1},
		"missing, reachable": {client: site, addr: brokerAddr, kubectl: `!Error from server (NotFound): pods "a-kafka-0" not found`, resolves: true,
			calls: 1, wantErr: "pod/a-kafka-0 (namespace site, context dr): it does not exist"},
	} {
		t.Run(name, func(t *testing.T) {
			k := newFakeKubectl(t)
			k.answer(brokerForward, c.kubectl)
			hosts := map[string]string{}
			if c.resolves {
				hosts[c.addr] = broker
			}
			d := newTestDialer(t, c.client, hosts)
			err := echo(t.Context(), d, c.addr, time.Minute)
			_, isDialError := errors.AsType[*net.OpError](err)
			if (err == nil) != (c.wantErr == "") || err != nil && (!isDialError || !strings.Contains(err.Error(), c.wantErr)) {
				t.Errorf("got %v, want %q", err, c.wantErr)
			}
			if d.NeedsPod() != c.needsPod {
				t.Errorf("NeedsPod is %v", d.NeedsPod())
			}
			k.expectCalls([]string{brokerCall}[:c.calls]...)
		})
	}
}
