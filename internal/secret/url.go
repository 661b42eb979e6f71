package secret

import (
	"net/url"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// ConnectPasswordVariable stands for the password of a Connect worker in a printed command. If the variable is not
// set, the shell reports that and runs nothing.
const ConnectPasswordVariable = "${CONNECT_PASSWORD:?}"

// URL is an address that may contain a login, as in http://USER:PASSWORD@HOST:8083.
type URL struct {
	scheme      string // with "://"; empty if the text has none
	user        string // as it was written
	password    Text
	hasPassword bool
	location    string // host, port and path
}

// urlParts captures the scheme, the user, the password with its colon, and the rest. People seldom escape a password,
// and a shell variable does not either, so it reaches to the last "@" whatever it contains.
var urlParts = lazy.MustCompile(`(?s)^(\w+://)?(?:([^:]*)(:.*)?@)?(.*)$`)

// ParseURL separates the password from the rest of an address. It does not check that the address is valid.
func ParseURL(text string) URL {
	parts := urlParts.FindStringSubmatch(text)
	password, hasPassword := strings.CutPrefix(parts[3], ":")
	return URL{
		scheme:      parts[1],
		user:        parts[2],
		password:    New(unescape(password)),
		hasPassword: hasPassword,
		location:    parts[4],
	}
}

// unescape decodes percent-encoding. Text that is not valid in that encoding is taken literally.
func unescape(text string) string {
	if decoded, err := url.PathUnescape(text); err == nil {
		return decoded
	}
	return text
}

// IsHTTPURL reports whether a word begins like the URL of a REST API.
func IsHTTPURL(word string) bool {
	word = strings.ToLower(word)
	return strings.HasPrefix(word, "http://") || strings.HasPrefix(word, "https://")
}

// Login returns the credentials for basic authentication. The user is empty if the URL has none.
func (u URL) Login() (user string, password Text) { return unescape(u.user), u.password }

func (u URL) WithoutLogin() string { return u.scheme + u.location }

// String returns the URL with Mask in place of its password.
func (u URL) String() string {
	switch {
	case u.hasPassword:
		return u.scheme + u.user + ":" + Mask + "@" + u.location
	case u.user != "":
		return u.scheme + u.user + "@" + u.location
	}
	return u.WithoutLogin()
}

// ShellLine joins arguments to a command line, each quoted by quote. The password of a URL, whether masked or not,
// becomes ConnectPasswordVariable.
func ShellLine(args []string, quote func(string) string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = quote(arg)
		value := strings.TrimPrefix(arg, "--connect-url=")
		if u := ParseURL(value); IsHTTPURL(value) && u.hasPassword {
			before := strings.TrimSuffix(arg, value) + u.scheme + u.user + ":"
			words[i] = quote(before) + `"` + ConnectPasswordVariable + `"` + quote("@"+u.location)
		}
	}
	return strings.Join(words, " ")
}
