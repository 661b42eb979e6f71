package follow

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestMonitor(t *testing.T) {
	now := time.Unix(1000, 0)
	m := &Monitor{Flow: "a->b", Interval: 2 * time.Second, Now: func() time.Time { return now }}
	get := func(path string, status int, lines ...string) string {
		t.Helper()
		w := httptest.NewRecorder()
		if text, isHealthy := m.Health(); path == "/metrics" {
			Monitors{m}.WriteMetrics(w)
		} else if isHealthy {
			fmt.Fprintln(w, text)
		} else {
			http.Error(w, text, http.StatusServiceUnavailable)
		}
		for _, line := range lines {
			if w.Code != status || !strings.Contains(w.Body.String(), line+"\n") {
				t.Errorf("%s: want %d and %s, got %d:\n%s", path, status, line, w.Code, w.Body)
			}
		}
		return w.Body.String()
	}
	get("/healthz", 503, "the first round has not finished")
	r := &Report{StartedAt: now}
	for i := range 500 {
		r.Groups = append(r.Groups, GroupReport{ID: fmt.Sprint("well", i), GroupStatus: GroupStatus{State: StateExact}, LastInSync: now},
			GroupReport{ID: fmt.Sprint("refused", i), GroupStatus: GroupStatus{State: StateRefused}, LastInSync: now, OffsetDistance: unknownDistance})
	}
	r.Groups = append(r.Groups, GroupReport{ID: "z\"\\\n", GroupStatus: GroupStatus{State: StateWouldSkipRecords}, LastInSync: now.Add(-time.Minute), OffsetDistance: 7})
	m.Observe(r)
	get("/healthz", 200, "500 of 1,001 groups are healthy")
	text := get("/metrics", 200, `_up{flow="a->b"} 1`, `_groups{flow="a->b",state="refused"} 500`, `_distance_offsets{flow="a->b",group="z\"\\\n",state="ahead"} 7`)
	if n := strings.Count(text, "group="); n != maxGroupSeries+1 {
		t.Errorf("%d series of groups", n)
	}
	now = now.Add(15 * time.Second) // a round hangs
	get("/healthz", 503, "the last successful round started 15s ago")
	get("/metrics", 200, `_up{flow="a->b"} 0`, `_oldest_position_age_seconds{flow="a->b"} 75`)
}

func TestGroupMetricsAreDeclaredWithoutSeries(t *testing.T) {
	m := &Monitor{Flow: "a->b", Interval: time.Second, Now: time.Now}
	m.Observe(&Report{})
	var out strings.Builder
	Monitors{m}.WriteMetrics(&out)
	for _, name := range []string{"age_seconds", "distance_offsets"} {
		if !strings.Contains(out.String(), "# TYPE mm2doctor_follow_group_"+name+" gauge\n") {
			t.Errorf("no %s in:\n%s", name, &out)
		}
	}
}

func TestWaitingForTheReadRateMakesNoRoundLate(t *testing.T) {
	now, heldBack := time.Unix(1000, 0), time.Duration(0)
	m := &Monitor{Interval: 2 * time.Second, Now: func() time.Time { return now }, HeldBack: func() time.Duration { return heldBack }}
	expect := func(want bool) {
		t.Helper()
		if text, isHealthy := m.Health(); isHealthy != want {
			t.Error(text)
		}
	}
	m.Observe(&Report{StartedAt: now})
	for range 3 {
		round := &Report{StartedAt: now}
		now, heldBack = now.Add(30*time.Second), heldBack+29*time.Second
		expect(true)
		m.Observe(round)
		expect(true)
	}
	now = now.Add(15 * time.Second) // a round hangs for another reason
	expect(false)
}
