package finding

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// These patterns match sensitive settings (also on the continuation lines of a JAAS configuration).
var (
	secretSetting     = lazy.MustCompile(`(?i)(?:` + keyBeforeSpace + `|` + keyBeforeSeparator + `)["']?`)
	keyMaterial       = lazy.MustCompile(`[A-Za-z0-9+/=]{40,}`) // a line of a PEM file
	placeholders      = lazy.MustCompile(`^` + reference + `["',;\s]*$`)
	singlePlaceholder = lazy.MustCompile(`^\s*` + reference + `\s*$`)
)

// These match a secret key up to its value, in text that no parser has split, such as a comment.
const (
	keyBeforeSpace     = `\.[\w-]*` + secret.PasswordWords + `[ \t]+(?:[=:]\s*)?`
	keyBeforeSeparator = secret.KeyWords + `[\w.-]*(?:\\*["'])?(?:\s+\w+)?[\s\x{a0}]*[=:]\s*`
)

// reference matches a config provider placeholder. It excludes ${KEY:-default}, whose default could be a secret.
const reference = `\$\{\w[\w.]*(?::[^-=?+}][^}]*)?\}`

func IsConfigProviderPlaceholder(value string) bool { return singlePlaceholder.MatchString(value) }

func ContainsSecret(line string) bool { return MaskSecrets(line) != line }

// MaskSecrets redacts a configuration line from its first secret value onwards. Placeholders such as ${file:...} are not secrets.
func MaskSecrets(line string) string {
	if start := secret.PrivateKeyStart(line); start >= 0 {
		line = line[:start] + secret.Mask
	}
	if at := secretSetting.FindStringIndex(line); at != nil && isLiteral(line[at[1]:]) {
		return line[:at[1]] + secret.Mask
	}
	return secret.MaskLogins(keyMaterial.ReplaceAllString(line, secret.Mask))
}

// isLiteral is false for an empty value and for a placeholder.
func isLiteral(value string) bool {
	return strings.TrimSpace(strings.Trim(value, `"',;`)) != "" && !placeholders.MatchString(value)
}
