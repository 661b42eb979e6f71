package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var standbyLost = check.Check{
	Code:    codes.GroupWithoutStandby,
	Applies: func(model *flow.Model, _ flow.CheckSubject) bool { return !standing.ScopeOf(model).IsForMove },
}.OnFlow(findGroupsWithoutStandby)

// findGroupsWithoutStandby reports the groups that a move has taken out of the flow's reach. MirrorMaker 2 goes on syncing the
// offsets at which they left, so the flow itself looks sound.
func findGroupsWithoutStandby(f *flow.Flow) check.Problem {
	var p groupsWithoutStandby
	for _, id := range standing.RosterOf(f).LeftWithoutStandby {
		if f.Ignores(slugs.GroupWithoutStandby, id, "") {
			continue
		}
		p.flow, p.groups = f, append(p.groups, id)
		p.homes = sorted.Set(append(p.homes, standing.GroupOf(f, id).Elsewhere.Homes...))
	}
	if p.flow == nil {
		return nil
	}
	return p
}

type groupsWithoutStandby struct {
	flow          *flow.Flow
	groups, homes []string
}

func (p groupsWithoutStandby) Finding() *finding.Finding {
	f, homes := p.flow, flow.JoinTruncated(p.homes, 3)
	fd := &finding.Finding{
		Subject:  finding.Subject{Group: p.groups[0]},
		Subjects: check.SubjectsFromGroupIDs(p.groups),
		Cause: fmt.Sprintf("%s was the standby of %s on %s. After the move, no flow of the input takes the records and offsets "+
			"from %s to a standby", f.Target, flow.JoinTruncated(p.groups, 3), f.Source, homes),
		Consequence: fmt.Sprintf("%s gets neither the records that are produced on %s, nor the commits that are made there.", f.Target, homes),
	}
	if out := p.existingFlow(); out != nil {
		fd.Cause = fmt.Sprintf("%s was the standby of %s on %s. After the move, %s leaves out the groups, or all the topics that they read",
			f.Target, flow.JoinTruncated(p.groups, 3), f.Source, out.Name())
	}
	fd.AddEvidence("runs on", homes)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.groups[0]))
	return fd
}

// existingFlow returns the flow that already leads from the groups' one home to their former standby, or nil.
func (p groupsWithoutStandby) existingFlow() *flow.Flow {
	flows := p.flow.Model.FlowsBetween(p.homes[0], p.flow.Target)
	if len(p.homes) > 1 || len(flows) == 0 || standing.Of(flows[0]).Role != standing.ToStandby {
		return nil
	}
	return flows[0]
}

// Fixes leaves the steps to cutover, which finds the offsets at which the new flow must start.
func (p groupsWithoutStandby) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	how, alternative := "see how to start ", "If such a flow runs elsewhere, add it to the input. "
	if p.existingFlow() != nil {
		how, alternative = "see what to change in ", ""
	}
	var steps []repair.Step
	for _, home := range p.homes {
		id := mm2.FlowID{Source: home, Target: f.Target}
		steps = append(steps, repair.ManualStep{
			Text:    how + id.String() + "; the command changes nothing",
			Command: repair.MM2DoctorCommand("cutover check", repair.MM2DoctorInputArgs(f), "--flow", finding.ShellQuote(id.FlagValue())),
		})
	}
	text := fmt.Sprintf("Replicate the groups and their topics from %s to %s, without the records that %[2]s has already.",
		flow.JoinTruncated(p.homes, 3), f.Target)
	fix := repair.KafkaFix(text, 0, steps...)
	fix[0].Parts.Alternative = alternative + "If no standby is wanted, remove " + f.Name() + "."
	fix[0].Text += " " + fix[0].Parts.Alternative
	return fix
}

var progressNotSynced = check.Check{
	Code:        codes.GroupWithoutStandby,
	Granularity: finding.PerGroupPartition,
	Applies: func(model *flow.Model, _ flow.CheckSubject) bool {
		return model.HasThirdCluster() && !standing.ScopeOf(model).IsForMove
	},
}.OnRow(findUnsyncedProgress)

// findUnsyncedProgress reports a group whose offset on the standby stays behind in a stream that comes there from its former home.
func findUnsyncedProgress(row flow.GroupPartition) check.Problem {
	detour := standing.RowOf(row).Detour
	if detour == nil {
		return nil
	}
	isFarBehind := detour.ConsumedSince != nil && detour.ConsumedSince.Min > row.Flow.Model.MaxDuplicates()
	if !isFarBehind && (!detour.LacksOffset || detour.IsSaved) {
		return nil
	}
	return unsyncedProgress{row: row, detour: *detour}
}

type unsyncedProgress struct {
	row    flow.GroupPartition
	detour standing.Detour
}

func (p unsyncedProgress) Finding() *finding.Finding {
	row, f, former := p.row, p.row.Flow, p.detour.Row.Flow
	fd := &finding.Finding{
		Severity: finding.Warning,
		Slug:     slugs.ProgressNotSynced,
		Title:    "The progress of {group} in {topic} does not reach {target}",
		Cause: fmt.Sprintf("%s reads %s on %s, which %s does not replicate. %s has these records from %s, with the offsets at "+
			"which the group left %s", row.Group, row.Topic, f.Source, f.Name(), f.Target, former.Name(), former.Source),
		Consequence: fmt.Sprintf("A failover repeats all that the group has consumed there since: %s in partition %d.",
			p.detour.ConsumedSince.WithNoun("record"), row.Part),
	}
	if p.detour.LacksOffset {
		fd.Severity = finding.Error
		fd.Consequence = fmt.Sprintf("It has none in partition %d, where auto.offset.reset would decide.", row.Part)
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

func (p unsyncedProgress) Fixes(m check.MergedFinding) []repair.Fix {
	f := p.row.Flow
	topics := lists.Map(m.GroupPartitions(), func(row flow.GroupPartition) string { return row.Topic })
	text := fmt.Sprintf("Let %s replicate the topic. %s then has its records a second time, as %s, with current offsets.",
		f.Name(), f.Target, p.row.TargetTopicName)
	fix := repair.Fix{Text: text, WaitMs: f.TopicDiscoveryDeadlineMs() + repair.NextCommitWaitMs(f)}
	return []repair.Fix{repair.IncludeTopics(fix, f, sorted.Set(topics), f.SourceTopicFilterDecision)}
}
