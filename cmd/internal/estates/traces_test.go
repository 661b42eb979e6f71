package estates

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// In each of these looks, something harmless resembles a fault.
func TestHarmlessTraceIsNoAlarm(t *testing.T) {
	for _, c := range []struct {
		name string
		seed uint64
		at   moment
	}{
		{"a crash has rewound the offset syncs past a nightly job", 100704, moment{delay: 30 * time.Second, isAfterCure: true}},
		{"the ACL that denied the commits has just been corrected", 100724, moment{delay: 30 * time.Second, isAfterCure: true}},
		{"a group has just reached the offset sync that 3.6.2 loaded at its restart", 100746, moment{delay: 3 * time.Minute}},
		{"the same, beside a group that is still below it", 100611, moment{delay: time.Minute}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := play(flows.Draw(c.seed), t.TempDir(), func(_ view, at moment) bool { return at == c.at }, false)
			if err != nil || len(r.looks) == 0 {
				t.Fatalf("%d looks: %v", len(r.looks), err)
			}
			for _, l := range r.looks {
				if l.grade > right {
					t.Errorf("%s: %s\n%s", l.grade, l.why, l.screen)
				}
			}
		})
	}
}

// The job's commits on the target look like those of follow, which would serve the other groups too.
func TestJobOnTheTargetDoesNotHideThatSyncIsOff(t *testing.T) {
	job := flows.App{Group: "sessions", Kind: flows.Assigning, Topics: []string{"orders"}}
	s := flows.DrawWith(nil, 1)
	s.Release, s.OnConnect = "3.9.1", false
	s.Apps = []flows.App{job, {Group: "billing", Kind: flows.Running, Topics: []string{"payments"}}}
	s.Plantings = []flows.Planting{
		{Cause: flows.CauseNamed("an assign() job also runs on the target"), At: s.WarmUp, App: job},
		{Cause: flows.CauseNamed("group offset sync is turned off"), At: s.WarmUp},
	}
	got := screenAt(t, s, s.PlantedAt()+time.Minute, flows.File)
	if row := got.rows["billing"]; got.exitCode != 1 || row.Finding == nil || row.Finding.Code != codes.GroupOffsetSyncDisabled {
		t.Errorf("want exit code 1, and %s for billing:\n%s", codes.GroupOffsetSyncDisabled, got.text)
	}
}

func TestRecreatedTopicIsOneFindingForAllItsGroups(t *testing.T) {
	s := flows.Draw(100609)
	got, count := screenAt(t, s, s.PlantedAt()+30*time.Second, s.OwnInput()), 0
	for _, f := range got.report.Findings {
		if f.Code == codes.ReplicatedFromTheMiddle {
			count++
		}
	}
	if count != 1 || !shows(got.text, "Fix Let the group consume") {
		t.Errorf("%d findings of %s; want one, without a step that deletes:\n%s", count, codes.ReplicatedFromTheMiddle, got.text)
	}
}
