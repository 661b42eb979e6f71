package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// connection is how one connector authenticates to its source or its target.
type connection struct {
	flow      *flow
	component conf.Component
	side      string // "source." or "target."
	alias     string
}

// connectionsOf returns one connection for each cluster in dedicated mode, and two for each connector on Connect.
func connectionsOf(s *setup) (all []connection) {
	isSeen := map[string]bool{}
	for _, f := range s.flows {
		for _, component := range mainConnectors {
			if !f.runs() || !f.HasComponent(component) {
				continue
			}
			for _, c := range []connection{{f, component, "source.", f.Source}, {f, component, "target.", f.Target}} {
				if s.mode != mm2.ModeDedicated || !isSeen[c.alias] {
					all = append(all, c)
				}
				isSeen[c.alias] = true
			}
		}
	}
	return all
}

func (c connection) setting(key string) conf.EffectiveSetting {
	for _, prefix := range []string{c.side + "cluster.", c.side + "consumer.", c.side + "admin.", "consumer.", "admin."} {
		if e, _ := c.flow.SettingOrDefault(c.component, prefix+key); !e.IsDefault() && strings.TrimSpace(e.Value) != "" {
			return e
		}
	}
	return conf.EffectiveSetting{}
}

func (c connection) hasJAAS() bool { return !c.setting("sasl.jaas.config").IsDefault() }

// findUnusableCredentials reports security settings that do not fit together. Strimzi derives them from other fields.
func findUnusableCredentials(s *setup) (found problems) {
	if s.mode == mm2.ModeStrimzi || s.isPartial() {
		return nil
	}
	all := connectionsOf(s)
	anyHasJAAS := slices.ContainsFunc(all, connection.hasJAAS)
	for _, c := range all {
		if p, isUnshared := c.findUnsharedSecurity(); isUnshared {
			found = append(found, p)
		} else if p, differ := c.findDifferingPasswords(); differ {
			found = append(found, p)
		} else if fault, cause := c.findFault(anyHasJAAS); fault != noSecurityFault {
			found = append(found, unusableCredentials{c, fault, settingLocation(cause)})
		}
	}
	return found
}

type securityFault int

const (
	noSecurityFault securityFault = iota
	missingJAAS
	missingJAASEverywhere // no connection has sasl.jaas.config, so the JVM's JAAS file may be in use
	missingMechanism
	saslWithoutProtocol
	tlsWithoutProtocol
	saslWithWrongProtocol
)

// loginModule matches a JAAS entry that starts with a literal login module class.
var loginModule = lazy.MustCompile(`^\s*[\w.$]+LoginModule\s`)

func upperValue(e conf.EffectiveSetting) string { return strings.ToUpper(strings.TrimSpace(e.Value)) }

// findFault returns the mistake in the connection's security settings, if any, and the setting at which to report it.
// anyHasJAAS says whether any connection has sasl.jaas.config. Kafka's defaults are PLAINTEXT and, for SASL, GSSAPI
// (Kerberos).
func (c connection) findFault(anyHasJAAS bool) (securityFault, conf.EffectiveSetting) {
	protocol, mechanism, jaas := c.setting("security.protocol"), c.setting("sasl.mechanism"), c.setting("sasl.jaas.config")
	if isUnresolved(protocol.Value) || isUnresolved(mechanism.Value) {
		return noSecurityFault, protocol
	}
	switch name := upperValue(protocol); {
	case strings.HasPrefix(name, "SASL_"):
		isKerberos := mechanism.IsDefault() || upperValue(mechanism) == "GSSAPI"
		isOtherModule := loginModule.MatchString(jaas.Value) && !strings.Contains(jaas.Value, "Krb5")
		switch {
		case jaas.IsDefault() && anyHasJAAS && upperValue(mechanism) != "GSSAPI": // Kerberos commonly uses a JAAS file
			return missingJAAS, protocol
		case jaas.IsDefault() && !isKerberos:
			return missingJAASEverywhere, protocol
		case mechanism.IsDefault() && isOtherModule:
			return missingMechanism, protocol
		}
	case name == "" && loader.FindPlaceholder(jaas.Value) == "":
		truststore := c.setting("ssl.truststore.location")
		switch {
		case !jaas.IsDefault():
			return saslWithoutProtocol, jaas
		case !mechanism.IsDefault():
			return saslWithoutProtocol, mechanism
		case !truststore.IsDefault() && c.flow.isComplete(c.component):
			return tlsWithoutProtocol, truststore
		}
	case name == "SSL", name == "PLAINTEXT":
		// Report the conflict only if sasl.jaas.config and security.protocol are set at the same level. The user may
		// deliberately set SSL or PLAINTEXT for one cluster to override SASL settings that all clusters share.
		if hasSameScope := jaas.Rule == protocol.Rule; !jaas.IsDefault() && hasSameScope {
			return saslWithWrongProtocol, protocol
		}
	}
	return noSecurityFault, protocol
}

type unusableCredentials struct {
	connection
	fault securityFault
	at    location
}

func (p unusableCredentials) describe() draft {
	d := draft{
		slug:        slugs.CredentialsMissing,
		severity:    finding.Warning,
		at:          p.at,
		consequence: "MirrorMaker 2 cannot connect to cluster " + p.alias + ".",
	}
	protocol := upperValue(p.setting("security.protocol"))
	switch p.fault {
	case missingJAAS:
		d.severity, d.fixes = finding.Error, p.addFix("sasl.jaas.config", "…")
		d.cause = fmt.Sprintf("%s is set for %s, but sasl.jaas.config is not, so there are no credentials to authenticate with.",
			protocol, p.alias)
	case missingJAASEverywhere:
		d.severity, d.fixes = finding.Info, p.addFix("sasl.jaas.config", "…")
		d.consequence = "Without that file, MirrorMaker 2 cannot connect to cluster " + p.alias + "."
		d.cause = fmt.Sprintf("%s is set for %s, but sasl.jaas.config is not: the credentials must come from the JVM's JAAS "+
			"file (java.security.auth.login.config), or they are missing.", protocol, p.alias)
	case missingMechanism:
		d.severity, d.fixes = finding.Error, p.addFix("sasl.mechanism", mechanismOf(p.setting("sasl.jaas.config").Value))
		d.about = "sasl.mechanism"
		d.cause = fmt.Sprintf(" is not set for %s and defaults to GSSAPI (Kerberos), which does not match the "+
			"configured login module.", p.alias)
	case saslWithoutProtocol:
		d.fixes = p.addFix("security.protocol", "SASL_SSL")
		d.cause = fmt.Sprintf("SASL is configured for %s, but security.protocol is not set and defaults to PLAINTEXT, so the "+
			"SASL settings are never used.", p.alias)
	case tlsWithoutProtocol:
		d.fixes = p.addFix("security.protocol", "SSL")
		d.cause = fmt.Sprintf("A truststore is configured for %s, but security.protocol is not set and defaults to PLAINTEXT, "+
			"so the TLS settings are never used.", p.alias)
	case saslWithWrongProtocol:
		d.fixes = p.addFix("security.protocol", "SASL_"+protocol)
		d.cause = fmt.Sprintf("SASL is configured for %s, but security.protocol is %s, so the SASL settings are never used.",
			p.alias, protocol)
	}
	return d
}

func (c connection) addFix(key, value string) []remedy {
	if s := c.flow.setup; s.mode == mm2.ModeDedicated {
		return s.addLineFix(c.alias+"."+key, value)
	}
	return c.flow.addSettingFix(c.component, c.side+"cluster."+key, value)
}

func mechanismOf(jaas string) string {
	switch {
	case strings.Contains(jaas, "Scram"):
		return "SCRAM-SHA-512"
	case strings.Contains(jaas, "OAuth"):
		return "OAUTHBEARER"
	}
	return "PLAIN"
}

// findOverwrittenCredentials reports security settings that were copied for a second cluster without changing the alias.
func findOverwrittenCredentials(s *setup) (found problems) {
	if s.mode != mm2.ModeDedicated {
		return nil
	}
	for _, c := range s.Clusters {
		var repeated []location
		for _, e := range securityEntriesOf(c.Alias, s.props.OverriddenEntries()) {
			last, _ := s.props.Lookup(e.Key)
			repeated = append(repeated, s.entryLocation(last))
		}
		if isBlock := len(repeated) >= 2; !isBlock {
			continue
		}
		slices.SortFunc(repeated, compareLines)
		for _, other := range s.Clusters {
			if len(securityEntriesOf(other.Alias, s.props.EffectiveEntries())) == 0 {
				found = append(found, overwrittenCredentials{alias: c.Alias, meant: other.Alias, lines: repeated})
				break
			}
		}
	}
	return found
}

func securityEntriesOf(alias string, entries []confdoc.PropertyEntry) (matching []confdoc.PropertyEntry) {
	for _, e := range entries {
		if key, ok := strings.CutPrefix(e.Key, alias+"."); ok && hasAnyPrefix(key, "sasl.", "ssl.", "security.") {
			matching = append(matching, e)
		}
	}
	return matching
}

type overwrittenCredentials struct {
	alias, meant string
	lines        []location
}

func (p overwrittenCredentials) describe() draft {
	at := p.lines[0]
	for _, line := range p.lines {
		if strings.HasSuffix(line.key, ".security.protocol") {
			at = line
		}
	}
	return draft{
		slug:           slugs.CredentialsOverwritten,
		severity:       finding.Error,
		at:             at,
		otherLocations: p.lines,
		cause: fmt.Sprintf("There is a second block of security settings with the prefix %s., and none for %s. "+
			"The last values are used, so %[1]s gets the credentials intended for %[2]s.", p.alias, p.meant),
		consequence: "MirrorMaker 2 cannot connect to either cluster as intended.",
		fixes:       textFix(mm2.ModeDedicated, fmt.Sprintf("Use %s. instead of %s. in the second block.", p.meant, p.alias)),
	}
}
