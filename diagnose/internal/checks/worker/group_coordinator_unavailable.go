package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var coordinator = check.Check{
	Code:        codes.GroupCoordinatorUnavailable,
	Granularity: finding.PerGroup,
}.OnSubject(findUnavailableCoordinator)

// findUnavailableCoordinator reports a group without a coordinator. Neither mm2doctor nor MirrorMaker 2 can read its
// offsets.
func findUnavailableCoordinator(_ *flow.Model, s flow.CheckSubject) check.Problem {
	cluster, failure := clusterWithoutCoordinator(s.Flow, s.Group)
	if failure == nil {
		return nil
	}
	return unavailableCoordinator{
		flow:      s.Flow,
		cluster:   cluster,
		group:     s.Group,
		failure:   failure,
		hasLasted: isCoordinatorOutageLasting(s.Flow, s.Group),
	}
}

// clusterWithoutCoordinator returns the first cluster on which a request for the group found no coordinator, and that failure.
func clusterWithoutCoordinator(f *flow.Flow, group string) (*flow.Cluster, *snapshot.UnknownReason) {
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		g := c.Group(group)
		if g == nil {
			continue
		}
		for _, reason := range []*snapshot.UnknownReason{g.State.Reason(), g.Offsets.Reason()} {
			if reason.HasCode(snapshot.ReasonNoCoordinator) {
				return c, reason
			}
		}
	}
	return nil, nil
}

// isCoordinatorOutageLasting reports whether the log or the previous snapshot shows that the coordinator has been gone for longer than a
// broker restart takes.
func isCoordinatorOutageLasting(f *flow.Flow, group string) bool {
	for _, s := range f.LogMessages(mm2.LineOffsetFetchFailed) {
		if s.Group == group && s.LastSeen-s.FirstSeen >= activity.MaxTransientStateMs && !clues.IsLogMessageStale(f, s) {
			return true
		}
	}
	if !activity.SnapshotsRuleOutTransientState(f) {
		return false
	}
	_, before := clusterWithoutCoordinator(f.InPreviousSnapshot(), group)
	return before != nil
}

// unavailableCoordinator is a group whose coordinator does not answer on one cluster.
type unavailableCoordinator struct {
	flow      *flow.Flow
	cluster   *flow.Cluster
	group     string
	failure   *snapshot.UnknownReason
	hasLasted bool
}

func (p unavailableCoordinator) Finding() *finding.Finding {
	c := p.cluster
	fd := &finding.Finding{
		Cause:       fmt.Sprintf("the coordinator of group %s on %s is unavailable: %s", p.group, c.Alias, p.failure.Why),
		Consequence: "The group's consumers are stalled there, and MirrorMaker 2 logs `Error querying offsets for consumer group`.",
	}
	fd.AddEvidence("on", c.Alias)
	fd.AddEvidence("asked", p.failure.API)
	p.describePartition(fd)
	if !p.hasLasted {
		fd.Kind = finding.KindTransient
		fd.Cause += ". A short outage is normal during a broker restart. Run diagnose with --observe 1m to see " +
			"whether the " +
			"outage ends"
	}
	fd.Confirm(finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: repair.ConsumerGroupsCommand(c, "--describe --group "+finding.ShellQuote(p.group)+" --state"),
		LookFor: "the coordinator, or the error",
	})
	fd.Confirm(finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: p.listLeaderlessCommand(),
		LookFor: "partitions of __consumer_offsets without a leader",
	})
	return fd
}

func (p unavailableCoordinator) describePartition(fd *finding.Finding) {
	part, leader := p.flow.Model.CoordinatorPartitionAndLeader(p.cluster, p.group)
	if part < 0 {
		return
	}
	fd.AddEvidence("its partition", fmt.Sprintf("__consumer_offsets-%d", part))
	fd.Cause += fmt.Sprintf(". The group is stored in __consumer_offsets-%d", part)
	switch {
	case leader == -1:
		fd.Cause += ", which has no leader"
	case leader >= 0:
		fd.Cause += fmt.Sprintf(", whose leader is broker %d", leader)
	}
}

func (p unavailableCoordinator) listLeaderlessCommand() string {
	return repair.TopicsCommand(p.cluster, "--describe --topic __consumer_offsets --unavailable-partitions")
}

func (p unavailableCoordinator) Fixes(check.MergedFinding) []repair.Fix {
	text := "Bring back the broker that hosts the group's __consumer_offsets partition. If that broker is up and " +
		"still loading offsets, wait. If the group's offsets become readable but no checkpoint follows, restart the " +
		"checkpoint connector."
	return repair.KafkaFix(text, 60_000, repair.ManualStep{
		Text:    "list the partitions without a leader and the brokers that host their replicas",
		Command: p.listLeaderlessCommand(),
	})
}
