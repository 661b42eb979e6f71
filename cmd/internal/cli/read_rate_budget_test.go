package cli

import "testing"

func TestOddReadBudgetLeavesAServiceItsRateLimit(t *testing.T) {
	for _, budget := range []string{"30s", "0.5", "NaN"} {
		var cf ConnectionFlags
		if err := cf.ReadAsService(budget); err == nil && cf.ReadLimit.BytesPerSecond == 0 {
			t.Errorf("--read-budget %s is accepted, and turns the rate limit off", budget)
		}
	}
}

func TestReadRateInBitsIsRefused(t *testing.T) {
	var cf ConnectionFlags
	if err := cf.readRate.Set("40Mb/s"); err == nil {
		t.Errorf("taken for %d bytes a second", cf.readRate.Or(0))
	}
}
