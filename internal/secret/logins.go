package secret

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// This file finds USER:PASSWORD@ in addresses. People seldom escape a password, so a login reaches to the last "@".

const (
	// addressWords end the key of a setting whose value is an address or a list of them.
	addressWords = `(?:bootstrap[._-]?(?:servers?|controllers)|[._]ur[il]s?|listeners)`
	// plainAddresses matches the start of a list, as far as it has no login.
	plainAddresses = `(?:\s*` + plainAddress + `\s*,)*\s*`
	plainAddress   = `(?:\w+://)?[\w.\[\]:-]+:\d+`
	// userAndColon excludes a scheme, and a placeholder such as @HOST@:9092.
	userAndColon = `[^\s/:@"']+(?:@[^\s/:@"']+)?:(?:[^/]|/[^/])`
)

var (
	addressKey = lazy.MustCompile(`(?i)` + addressWords + `$`)
	// commentAfterAddresses may have an "@" of its own.
	commentAfterAddresses = lazy.MustCompile(`^` + plainAddresses + plainAddress + `\s+#`)
	// loginInValue captures the login. After a scheme, the user alone may be a token.
	loginInValue = lazy.MustCompile(`(?s)^[\s"'=\[]*` + plainAddresses + `(?:\w+://([^\s/:@]*:.*|[^\s/:@]+)|(` + userAndColon + `.*))@`)

	// In free text, something else has to show that a word is an address: a principal such as User:alice@REALM has the same form.
	loginsInText = []*lazy.Regexp{
		lazy.MustCompile(`:\\*/\\*/([^\s/:@]*:\S+|[^\s/:@]+)@`),
		lazy.MustCompile(`(?:^|[\s"'=,\[])([\w.%-]+:[^\s/]\S*)@[\w.\[\]:-]+:\d+\b`),
		lazy.MustCompile(`(?i)` + addressWords + assignment + `(?:` + anyQuote + `|\[)?` + plainAddresses + `(` + userAndColon + `[^\s"]*)@`),
	}
)

// MaskLogins hides the logins of the addresses in free text: after a scheme, before HOST:PORT, and after an address's key.
func MaskLogins(text string) string { return maskSpans(text, findLogins(text)) }

func findLogins(text string) (logins []span) {
	if !strings.Contains(text, "@") {
		return nil
	}
	for _, pattern := range loginsInText {
		for _, at := range pattern.FindAllStringSubmatchIndex(text, -1) {
			if isExample := text[at[2]:at[3]] == "USER:PASSWORD"; !isExample { // as in help texts
				logins = append(logins, span{at[2], at[3]})
			}
		}
	}
	return logins
}

// MaskLoginsOfSetting is MaskLogins for the value of a setting. In an address, a password may also contain spaces and quotes.
func MaskLoginsOfSetting(key, value string) string {
	return maskSpans(value, findLoginsOfSetting(key, value))
}

// MaskLoginsOfServers is MaskLoginsOfSetting for the value of any bootstrap.servers.
func MaskLoginsOfServers(servers string) string {
	return MaskLoginsOfSetting("bootstrap.servers", servers)
}

func findLoginsOfSetting(key, value string) []span {
	if !strings.Contains(value, "@") || !addressKey.MatchString(key) {
		return findLogins(value)
	}
	at := loginInValue.FindStringSubmatchIndex(value)
	if at == nil || commentAfterAddresses.MatchString(value) {
		return findLogins(value)
	}
	return []span{{max(at[2], at[4]), max(at[3], at[5])}} // of the alternative that has matched
}
