package manual

import "testing"

func TestFindEntry(t *testing.T) {
	const glossary = "# Glossary\n\n## plan\n\nA file.\n\n## PLAN\n\nA status.\n\n## NOT READY\n\nWait.\n\n" +
		"## unverified\n\nUnsure.\n\n## bounded\n\nIts own.\n"
	for term, want := range map[string]string{
		"plan":        "A file.\n\nA status.\n",
		"NOT READY:":  "Wait.\n",
		`"not ready"`: "Wait.\n",
		"unconfirmed": "Unsure.\n",
		"bounded":     "Its own.\n",
		"ready":       "",
	} {
		if got := findEntry(glossary, term); got != want {
			t.Errorf("%q leads to %q, want %q", term, got, want)
		}
	}
}
