package manual

import (
	_ "embed"
	"regexp"
	"strings"

	"github.com/kljensen/snowball/english"
)

//go:embed synonyms.txt
var synonymsFile string

// stopWords say nothing about a problem. Unlike the usual lists this one keeps "not", "some", "all" and "only", which tell symptoms apart.
const stopWords = `a about actually although am an and any anyone anything are as at be because been being but by can could did do does
	doing even for from get gets getting got had has have having he hello help here hi how i if in into is it its just me my of on onto or our ours
	please really s seem seems she should so than thanks that the their them then there these they this those though to us very via was we
	were what whatever when whenever where whether which while who why will with would you your
	fine know like make tell try want ok okay work works worked kafka`

const (
	longestSynonym = 4 // in words
	negation       = "not"
)

// The weights of the kinds of term, relative to a single word.
const (
	pairWeight    = 0.3 // two adjacent words
	wordingWeight = 0.3 // a word or phrase as written, before it was replaced by its synonym
)

// termWeights is a text as a search sees it: each term with its weight, summed over its occurrences.
type termWeights map[string]float64

// analyzer turns text into terms. Pages and queries go through the same steps, so that different wordings meet in the same terms.
type analyzer struct {
	synonyms   map[string]string // by the stems of a phrase, joined with spaces
	stopStems  map[string]bool
	chunks     map[string]parsedChunk // a cache, since the pages repeat a small vocabulary
	rewrites   []rewrite
	token      *regexp.Regexp
	identifier *regexp.Regexp // an issue, a code or a version, which stays in one piece
}

type parsedChunk struct{ stems, names []string }

type rewrite struct {
	pattern     *regexp.Regexp
	replacement string
}

func newAnalyzer() *analyzer {
	a := &analyzer{synonyms: map[string]string{}, stopStems: map[string]bool{}, chunks: map[string]parsedChunk{},
		token:      regexp.MustCompile(`[A-Za-z0-9]+(?:[._-][A-Za-z0-9]+)*`),
		identifier: regexp.MustCompile(`^(?i:kafka|kip|mm2d)-\d+$|^[\d.]+$`),
		rewrites: []rewrite{
			{regexp.MustCompile(`(?i)^\W*(?:\w+n['’]t|(?:do|does|did|is|are|wo|ca)nt)\b`), negation},
			{regexp.MustCompile(`['’](?:ve|re|ll|m|d)\b`), ""},
			{regexp.MustCompile(`^-\d`), "negative $0"},
			{regexp.MustCompile(`\b(?:org|io|com|javax?)(?:\.[a-z0-9]+)+\.([A-Z])`), "$1"}, // the package of a Java class
			{regexp.MustCompile(`([a-z0-9])([A-Z][a-z])`), "$1-$2"},                        // the words of a name in camel case
		}}
	for word := range strings.FieldsSeq(stopWords) {
		a.stopStems[stem(word)] = true
	}
	for _, line := range dataLines(synonymsFile) {
		word, phrases, _ := strings.Cut(line, ":")
		for phrase := range strings.SplitSeq(phrases, ",") {
			stems, _ := a.split(phrase)
			a.synonyms[strings.Join(stems, " ")] = stem(word)
		}
	}
	return a
}

func stem(word string) string { return english.Stem(word, false) }

// split returns the stems of the words in text, and its compound names.
func (a *analyzer) split(text string) (stems, names []string) {
	for chunk := range strings.FieldsSeq(text) {
		parsed, ok := a.chunks[chunk]
		if !ok {
			parsed = a.parseChunk(chunk)
			a.chunks[chunk] = parsed
		}
		stems, names = append(stems, parsed.stems...), append(names, parsed.names...)
	}
	return stems, names
}

// parseChunk parses text without spaces. A compound name is reduced to its letters, so that UnknownMemberIdException and UNKNOWN_MEMBER_ID
// are the same name, and its parts count as words too.
func (a *analyzer) parseChunk(chunk string) (parsed parsedChunk) {
	for _, r := range a.rewrites {
		chunk = r.pattern.ReplaceAllString(chunk, r.replacement)
	}
	for _, token := range a.token.FindAllString(chunk, -1) {
		if a.identifier.MatchString(token) {
			parsed.stems = append(parsed.stems, strings.ToLower(token))
			continue
		}
		parts := strings.FieldsFunc(strings.ToLower(token), func(r rune) bool { return strings.ContainsRune("._-", r) })
		for _, part := range parts {
			parsed.stems = append(parsed.stems, stem(part))
		}
		if len(parts) > 1 {
			parsed.names = append(parsed.names, stem(strings.TrimSuffix(strings.Join(parts, ""), "exception")))
		}
	}
	return parsed
}

// analyze returns the terms of text, and its words after stemming and the replacement of synonyms.
func (a *analyzer) analyze(text string) (terms termWeights, words []string) {
	terms = termWeights{}
	stems, names := a.split(text)
	for _, name := range names {
		terms[name]++
	}
	for len(stems) > 0 {
		word, length := a.leadingWord(stems)
		if wording := strings.Join(stems[:length], " "); wording != word {
			terms["="+wording] += wordingWeight
		}
		if stems = stems[length:]; a.stopStems[word] {
			continue
		}
		if len(words) > 0 {
			terms[words[len(words)-1]+" "+word] += pairWeight
		}
		terms[word]++
		words = append(words, word)
	}
	return terms, words
}

// leadingWord finds the longest phrase at the start of stems that has a synonym. It returns that synonym and the number
// of stems in the phrase. If there is no such phrase, it returns the first stem and 1.
func (a *analyzer) leadingWord(stems []string) (word string, length int) {
	for length = min(longestSynonym, len(stems)); length > 0; length-- {
		if word, ok := a.synonyms[strings.Join(stems[:length], " ")]; ok {
			return word, length
		}
	}
	return stems[0], 1
}
