package secret

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Passwords collects the secrets of a deployment, to hide them where a message quotes one without its key. It is safe
// for concurrent use, and nil collects nothing.
type Passwords struct {
	mu     sync.Mutex
	values []Text
}

// passwordKey is narrower than IsKey. The values of secretName or credentials.source are needed to understand a log.
var passwordKey = lazy.MustCompile(`(?i)` + KeyWords + `s?$`)

// AddSetting adds the value of a secret setting, and the passwords inside any value, such as those of a JAAS line or an address.
func (p *Passwords) AddSetting(key, value string) {
	if !MayContainKey(key) || !passwordKey.MatchString(key) {
		p.AddWithin(key, value)
		return
	}
	p.Add(New(value))
	for _, option := range findSettings(value) {
		if passwordKey.MatchString(option.key) {
			p.Add(New(option.value))
		}
	}
	if _, password, hasUser := strings.Cut(value, ":"); hasUser && strings.HasSuffix(key, "user.info") {
		p.Add(New(password))
	}
}

// AddWithin adds the secrets inside a value that is none as a whole: a login, a parameter of a URL, or a private key.
func (p *Passwords) AddWithin(key, value string) {
	for _, login := range findLoginsOfSetting(key, value) {
		p.addLogin(value[login.start:login.end])
	}
	for _, content := range findPrivateKeys(value) {
		p.addWords(value[content.start:content.end])
	}
	for _, option := range findSettings(value) {
		// After a colon, it may be the port of a host or the key of a config provider.
		if !strings.HasSuffix(value[:option.start], "=") || placeholder.MatchString(option.value) {
			continue
		}
		password := strings.TrimRight(option.value, `"'`) // a quote may close the whole value
		if p.addWords(password); len(password) < distinctiveLen {
			p.Add(New(option.key + "=" + password)) // the value alone may pass for a word of the message
		}
	}
}

// addLogin takes USER:PASSWORD. In a list, that reaches over all addresses up to the last one with a login.
func (p *Passwords) addLogin(login string) {
	p.addWords(login)
	if _, password, hasUser := strings.Cut(login, ":"); hasUser && !placeholder.MatchString(password) {
		p.Add(New(password))
	}
}

// addWords adds a secret and its parts, since Kafka splits a list at each comma, and quotes only the element that it rejects.
func (p *Passwords) addWords(text string) {
	p.Add(New(text))
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == ',' || unicode.IsSpace(c) }) {
		if at := strings.LastIndexByte(word, '@'); at >= 0 {
			p.Add(New(word[:at]))
		}
		p.Add(New(word))
	}
}

func (p *Passwords) AddSettings(settings map[string]string) {
	for key, value := range settings {
		p.AddSetting(key, value)
	}
}

// placeholder matches a reference to a config provider. An error that quotes it shows that it was not resolved.
var placeholder = lazy.MustCompile(`^\$\{[^}]*\}$`)

func (p *Passwords) Add(passwords ...Text) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, password := range passwords {
		value := strings.TrimSpace(decode(password.Reveal()).text)
		isKnown := slices.ContainsFunc(p.values, func(known Text) bool { return known.Reveal() == value })
		if value != "" && !isKnown && !placeholder.MatchString(value) {
			p.values = append(p.values, New(value))
		}
	}
}

// Mask hides the passwords in a message, however often they were escaped.
func (p *Passwords) Mask(message string) string {
	if p == nil {
		return message
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.values) == 0 {
		return message
	}
	plain := decode(message)
	var found []span
	for _, password := range p.values {
		for _, s := range findPassword(plain.text, password.Reveal()) {
			found = append(found, plain.original(s))
		}
	}
	return maskSpans(message, found)
}

const (
	// A password of distinctiveLen bytes is unlikely to be part of a name or a number by chance.
	distinctiveLen = 8
	// Fewer than minPartLen bytes that equal a part of a password are probably something else.
	minPartLen = 3
)

// findPassword also finds what is left of a password: its start where the message was shortened, and its end where
// MaskMessage took the first word for the whole value.
func findPassword(text, password string) (found []span) {
	found = lists.Filter(findAll(text, password), func(s span) bool { return standsOut(text[:s.start], password, text[s.end:]) })
	for _, cut := range findAll(text, "…") {
		for n := minPartLen; n < len(password); n++ {
			if strings.HasSuffix(text[:cut.start], password[:n]) {
				found = append(found, span{cut.start - n, cut.start})
			}
		}
	}
	if rest := password[len(wordAtStart(password)):]; len(rest) >= minPartLen {
		found = append(found, findAll(text, Mask+rest)...)
	}
	return found
}

func findAll(text, part string) (found []span) {
	for from := 0; ; from++ {
		at := strings.Index(text[from:], part)
		if at < 0 {
			return found
		}
		from += at
		found = append(found, span{from, from + len(part)})
	}
}

var (
	ordinaryWord = lazy.MustCompile(`^(?:[a-z]{1,7}|.{1,3}|password)$`)
	endsInName   = lazy.MustCompile(`\w[.-]?$`)
	startsInName = lazy.MustCompile(`^[.-]?\w`)
)

// standsOut reports whether an occurrence of a password can be told from the message's own words. Masking "kafka" in
// every class name would spoil the message, and give the password away.
func standsOut(before, password, after string) bool {
	switch {
	case ordinaryWord.MatchString(password):
		isQuotedBy := func(quote string) bool { return strings.HasSuffix(before, quote) && strings.HasPrefix(after, quote) }
		return isQuotedBy(`"`) || isQuotedBy(`'`)
	case len(password) < distinctiveLen:
		return !endsInName.MatchString(before) && !startsInName.MatchString(after)
	}
	return true
}
