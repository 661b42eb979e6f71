package secret

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// PasswordWords and KeyWords are regular expressions, to be used with (?i), for the words that mark a setting as
// secret. They include common misspellings and the keys of third parties.
const (
	PasswordWords = `(?:pass?w(?:or)?d|pwd|passphrase|(?:key|store)[._-]?pass|secret)`
	KeyWords      = `(?:` + PasswordWords + `|token|credential|jaa?ss?\.\w+|user\.info|licen[sc]e|keystore\.key|key[._-]pem|oauthbearer\.config\b|` +
		`(?:api|access|private|account)[._-]?key|[a-xz0-9._-]pass\b|[._-]pw\b)` // dbpass, but not bypass
)

// keyWordParts has a part of every match of KeyWords.
var keyWordParts = []string{
	"pas", "pw", "secret", "token", "credential", "jas", "jaas", "user.info", "licen", "key", "oauthbearer",
}

var (
	secretKey = lazy.MustCompile(`(?i)` + KeyWords + `[^>]*$`) // a word before "->" is a cluster alias
	publicKey = lazy.MustCompile(`\.class$|\.token\.endpoint\.ur[il]$`)
)

// IsKey reports whether the value of a setting with this key must not be shown.
func IsKey(key string) bool {
	return MayContainKey(key) && secretKey.MatchString(key) && !publicKey.MatchString(key)
}

// MayContainKey is false if KeyWords cannot match text. It is much faster than the regular expression.
func MayContainKey(text string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(keyWordParts, func(part string) bool { return strings.Contains(text, part) })
}
