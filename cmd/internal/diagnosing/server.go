package diagnosing

import (
	"fmt"
	"net"

	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// Serve starts the server if --listen names an address.
func Serve(listen string, server *watch.Server, announce func(net.Addr)) (stop func(), err error) {
	if listen == "" {
		return func() {}, nil
	}
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return nil, problem.Usagef("--listen %s: %v; specify a free [HOST]:PORT, such as 127.0.0.1:9464", listen, err)
	}
	announce(l.Addr())
	return server.Start(l), nil
}

// DescribePaths says what the server offers. Without a diagnosis it has no page.
func DescribePaths(server *watch.Server, addr net.Addr) string {
	if server.Watcher == nil {
		return fmt.Sprintf("metrics at http://%s/metrics, health at /healthz", addr)
	}
	return fmt.Sprintf("page at http://%s/, metrics at /metrics, health at /healthz", addr)
}
