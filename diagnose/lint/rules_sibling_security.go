package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// unsharedSecurity is a connector that uses PLAINTEXT by default, for an address to which the flow's other connector speaks TLS or SASL.
type unsharedSecurity struct{ lacking, sibling connection }

// findUnsharedSecurity compares a connection with that of the flow's other connector. Each connector creates its own clients from its own
// configuration (KIP-382, 2.4.0), so neither the worker's settings nor the overrides of KIP-458 can supply what it lacks.
func (c connection) findUnsharedSecurity() (unsharedSecurity, bool) {
	f, sibling := c.flow, c
	sibling.component = (conf.SourceConnector | conf.CheckpointConnector) &^ c.component
	if !f.hasSeparateConfigs() || !c.isKnownToUseDefaultProtocol() {
		return unsharedSecurity{}, false
	}
	isSecured := slices.Contains([]string{"SSL", "SASL_SSL", "SASL_PLAINTEXT"}, upperValue(sibling.clusterSetting("security.protocol")))
	own, other := c.clusterSetting("bootstrap.servers").Value, sibling.clusterSetting("bootstrap.servers").Value
	// Two files may give one placeholder different values. A config provider gives both connectors the same.
	isSameListener := shareAddress(own, other) && loader.FindPlaceholder(own) == "" && loader.FindPlaceholder(other) == ""
	return unsharedSecurity{c, sibling}, isSecured && isSameListener && !sibling.givesClients("bootstrap.servers")
}

func (c connection) isKnownToUseDefaultProtocol() bool {
	maySupplyProtocol := func(e conf.EffectiveSetting) bool {
		return loader.FindPlaceholder(e.Key) != "" || e.Key == "forwarding.admin.class" && pluginScopeOf(e.Key, e.Value) != noPlugin
	}
	return c.flow.isComplete(c.component) && c.clusterSetting("security.protocol").IsDefault() &&
		!c.givesClients("security.protocol") && !c.givesClients("bootstrap.servers") &&
		!slices.ContainsFunc(c.flow.ExplicitSettings(c.component), maySupplyProtocol)
}

func (c connection) clusterSetting(key string) conf.EffectiveSetting {
	e, _ := c.flow.ExplicitSetting(c.component, c.side+"cluster."+key)
	return e
}

// givesClients reports whether a key is set with a client's prefix, such as source.admin., which outranks source.cluster.
func (c connection) givesClients(key string) bool {
	return slices.ContainsFunc(allClients, func(kind clientKind) bool {
		_, forSide := c.flow.ExplicitSetting(c.component, c.side+kind.prefix+key)
		_, forBoth := c.flow.ExplicitSetting(c.component, kind.prefix+key)
		return forSide || forBoth
	})
}

func (p unsharedSecurity) describe() draft {
	c, prefix := p.lacking, p.lacking.side+"cluster."
	protocol := p.sibling.clusterSetting("security.protocol")
	var keys []string
	for _, e := range c.flow.ExplicitSettings(p.sibling.component) {
		name, isOfSide := strings.CutPrefix(e.Key, prefix)
		if isOfSide && hasAnyPrefix(name, "security.", "sasl.", "ssl.") && c.clusterSetting(name).IsDefault() {
			keys = append(keys, printable(e.Key))
		}
	}
	slices.Sort(keys)
	return draft{
		slug:             slugs.CredentialsMissing,
		severity:         finding.Error,
		harmsOnlyOffsets: c.component == conf.CheckpointConnector,
		at:               settingLocation(c.clusterSetting("bootstrap.servers")),
		otherLocations:   []location{settingLocation(protocol)},
		flow:             c.flow.Name(),
		cause: fmt.Sprintf("The %s has no %ssecurity.protocol and uses PLAINTEXT, but the %s uses %s for the same address. "+
			"A listener accepts only one protocol.", c.component, prefix, p.sibling.component, upperValue(protocol)),
		consequence: "One of the two connectors cannot connect to cluster " + c.alias + ". A connector's own clients take no settings from the worker.",
		fixes:       c.flow.setup.textOnlyFix("Copy these settings from the %s to the %s: %s.", p.sibling.component, c.component, strings.Join(keys, ", ")),
	}
}
