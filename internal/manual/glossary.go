package manual

import (
	"strings"
	"unicode"
)

var glossaryAliases = map[string]string{
	"link":                     "stage",
	"copy":                     "target topic",
	"remote topic":             "target topic",
	"replicated topic":         "target topic",
	"mirror topic":             "target topic",
	"position":                 "committed offset",
	"source offset":            "committed offset",
	"place":                    "translated offset",
	"target offset":            "translated offset",
	"high watermark":           "log end offset",
	"unreplicated records":     "replication lag",
	"read again":               "duplicates",
	"skipped":                  "skipped records",
	"assumed":                  "evidence level",
	"assumed safe":             "evidence level",
	"complete":                 "comparison",
	"different":                "comparison",
	"bounded":                  "evidence level",
	"unconfirmed":              "unverified",
	"not verified":             "unverified",
	"verified":                 "evidence level",
	"reread":                   "duplicates",
	"doubled":                  "duplicates",
	"target-only":              "target-only records",
	"copier":                   "replicator",
	"any-copier":               "replicator",
	"foreign":                  "target-only records",
	"recovery point objective": "RPO",
	"bundle":                   "snapshot",
}

// termsOfFlags explains the terms that are the name of a flag and have no entry in the glossary.
var termsOfFlags = map[string]string{
	"quiet period": "The time for which mm2doctor watches that nothing moves before it sets offsets; `--quiet-period` " +
		"changes it. `cutover run` waits until nothing has been produced or committed for that long. `translate` and " +
		"the rollbacks read the offsets twice, that far apart, to detect consumers that commit without joining the " +
		"group. An application that pauses for longer is taken as stopped.\n",
}

// GlossaryEntry returns the glossary entry for a term such as "offset sync", or "" if there is none. It accepts
// aliases, and ignores case, punctuation and a plural "s".
func GlossaryEntry(term string) string {
	if term == "obstacles" {
		return "" // the page that lists them
	}
	page, _ := Guide("glossary")
	return findEntry(page, term)
}

func findEntry(glossary, term string) string {
	want := glossaryKey(term)
	if want == "failover" {
		return "" // `mm2doctor explain failover` must print the failover guide, not a glossary entry
	}
	if text := entriesUnder(glossary, want); text != "" {
		return text
	}
	for alias, heading := range glossaryAliases {
		if glossaryKey(alias) == want {
			return entriesUnder(glossary, glossaryKey(heading))
		}
	}
	return termsOfFlags[want]
}

// entriesUnder returns every entry with the given key, since a status word and a term may differ only in case.
func entriesUnder(glossary, key string) string {
	var bodies []string
	for _, entry := range strings.Split(glossary, "\n## ")[1:] {
		if heading, body, _ := strings.Cut(entry, "\n"); glossaryKey(heading) == key {
			bodies = append(bodies, strings.TrimSpace(body)+"\n")
		}
	}
	return strings.Join(bodies, "\n")
}

func glossaryKey(term string) string {
	words := strings.FieldsFunc(strings.ToLower(term), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsPunct(r)
	})
	return strings.TrimSuffix(strings.Join(words, " "), "s")
}
