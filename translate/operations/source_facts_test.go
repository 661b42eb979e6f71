package operations

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestFactsAreReadAgainWhenOldOrOutdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads int64
		k := &factsKeeper{read: func(context.Context, statefile.Facts) statefile.Facts {
			reads++
			return statefile.Facts{Inventory: &saved.Inventory{ReadAt: reads}}
		}}
		var got []int64
		for _, second := range []int64{1, 20, 31, 32, 300, 331, 332} {
			s := &statefile.State{WrittenAt: second * 1000}
			if second > 1 {
				s.AppendPacked(&statefile.Entry{Group: "new", Topic: "orders"})
			}
			k.addTo(t.Context(), s)
			synctest.Wait()
			got = append(got, s.Inventory.ReadAt)
		}
		if !slices.Equal(got, []int64{1, 1, 1, 2, 2, 2, 3}) {
			t.Error(got)
		}
	})
}
