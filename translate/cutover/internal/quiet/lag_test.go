package quiet

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestConsumersWaitOnlyForTheirCommits(t *testing.T) {
	lag := plan.LogEnd{Unreplicated: 30, IsKnown: true}
	for name, c := range map[string]struct {
		end                  plan.LogEnd
		commit, unreplicated int64
		verdict              exactness.Verdict
		want                 int64
		isUnknown            bool
	}{
		"replicated":           {end: lag, commit: 60, verdict: exactness.Exact},
		"ahead of replication": {end: lag, commit: 80, unreplicated: 10, want: 10},
		"not compared, behind": {end: lag, commit: 60},
		"not compared, ahead":  {end: lag, commit: 90, want: 20},
		"beyond the log end":   {end: plan.LogEnd{IsKnown: true}, commit: 150, unreplicated: 50},
		"no evidence":          {commit: 60, isUnknown: true},
	} {
		row := &plan.Row{
			SourceCommit: &plan.CommittedOffset{Offset: c.commit},
			SourceEnd:    100,
			Unreplicated: c.unreplicated,
			Verdict:      c.verdict,
		}
		if got, isKnown := consumedLag(c.end, []*plan.Row{row}); got != c.want || isKnown == c.isUnknown {
			t.Errorf("%s: %d, known: %t", name, got, isKnown)
		}
	}
}
