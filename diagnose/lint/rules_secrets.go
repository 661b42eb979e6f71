package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

func isSecretKey(name string) bool {
	suffixes := []string{"sasl.jaas.config", ".password", "client.secret", "passphrase", "ssl.keystore.key", "basic.auth.user.info"}
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

// mustRedact reports whether a value must be redacted. Config provider references and example placeholders are not secrets.
func mustRedact(key, value string) bool {
	if strings.TrimSpace(value) == "" || finding.IsConfigProviderPlaceholder(value) || dummySecret.MatchString(value) {
		return false
	}
	if strings.HasSuffix(key, "sasl.jaas.config") && !isPlaintextSecret(key, value) && !finding.ContainsSecret(value) {
		_, err := jaas.Parse(value)
		return err != nil // the name of a secret option may be what is broken
	}
	return secret.IsKey(key) || finding.ContainsSecret(value) || secret.MaskLoginsOfSetting(key, value) != value
}

var jaasSecret = lazy.MustCompile(`(?i)(?:password|secret|clientSecret|oauth\.client\.secret)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s;"']+))`)

// dummySecret matches the dummy secrets used in examples, such as "changeme".
var dummySecret = lazy.MustCompile(`(?i)^\s*(?:\W*change[-_ ]?me\W*|[<\[].*|x{3,}|\*+|\.{3,}|…|your[-_ ].*|` +
	`(?-i:[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)*_(?:PASSWORD|SECRET|KEY)))\s*$`)

func isPlaintextSecret(name, value string) bool {
	if isUnresolved(value) || strings.TrimSpace(value) == "" {
		return false
	}
	if !strings.HasSuffix(name, "sasl.jaas.config") {
		return !dummySecret.MatchString(value)
	}
	for _, m := range jaasSecret.FindAllStringSubmatch(value, -1) {
		if text := m[1] + m[2] + m[3]; text != "" && !dummySecret.MatchString(text) {
			return true
		}
	}
	return false
}

// inlineSecret is a secret that is written in plain text.
type inlineSecret struct {
	at     location
	others []location // in the same file
}

func (p inlineSecret) describe() draft {
	cause := "A secret is stored here in plain text."
	if len(p.others) > 0 {
		cause = fmt.Sprintf("Secrets are stored in plain text here and in %s.", finding.CountWithNoun(len(p.others), "more place"))
	}
	return draft{
		slug:           slugs.SecretsInline,
		severity:       finding.Info,
		at:             p.at,
		otherLocations: p.others,
		cause: cause + " Up to 3.4, connect-mirror-maker also stores values from config providers in plain text in the " +
			"mm2-configs topic.",
		fixes: textFix(mm2.ModeDedicated,
			"Load the secrets in "+p.at.file+" from a config provider: ${file:/path/secrets.properties:key}."),
	}
}
