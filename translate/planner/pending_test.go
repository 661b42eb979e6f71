package planner

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

func TestLagExplainsOnlyRecordsAtTheLogEnd(t *testing.T) {
	const end, lag = 1000, 100
	for first, want := range map[int64]int64{10: 5, 899: 5, 900: 0} {
		if got := withoutPending(search.Translation{Missing: 5, FirstMissing: first}, end, lag).Missing; got != want {
			t.Errorf("five records from offset %d: %d are missing, want %d", first, got, want)
		}
	}
}
