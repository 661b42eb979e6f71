package history

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestOnlyARunningServiceIsSeen(t *testing.T) {
	s, watch := Store{Dir: filepath.Join(t.TempDir(), "waves")}, Service{Command: "watch", StateFile: "/data/state.json"}
	unregister, err := s.Register(watch)
	if err != nil {
		t.Fatal(err)
	}
	killed := filepath.Join(s.Dir, ".service.1.lock")
	if err := os.WriteFile(killed, []byte(`{"command":"follow"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := s.Services(); !slices.Equal(got, []Service{watch}) {
		t.Errorf("got %v, want only %v", got, watch)
	}
	unregister()
	if got := s.Services(); len(got) > 0 {
		t.Errorf("%v is seen after it has ended", got)
	}
}

func TestHoldOn(t *testing.T) {
	at := time.Unix(1, 0)
	for name, c := range map[string]struct {
		times              Times
		isFailover         bool
		onSource, onTarget HoldReason
	}{
		"waits for the applications": {Times{Checked: at}, false, NotHeld, NotHeld},
		"about to write":             {Times{Confirmed: at}, false, HeldForWrite, HeldForWrite},
		"pending failover":           {Times{Checked: at}, true, HeldForWrite, HeldForWrite},
		"abandoned":                  {Times{Confirmed: at, GivenUp: at}, true, NotHeld, NotHeld},
		"written":                    {Times{Confirmed: at, Written: at}, false, NotHeld, HeldAfterMove},
	} {
		m := &Move{Times: c.times, Groups: []GroupMove{{ID: "web"}}}
		m.From, m.To = plan.Cluster{Alias: "a", Lost: c.isFailover}, plan.Cluster{Alias: "b"}
		h := New(Store{}, []*Wave{{Name: "w", Flow: "a->b", Moves: []*Move{m}}}, mm2.ParseFlowID("a->b"))
		got := []HoldReason{h.HoldOn("web", "a").Reason, h.HoldOn("web", "b").Reason, h.HoldOn("other", "b").Reason}
		if want := []HoldReason{c.onSource, c.onTarget, NotHeld}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestHoldEndsWithAProcessThatHasWrittenNothing(t *testing.T) {
	at := time.Unix(1, 0).UTC()
	from, to := plan.Cluster{Alias: "a"}, plan.Cluster{Alias: "b"}
	for name, c := range map[string]struct {
		isFailover bool
		confirmed  time.Time
		journals   []string
		afterwards HoldReason
	}{
		"failover in its quiet period": {true, time.Time{}, nil, NotHeld},
		"failover at its prompt":       {true, at, nil, NotHeld},
		"planned move at its prompt":   {false, at, nil, NotHeld},
		"interrupted write":            {true, at, []string{"w.1.journal"}, HeldForWrite},
	} {
		t.Run(name, func(t *testing.T) {
			m := &Move{From: from, To: to, Groups: []GroupMove{{ID: "web"}}, Journals: c.journals}
			m.From.Lost, m.Times = c.isFailover, Times{Started: at, Checked: at, Confirmed: c.confirmed}
			r := &Reader{Store: Store{Dir: t.TempDir()}}
			unlock, err := r.Store.Lock("w")
			if err != nil {
				t.Fatal(err)
			}
			w := &Wave{SchemaVersion: WaveFormat, Command: "cutover", Name: "w", Flow: "a->b", Moves: []*Move{m}}
			if err := r.Store.Save(w); err != nil {
				t.Fatal(err)
			}
			expect := func(want HoldReason) {
				t.Helper()
				if h, err := r.Between(from, to); err != nil || h.HoldOn("web", "b").Reason != want {
					t.Errorf("got %v, %v; want reason %d", h.HoldOn("web", "b"), err, want)
				}
			}
			expect(HeldForWrite)
			unlock()
			expect(c.afterwards)
		})
	}
}

func TestWaveCanBeLockedWhileItsLockIsTested(t *testing.T) {
	s := Store{Dir: t.TempDir()}
	release, err := s.Lock("w")
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(time.Millisecond, release)
	unlock, err := s.Lock("w")
	if err != nil {
		t.Fatal(err)
	}
	unlock()
}
