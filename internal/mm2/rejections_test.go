package mm2

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func TestIsRejectedAsTooOld(t *testing.T) {
	const window = " of message with offset 0 is out of range. The timestamp should be within [2000, 3000]"
	for text, want := range map[string]tristate.Value{
		"Timestamp 1999" + window: tristate.Yes,
		"Timestamp 3001" + window: tristate.No,
		"INVALID_TIMESTAMP":       tristate.Unknown,
	} {
		if got := IsRejectedAsTooOld(text); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
