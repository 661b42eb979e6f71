package plan

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

func TestPassingPromisesNoOtherSkipOnlyIfThatIsKnown(t *testing.T) {
	const offer = "Add --accept pass-left-behind to skip these records"
	for want, left := range map[string]LeftBehind{
		" and no others: slow 17. You can replay them afterwards":       {Unread: loss.Exactly(17)},
		" and no others: slow 15 to 17. You can replay them afterwards": {Unread: loss.Count{Min: 15, Max: 17}, IsLocated: true},
		": slow 17 to 250. The upper limits include neighbouring records whose origins were deleted, and which no export has. " +
			"You can replay the export afterwards": {Unread: loss.Count{Min: 17, Max: 250}},
	} {
		var totals LeftBehindTotals
		totals.Add("slow", &Row{LeftBehind: &left})
		if got := totals.AdvisePassing(); got != offer+want {
			t.Errorf("got  %s\nwant %s", got, offer+want)
		}
	}
}
