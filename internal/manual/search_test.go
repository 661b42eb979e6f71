package manual_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/manual"
)

var index = sync.OnceValue(func() *manual.Index {
	titles := map[string]string{}
	for _, e := range finding.Codes {
		titles[e.Code.String()] = e.Title
	}
	return manual.NewIndex(titles)
})

func TestSearch(t *testing.T) {
	for _, c := range []struct{ words, first string }{
		{"negative lag", "MM2D-401"},
		{"UnknownMemberId members", "MM2D-302"},
		{"UNKNOWN_MEMBER_ID", "MM2D-302"},
		{"sync.group.offsets.enabled default", "MM2D-301"},
		{"refresh.groups.interval.seconds discovery", "MM2D-205"},
		{"KAFKA-15905", "MM2D-206"},
		{"Location Mismatch", "MM2D-102"},
		{"group active on target", "MM2D-302"}, // a slug with spaces
		{"UnknownMemberId", "MM2D-302"},
		{"checkpoints empty", "MM2D-202"},
		{"checkpoints missing", "MM2D-201"},
		{"offsets frozen", "MM2D-302"},
		{"not on the target", "MM2D-109"}, // the end of its title
	} {
		got := index().Search(c.words)
		if len(got) == 0 || got[0] != c.first {
			t.Errorf("Search(%q) = %v, want %s first", c.words, got, c.first)
		}
	}
	for _, none := range []string{"", "   ", "zzzzqqq", "no-such-word-anywhere", "what is a zebra", "MM2D-999", "the weather is nice today", "how do I bake bread", "make me a sandwich", "not"} {
		if got := index().Search(none); got != nil {
			t.Errorf("Search(%q) = %v", none, got)
		}
	}
}

func TestSearchBySymptom(t *testing.T) {
	for symptom, codes := range map[string]string{
		"the group is not on the target":            "201 202 203 204 205 206 208 301",
		"the checkpoints topic is empty or missing": "201 202 208 102",
		"checkpoints, but no committed offsets":     "301 302 304",
		"UnknownMemberId in MirrorMaker 2's log":    "302",
		"offsets on the target stand still":         "302 303 301 304 201",
		"target offset stuck":                       "302 303 301 304 201",
		"negative lag":                              "401 403 405",
		"some topics sync, others do not":           "109 103 204 206",
		"offset out of range on the target":         "309 311 406 605",
		"both directions sync the same group":       "310 308 407",
		"replication lags behind":                   "114 110",
		"records read again":                        "402 404",
	} {
		got := index().Search(symptom)
		if len(got) == 0 || !slices.Contains(strings.Fields(codes), strings.TrimPrefix(got[0], "MM2D-")) {
			t.Errorf("Search(%q) = %v, want one of %s first", symptom, got, codes)
		}
	}
}

func TestLostSourceLeadsToTheFailoverGuide(t *testing.T) {
	for _, words := range []string{"source cluster is down", "source is down", "source lost", "lost the source cluster", "primary lost",
		"primary cluster is down", "disaster", "production is gone", "our main datacenter is gone", "the source cluster died",
		"primary crashed", "my kafka died, how do I move consumers"} {
		if got := index().Search(words); len(got) == 0 || got[0] != "failover" {
			t.Errorf("Search(%q) = %v, want failover first", words, got[:min(3, len(got))])
		}
	}
}

func TestEveryCodeIsFoundByItsTitle(t *testing.T) {
	for _, e := range pace.Sample(finding.Codes, 5) {
		if got := index().Search(e.Title); len(got) == 0 || got[0] != e.Code.String() {
			t.Errorf("the title of %s finds %v", e.Code, got[:min(3, len(got))])
		}
	}
}

func TestSearchUsesStemsAndSynonyms(t *testing.T) {
	for words, want := range map[string]string{
		"consumer groups don't exist on the DR cluster": "MM2D-301",
		"remote topics weren't mirrored":                "MM2D-109",
		"data loss after switching over":                "MM2D-404",
		"our RPO got worse":                             "MM2D-114",
		"lag metric went negative on the replica":       "MM2D-401",
		"offsets expiring":                              "MM2D-307",
		"javax.net.ssl.SSLHandshakeException":           "MM2D-002",
		"verifying that all messages were copied":       "compare",
		"support for a custom replication policy":       "inputs",
		"GitHub Actions":                                "ci",
	} {
		if got := index().Search(words); len(got) == 0 || got[0] != want {
			t.Errorf("Search(%q) = %v, want %s first", words, got[:min(3, len(got))], want)
		}
	}
}

func FuzzSearch(f *testing.F) {
	for _, seed := range []string{"", "n't", "org.apache.", "a.b-c_D", "KAFKA-1 3.4.1", "\xff ünï ’ve", "lag lag lag"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, query string) {
		if first, second := index().Search(query), index().Search(query); !slices.Equal(first, second) {
			t.Errorf("two searches for %q differ: %v and %v", query, first, second)
		}
	})
}
