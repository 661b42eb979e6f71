package status

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestProtectionOf(t *testing.T) {
	on := func(cluster, group string) history.GroupStatus {
		return history.GroupStatus{Group: group, Flow: "old->new", Cluster: cluster}
	}
	row := func(flow, runsOn string, harm answer.Harm, state answer.State, groups ...string) answer.Row {
		c := answer.Case{Flow: flow, RunsOn: runsOn, Standby: mm2.ParseFlowID(flow).Target, Effect: answer.Duplicates}
		return answer.Row{Case: c, Harm: harm, State: state, Groups: groups}
	}
	resumes := func(flow, runsOn string, groups ...string) answer.Row {
		return row(flow, runsOn, answer.Resumes, answer.OK, groups...)
	}
	standbys := []mm2.FlowID{{Source: "new", Target: "dr"}, {Source: "old", Target: "dr"}, {Source: "old", Target: "new"}}
	for name, c := range map[string]struct {
		groups []history.GroupStatus
		rows   []answer.Row
		want   string
	}{
		"the standby that protects most": {
			rows: []answer.Row{
				resumes("old->dr", "old", "a"),
				row("old->dr", "old", answer.HasStopped, answer.Broken, "b"),
				resumes("old->new", "old", "a", "b"),
			},
			want: "old by new [a b] []",
		},
		"the one on which other groups run": {
			groups: []history.GroupStatus{on("new", "moved"), on("old", "a")},
			rows:   []answer.Row{resumes("old->dr", "old", "a"), resumes("old->new", "old", "a"), resumes("new->dr", "new", "moved")},
			want:   "new by dr [moved] []; old by new [a] []",
		},
		"a chain is no failover from its middle": {
			rows: []answer.Row{resumes("old->new", "old", "a"), resumes("new->dr", "old", "a")},
			want: "old by new [a] []",
		},
		"duplicates are no risk": {
			rows: []answer.Row{
				row("new->dr", "new", answer.HasExcessDuplicates, answer.Degraded, "a"),
				row("new->dr", "new", answer.IsWaiting, answer.Pending, "b"),
			},
			want: "new by dr [a] [b]",
		},
		"a group that no flow judges": {
			groups: []history.GroupStatus{on("new", "a")},
			want:   "new by dr [] [a]",
		},
		"leftover offsets of a moved group": {
			groups: []history.GroupStatus{on("new", "a")},
			rows:   []answer.Row{resumes("old->dr", "old", "a")},
			want:   "new by dr [] [a]",
		},
		"an ignored group": {
			groups: []history.GroupStatus{on("old", "ci-1")},
			rows:   []answer.Row{{Case: answer.Case{Flow: "old->new", Effect: answer.NotJudged}, State: answer.Neutral, Groups: []string{"ci-1"}}},
		},
	} {
		var got []string
		for _, p := range protectionOf(c.groups, c.rows, standbys) {
			got = append(got, fmt.Sprint(p.Cluster, " by ", p.Standby, " ", p.Protected, p.Unprotected))
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
