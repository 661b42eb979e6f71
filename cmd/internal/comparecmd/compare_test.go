package comparecmd

import (
	"testing"
	"time"
)

func TestCompareParsesSince(t *testing.T) {
	now := time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC)
	for _, text := range []string{"1d", "24h", "2026-01-31", "2026-01-31 00:00", "2026-01-31T00:00:00.000", "2026-01-31T01:00:00+01:00", "1769817600000"} {
		if got, err := parseSince(text, now); got != 1769817600000 || err != nil {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
	for _, text := range []string{"2", "1769817600", "-1h", "yesterday", "2026-02-02"} {
		if got, err := parseSince(text, now); err == nil {
			t.Errorf("%s is taken for %d", text, got)
		}
	}
}
