package comparecmd

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// failedOverTopics returns the topics that an export covers even if the flow excludes them, as far as both clusters have them.
func (o *compareOptions) failedOverTopics(along history.ComparedFlow, choice compare.TopicSelection) []string {
	topics, _ := o.History.Store.TopicsToExport(along) // explainLeftBehind reports the error
	return slices.DeleteFunc(topics, func(topic string) bool {
		return !slices.Contains(choice.SourceTopics, topic) || !slices.Contains(choice.TargetTopics, topic)
	})
}

// recordExport tells the history what was saved, if a failover has left the flow's source. A failure is only a note, because
// the records are in the file all the same.
func (o *compareOptions) recordExport(along history.ComparedFlow, options compare.Options) {
	if !o.exported.isWritten || options.Since > 0 {
		return
	}
	saved := history.SavedExport{File: o.Export, Time: o.Now(), Topics: o.exported.topics}
	if err := o.History.Store.RecordExport(along, saved); err != nil {
		o.Streams.Notef("the history does not know of this export: %v", err)
	}
}

// explainLeftBehind adds a note to each topic that lacks records which a failover has left behind, and returns how many of
// the missing records those are. The verdict stays, since the target does lack them.
func (o *compareOptions) explainLeftBehind(report *compare.Report, along history.ComparedFlow) (missing int64) {
	failovers, err := o.History.Store.LeftBehindOn(along)
	if err != nil {
		o.Streams.Notef("the history in %q is not used: %v", o.History.Store.Dir, err)
	}
	for _, left := range failovers {
		for i := range report.Topics {
			t := &report.Topics[i]
			counts := countLeftBehind(t, left)
			if n := counts.Sum(compare.ExportedStatuses...); n > 0 {
				t.Notes = append(t.Notes, describeLeftBehind(left, n))
			}
			missing += counts[compare.Missing]
		}
	}
	return missing
}

// countLeftBehind counts the records that the target lacks, and that are certain to lie in the failover's ranges.
func countLeftBehind(t *compare.TopicResult, left *snapshot.LeftBehind) compare.RecordCounts {
	counts := compare.RecordCounts{}
	for _, r := range t.ExportedRanges() {
		if known := left.RangeIn(kafka.TopicPartition{Topic: t.Topic, Partition: r.Source.Partition}); known != nil {
			offsets := proof.Range{Start: r.Source.First, End: r.Source.Last + 1}
			outside := offsets.Len() - offsets.Intersect(known.Source).Len()
			counts[r.Status] += max(0, r.Records-outside)
		}
	}
	return counts
}

func describeLeftBehind(left *snapshot.LeftBehind, records int64) string {
	text := fmt.Sprintf("%s left %s of these records behind. %s", finding.NameFailover(left), finding.FormatCount(records), finding.DescribeExport(left))
	if left.Replay == snapshot.Replayed {
		text += ". The operator has said that they were replayed"
	}
	return text
}
