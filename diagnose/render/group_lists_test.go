package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestMissingGroupsAreNamedOnce(t *testing.T) {
	const note = "Groups may be missing: this principal lacks Describe on cluster a. MirrorMaker 2 would miss them too."
	for isInStages, want := range map[bool]int{false: 1, true: 0} {
		list := finding.IncompleteGroupList{Cluster: "a", Cause: finding.GroupListDenied, UsesMM2Credentials: true, IsInStages: isInStages}
		r := &finding.Report{Summary: finding.Summary{Verdict: finding.VerdictHealthy, IncompleteGroupLists: []finding.IncompleteGroupList{list}}}
		var first, verbose, brief strings.Builder
		for _, err := range []error{WriteText(&first, r, Options{}), WriteText(&verbose, r, Options{Verbose: true}), WriteBrief(&brief, r, Options{})} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, out := range []string{first.String(), verbose.String(), brief.String()} {
			if got := strings.Count(strings.Join(strings.Fields(out), " "), note); got != want {
				t.Errorf("the note is there %d times, want %d:\n%s", got, want, out)
			}
		}
	}
}
