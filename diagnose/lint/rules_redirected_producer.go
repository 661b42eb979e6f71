package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findUnsecuredRedirections reports a producer that a connector sends to the target's address without the protocol of that listener.
// The worker creates this producer, so it takes nothing from target.cluster. (KIP-458).
func findUnsecuredRedirections(f *flow) (found problems) {
	for _, component := range mainConnectors {
		if !f.setup.isOnConnect() || !f.HasComponent(component) || !f.isComplete(component) {
			continue
		}
		target := connection{f, component, "target.", f.Target}
		producer := client{flow: f, component: component, kind: producerClient, prefixes: []string{producerOverride}}
		address, protocol := producer.setting("bootstrap.servers"), producer.text("security.protocol")
		isRedirected := shareAddress(address.Value, target.clusterSetting("bootstrap.servers").Value)
		isSecured := slices.Index(securityProtocols, target.knownProtocol()) > 0
		if isRedirected && isSecured && !isUnresolved(protocol) && !strings.EqualFold(protocol, target.knownProtocol()) {
			found = append(found, unsecuredRedirection{target, address, protocol})
		}
	}
	return found
}

type unsecuredRedirection struct {
	target   connection
	address  setting
	protocol string // of the producer; empty if no file sets it
}

func (p unsecuredRedirection) describe() draft {
	c, f := p.target, p.target.flow
	var keys []string
	for _, name := range c.securitySettings() {
		keys = append(keys, producerOverride+printable(name))
	}
	d := draft{
		slug:             slugs.CredentialsMissing,
		severity:         finding.Error,
		harmsOnlyOffsets: c.component == conf.CheckpointConnector,
		at:               p.address.location(),
		flow:             f.Name(),
		about:            p.address.location().key,
		cause: fmt.Sprintf(" sends the %s's records to an address for which target.cluster. has %s, but that producer uses ",
			c.component, c.knownProtocol()),
		consequence: "The task is RUNNING, but writes nothing to " + c.alias + ".",
		fixes:       f.setup.textOnlyFix("Give these settings the values that they have under target.cluster.: %s.", strings.Join(keys, ", ")),
	}
	switch {
	case p.protocol != "":
		d.cause += printable(p.protocol) + "."
	case f.setup.isWorkerKnown() && f.isComplete(conf.Worker):
		d.cause += "PLAINTEXT. It takes no settings from target.cluster."
	default:
		d.severity = finding.Info
		d.cause += "PLAINTEXT, unless the worker's file sets producer.security.protocol."
	}
	return d
}
