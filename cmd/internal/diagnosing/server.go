package diagnosing

import (
	"fmt"
	"net"

	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// Serve starts the HTTP server on the --listen address, and calls announce with the address that it has bound. It does
// nothing if listen is empty.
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

// DescribePaths returns a line that lists the server's URLs. A server without a Watcher runs no diagnosis, and so has
// no HTML page.
func DescribePaths(server *watch.Server, addr net.Addr) string {
	if server.Watcher == nil {
		return fmt.Sprintf("metrics at http://%s/metrics, health at /healthz", addr)
	}
	return fmt.Sprintf("page at http://%s/, metrics at /metrics, health at /healthz", addr)
}
