package checkpoint

import "testing"

func TestTrust(t *testing.T) {
	const offset, written = 300, 5000
	for name, c := range map[string]struct {
		evidence Evidence
		want     Trust
	}{
		"a new release":                       {Evidence{TargetEnd: 300}, LowerBound},
		"an old or unknown release":           {Evidence{TargetEnd: 300, MayExtrapolate: true}, MaySkip},
		"written before an upgrade":           {Evidence{TargetEnd: 300, OldReleaseUntil: 5000}, MaySkip},
		"written after an upgrade":            {Evidence{TargetEnd: 300, OldReleaseUntil: 4999, LastExtrapolated: 4999}, LowerBound},
		"as old as an extrapolated one":       {Evidence{TargetEnd: 300, LastExtrapolated: 5000}, MaySkip},
		"as old as one that may only look so": {Evidence{TargetEnd: 300, LastExtrapolated: 5000, AreSyncsCompacted: true}, Doubtful},
		"a recreated topic":                   {Evidence{TargetEnd: 300, MayBeOfOldTopic: true}, Doubtful},
		"beyond the log end":                  {Evidence{TargetEnd: 299}, Doubtful},
		"an unknown log end":                  {Evidence{TargetEnd: -1}, Doubtful},
	} {
		if got := c.evidence.Trust(offset, written); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
