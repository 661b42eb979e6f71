package estates

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

func TestIntervalThatStopsItsJobIsNamedAndHealed(t *testing.T) {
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

func TestFixOfANegativeIntervalHasItsValue(t *testing.T) {
	for name, want := range map[string]string{
		"the checkpoint interval is negative":        `is -1, so MirrorMaker 2 never writes checkpoints.*emit\.checkpoints\.interval\.seconds = 60 `,
		"the group offset sync interval is negative": `is -1, so MirrorMaker 2 never commits group offsets.*sync\.group\.offsets\.interval\.seconds = 60 `,
		"the group refresh interval is negative":     `is -1, so MirrorMaker 2 finds new groups only.*refresh\.groups\.interval\.seconds = 600 `,
		"the topic refresh interval is negative":     `is -1, so MirrorMaker 2 finds new topics.*refresh\.topics\.interval\.seconds = 600 `,
	} {
		for _, delay := range []time.Duration{40 * time.Second, 15 * time.Minute} {
			s := flows.DrawWith(flows.CauseNamed(name), 1)
			got := screenAt(t, s, s.PlantedAt()+delay, s.OwnInput())
			if got.exitCode != 1 || !shows(got.text, want) || shows(got.text, `Wait|Specify a number|MirrorMaker 2's log`) {
				t.Errorf("%s, after %s: want exit code 1, %q, and no other advice:\n%s", name, delay, want, got.text)
			}
		}
	}
}
