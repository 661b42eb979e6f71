package watch

import (
	"testing"
	"time"
)

func TestWaitingForTheReadRateFailsNoHealthCheck(t *testing.T) {
	now := time.Unix(10000, 0)
	for _, tt := range []struct {
		status   *Status
		heldBack time.Duration
		want     bool
	}{
		{nil, time.Second, false},
		{nil, 6 * time.Minute, true},
		{&Status{FinishedAt: now.Add(-time.Hour)}, 55 * time.Minute, true},
		{&Status{FinishedAt: now.Add(-time.Hour), heldBack: 50 * time.Minute}, 55 * time.Minute, false},
	} {
		w := New(Config{Now: func() time.Time { return now }, HeldBack: func() time.Duration { return tt.heldBack }})
		w.status.Store(tt.status)
		if text, isHealthy := (&Server{Watcher: w}).defaultHealth(); isHealthy != tt.want {
			t.Errorf("%+v: %s", tt, text)
		}
	}
}
