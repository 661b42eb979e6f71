package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

var noLongerReplicated = check.Check{
	Code:        codes.GroupTopicFilteredOut,
	Granularity: finding.PerGroupPartition,
}.OnRow(findTopicStoppedByFilter)

// findTopicStoppedByFilter reports a consumed topic that was replicated until the topic filter changed. The target topic
// and the group's offset remain, so after a failover the application starts normally and misses the newer records.
func findTopicStoppedByFilter(row flow.GroupPartition) check.Problem {
	unreplicated := activity.CountStoppedByFilter(row)
	if unreplicated == nil || row.GroupFilterDecision().IsExcluded() {
		return nil
	}
	if change := findUnfinishedFeedChange(row); change != nil {
		return change
	}
	return stoppedTopic{row, unreplicated}
}

type stoppedTopic struct {
	row          flow.GroupPartition
	unreplicated *finding.CountRange
}

func (p stoppedTopic) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	d := f.SourceTopicFilterDecision(row.Topic)
	fd := &finding.Finding{
		Title:    "The {topic} {is|are} no longer replicated",
		Kind:     "no longer replicated",
		Severity: finding.Error,
		Subject:  row.FindingSubject(),
		Cause:    row.Topic + " was replicated before, but now " + d.ExclusionReason("topic name") + ". " + describeGap(f, row.Topic),
		Consequence: fmt.Sprintf("%s records of %s-%d are not on %s, and newer ones will not be either.",
			p.unreplicated, row.Topic, row.Part, f.Target),
	}
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = d.Entry.File, d.Entry.Line, d.Entry.Key
	fd.AddEvidence(d.Entry.Key, d.Entry.Value)
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset does not grow"))
	return fd
}

var gapsOfTopics flow.Cache[map[string]string]

// describeGap counts all unreplicated records of a topic. A group's outcome counts only those that it has yet to consume.
func describeGap(f *flow.Flow, topic string) string {
	gaps := gapsOfTopics.PerFlow(f, func(*flow.Flow) map[string]string { return map[string]string{} })
	if gaps[topic] == "" {
		var records int64
		for _, row := range repair.SourcePartitionsWhere(f, []string{topic}, func(flow.GroupPartition) bool { return true }) {
			if waiting := activity.Progress(row).Waiting; waiting != nil {
				records += waiting.Min
			}
		}
		lacked := "It may have records"
		if records > 0 {
			lacked = "It has at least " + finding.CountWithNoun(int(records), "record")
		}
		gaps[topic] = fmt.Sprintf("%s that %s lacks; a group misses those that it has yet to consume", lacked, f.Target)
	}
	return gaps[topic]
}

func (stoppedTopic) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	return append(includeTopicsFix(f, topicsOfRows(rows), f.SourceTopicFilterDecision), acceptTopicsFix(f, rows)...)
}
