package followcmd

import (
	"context"
	"errors"
	"testing"
)

func TestFailoverIsOfferedOncePerOutage(t *testing.T) {
	refused := errors.New("connection refused")
	var sourceErr error
	offers := 0
	outage := &sourceOutage{
		probe:         func(context.Context) error { return sourceErr },
		offerFailover: func() { offers++ },
	}
	for i, round := range []struct {
		isHealthy bool
		sourceErr error
		offers    int
	}{
		{true, nil, 0},
		{false, nil, 0}, // the target is down
		{false, refused, 1},
		{false, refused, 1},
		{true, nil, 1},
		{false, refused, 2},
	} {
		sourceErr = round.sourceErr
		if outage.afterRound(t.Context(), round.isHealthy); offers != round.offers {
			t.Errorf("round %d: %d offers, want %d", i, offers, round.offers)
		}
	}
}
