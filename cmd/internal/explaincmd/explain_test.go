package explaincmd

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/docs"
)

func TestExplainFindsPageForSymptom(t *testing.T) {
	index := docs.NewIndex(codeTitles())
	for _, c := range []struct{ words, page string }{
		{"group does not exist on target", "MM2D-301"},
		{"consumer group is missing on DR cluster", "MM2D-301"},
		{"OffsetOutOfRangeException", "MM2D-309"},
		{"OFFSET_OUT_OF_RANGE", "MM2D-309"},
		{"offset out of range", "MM2D-309"},
		{"Unable to sync offsets for consumer group billing", "MM2D-302"},
		{"TopicAuthorizationException: Not authorized to access topics", "MM2D-602"},
		{"duplicates after the move", "MM2D-402"},
		{"connection refused", "MM2D-001"},
		{"fail over", docs.TranslateGuideName},
		{"failback", docs.TranslateGuideName},
		{"what is a zebra", ""},
	} {
		if got := append(index.Search(c.words), "")[0]; got != c.page {
			t.Errorf("%q leads to %q, want %q", c.words, got, c.page)
		}
	}
}
