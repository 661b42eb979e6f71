package manual

import (
	"strings"
	"unicode"
)

var glossaryAliases = map[string]string{
	"link":                     "chain",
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
	"assumed safe":             "assumed",
	"complete":                 "comparison",
	"different":                "comparison",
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
	"inferred":                 "moved",
	"unreplicated":             "replication lag",
	"held":                     "hold",
	"rehearse":                 "dry run",
	"rehearsal":                "dry run",
	"stage":                    "chain",
	"proof":                    "evidence level",
	"exported":                 "export",
	"replayed":                 "replay",
	"rounded":                  "rounding",
	"rounded down":             "rounding",
	"rewound":                  "rewind",
	"roll back":                "rollback",
	"lost records":             "left behind",
	"translation":              "translated offset",
	"slug":                     "finding",
	"log start":                "log start offset",
	"log end":                  "log end offset",
	"budget":                   "read budget",
	"source commit":            "committed offset",
	"target commit":            "committed offset",
	"sync is off":              "group offset sync",
	"sync is disabled":         "group offset sync",
	"accuracy":                 "chain",
	"appears to have moved":    "moved",
	"has moved":                "moved",
	"mostly rounding":          "rounding",
	"proofs":                   "proved",
	"consumer lag":             "lag",
	"source":                   "flow",
	"target":                   "flow",
	"read rate":                "read budget",
	"dedicated":                "dedicated mode",
}

// GlossaryEntry returns the glossary entry for a term such as "offset sync", or "" if there is none. It accepts
// aliases, and ignores case, punctuation and a plural "s".
func GlossaryEntry(term string) string {
	// A glossary entry must not hide the page of the same name, such as the steps of a failover.
	if _, isPage := Guide(term); isPage {
		return ""
	}
	page, _ := Guide("glossary")
	return findEntry(page, term)
}

func findEntry(glossary, term string) string {
	want := glossaryKey(term)
	if text := entriesUnder(glossary, want); text != "" {
		return text
	}
	for alias, heading := range glossaryAliases {
		if glossaryKey(alias) == want {
			return entriesUnder(glossary, glossaryKey(heading))
		}
	}
	return ""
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
