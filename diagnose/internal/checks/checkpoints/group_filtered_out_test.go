package checkpoints

import "testing"

func TestNarrowerExclusionLetsTheReportedGroupsPass(t *testing.T) {
	for want, ids := range map[string][]string{
		"connect-.*, __.*":          {"console-consumer-4711"},
		"console-consumer-.*, __.*": {"connect-sink", "console-consumer-4711"},
	} {
		if got := (groupsExcludedByDefault{ids: ids}).narrowerExclusion(); got != want {
			t.Errorf("%v: got %q, want %q", ids, got, want)
		}
	}
}
