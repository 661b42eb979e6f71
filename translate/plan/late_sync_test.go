package plan

import "testing"

func TestTheWaitForALateSyncGrowsWithTheGroups(t *testing.T) {
	for groups, want := range map[int]string{1: "2m", 400: "2m", 401: "3m", 5000: "25m"} {
		p := &Plan{Scope: Scope{TotalGroups: groups}, Groups: []Group{{TargetGroup: "billing"}}}
		if got := p.LateSync(func(*Group) int64 { return 1 }).AfterFlag(); got != want {
			t.Errorf("%d groups: %s, want %s", groups, got, want)
		}
	}
}
