package residence

import "testing"

func TestOrderOfEvidenceForHome(t *testing.T) {
	onSource, onBoth := Traces{PointToSource: true}, Traces{PointToSource: true, PointToTarget: true}
	for name, tc := range map[string]struct {
		group homeEvidence
		want  Home
	}{
		"members on both":                    {homeEvidence{RunsOnSource: true, RunsOnTarget: true}, OnBoth},
		"declared on both, running on one":   {homeEvidence{Declared: OnBoth, RunsOnSource: true}, OnBoth},
		"members outrank the history":        {homeEvidence{RunsOnTarget: true, IsRecordedOnSource: true}, OnTarget},
		"the history outranks a declaration": {homeEvidence{IsRecordedOnSource: true, Declared: OnTarget}, OnSource},
		"a declaration outranks the traces":  {homeEvidence{Declared: OnTarget, Traces: onSource}, OnTarget},
		"it has run on one":                  {homeEvidence{Traces: onSource}, OnSource},
		"it has run on both":                 {homeEvidence{Traces: onBoth, HasOffsetsOnTarget: true}, HomeUnknown},
	} {
		if got := weigh(tc.group); got != tc.want {
			t.Errorf("%s: %d, want %d", name, got, tc.want)
		}
	}
}
