package operations

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestRunsInSameSecondGetSeparateJournals(t *testing.T) {
	t.Chdir(t.TempDir())
	for range 3 {
		j, err := new(Executor).createJournal(&plan.Plan{Flow: "a->b"}, "rollback-", time.Date(2026, 1, 31, 8, 0, 0, 0, time.UTC))
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
	}
	const stem = "mm2doctor-a-b-rollback-20260131T080000Z"
	if got, _ := filepath.Glob("*"); !slices.Equal(got, []string{stem + "-2.journal", stem + "-3.journal", stem + ".journal"}) {
		t.Errorf("%v", got)
	}
}
