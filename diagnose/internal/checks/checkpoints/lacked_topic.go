package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var lackedTopic = check.Check{
	Code:        codes.GroupTopicFilteredOut,
	Granularity: finding.PerGroupPartition,
}.OnRow(findLackedTopic)

// findLackedTopic reports a topic that a covered group consumes, and of which the topic filter keeps the records or the offsets off
// the target. For a move, translate judges missing topics itself.
func findLackedTopic(row flow.GroupPartition) check.Problem {
	if row.Part < 0 || !row.TopicFilterDecision().IsExcluded() {
		return nil
	}
	switch {
	case standing.RowOf(row).Exclusion == standing.LacksOnlyCheckpoints && row.SourceOffset().ValueOr(-1) >= 0 && outcome.LeftoverOf(row) == outcome.NoLeftover:
		return lackedByGroup{row: row, isReplicated: true}
	case standing.ScopeOf(row.Flow.Model).IsForMove, kafka.IsRepartitionTopic(row.Topic, row.Group): // the latter is for MM2D-121
	case outcome.LacksTopic(row) && hasTopicThatPasses(row.Flow, row.Group):
		return lackedByGroup{row: row}
	}
	return nil
}

var passingCache flow.Cache[bool]

func hasTopicThatPasses(f *flow.Flow, group string) bool {
	return passingCache.PerGroup(f, group, func(f *flow.Flow, group string) bool {
		return slices.ContainsFunc(f.PartitionsOfGroup(group), func(row flow.GroupPartition) bool {
			return !row.TopicFilterDecision().IsExcluded() || standing.RowOf(row).Exclusion == standing.LacksOnlyCheckpoints
		})
	})
}

type lackedByGroup struct {
	row          flow.GroupPartition
	isReplicated bool // only the checkpoint connector excludes it
}

func (p lackedByGroup) Finding() *finding.Finding {
	row, f, d := p.row, p.row.Flow, p.row.TopicFilterDecision()
	fd := &finding.Finding{
		Severity:    finding.Error,
		Kind:        "lacks records",
		Title:       "{group} would lack {topic}",
		Subject:     row.FindingSubject(),
		Cause:       fmt.Sprintf("%s also consumes %s, but %s", row.Group, row.Topic, d.ExclusionReason("topic name")),
		Consequence: "After a failover, the group finds neither the records of " + row.Topic + " nor its offsets there.",
	}
	if !p.isReplicated && outcome.MayHaveLeftTopic(row) {
		fd.Severity, fd.Kind, fd.Title = finding.Warning, finding.KindQuestion, "{group} may lack {topic}"
		fd.Cause = fmt.Sprintf("%s has an offset of unknown age in %s, and may still consume it, but %s", row.Group, row.Topic, d.ExclusionReason("topic name"))
	}
	if p.isReplicated {
		fd.Kind, fd.Title = "lacks checkpoints", "The checkpoint connector excludes {topic}"
		fd.Cause = fmt.Sprintf("%s is replicated, but in the checkpoint connector %s, %s",
			row.Topic, f.ConnectorName(flow.CheckpointConnectorClass), d.ExclusionReason("topic name"))
		fd.Consequence = "The groups' offsets for " + row.Topic + " are not translated, so after a failover they cannot resume where they stopped."
	}
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = d.Entry.File, d.Entry.Line, d.Entry.Key
	fd.AddEvidence(d.Entry.Key, d.Entry.Value)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (p lackedByGroup) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	fixes := includeTopicsFix(f, topicsOfRows(rows), f.CheckpointTopicFilterDecision)
	if p.isReplicated {
		fixes[0].Text = "Give the checkpoint connector the topic too." + remarkOnDisabledSync(f)
		leaveSourceConnectorAlone(f, fixes[0].Steps)
	}
	return append(fixes, acceptTopicsFix(f, rows)...)
}

// leaveSourceConnectorAlone spares it a restart on Connect, where each connector has its own filter.
func leaveSourceConnectorAlone(f *flow.Flow, steps []repair.Step) {
	for i, step := range steps {
		if change, isConfig := step.(repair.ConfigStep); isConfig && repair.DeploymentMode(f) == mm2.ModeConnect {
			steps[i] = configureConnectorStep(change.Values)
		}
	}
}

func topicsOfRows(rows []flow.GroupPartition) []string {
	return sorted.Set(lists.Map(rows, func(row flow.GroupPartition) string { return row.Topic }))
}

// maxIgnoreEntries is the number of entries above which one for each topic is easier to read than one for each group and topic.
const maxIgnoreEntries = 2

// acceptTopicsFix gives the line that accepts that the groups of the rows lack their topics.
func acceptTopicsFix(f *flow.Flow, rows []flow.GroupPartition) []repair.Fix {
	entryFor := func(group, topic string) finding.IgnoreEntry {
		return finding.IgnoreEntry{Rule: codes.GroupTopicFilteredOut.String(), Flow: f.Name(), Group: group, Topic: topic, Reason: "not-needed"}
	}
	entries := lists.Map(rows, func(row flow.GroupPartition) finding.IgnoreEntry { return entryFor(row.Group, row.Topic) })
	if entries = slices.Compact(entries); len(entries) > maxIgnoreEntries {
		entries = nil
		for _, topic := range topicsOfRows(rows) {
			entries = append(entries, entryFor("", topic))
		}
	}
	return repair.KafkaFix("If that is not needed on "+f.Target+", put this in .mm2doctor.yaml: "+finding.IgnoreLine(entries...)+".", 0)
}
