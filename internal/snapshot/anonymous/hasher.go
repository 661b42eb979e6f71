package anonymous

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/javaregex"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// hasher hashes names word by word to preserve their structure: eu.orders is still the remote topic of orders after hashing.
type hasher struct {
	key          []byte
	names        []string
	nameWords    map[string]bool
	public       map[string]bool // lower-case words that are safe to keep in messages
	hashes       map[string]string
	originals    map[string]string // hash → original word
	patternCache map[string]string
}

var (
	// word matches an IP address, a port, or a run of letters and digits.
	word = lazy.MustCompile(`\d+(?:[.-]\d+){3}|:\d{2,5}$|[\pL\pN]+`)
	// harmless matches single letters, small numbers and ports, which are not hashed.
	harmless       = lazy.MustCompile(`^(?:[A-Za-z]|\d{1,2}|:\d+)$`)
	kafkaClassName = lazy.MustCompile(`^(?:org\.apache\.kafka|io\.strimzi|kafka\.security)\.[\w.]+$`)
	// reserved lists the words in Kafka's and MirrorMaker 2's built-in names, which are not hashed.
	reserved = strings.Fields(`mm2 offset offsets syncs sync internal checkpoints heartbeats configs status consumer console connect replica
		transaction state share group to for source target kafka cluster mirrormaker2 User ANONYMOUS http https properties json yaml log txt
		MirrorSourceConnector MirrorCheckpointConnector MirrorHeartbeatConnector timestamps confluent link metadata changelog repartition`)
)

func newHasher(public string) *hasher {
	h := &hasher{nameWords: map[string]bool{}, public: map[string]bool{}, hashes: map[string]string{}, originals: map[string]string{},
		patternCache: map[string]string{}}
	for _, w := range word.FindAllString(strings.ToLower(public), -1) {
		h.public[w] = true
	}
	return h
}

func (h *hasher) setNamesAndKey(names []string, key string) {
	h.names, h.key = names, []byte(key)
	for _, n := range names {
		for _, w := range word.FindAllString(n, -1) {
			h.nameWords[w] = true
		}
	}
}

func (h *hasher) hashWord(w string) string {
	if hashed, ok := h.hashes[w]; ok {
		return hashed
	}
	if h.hashes[w] = w; !harmless.MatchString(w) && !slices.Contains(reserved, w) {
		mac := hmac.New(sha256.New, h.key)
		mac.Write([]byte(w))
		h.hashes[w] = fmt.Sprintf("x%x", mac.Sum(nil)[:6])
		h.originals[h.hashes[w]] = w
	}
	return h.hashes[w]
}

func (h *hasher) hashName(text string) string { return word.ReplaceAllStringFunc(text, h.hashWord) }

func (h *hasher) isPublic(w string) bool {
	return h.public[strings.ToLower(w)] || strings.Trim(w, "0123456789") == "" || strings.HasSuffix(w, "Exception")
}

func (h *hasher) replace(k stringKind, text string) string {
	switch k {
	case kindName:
		return h.hashName(text)
	case kindOpaque:
		return strings.Repeat("x", len(text))
	case kindMessage:
		return word.ReplaceAllStringFunc(text, func(w string) string {
			if h.isPublic(w) && !h.nameWords[w] {
				return w
			}
			return h.hashWord(w)
		})
	case kindSetting:
		if !kafkaClassName.MatchString(text) && slices.ContainsFunc(word.FindAllString(text, -1), func(w string) bool { return !h.isPublic(w) }) {
			return h.hashName(text)
		}
	case kindFilter:
		list := strings.Split(text, ",")
		for i := range list {
			list[i] = h.rewritePattern(strings.TrimSpace(list[i]))
		}
		return strings.Join(list, ", ")
	case kindSelector:
		return h.rewriteSelector(text)
	}
	return text
}

// rewritePattern rewrites a regular expression so that it selects the same names after they are hashed. It first tries hashing the words in
// the pattern. If that changes the selection, it returns the hashes of the selected names joined with "|".
func (h *hasher) rewritePattern(text string) string {
	if done, ok := h.patternCache[text]; ok {
		return done
	}
	out := h.hashName(text)
	before, after := compileMatcher(text), compileMatcher(out)
	if slices.ContainsFunc(h.names, func(n string) bool { return before(n) != after(h.hashName(n)) }) {
		out = h.alternationOf(before)
	}
	h.patternCache[text] = out
	return out
}

func compileMatcher(pattern string) func(string) bool {
	re, err := javaregex.Compile(pattern)
	return func(name string) bool {
		if err != nil {
			return false
		}
		matches, _ := re.MatchWhole(name)
		return matches
	}
}

// alternationOf selects the names in h.names for which the matches function returns true, and joins their hashed forms
// with "|" into a regular expression.
func (h *hasher) alternationOf(matches func(string) bool) string {
	var list []string
	for _, n := range h.names {
		if matches(n) && !strings.Contains(n, ",") {
			list = append(list, regexp.QuoteMeta(h.hashName(n)))
		}
	}
	slices.Sort(list)
	return cmp.Or(strings.Join(list, "|"), "nothing")
}

var globToPattern = strings.NewReplacer(`\*`, ".*", `\?`, ".")

// rewriteSelector rewrites a --group or --topic argument (a name, a glob or a /regex/) so that it selects the same
// names after they are hashed.
func (h *hasher) rewriteSelector(text string) string {
	switch {
	case len(text) > 2 && text[0] == '/' && text[len(text)-1] == '/':
		return "/" + h.rewritePattern(text[1:len(text)-1]) + "/"
	case strings.ContainsAny(text, "*?"):
		return "/" + h.alternationOf(compileMatcher(globToPattern.Replace(regexp.QuoteMeta(text)))) + "/"
	}
	return h.hashName(text)
}
