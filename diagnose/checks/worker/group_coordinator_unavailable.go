package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var coordinator = check.Check{Code: codes.GroupCoordinatorUnavailable, Granularity: finding.PerGroup, OptionalFacts: finding.InternalTopics | finding.PreviousSnapshot | finding.LogMessages, Run: findCoordinator, Fixes: check.FixesFromDetail}

// findCoordinator reports an unavailable group coordinator. Without it, neither mm2doctor nor MirrorMaker 2 can read the group's offsets.
func findCoordinator(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	c, reason := withoutCoordinator(s.Flow, s.Group)
	if reason == nil {
		return nil
	}
	fd := coordinatorFinding(model, c, s.Group, reason)
	if !hasLasted(s.Flow, s.Group) {
		fd.Kind = finding.KindTransient
		fd.Cause += "; this is temporary during a broker restart; use --observe 1m to see whether it persists"
	}
	return fd
}

func withoutCoordinator(f *flow.Flow, group string) (*flow.Cluster, *snapshot.UnknownReason) {
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		g := c.Group(group)
		if g == nil {
			continue
		}
		for _, reason := range []*snapshot.UnknownReason{g.State.Reason(), g.Offsets.Reason()} {
			if reason != nil && reason.Code == flow.ReasonCoordinatorUnavailable {
				return c, reason
			}
		}
	}
	return nil, nil
}

func hasLasted(f *flow.Flow, group string) bool {
	for _, s := range f.LogMessages(mm2.LineOffsetFetchFailed) {
		if s.Group == group && s.LastSeen-s.FirstSeen >= flow.MaxTransientStateMs && !f.IsLogMessageStale(s) {
			return true
		}
	}
	if !f.SnapshotsRuleOutTransientState() {
		return false
	}
	_, before := withoutCoordinator(f.InPreviousSnapshot(), group)
	return before != nil
}

func coordinatorFinding(model *flow.Model, c *flow.Cluster, group string, reason *snapshot.UnknownReason) *finding.Finding {
	leaderless := repair.TopicsCommand(c, "--describe --topic __consumer_offsets --unavailable-partitions")
	fd := &finding.Finding{
		Detail: repair.KafkaFix("Bring back the broker that hosts the group's __consumer_offsets partition. If it is up and still loading, wait for it to finish. If the group's offsets become readable but no checkpoint follows, restart the checkpoint connector.", 60_000,
			repair.ManualStep{Text: "list the partitions without a leader and the brokers that host their replicas", Command: leaderless}),
		Observed:    finding.NamedValues{{Name: "on", Value: c.Alias}, {Name: "asked", Value: reason.API}},
		Cause:       fmt.Sprintf("the coordinator of group %s on %s is unavailable: %s", group, c.Alias, reason.Why),
		Consequence: "The group's state and offsets are unknown; MirrorMaker 2 cannot read or commit them either (`Error querying offsets for consumer group`), and its consumers on that cluster are stalled.",
		ConfirmCommands: []finding.SuggestedCommand{
			{Cluster: c.Alias, Command: repair.ConsumerGroupsCommand(c, "--describe --group "+finding.ShellQuote(group)+" --state"), LookFor: "the coordinator, or the error"},
			{Cluster: c.Alias, Command: leaderless, LookFor: "partitions of __consumer_offsets without a leader"}},
	}
	part, leader := model.CoordinatorPartitionAndLeader(c, group)
	if part < 0 {
		return fd
	}
	fd.AddEvidence("its partition", fmt.Sprintf("__consumer_offsets-%d", part))
	fd.Cause += fmt.Sprintf("; the group is stored in __consumer_offsets-%d", part)
	switch {
	case leader == -1:
		fd.Cause += ", which has no leader"
	case leader >= 0:
		fd.Cause += fmt.Sprintf(", whose leader is broker %d", leader)
	}
	return fd
}
