package uncommitted

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestStart(t *testing.T) {
	whole, cut, empty := &proof.Range{End: 3000}, &proof.Range{Start: 2500, End: 3000}, &proof.Range{Start: 3000, End: 3000}
	upTo := func(n int64) loss.Count { return loss.Count{Max: n} }
	for name, c := range map[string]struct {
		source *proof.Range
		offset int64
		passed *loss.Count
		want   Start
	}{
		"no offset":                     {whole, -1, nil, Start{Effect: Resets, Skipped: upTo(3000)}},
		"below the log start":           {cut, 99, nil, Start{Effect: Resets, Skipped: upTo(500)}},
		"at the log start":              {whole, 100, nil, Start{Effect: SkipsNothing, Replayed: upTo(2900)}},
		"beyond the log end":            {whole, 3001, nil, Start{Effect: BeyondLogEnd, Skipped: upTo(3000)}},
		"counted":                       {whole, 2000, new(loss.Exactly(1900)), Start{Skips, loss.Exactly(1900), upTo(1000)}},
		"not counted":                   {whole, 2000, nil, Start{MaySkip, upTo(1900), upTo(1000)}},
		"lost source":                   {nil, 3000, nil, Start{Effect: MaySkip, Skipped: upTo(2900)}},
		"empty source":                  {empty, 3000, nil, Start{Effect: SkipsNothing}},
		"passes what the source lacks":  {cut, 2000, &loss.Count{}, Start{Effect: SkipsNothing, Replayed: upTo(1000)}},
		"no more than the source holds": {cut, 3000, &loss.Count{Min: 400, Max: 2900}, Start{Effect: Skips, Skipped: loss.Count{Min: 400, Max: 500}}},
	} {
		p := Partition{Source: c.source, Target: proof.Range{Start: 100, End: 3000}, Offset: c.offset, Passed: c.passed}
		if got := p.Start(); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestSubscriptionsOutrankCommits(t *testing.T) {
	reader := Reader{CommittedTopics: []string{"orders", "old", "orders"}}
	if got := reader.Topics(); !slices.Equal(got, []string{"old", "orders"}) {
		t.Errorf("without members: %v", got)
	}
	reader.Subscriptions = []string{"orders", "new"}
	if got := reader.Topics(); !slices.Equal(got, []string{"new", "orders"}) {
		t.Errorf("with members: %v", got)
	}
}
