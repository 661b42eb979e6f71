package session

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connection is how a client reaches a cluster. It lacks the aspects that are not set.
type connection map[snapshot.ConnectionAspect]string

var connectionAspects = []snapshot.ConnectionAspect{snapshot.AspectAddress, snapshot.AspectProtocol, snapshot.AspectMechanism, snapshot.AspectLogin}

// with returns the connection as the settings under the prefixes override it. A later prefix takes precedence.
func (c connection) with(settings map[string]string, prefixes ...string) connection {
	changed := maps.Clone(c)
	for _, prefix := range prefixes {
		for _, aspect := range connectionAspects {
			if value := strings.TrimSpace(settings[prefix+aspect.Key()]); value != "" {
				changed[aspect] = value
			}
		}
	}
	return changed
}

func (c connection) differsFrom(other connection, aspect snapshot.ConnectionAspect) bool {
	own, others := c[aspect], other[aspect]
	switch {
	case own == "" || others == "" || strings.Contains(own+others, "${"):
		return false
	case aspect == snapshot.AspectAddress:
		return !slices.ContainsFunc(mm2.SplitList(own), func(server string) bool { return slices.Contains(mm2.SplitList(others), server) })
	}
	return !strings.EqualFold(own, others)
}

func (c connection) principal() string {
	var settings []security.Property
	for aspect, value := range c {
		settings = append(settings, security.Property{Key: aspect.Key(), Value: value})
	}
	return security.PrincipalOf(settings)
}

// ownConnection leaves out the login, which may well be another than MirrorMaker 2's.
func ownConnection(addresses []string, settings []security.Property) connection {
	values := map[string]string{}
	for _, e := range settings {
		values[e.Key] = e.Value
	}
	return connection{
		snapshot.AspectAddress:   strings.Join(addresses, ","),
		snapshot.AspectProtocol:  cmp.Or(strings.TrimSpace(values[snapshot.AspectProtocol.Key()]), "PLAINTEXT"),
		snapshot.AspectMechanism: strings.TrimSpace(values[snapshot.AspectMechanism.Key()]),
	}
}

// addOddClients takes the settings of the flow's source connector, and of its worker if those are known. The flow's
// clusters must be open.
func (s *Session) addOddClients(f *snapshot.Flow, connector, worker map[string]string) {
	for _, side := range []struct{ prefix, alias string }{{"source.", f.Source}, {"target.", f.Target}} {
		common := connection{snapshot.AspectProtocol: "PLAINTEXT"}.with(connector, side.prefix+"cluster.")
		usual := maps.Clone(common)
		if own := s.connections[side.alias]; !own.differsFrom(common, snapshot.AspectAddress) {
			maps.Copy(usual, own)
		}
		for _, kind := range []snapshot.ClientType{snapshot.AdminClient, snapshot.Consumer, snapshot.Producer} {
			client := common.with(connector, string(kind)+".", side.prefix+string(kind)+".")
			if isOfWorker := kind == snapshot.Producer && side.alias == f.Target; isOfWorker {
				client = usual.with(worker, "producer.").with(connector, "producer.override.") // KIP-458
			}
			f.OddClients = append(f.OddClients, client.differences(usual, snapshot.OddClient{Cluster: side.alias, Type: kind})...)
		}
	}
}

func (c connection) differences(usual connection, client snapshot.OddClient) (found []snapshot.OddClient) {
	for _, client.DiffersIn = range connectionAspects {
		if client.DiffersIn == snapshot.AspectLogin {
			client.Principal = c.principal()
		}
		if c.differsFrom(usual, client.DiffersIn) {
			found = append(found, client)
		}
	}
	return found
}

func explicitValues(f *conf.Flow, component conf.Component) map[string]string {
	values := map[string]string{}
	for _, e := range f.ExplicitSettings(component) {
		values[e.Key] = e.Value
	}
	return values
}
