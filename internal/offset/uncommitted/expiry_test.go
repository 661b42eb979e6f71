package uncommitted

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestExpiry(t *testing.T) {
	const dayMs = 24 * 60 * 60 * 1000
	for name, c := range map[string]struct {
		expiry     Expiry
		isPossible bool
	}{
		"nothing is known":      {Expiry{}, true},
		"old records":           {Expiry{OldestRecordAgeMs: 8 * dayMs, RetentionMs: 7 * dayMs}, true},
		"new records":           {Expiry{OldestRecordAgeMs: 6 * dayMs, RetentionMs: 7 * dayMs}, false},
		"unknown retention":     {Expiry{OldestRecordAgeMs: 6 * dayMs}, true},
		"subscribed":            {Expiry{IsSubscribed: true}, false},
		"all would be gone too": {Expiry{ExpiresAsAWhole: true}, false},
	} {
		want := Start{Effect: Skips, Skipped: loss.Exactly(90)}
		if c.isPossible {
			want = Start{Effect: SkipsUnlessExpired, Skipped: loss.Count{Max: 90}}
		}
		p := Partition{Target: proof.Range{End: 90}, Offset: 90, Passed: new(loss.Exactly(90)), MayHaveExpired: c.expiry.IsPossible()}
		if got := p.Start(); got != want || !got.Effect.IsStale() {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
