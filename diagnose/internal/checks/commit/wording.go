package commit

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// addGroupStateEvidence adds the group's state on a cluster as evidence.
func addGroupStateEvidence(fd *finding.Finding, c *flow.Cluster, group string) {
	text := "unknown"
	switch g, state := flow.LookupGroup(c, group).Get(); state {
	case snapshot.Absent:
		text = "not there"
	case snapshot.Known:
		text = string(g.State.OrZero())
	}
	fd.AddEvidence("state on "+c.Alias, text)
}

func addCheckpointEvidence(fd *finding.Finding, row flow.GroupPartition) {
	if c, ok := row.Checkpoint().Value(); ok {
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	}
}

func addTargetOffset(fd *finding.Finding, row flow.GroupPartition) {
	fd.Observed = append(fd.Observed, flow.TargetOffsetEvidence(row.TargetOffset().Value()))
}

func targetOffsetText(row flow.GroupPartition) string {
	return flow.FormatOffsetOrNone(row.TargetOffset().Value())
}

func describeUnchangedOffset(row flow.GroupPartition) string {
	if row.TargetOffset().Absent() {
		return "the group still has no offset on " + row.Flow.Target
	}
	return "the group's offset on " + row.Flow.Target + " is still " + targetOffsetText(row)
}

func memberList(members []snapshot.Member) string {
	if len(members) == 0 {
		return "kafka-consumer-groups.sh --describe --members lists them"
	}
	var names []string
	for _, m := range members {
		name := m.ClientID
		if m.Host != "" {
			name += " at " + strings.TrimPrefix(m.Host, "/")
		}
		names = append(names, name)
	}
	return flow.JoinTruncated(sorted.Set(names), 3)
}

func describeGroupOnTargetCommand(f *flow.Flow, group, flag string) string {
	return repair.ConsumerGroupsCommand(f.Dst, "--describe --group "+finding.ShellQuote(group)+" "+flag)
}

func membersCommand(f *flow.Flow, group string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: f.Target,
		Command: describeGroupOnTargetCommand(f, group, "--members"),
		LookFor: "the group's members",
	}
}

func listGroupTypesCommand(c *flow.Cluster, group string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: "kafka-groups.sh --bootstrap-server " + repair.BootstrapArgs(c) + " --list",
		LookFor: "the type of " + group,
	}
}
