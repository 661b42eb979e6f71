package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var noStandbyOffset = check.Check{
	Code: codes.CommitOnForeignRemoteTopic,
}.OnFlow(findUnprotectedOffsets)

// findUnprotectedOffsets reports the groups that would not resume in the origin of a topic that came from the target.
func findUnprotectedOffsets(f *flow.Flow) check.Problem {
	p := unprotectedOffsets{}
	for _, returned := range f.ReturnedPartitions {
		d := outcome.DecideReturned(returned)
		isIgnored := f.Ignores(slugs.NoStandbyOffset, returned.Row.Group, returned.Row.Topic)
		if !d.IsFault() || isIgnored || standing.GroupOf(f, returned.Row.Group).HasUnclearHome { // MM2D-318 asks for the home first
			continue
		}
		p.groups = append(p.groups, returned.Row.Group)
		if outcome.Rank(d.Outcome) > outcome.Rank(p.outcome) {
			p.worst, p.outcome = returned.Row, d.Outcome
		}
	}
	if len(p.groups) == 0 {
		return nil
	}
	p.groups = sorted.Set(p.groups)
	return p
}

type unprotectedOffsets struct {
	groups  []string
	worst   flow.GroupPartition
	outcome finding.FailoverOutcome // of worst
}

func (p unprotectedOffsets) Finding() *finding.Finding {
	row, f := p.worst, p.worst.Flow
	fd := &finding.Finding{
		Slug:     slugs.NoStandbyOffset,
		Severity: finding.Error,
		Subject:  finding.Subject{Group: row.Group, Topic: row.Topic},
		Subjects: check.SubjectsFromGroupIDs(p.groups),
		Cause: fmt.Sprintf("%s reads %s on %s, and would read %s on %s. MirrorMaker 2 never translates an offset that way (KIP-1098)",
			row.Group, row.Topic, f.Source, row.TargetTopicName, f.Target),
		Consequence: "After a failover, these groups resume there at an old offset, or where auto.offset.reset decides.",
	}
	mayLiveElsewhere := flow.LookupGroup(f.Src, row.Group).Unknown() || flow.LookupGroup(f.Dst, row.Group).Unknown()
	mayNotBeNeeded := mayLiveElsewhere || row.SourcePartition().Unknown()
	if p.outcome == finding.OutcomeDuplicates || mayNotBeNeeded {
		fd.Severity = finding.Warning
	}
	switch {
	case p.outcome == finding.OutcomeSkipsRecords:
		fd.Cause += ". The group's offset there is too high, as after a drill or a rewind"
		fd.Consequence = "After a failover, the group skips the records in between."
	case p.outcome == finding.OutcomeRecordsMissing:
		fd.Cause += ". Besides, " + outcome.DecideReturned(flow.ReturnedPartition{Row: row}).Resume.Why
		fd.Consequence = "After a failover, the group misses the records that only " + row.Topic + " still has."
	case offsetbounds.HasFreshState(f):
		fd.Cause += ". The state file has no usable offset for it"
	case f.StateWrittenAt > 0:
		fd.Cause += ". The state file was last written " + finding.FormatAge(f.Model.Snap.TakenAt-f.StateWrittenAt) + " ago"
	}
	fd.AddEvidence("groups", flow.JoinTruncated(p.groups, 5))
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

func (p unprotectedOffsets) Fixes(check.MergedFinding) []repair.Fix {
	row, f := p.worst, p.worst.Flow
	showLag := repair.ManualStep{
		Text:    "show the lag of " + row.Group + " on " + f.Source,
		Command: repair.DescribeGroupCommand(f.Src, row.Group).Command,
	}
	switch p.outcome {
	case finding.OutcomeSkipsRecords:
		text := "Rewind the group on " + f.Target + " with mm2doctor translate. You can undo the rewind."
		rows := []flow.GroupPartition{row}
		return repair.WithHomeFirst(rows, repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(f, rows, "--allow-rewind")...))
	case finding.OutcomeRecordsMissing:
		text := fmt.Sprintf("Let the group catch up in %s before a failover, and keep %s on %s as long as its replica.",
			row.Topic, row.TargetTopicName, f.Target)
		return repair.KafkaFix(text, 0, showLag)
	}
	hasOppositeEnded := f.ReverseFlow() == nil || activity.StatusOf(f.ReverseFlow()).IsSwitchedOff()
	if offsetbounds.HasFreshState(f) && hasOppositeEnded {
		text := fmt.Sprintf("Let the group catch up in %s. Without the flow that wrote this topic, not every offset "+
			"in it can be translated.", row.Topic)
		return repair.KafkaFix(text, 0, showLag)
	}
	const save = "Keep a state file, give it to diagnose too, and fail over with mm2doctor cutover."
	follow := "So that consumers can simply start on " + f.Target + ", run mm2doctor follow instead of MirrorMaker 2's " +
		"group offset sync, which would send its offsets back to " + f.Source + "."
	return []repair.Fix{
		repair.KeepStateFix(f, "watch", save, "run this as a service; it writes nothing to Kafka"),
		repair.KeepStateFix(f, "follow", follow, "set sync.group.offsets.enabled to false in both flows, then run this as a service"),
	}
}
