package write

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

func TestWriteIsRetriedOnlyIfGroupsChangedAndNothingWasWritten(t *testing.T) {
	stale, denied := apply.GroupOutcome{Code: codes.PlanStale}, apply.GroupOutcome{Code: codes.EvidenceDenied}
	for name, out := range map[string]*apply.Outcome{
		"partly written":  {Groups: []apply.GroupOutcome{stale}, Wrote: true},
		"another refusal": {Groups: []apply.GroupOutcome{stale, denied}},
		"no change":       {},
	} {
		if _, isRetried := changedGroups(out); isRetried {
			t.Error(name)
		}
	}
}
