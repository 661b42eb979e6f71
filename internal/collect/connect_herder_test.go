package collect

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// hangingHerder records the time that each request is given, and lets it time out at once.
type hangingHerder struct{ timeouts []time.Duration }

func (h *hangingHerder) RoundTrip(r *http.Request) (*http.Response, error) {
	deadline, _ := r.Context().Deadline()
	h.timeouts = append(h.timeouts, time.Until(deadline).Round(time.Minute))
	return nil, context.DeadlineExceeded
}

func TestHangingHerderGetsTheWholeTimeoutOnce(t *testing.T) {
	const whole = 15 * time.Minute
	herder := &hangingHerder{}
	c := &ConnectClient{URLs: []secret.URL{secret.ParseURL("http://worker")}, HTTP: &http.Client{Transport: herder, Timeout: whole}}
	for _, path := range []string{"tasks", "offsets", "status"} {
		if _, err := c.get(t.Context(), "/connectors/source/"+path, new(any)); err == nil {
			t.Errorf("%s was read", path)
		}
	}
	if want := []time.Duration{whole, time.Minute, whole}; !slices.Equal(herder.timeouts, want) {
		t.Errorf("got %v, want %v", herder.timeouts, want)
	}
}
