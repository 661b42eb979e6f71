package bugs

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

func TestUpgradeGoesToAReleaseWithTheFix(t *testing.T) {
	for _, c := range []struct{ bug, running, want string }{
		{"KAFKA-14545", "3.3.1", "3.7.2"}, // fixed in 3.4.1, which is not recommended
		{"KAFKA-14401", "3.8.0", "3.9.0"},
		{"KAFKA-17192", "3.8.0", "3.8.1"},
	} {
		bug, _ := bugs.Lookup(c.bug)
		running, err := mm2.ParseVersion(c.running)
		if got := releaseWithFix(bug, running).String(); err != nil || got != c.want {
			t.Errorf("%s on %s: upgrade to %s (%v), want %s", c.bug, c.running, got, err, c.want)
		}
	}
}
