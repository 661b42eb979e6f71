package cli

import (
	"io"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestReadRateOfAService(t *testing.T) {
	for _, tt := range []struct {
		rate, budget string
		megabytes    int64
	}{
		{"", "auto,30s", 10},
		{"", "2m0s", 10},
		{"", "1MB", 10},
		{"", "3000MB,5m", 100},
		{"", ",30s", 0},
		{"2MB/s", "3000MB", 2},
		{"unlimited", "auto", 0},
	} {
		o := NewCommonOptions(&term.Streams{Err: io.Discard})
		o.Quiet = true
		if tt.rate != "" && o.readRate.Set(tt.rate) != nil {
			t.Errorf("%s is rejected", tt.rate)
		}
		err := o.ReadAsService(tt.budget)
		if got := o.SessionConfig().ReadLimit; err != nil || got.BytesPerSecond != tt.megabytes<<20 {
			t.Errorf("%+v: %+v, %v", tt, got, err)
		}
	}
}

func TestInvalidReadRates(t *testing.T) {
	for _, text := range []string{"", "0", "10", "-1MB", "fast", "NaN", "5MB/h"} {
		if new(ConnectionFlags).readRate.Set(text) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
