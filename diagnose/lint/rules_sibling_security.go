package lint

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// securityProtocols are in rising order of protection. Of two connectors that disagree, the one with less is reported.
var securityProtocols = []string{"PLAINTEXT", "SASL_PLAINTEXT", "SSL", "SASL_SSL"}

// unsharedSecurity is a connector that uses another security protocol than the flow's other connector does for the same address.
type unsharedSecurity struct{ lacking, sibling connection }

// findUnsharedSecurity compares a connection with that of the flow's other connector. Each connector creates its own clients from its own
// configuration (KIP-382, 2.4.0), so neither the worker's settings nor the overrides of KIP-458 can supply what it lacks.
func (c connection) findUnsharedSecurity() (unsharedSecurity, bool) {
	sibling := c
	sibling.component = (conf.SourceConnector | conf.CheckpointConnector) &^ c.component
	if !c.flow.hasSeparateConfigs() || !c.sharesListenerWith(sibling) {
		return unsharedSecurity{}, false
	}
	own := slices.Index(securityProtocols, c.knownProtocol())
	if own < 0 || own >= slices.Index(securityProtocols, sibling.knownProtocol()) {
		return unsharedSecurity{}, false
	}
	// Files of one directory may be alternatives, and then nothing shows which two run together. Connect has one connector of a name.
	replacesOwn := func(other connection) bool {
		return other.connectorName() != "" && other.connectorName() == c.connectorName()
	}
	hasPartner := len(sibling.alternativesWith(c.knownProtocol())) > 0 || slices.ContainsFunc(c.alternativesWith(sibling.knownProtocol()), replacesOwn)
	return unsharedSecurity{c, sibling}, !hasPartner
}

// alternativesWith returns the connectors of the same class, flow and directory that use a protocol for the same listener.
func (c connection) alternativesWith(protocol string) (found []connection) {
	for _, f := range c.flow.setup.files.flowsByName[c.flow.Name()] {
		other := c
		other.flow = f
		isBeside := f.setup.isOnConnect() && filepath.Dir(f.at[c.component].file) == filepath.Dir(c.flow.at[c.component].file)
		if isBeside && f.HasComponent(c.component) && c.sharesListenerWith(other) && other.knownProtocol() == protocol {
			found = append(found, other)
		}
	}
	return found
}

func (c connection) connectorName() string {
	for _, connector := range c.flow.connectors {
		if connector.Component == c.component {
			return connector.Name
		}
	}
	return ""
}

func (c connection) sharesListenerWith(other connection) bool {
	a, b := c.clusterSetting("bootstrap.servers").Value, other.clusterSetting("bootstrap.servers").Value
	// Two files may give one placeholder different values. A config provider gives both connectors the same.
	return shareAddress(a, b) && loader.FindPlaceholder(a) == "" && loader.FindPlaceholder(b) == "" &&
		!c.givesClients("bootstrap.servers") && !other.givesClients("bootstrap.servers")
}

// knownProtocol returns the security protocol of all the connector's clients, or "" if the files do not show it.
func (c connection) knownProtocol() string {
	maySupplyProtocol := func(e conf.EffectiveSetting) bool {
		return loader.FindPlaceholder(e.Key) != "" || e.Key == "forwarding.admin.class" && pluginScopeOf(e.Key, e.Value) != noPlugin
	}
	protocol := c.clusterSetting("security.protocol")
	differs := func(e conf.EffectiveSetting) bool { return upperValue(e) != upperValue(protocol) }
	switch {
	case slices.ContainsFunc(c.clientSettings("security.protocol"), differs):
		return ""
	case !protocol.IsDefault():
		return upperValue(protocol)
	case !c.flow.isComplete(c.component) || slices.ContainsFunc(c.flow.ExplicitSettings(c.component), maySupplyProtocol):
		return ""
	}
	return "PLAINTEXT"
}

func (c connection) clusterSetting(key string) conf.EffectiveSetting {
	e, _ := c.flow.ExplicitSetting(c.component, c.side+"cluster."+key)
	return e
}

// clientSettings returns the values that a key has with a client's prefix, such as source.admin., which outranks source.cluster.
func (c connection) clientSettings(key string) (found []conf.EffectiveSetting) {
	for _, kind := range allClients {
		for _, prefix := range []string{c.side + kind.prefix, kind.prefix} {
			if e, isSet := c.flow.ExplicitSetting(c.component, prefix+key); isSet {
				found = append(found, e)
			}
		}
	}
	return found
}

// securitySettings returns the sorted names of the security settings under source.cluster. or target.cluster.
func (c connection) securitySettings() (names []string) {
	for _, e := range c.flow.ExplicitSettings(c.component) {
		if name, isOfSide := strings.CutPrefix(e.Key, c.side+"cluster."); isOfSide && hasAnyPrefix(name, loginSettings...) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (c connection) givesClients(key string) bool { return len(c.clientSettings(key)) > 0 }

func (p unsharedSecurity) describe() draft {
	c, prefix := p.lacking, p.lacking.side+"cluster."
	protocol := p.sibling.clusterSetting("security.protocol")
	var keys []string
	for _, name := range p.sibling.securitySettings() {
		if c.clusterSetting(name).IsDefault() {
			keys = append(keys, printable(prefix+name))
		}
	}
	d := draft{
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
	if own := c.clusterSetting("security.protocol"); !own.IsDefault() {
		d.at = settingLocation(own)
		d.cause = fmt.Sprintf("The %s uses %s, but the %s uses %s for the same address. A listener accepts only one protocol.",
			c.component, upperValue(own), p.sibling.component, upperValue(protocol))
		d.fixes = c.flow.setup.textOnlyFix("Find out which protocol that listener of %s accepts. Give both connectors that "+
			"%ssecurity.protocol, with the TLS and SASL settings that it needs.", c.alias, prefix)
	}
	return d
}
