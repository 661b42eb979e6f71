package codes

import (
	"slices"
	"testing"
)

func TestEachCodeIsDeclaredOnceAndInFull(t *testing.T) {
	var previous Code
	for _, d := range All() {
		if d.Code <= previous {
			t.Errorf("%v follows %v", d.Code, previous)
		}
		previous = d.Code
		if d.Slug == "" || d.Title == "" || d.Severity == 0 {
			t.Errorf("%v lacks a slug, title or severity", d.Code)
		}
		if d.Breaks != (Breakage{}) && d.Breaks.Reach == 0 {
			t.Errorf("%v breaks a link, but has no reach", d.Code)
		}
		if d.Breaks.SymptomOf != 0 && d.Breaks.Rank == 0 {
			t.Errorf("%v is a symptom without a rank, so no cause in its own link would explain it", d.Code)
		}
	}
}

func TestChainOrderFollowsLinksAndRanksAndNotNumbers(t *testing.T) {
	want := []Code{RecordsRejected, SourceConnectorNotWorking, OffsetSyncsMissing, StoreLoadFailed, CheckpointBehind, TooManyDuplicates}
	var got []Code
	for _, d := range InChainOrder() {
		if slices.Contains(want, d.Code) || d.Code == SyntaxError {
			got = append(got, d.Code)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}
