package term

import (
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressIsShownOnlyWhileACommandIsBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		p := &progress{err: &screen, delay: progressDelay}
		step := func(name string) { p.begin(name, func(d, _ time.Duration) string { return name + " " + d.String() }) }
		expectAfter := func(d time.Duration, want string) {
			t.Helper()
			time.Sleep(d)
			p.mu.Lock()
			defer p.mu.Unlock()
			if got := strings.ReplaceAll(screen.String(), eraseLine, "|"); got != want {
				t.Errorf("%q, want %q", got, want)
			}
			screen.Reset()
		}
		step("connecting")
		expectAfter(400*time.Millisecond, "")
		step("reading")
		expectAfter(2*time.Second, "|reading 600ms|reading 1.6s")
		step("reading")
		expectAfter(0, "|reading 2s")
		step("comparing")
		p.erase()
		expectAfter(time.Minute, "|comparing 0s|")
	})
}

func TestAWaitShowsTheTimeThatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		p := &progress{err: &screen, delay: progressDelay}
		s := &Streams{Err: &stream{file: os.Stderr, line: p}}
		s.ShowProgress("watching")
		s.CountDown(3 * time.Second)
		time.Sleep(2500 * time.Millisecond)
		s.EndProgress()
		if got, want := strings.ReplaceAll(screen.String(), eraseLine, "|"), "|watching ... 2s left|watching ... 1s left|"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	})
}
