package secret

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// A message may quote JSON that holds JSON, and each level adds backslashes. Some encoders also write quotes and "=" as
// \u0022 and \u003d, and a proxy's error page has HTML entities.
const (
	anyQuote     = `(?:\\*(?:["']|&quot;|&#3[49];)|\\+u002[27])`
	anySeparator = `(?:=>|\s->|\\*[=:]|\\+u003[ad]|%3D)`
	anySpace     = `(?:\s|\\+[nrt])*`
	assignment   = anyQuote + `?` + anySpace + anySeparator + anySpace
	// valueField follows the key where a setting is an object, as in {"name":"KEY","value":"x"}.
	valueField = `(?:` + anyQuote + `?,` + anySpace + anyQuote + `?value)`
)

var (
	// keyBeforeValue and the next three capture the end of a secret's key, and the quote that opens its value.
	keyBeforeValue = lazy.MustCompile(`(?i)(` + KeyWords + `[\w.-]*|_pass)` + valueField + `?` + assignment + `(` + anyQuote + `?)`)
	keyInCSV       = lazy.MustCompile(`(?i)(` + KeyWords + `[\w.-]*)(?:""\s*:\s*|=)("")\b`) // a CSV export doubles quotes
	keyAsFlag      = lazy.MustCompile(`(?i)(?:^|\s)-[\w.-]*(` + PasswordWords + `) +(` + anyQuote + `?)`)
	keyInProse     = lazy.MustCompile(`(?i)(pass(?:word|phrase)) (` + anyQuote + `)`)

	xmlElement    = lazy.MustCompile(`(?i)(<[\w.:-]*` + PasswordWords + `>)[^<\n]+(</)`)
	loginOfCurl   = lazy.MustCompile(`(\s(?:-u|--user)[ =][^\s:]+:)\S+`)
	authorization = lazy.MustCompile(`(?i)\b((?:Basic|Bearer)\s+)(?:[\w.~+=-]|\\*/){6,}`)
)

// MaskMessage hides what looks like a secret in free text, such as a log message or a stack trace: the values of secret
// settings, private keys, logins in addresses, and HTTP authorization.
func MaskMessage(text string) string {
	// The quick tests usually avoid the slow regular expressions.
	if lower := strings.ToLower(text); strings.Contains(lower, "basic") || strings.Contains(lower, "bearer") {
		text = authorization.ReplaceAllString(text, "${1}"+Mask)
	}
	if strings.Contains(text, "</") {
		text = xmlElement.ReplaceAllString(text, "${1}"+Mask+"${2}")
	}
	if strings.Contains(text, "curl") {
		text = loginOfCurl.ReplaceAllString(text, "${1}"+Mask)
	}
	text = maskSpans(text, findPrivateKeys(text))
	values := lists.Map(findSettings(text), func(setting quotedSetting) span { return setting.span })
	return MaskLogins(maskSpans(text, values))
}

// span is a range of bytes in a text.
type span struct{ start, end int }

// quotedSetting is a secret setting that a text mentions.
type quotedSetting struct {
	span       // of the value, with its quotes
	key, value string
}

// findSettings also looks inside the values that it finds. Where quotes are not escaped, the one that seems to close a
// JAAS line opens its password.
func findSettings(text string) (settings []quotedSetting) {
	if !MayContainKey(text) {
		return nil
	}
	matches := slices.Concat(
		keyBeforeValue.FindAllStringSubmatchIndex(text, -1),
		keyInCSV.FindAllStringSubmatchIndex(text, -1),
		keyAsFlag.FindAllStringSubmatchIndex(text, -1),
		keyInProse.FindAllStringSubmatchIndex(text, -1),
	)
	for _, at := range matches {
		key, quote, rest := text[at[2]:at[3]], text[at[4]:at[5]], text[at[5]:]
		value := valueAtStart(rest, quote)
		if end := min(at[5]+len(value)+len(quote), len(text)); end > at[4] {
			settings = append(settings, quotedSetting{span{at[4], end}, key, value})
		}
	}
	return settings
}

// valueAtStart returns text up to the closing quote, or all of it if that was cut off.
func valueAtStart(text, quote string) string {
	if quote == "" {
		return wordAtStart(text)
	}
	// Where a quote is written with n backslashes, a backslash of the value takes 2n+2. Any other number escapes the quote.
	perBackslash, backslashes := 2*strings.Count(quote, `\`)+2, 0
	for i, c := range text {
		isEscaped := backslashes%perBackslash != 0 || backslashes > 0 && !strings.HasSuffix(quote, `"`)
		if strings.HasPrefix(text[i:], quote) && !isEscaped {
			return text[:i]
		}
		if backslashes++; c != '\\' {
			backslashes = 0
		}
	}
	return text
}

// endOfWord matches whitespace, or the next setting of a list such as "a=1;b=2".
var endOfWord = lazy.MustCompile(`\s|[,;][\w.-]+=`)

// wordAtStart includes punctuation unless it ends the word, since a password may contain any.
func wordAtStart(text string) string {
	if strings.HasPrefix(text, Mask) {
		return Mask
	}
	if end := endOfWord.FindStringIndex(text); end != nil {
		text = text[:end[0]]
	}
	return strings.TrimRight(text, ",;)}]")
}

// maskSpans writes one Mask for spans that overlap.
func maskSpans(text string, spans []span) string {
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.start, b.start) })
	var masked strings.Builder
	done := 0
	for _, s := range spans {
		if s.start >= done {
			masked.WriteString(text[done:s.start] + Mask)
		}
		done = max(done, s.end)
	}
	return masked.String() + text[done:]
}
