package commit

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// secretsFile is where the placeholders expect the secrets, for Kafka's FileConfigProvider (KIP-297). It takes the connector's name.
const secretsFile = "/etc/kafka/secrets/%s.properties"

// connectorFile returns a new connector in the form that POST /connectors takes.
func connectorFile(change finding.ConfigChange, running []RunningConnector, files *fileSet) finding.ConnectorFile {
	file := finding.ConnectorFile{Connector: change.Of.Name}
	settings := map[string]string{}
	for _, rule := range change.Copies {
		existing := settingsOf(rule.From, running, files)
		if len(existing) == 0 {
			return file
		}
		copySettings(settings, existing, rule)
	}
	for _, field := range change.Fields {
		settings[field.Path.String()] = fmt.Sprint(field.Value)
	}
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if holdsSecret(key, settings[key]) {
			settings[key] = fmt.Sprintf("${file:"+secretsFile+":%s}", file.BaseName(), key)
			file.Secrets = append(file.Secrets, key)
		}
	}

	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	_ = encoder.Encode(struct { // strings cannot fail
		Name   string            `json:"name"`
		Config map[string]string `json:"config"`
	}{change.Of.Name, settings})
	file.JSON = text.String()
	return file
}

// settingsOf prefers the running connector to its file, because the script copies that.
func settingsOf(connector finding.Deployed, running []RunningConnector, files *fileSet) map[string]string {
	if at := slices.IndexFunc(running, func(r RunningConnector) bool { return r.Deployed == connector }); at >= 0 {
		return running[at].Settings
	}
	settings := map[string]string{}
	if definitions := files.find(connector); len(definitions) > 0 {
		for _, field := range definitions[0].node.EffectiveFields() {
			if field.Value.IsScalar() {
				settings[field.Key] = field.Value.ScalarText()
			}
		}
	}
	return settings
}

func copySettings(to, from map[string]string, rule finding.SettingsCopy) {
	except := regexp.MustCompile(rule.Except)
	for key, value := range from {
		if rest, hasPrefix := strings.CutPrefix(key, rule.Prefix); hasPrefix && !except.MatchString(key) {
			to[rule.NewPrefix+rest] = value
		}
	}
}

// holdsSecret takes no password for an example, as check does: on a running connector, "changeme" is the real one.
func holdsSecret(key, value string) bool {
	switch {
	case strings.TrimSpace(value) == "", finding.IsConfigProviderPlaceholder(value):
		return false
	case secret.MaskLoginsOfSetting(key, value) != value:
		return true
	case collected.Connector.Declares(key): // a long topic name looks like key material
		return false
	case strings.HasSuffix(key, "sasl.jaas.config"): // it may have a placeholder of its own, or need no password
		_, err := jaas.Parse(value)
		return err != nil || finding.ContainsSecret(value)
	}
	return secret.IsKey(key) || finding.ContainsSecret(value)
}
