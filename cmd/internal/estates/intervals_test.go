package estates

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

func TestIntervalInMillisecondsIsNamedAndHealed(t *testing.T) {
	for _, cause := range flows.IntervalCauses {
		for _, onConnect := range []bool{false, true} {
			s := flows.DrawWith(cause, 1)
			s.OnConnect = onConnect
			r, err := play(s, t.TempDir(), func(_ view, m moment) bool { return !m.isAfterCure }, true)
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range r.looks {
				if l.grade > right {
					t.Errorf("%s, %s, %s: %s: %s\n%s", cause.Name, l.view, l.moment, l.grade, l.why, l.screen)
					break
				}
			}
			if r.healing != nil && r.healing.failure != "" {
				t.Errorf("%s: %s\n%s", cause.Name, r.healing.failure, r.healing.log.String())
			}
		}
	}
}

func TestVerifyWaitsByTheIntervalThatTheFixSets(t *testing.T) {
	for _, cause := range flows.IntervalCauses {
		s := flows.DrawWith(cause, 1)
		if got := screenAt(t, s, s.PlantedAt(), s.OwnInput()); !shows(got.text, `# after \d min`) || shows(got.text, "Fix Wait") {
			t.Errorf("%s: want a wait of minutes, and only after the fix:\n%s", cause.Name, got.text)
		}
	}
}

func TestModeratelyLongIntervalIsNoFault(t *testing.T) {
	for _, c := range []struct{ key, seconds string }{
		{"emit.checkpoints.interval.seconds", "300"},
		{"emit.checkpoints.interval.seconds", "600"},
		{"sync.group.offsets.interval.seconds", "600"},
		{"refresh.groups.interval.seconds", "3600"},
		{"refresh.topics.interval.seconds", "86400"},
	} {
		s := flows.DrawWith(nil, 1)
		s.Release, s.Apps = "3.9.1", []flows.App{{Group: "booking", Kind: flows.Running, Topics: []string{"orders"}}}
		change := flows.Action{At: s.WarmUp, Do: func(o flows.Operator) {
			o.Configure(func(settings flows.Settings) { settings[c.key] = c.seconds }, flows.SourceConnector, flows.CheckpointConnector)
		}}
		if got := screenAt(t, s, s.WarmUp+25*time.Minute, s.OwnInput(), change); got.exitCode != 0 || len(got.alarms()) > 0 {
			t.Errorf("%s = %s: want exit code 0 without a warning:\n%s", c.key, c.seconds, got.text)
		}
	}
}
