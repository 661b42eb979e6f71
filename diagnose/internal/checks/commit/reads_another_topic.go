package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

var otherTopic = check.Check{
	Code:          codes.ReadsAnotherTopic,
	Granularity:   finding.PerGroupPartition,
	SplitBy:       finding.PerGroup,
	RequiredFacts: finding.TargetGroup | finding.TargetOffset | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findUnprefixedSubscription)

// findUnprefixedSubscription reports a group that, on the target, subscribes to the source topic's name. The default
// replication policy puts the records in a topic with the source's alias as a prefix.
func findUnprefixedSubscription(row flow.GroupPartition) check.Problem {
	// After a failback, the group keeps the commits of its time on the target.
	if !standing.RowOf(row).ReadsOwnTopic || !row.ActiveOnTarget() && standing.GroupOf(row.Flow, row.Group).HasReturned {
		return nil
	}
	return unprefixedSubscription{row: row, consumedTopic: row.Topic}
}

type unprefixedSubscription struct {
	row           flow.GroupPartition
	consumedTopic string
}

func (p unprefixedSubscription) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	end, _ := row.TargetLogEndOffset()
	unconsumed := offsetbounds.Of(row, row.SourceOffset().OrZero()).UnconsumedCountRange(end)
	fd := &finding.Finding{}
	fd.AddEvidence("read on "+f.Target, p.consumedTopic)
	fd.AddEvidence("copy", row.TargetTopicName)
	addTargetOffset(fd, row)
	fd.AddEvidence("waiting in the copy", unconsumed.String())
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))

	if !row.ActiveOnTarget() {
		fd.Severity = finding.Info
		fd.Notice = fmt.Sprintf("its consumers on %s have subscribed to %s, but the records and synced offsets are in %s. "+
			"Subscribe to that name there", f.Target, p.consumedTopic, row.TargetTopicName)
		fd.Cause = fmt.Sprintf("consumers of %s previously consumed %s's local topic %s, not the target topic %s",
			row.Group, f.Target, p.consumedTopic, row.TargetTopicName)
		fd.Consequence = "If the application subscribes to the source topic's name at the next failover, the " +
			"replicated records will not be consumed."
		return fd
	}
	fd.Cause = fmt.Sprintf("consumers of %s read %s's local topic %s, not the target topic %s. The application still "+
		"subscribes to the name that the topic has on %s",
		row.Group, f.Target, p.consumedTopic, row.TargetTopicName, f.Source)
	fd.Consequence = fmt.Sprintf("The records replicated from %s to %s are not being consumed. Unconsumed records: %s.",
		f.Source, row.TargetTopicName, unconsumed)
	if !row.IsIdleOnSource() {
		fd.Severity = finding.Warning
		fd.Cause += fmt.Sprintf(". The group is also active on %s. If that is intended, declare both clusters under homes: "+
			"in .mm2doctor.yaml", f.Source)
	}
	return fd
}

func (p unprefixedSubscription) Fixes(check.MergedFinding) []repair.Fix {
	row, f := p.row, p.row.Flow
	text := fmt.Sprintf("Subscribe the application on %s to %s as well, or to a pattern that matches both names, "+
		"such as (.*\\.)?%s. The group already has an offset in %s to resume from.",
		f.Target, row.TargetTopicName, row.Topic, row.TargetTopicName)
	subscribe := repair.KafkaFix(text, 0, repair.ManualStep{
		Text:       "subscribe to " + row.TargetTopicName + ", restart the application, and verify that LAG decreases there",
		Command:    repair.DescribeGroupCommand(f.Dst, row.Group).Command,
		Interrupts: []string{"the application, during the restart"},
	})
	if !f.Src.GroupHasMembers(row.Group) {
		return subscribe
	}
	stopTest := subscribe[0]
	stopTest.Text = fmt.Sprintf("If the consumers on %s are a test, stop them or give them a group ID of their own: under this "+
		"one, a failover would skip what they read. For the move itself: %s", f.Target, text)
	stopTest.Effects = repair.OnGroups(gate.Stop, f.Target, row.Group)
	if standing.Of(f).Purpose.MayBeLeft() || standing.GroupOf(f, row.Group).MayBelongOnTarget() {
		// The gate may put the stop under a condition, and real consumers need the subscription all the same.
		return []repair.Fix{subscribe[0], stopTest}
	}
	return []repair.Fix{stopTest}
}
