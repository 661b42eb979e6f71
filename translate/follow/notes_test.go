package follow

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestNotesAreIdentifiedBySlugAndTopics(t *testing.T) {
	f, now := &Follower{notedAt: map[noteKey]time.Time{}}, time.Unix(1000, 0)
	for _, c := range []struct {
		slug, topics, cause string
		want                int
	}{
		{"records-missing", "orders", "3 missing", 1},
		{"records-missing", "orders", "4 missing", 0},
		{"records-missing", "clicks", "4 missing", 1},
		{"foreign-records", "clicks", "4 missing", 1},
	} {
		p := &plan.Plan{Findings: []finding.Finding{{Slug: finding.Slug(c.slug), Kind: c.topics, Cause: c.cause}}}
		if got := f.topicNotes(p, nil, now); len(got) != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
