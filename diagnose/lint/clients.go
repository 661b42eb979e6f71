package lint

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// client is a Kafka client that a flow creates.
type client struct {
	flow      *flow
	component conf.Component
	kind      clientKind
	side      string   // "source." or "target."; empty for a producer that the worker creates
	prefixes  []string // the key prefixes under which its settings are looked up, in order
}

func clientsOf(f *flow) []client {
	all := []client{f.recordProducer(), f.workerProducer()}
	for _, component := range mainConnectors {
		for _, side := range []string{"source.", "target."} {
			for _, kind := range allClients {
				all = append(all, f.connectorClient(component, side, kind))
			}
		}
	}
	return slices.DeleteFunc(all, func(c client) bool { return !f.HasComponent(c.component) })
}

func (f *flow) connectorClient(component conf.Component, side string, kind clientKind) client {
	prefixes := []string{side + kind.prefix, kind.prefix, side + "cluster."}
	return client{flow: f, component: component, kind: kind, side: side, prefixes: prefixes}
}

// recordConsumer returns the consumer that reads the records to replicate.
func (f *flow) recordConsumer() client {
	return f.connectorClient(conf.SourceConnector, "source.", consumerClient)
}

// recordProducer returns the producer that writes the replicated records: the worker's, with the source connector's
// overrides (KIP-458).
func (f *flow) recordProducer() client {
	return client{flow: f, component: conf.SourceConnector, kind: producerClient, prefixes: []string{producerOverride}}
}

func (f *flow) workerProducer() client {
	return client{flow: f, component: conf.Worker, kind: producerClient, prefixes: []string{"producer."}}
}

const producerOverride = "producer.override."

// isOfWorker reports whether the Connect worker creates the client, rather than a MirrorMaker 2 connector.
func (c client) isOfWorker() bool { return c.side == "" }

func (c client) writesOffsetSyncs() bool {
	return c.kind == producerClient && !c.isOfWorker() && (c.side == "target.") == c.flow.hasSyncsOnTarget()
}

// isKnownToBeAtLeast4 reports whether the client has the defaults and checks of Kafka 4.0.
func (c client) isKnownToBeAtLeast4() bool {
	return !c.flow.setup.version.IsZero() && c.flow.setup.version.AtLeast(4, 0, 0)
}

// setting returns the value that the files give to a setting of this Kafka client, under the first of the client's key
// prefixes that has it.
func (c client) setting(key string) setting {
	for _, prefix := range c.prefixes {
		if strings.HasSuffix(prefix, ".cluster.") && !conf.IsClusterConnectionKey(key, c.flow.setup.version) {
			continue // only address and security settings are read there
		}
		if e, ok := c.flow.ExplicitSetting(c.component, prefix+key); ok && !e.IsDefault() {
			return c.flow.newSetting(c.component, key, e)
		}
	}
	if c.isOfWorker() && c.component != conf.Worker {
		return c.flow.workerProducer().setting(key)
	}
	return c.flow.newSetting(c.component, key, conf.EffectiveSetting{})
}

// has reports whether the setting is in a file, even with an invalid value.
func (c client) has(key string) bool { return !c.setting(key).IsDefault() }

func (c client) text(key string) string { return strings.TrimSpace(c.setting(key).Value) }

func (c client) number(key string, byDefault int) int {
	if n, err := strconv.Atoi(c.text(key)); err == nil {
		return n
	}
	return byDefault
}
