package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// differingPasswords are two connectors of a flow that log in to one listener as the same user, with different passwords.
type differingPasswords struct{ own, sibling connection }

// findDifferingPasswords looks from the source connector, so that a pair is reported once. A user has one password for each mechanism.
func (c connection) findDifferingPasswords() (differingPasswords, bool) {
	sibling := c
	sibling.component = conf.CheckpointConnector
	if c.component != conf.SourceConnector || !c.flow.hasSeparateConfigs() || !c.sharesListenerWith(sibling) {
		return differingPasswords{}, false
	}
	own, others := c.passwordLogin(), sibling.passwordLogin()
	isSameUser := own.user != "" && own.user == others.user && own.mechanism == others.mechanism
	return differingPasswords{c, sibling}, isSameUser && own.password != others.password
}

type passwordLogin struct{ mechanism, user, password string }

// passwordLogin is zero unless the configuration shows the password of all the connector's clients.
func (c connection) passwordLogin() passwordLogin {
	const key = "sasl.jaas.config"
	value := c.clusterSetting(key).Value
	modules, err := jaas.Parse(value)
	if err != nil || len(modules) != 1 || !isPlaintextSecret(key, value) || c.givesClients(key) || !strings.HasPrefix(c.knownProtocol(), "SASL_") {
		return passwordLogin{}
	}
	return passwordLogin{upperValue(c.clusterSetting("sasl.mechanism")), modules[0].Options["username"], modules[0].Options["password"]}
}

func (p differingPasswords) describe() draft {
	c, key := p.own, p.own.side+"cluster.sasl.jaas.config"
	return draft{
		slug:           slugs.CredentialsMissing,
		severity:       finding.Error,
		at:             settingLocation(c.clusterSetting("sasl.jaas.config")),
		otherLocations: []location{settingLocation(p.sibling.clusterSetting("sasl.jaas.config"))},
		flow:           c.flow.Name(),
		cause: fmt.Sprintf("The %s and the %s log in to cluster %s as the same user, but with different passwords.",
			c.component, p.sibling.component, c.alias),
		consequence: "The cluster refuses one of the two connectors, although it reports RUNNING.",
		fixes:       c.flow.setup.textOnlyFix("Give both connectors the %s that works.", key),
	}
}
