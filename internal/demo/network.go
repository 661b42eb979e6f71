package demo

import (
	"context"
	"net"
)

// Network is where the embedded brokers listen and the demo's own clients dial.
type Network interface {
	Listen(network, address string) (net.Listener, error)
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

type sockets struct{ net.Dialer }

func (*sockets) Listen(network, address string) (net.Listener, error) {
	return net.Listen(network, address)
}
