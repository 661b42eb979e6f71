package finding

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// These patterns match sensitive settings (also on the continuation lines of a JAAS configuration) and passwords in
// addresses.
var (
	secretSetting     = lazy.MustCompile(`(?i)(?:pass?w(?:or)?d|passphrase|secret|token|credential|jaa?ss?\.\w+|user\.info|(?:api|access|private|account)[._-]?key|keystore\.key|key\.pass|licen[sc]e)[\w.-]*["']?(?:\s+\w+)?[\s\x{a0}]*[=:]\s*["']?`)
	urlPassword       = lazy.MustCompile(`(://)[^\s/:@]*:\S+@|(^|[\s"'=,])[\w.%-]+:[^\s/]\S*@([\w.\[\]:-]+:\d+\b)`)
	keyMaterial       = lazy.MustCompile(`[A-Za-z0-9+/=]{40,}`) // a line of a PEM file
	placeholders      = lazy.MustCompile(`^` + reference + `["',;\s]*$`)
	singlePlaceholder = lazy.MustCompile(`^\s*` + reference + `\s*$`)
)

// reference matches a config provider placeholder. It excludes ${KEY:-default}, whose default could be a secret.
const reference = `\$\{\w[\w.]*(?::[^-=?+}][^}]*)?\}`

func IsConfigProviderPlaceholder(value string) bool { return singlePlaceholder.MatchString(value) }

func ContainsSecret(line string) bool { return MaskSecrets(line) != line }

// MaskSecrets redacts a configuration line from its first secret value onwards. Placeholders such as ${file:...} are not secrets.
func MaskSecrets(line string) string {
	if at := secretSetting.FindStringIndex(line); at != nil && strings.TrimSpace(strings.Trim(line[at[1]:], `"',;`)) != "" && !placeholders.MatchString(line[at[1]:]) {
		return line[:at[1]] + secret.Mask
	}
	return MaskURLPasswords(keyMaterial.ReplaceAllString(line, secret.Mask))
}

// MaskURLPasswords redacts the credentials in SCHEME://USER:PASSWORD@HOST and USER:PASSWORD@HOST:PORT. Passwords are often unescaped, so
// everything up to the last @ of the word is removed.
func MaskURLPasswords(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	return urlPassword.ReplaceAllStringFunc(text, func(address string) string {
		if address == "://USER:PASSWORD@" { // the literal example used in help texts
			return address
		}
		return urlPassword.ReplaceAllString(address, "${1}${2}"+secret.Mask+"@${3}")
	})
}
