package operations

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

var timesReadAt = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func ago(d time.Duration) int64 { return timesReadAt.Add(-d).UnixMilli() }

// clusterWithCommit returns a cluster whose only group, billing, is empty and has one commit.
func clusterWithCommit(g snapshot.Group, commit snapshot.CommittedOffset) *flow.Cluster {
	g.ID, g.Offsets = "billing", snapshot.KnownFact([]snapshot.CommittedOffset{commit})
	if !g.State.Known() {
		g.State = snapshot.KnownFact(kafka.StateEmpty)
	}
	c := snapshot.Cluster{Alias: "c", Groups: snapshot.KnownFact([]snapshot.Group{g}), GroupsComplete: snapshot.KnownFact(true)}
	return flow.ClusterByAlias(&snapshot.Snapshot{Clusters: []snapshot.Cluster{c}}, "c")
}

func TestOnlyMembersThatHaveLeftSaveTheWait(t *testing.T) {
	left := snapshot.Group{ProtocolType: "consumer", StateSince: ago(time.Second)}
	for name, c := range map[string]struct {
		group       snapshot.Group
		committedAt int64
		want        bool
	}{
		"left a while ago":                {left, ago(15 * time.Second), true},
		"within the allowance for clocks": {left, ago(14 * time.Second), false},
		"the broker's clock is ahead":     {left, ago(-time.Hour), false},
		"the time is unknown":             {left, 0, false},
		"never joined":                    {snapshot.Group{}, ago(time.Hour), false},
		"committed since it is empty":     {snapshot.Group{ProtocolType: "consumer", StateSince: ago(2 * time.Hour)}, ago(time.Hour), false},
		"has members":                     {snapshot.Group{ProtocolType: "consumer", State: snapshot.KnownFact(kafka.StateStable)}, ago(time.Hour), false},
	} {
		times := commitTimes{source: clusterWithCommit(c.group, snapshot.CommittedOffset{Time: c.committedAt}), readAt: timesReadAt}
		if got := times.haveMembersLeftSource("billing"); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestNobodyMayHaveCommittedLatelyOnTheTarget(t *testing.T) {
	planned := &plan.Group{TargetGroup: "billing", Rows: []plan.Row{{TargetTopic: "a.orders", MM2Offset: new(int64(505))}}}
	series := &snapshot.CommitSeries{Count: 9}
	for name, c := range map[string]struct {
		commit snapshot.CommittedOffset
		want   bool
	}{
		"MirrorMaker 2, a while ago":        {snapshot.CommittedOffset{Offset: 505, LeaderEpoch: -1, Time: ago(15 * time.Second)}, true},
		"MirrorMaker 2 may hide a consumer": {snapshot.CommittedOffset{Offset: 505, LeaderEpoch: -1, Time: ago(time.Second)}, false},
		"MirrorMaker 2 hides a consumer":    {snapshot.CommittedOffset{Offset: 505, LeaderEpoch: -1, Time: ago(time.Hour), Series: series}, false},
		"a consumer at the same offset":     {snapshot.CommittedOffset{Offset: 505, LeaderEpoch: 0, Time: ago(time.Second)}, false},
		"a consumer without leader epochs":  {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: -1, Time: ago(time.Second)}, false},
		"with a clock that is minutes off":  {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: -1, Time: ago(5 * time.Minute)}, false},
		"with a clock that is hours off":    {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: -1, Time: ago(time.Hour), Series: series}, false},
		"a tool, or a slow clock":           {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: -1, Time: ago(time.Hour)}, false},
		"one commit, by a slow clock":       {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: 0, Time: ago(20 * time.Minute)}, false},
		"MirrorMaker 2 hides one commit":    {snapshot.CommittedOffset{Offset: 505, LeaderEpoch: -1, Time: ago(time.Hour), Series: &snapshot.CommitSeries{Count: 1}}, false},
		"at an unknown time":                {snapshot.CommittedOffset{Offset: 300, LeaderEpoch: -1}, false},
	} {
		c.commit.Topic = "a.orders"
		times := commitTimes{target: clusterWithCommit(snapshot.Group{}, c.commit), readAt: timesReadAt}
		if got := times.isUnusedOnTarget(planned); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	if unread := flow.ClusterByAlias(&snapshot.Snapshot{}, "b"); (commitTimes{target: unread}).isUnusedOnTarget(planned) {
		t.Error("a group counts as unused on a cluster that was not read")
	}
}

func TestOnlyTheCommitsOfFormerMembersSaveTheWaitWhereAGroupHasRun(t *testing.T) {
	planned := &plan.Group{TargetGroup: "billing", Rows: []plan.Row{{TargetTopic: "a.orders", MM2Offset: new(int64(505))}}}
	for name, c := range map[string]struct {
		emptySince int64
		commit     snapshot.CommittedOffset
		want       bool
	}{
		"before they left":               {ago(time.Hour), snapshot.CommittedOffset{Offset: 300, Time: ago(2 * time.Hour)}, true},
		"after they left":                {ago(2 * time.Hour), snapshot.CommittedOffset{Offset: 300, Time: ago(time.Hour)}, false},
		"it is unknown when they left":   {0, snapshot.CommittedOffset{Offset: 300, Time: ago(time.Hour)}, false},
		"MirrorMaker 2 may hide another": {ago(2 * time.Hour), snapshot.CommittedOffset{Offset: 505, LeaderEpoch: -1, Time: ago(time.Hour)}, false},
	} {
		c.commit.Topic = "a.orders"
		target := clusterWithCommit(snapshot.Group{ProtocolType: "consumer", StateSince: c.emptySince}, c.commit)
		if got := (commitTimes{target: target, readAt: timesReadAt}).isUnusedOnTarget(planned); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
