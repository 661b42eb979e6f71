package advice

import (
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// EarlyWritesWarning returns sentences to append if the start offsets of a return flow may be too high, or else "".
func EarlyWritesWarning(previous *history.Arrival) string {
	if !previous.MayMissEarlyWrites {
		return ""
	}
	return fmt.Sprintf(" These start offsets are the log ends at %s. If producers wrote to %q before that "+
		"time, lower the start offsets.", previous.Confirmed.Format(time.RFC3339), previous.To)
}

// MixedTopicsWarning returns a sentence to append to the fix that has a return flow replicate topics, or "".
func MixedTopicsWarning(s *situation.Situation, topics []string) string {
	mixed := thirdcluster.MixedAmong(s, topics)
	if len(mixed) == 0 {
		return ""
	}
	return fmt.Sprintf(" On %q, %s also gets the records of %s. Take this step only if those may reach %q.",
		s.From.Alias, flow.JoinTruncated(mixed, 5), thirdcluster.ListWritersOf(s, mixed), s.To.Alias)
}
