package secret

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// A line break in the wrong place separates a secret from its key. A parser then takes the rest for a key of its own, or
// reports a syntax error there. So this file works on lines, in any format, and hides what follows a secret until a line
// is recognisably something else.

var (
	// mentionsSecret matches a secret's key before its value or at the end of a line, as in "name: KAFKA_PASSWORD".
	mentionsSecret = lazy.MustCompile(`(?i)` + KeyWords + `[\w.-]*["']?\s*(?:[=:]|,?$)|\.` + valueWords + `\s`)
	// variableValue matches the field below the name of an environment variable in a Kubernetes manifest.
	variableValue = lazy.MustCompile(`^\s*"?value"?\s*[=:]\s*`)
	// cutLogin matches a URL that ends within its login, if the next line has the @.
	cutLogin    = lazy.MustCompile(`://([^\s/@]*)$`)
	restOfLogin = lazy.MustCompile(`^\S*@`)
	bareWord    = lazy.MustCompile(`^["']?[\w.>-]+$`)

	startsSomethingElse = lazy.MustCompile(`^(?:` + strings.Join([]string{
		`[^=:]*\.[a-z]{2}[\w.-]*["']?\s*[=:]`,                    // a.b.topics=
		`[\w.>-]+\.[a-z]{2,}\s+\S`,                               // a space is a separator too
		`(?:-\s+)?\{?\s*["']?[\w/.>-]+(?:":|'?:(?:\s|$)|"?\s+=)`, // name: or name =
		`(?:clusters|listeners|topics|groups)\b`,
		`\{[{%#]|<%|[%$]\{`, // a template
		`[\w\s"-]+\s\{$`,    // a block of Terraform
	}, "|") + `)`)
	// neutralLine matches a comment, or a line without content. A secret may go on after it.
	neutralLine = lazy.MustCompile(`^(?:[-{}\[\](),#\s]*$|(?:#+|!|//)\s)`)
)

// valueWords end the keys of Kafka's own secret settings.
const valueWords = `(?:password|jaas\.config|keystore\.key)`

// FindFragments returns the parts of secrets that stand on another line than their key, or behind an odd separator. It maps a line to
// the byte column from which it must not be shown; both count from 1.
func FindFragments(lines []string) map[int]int {
	fragments := map[int]int{}
	previous, isInSecret := "", false
	for i, untrimmed := range lines {
		line := strings.TrimSpace(untrimmed)
		if neutralLine.MatchString(line) && !hasSecretKey(line) {
			if word := strings.TrimLeft(line, "#!/ "); bareWord.MatchString(word) { // a key in a comment can be cut too
				previous = word
			}
			continue
		}
		switch {
		case isInSecret && variableValue.MatchString(line):
			fragments[i+1] = len(variableValue.FindString(untrimmed)) + 1
		case isInSecret && (continuesQuoted(previous, line) || !startsSomethingElse.MatchString(line)), completesKey(previous, line):
			fragments[i+1] = 1
		case i > 0 && completesLogin(lines[i-1], line):
			fragments[i+1] = 1
			if at := cutLogin.FindStringSubmatchIndex(lines[i-1]); at != nil && fragments[i] == 0 {
				fragments[i] = at[2] + 1
			}
		}
		previous, isInSecret = line, fragments[i+1] > 0 || hasSecretKey(line) || oddSeparatorColumn(line) > 0
	}
	for i, line := range lines {
		isInList := i > 0 && strings.HasSuffix(lines[i-1], `\`) && strings.Contains(line, ",") // as of topics
		if column := oddSeparatorColumn(line); column > 0 && fragments[i+1] == 0 && !isInList {
			fragments[i+1] = column
		}
	}
	return fragments
}

func hasSecretKey(line string) bool {
	return MayContainKey(line) && (mentionsSecret.MatchString(line) || PrivateKeyStart(line) >= 0)
}

// continuesQuoted reports whether the line break lies directly before a quoted value, or within it.
func continuesQuoted(previous, line string) bool {
	opensValue := strings.HasSuffix(previous, "=") && strings.HasPrefix(line, `"`)
	closesValue := strings.Count(previous, `"`)%2 == 1 && strings.Count(line, `"`)%2 == 1
	return opensValue || closesValue
}

// completesKey reports whether the line break lies within a secret's key.
func completesKey(previous, line string) bool {
	word := previous[strings.LastIndexAny(previous, " \t{,")+1:]
	isValue := strings.HasSuffix(strings.TrimSpace(strings.TrimSuffix(previous, word)), "=")
	key := line[:strings.IndexAny(line+" ", "=: ")]
	if isValue || !IsKey(word+key) || IsKey(key) || !bareWord.MatchString(word) {
		return false
	}
	isAlone := word == previous && !strings.Contains(key, ".") // as in "sasl.jaas.con" and "fig"
	return !IsKey(word) || isAlone
}

// completesLogin reports whether the line break lies within SCHEME://USER:PASSWORD@.
func completesLogin(previous, line string) bool {
	if !strings.Contains(line, "@") || !restOfLogin.MatchString(line) {
		return false
	}
	login := strings.TrimSuffix(restOfLogin.FindString(line), "@")
	return !strings.Contains(login, "://") && !startsSomethingElse.MatchString(login) && cutLogin.MatchString(previous+login)
}

var swallowedSetting = lazy.MustCompile(`(?i)\.(?:[\w-]*` + KeyWords + `\s*=\s*|` + valueWords + `:?\s+)([^\s,])`)

// MaskSwallowedSetting hides the secret in a value that has taken in the next setting, because its line ends in a
// backslash or the line break is missing.
func MaskSwallowedSetting(value string) string {
	if !MayContainKey(value) {
		return value
	}
	if at := swallowedSetting.FindStringSubmatchIndex(value); at != nil {
		return value[:at[2]] + Mask
	}
	return value
}
