package collect

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// addresses are the bootstrap servers and the brokers of a cluster, as HOST:PORT.
type addresses []string

func brokerAddress(host string, port int32) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

func (cl *cluster) addresses() addresses {
	all := slices.Clone(cl.Bootstrap)
	for _, b := range cl.out.Brokers.OrZero() {
		all = append(all, brokerAddress(b.Host, b.Port))
	}
	return all
}

// areIn reports whether a value of bootstrap.servers has one of the addresses.
func (a addresses) areIn(servers string) bool {
	return slices.ContainsFunc(mm2.SplitList(servers), func(server string) bool {
		if _, withoutProtocol, hasProtocol := strings.Cut(server, "://"); hasProtocol {
			server = withoutProtocol
		}
		return slices.ContainsFunc(a, func(own string) bool { return strings.EqualFold(own, server) })
	})
}

// flowEnds tells which connectors link two clusters. A worker often knows a cluster under another name than the user does,
// or takes it from a config provider, so an unknown address alone rules nothing out.
type flowEnds struct{ source, target addresses }

func (m MirrorConnector) sourceServers() string {
	return m.Properties["source.cluster.bootstrap.servers"]
}
func (m MirrorConnector) targetServers() string {
	return m.Properties["target.cluster.bootstrap.servers"]
}

func (e flowEnds) isReadBy(m MirrorConnector) bool    { return e.source.areIn(m.sourceServers()) }
func (e flowEnds) isWrittenBy(m MirrorConnector) bool { return e.target.areIn(m.targetServers()) }

func (e flowEnds) isReversedBy(m MirrorConnector) bool {
	return !e.isReadBy(m) && e.target.areIn(m.sourceServers()) || !e.isWrittenBy(m) && e.source.areIn(m.targetServers())
}

// admits reports whether a connector can link the two clusters. It cannot if a rival of its class is known to, where it is not.
func (e flowEnds) admits(m MirrorConnector, rivals []MirrorConnector) bool {
	fitsBetter := func(rival MirrorConnector) bool {
		return rival.Class == m.Class && !e.isReversedBy(rival) &&
			(e.isReadBy(rival) && !e.isReadBy(m) || e.isReadBy(rival) == e.isReadBy(m) && e.isWrittenBy(rival) && !e.isWrittenBy(m))
	}
	return !e.isReversedBy(m) && !slices.ContainsFunc(rivals, fitsBetter)
}

// selectAmong returns those that link the two clusters, of connectors with the same source alias.
func (e flowEnds) selectAmong(connectors []MirrorConnector) []MirrorConnector {
	return slices.DeleteFunc(slices.Clone(connectors), func(m MirrorConnector) bool { return !e.admits(m, connectors) })
}
