package residence

import "testing"

func TestOrderOfEvidenceForHome(t *testing.T) {
	onSource, onBoth := Traces{PointToSource: true}, Traces{PointToSource: true, PointToTarget: true}
	for name, tc := range map[string]struct {
		group Group
		want  Home
	}{
		"members on both":                    {Group{RunsOnSource: true, RunsOnTarget: true}, OnBoth},
		"declared on both, running on one":   {Group{Declared: OnBoth, RunsOnSource: true}, OnBoth},
		"members outrank the history":        {Group{RunsOnTarget: true, IsRecordedOnSource: true}, OnTarget},
		"the history outranks a declaration": {Group{IsRecordedOnSource: true, Declared: OnTarget}, OnSource},
		"a declaration outranks the traces":  {Group{Declared: OnTarget, Traces: onSource}, OnTarget},
		"it has run on one":                  {Group{Traces: onSource}, OnSource},
		"it has run on both":                 {Group{Traces: onBoth, HasOffsetsOnTarget: true}, HomeUnknown},
	} {
		if got := HomeOf(tc.group); got != tc.want {
			t.Errorf("%s: %d, want %d", name, got, tc.want)
		}
	}
}
