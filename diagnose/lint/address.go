package lint

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// address is a list of bootstrap servers as a file gives it.
type address struct {
	// text has the servers sorted. A Kubernetes service name without a namespace has that of its resource added.
	text string
	// global holds the servers that lead to the same cluster wherever the file is deployed.
	global []string
}

func newAddress(list, namespace string) (a address) {
	if isUnresolved(list) {
		return address{text: strings.TrimSpace(list)}
	}
	servers := slices.DeleteFunc(mm2.SplitList(strings.ToLower(list)), func(server string) bool { return server == "" })
	for i, server := range servers {
		if _, withoutProtocol, hasProtocol := strings.Cut(server, "://"); hasProtocol {
			server, servers[i] = withoutProtocol, withoutProtocol
		}
		switch host := hostOfServer(server); {
		case isGlobalHost(host):
			a.global = append(a.global, server)
		case namespace != "" && !strings.Contains(host, "."):
			servers[i] += "@" + namespace
		}
	}
	slices.Sort(servers)
	slices.Sort(a.global)
	a.text = strings.Join(servers, ",")
	return a
}

func (a address) isGlobal() bool { return len(a.global) > 0 }

func (a address) firstServer() string {
	first, _, _ := strings.Cut(a.text, ",")
	return first
}

func hostOfServer(server string) string {
	if port := strings.LastIndexByte(server, ':'); port >= 0 {
		server = server[:port]
	}
	return strings.Trim(server, "[].")
}

// topLevelDomains tell a name such as kafka.internal from Kubernetes's short form SERVICE.NAMESPACE.
var topLevelDomains = []string{"com", "corp", "example", "internal", "io", "lan", "local", "net", "org"}

// isGlobalHost is false for a host that each environment can have for itself, such as localhost or a Kubernetes service.
func isGlobalHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.IsLoopback() && !ip.IsUnspecified()
	}
	labels := strings.Split(host, ".")
	switch last := labels[len(labels)-1]; {
	case strings.ContainsAny(host, "${}<>%@"), last == "localhost", strings.HasSuffix(host, ".docker.internal"):
		return false
	case strings.HasPrefix(host, "pkc-") && strings.HasSuffix(host, ".confluent.cloud"):
		return false // several clusters can share such an endpoint, and the API key selects one
	case len(labels) <= 2:
		return len(labels) == 2 && slices.Contains(topLevelDomains, last)
	}
	return !slices.Contains(labels[2:], "svc")
}
