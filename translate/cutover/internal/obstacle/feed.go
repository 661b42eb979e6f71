package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/feed"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// Feed says what the new flow would do if it were merely enabled, and has the fix that starts it. c is nil if no feed changes.
func Feed(s *situation.Situation, c *feed.Change) []cutover.Obstacle {
	if c == nil {
		return nil
	}
	id, topics := s.Direction(), c.Topics.Missing
	o := cutover.Obstacle{
		ID:           codes.TopicNotReplicated.String(),
		Title:        fmt.Sprintf("%q gets no records from %q", id.Target, id.Source),
		Topics:       topics,
		Cause:        fmt.Sprintf("%q has had these topics from %s", id.Target, c.EarlierID()),
		IsAcceptable: c.Running != nil,
		SetsUpFeed:   true,
	}
	var present int64
	var continued []string // the topics in which the target has records already
	for _, topic := range topics {
		if _, startsLate := c.Topics.StartOffsets[kafka.TopicPartition{Topic: topic}]; startsLate {
			present, continued = present+c.Starts[topic].Present, append(continued, topic)
		}
	}
	if present > 0 {
		o.ID, o.Title = codes.RecordsArriveTwice.String(), fmt.Sprintf("%s would replicate again what %q already has", id, id.Target)
		o.Cause += ", and a new flow begins at the start of each partition"
		o.Impact = fmt.Sprintf("Without start offsets, %q gets up to %s a second time.", id.Target,
			finding.CountWithNoun(int(present), "record"))
	}
	o.FeedDuplicates = new(c.Starts.MaxDuplicates(continued))
	switch f := s.ForwardFlow(); {
	case c.MayEarlierDeliver:
		o.Fix = c.HandOverFix()
		o.Fix.Text += describeDuplicates(c.Starts, continued) + " The next check says whether that still holds."
		o.Fix.Reminders = append(o.Fix.Reminders, "Run this command again. It then finds the start offsets, and shows the rest.")
	case f != nil && f.RunsOnConnect() && c.Running == nil:
		o.Fix = advice.TextFix("Do not deploy %s with its topics. Remove it from the input, and run this command again. Its fix then "+
			"creates the flow with start offsets.", id)
	default:
		o.Fix = c.Fix()
		o.Fix.Text += describeDuplicates(c.Starts, continued) + describeAssumedStarts(c.Starts, topics, id.Target)
		o.Fix.Reminders = append(o.Fix.Reminders, feedReminders(s, c)...)
	}
	return []cutover.Obstacle{o}
}

// describeDuplicates returns a sentence to append.
func describeDuplicates(starts feed.Starts, topics []string) string {
	records := starts.MaxDuplicates(topics)
	if records == 0 {
		return " No record arrives twice."
	}
	concerned := lists.Filter(topics, func(topic string) bool { return starts[topic].MaxDuplicates > 0 })
	return fmt.Sprintf(" Up to %s may arrive twice, in %s.", finding.CountWithNoun(int(records), "record"), flow.JoinTruncated(concerned, 5))
}

// describeAssumedStarts returns a sentence to append if a start offset rests on an assumption, or else "".
func describeAssumedStarts(starts feed.Starts, topics []string, target string) string {
	names := starts.WithQuality(ofplan.AssumedEnd, topics)
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(" In %s, not all earlier records could be compared, and %q is assumed to have them.", flow.JoinTruncated(names, 5), target)
}

// feedReminders says what the target's own consumers and the settings file need.
func feedReminders(s *situation.Situation, c *feed.Change) (reminders []string) {
	id, policy := s.Direction(), c.Topics.Policy()
	if !c.IsForRecords && len(c.Topics.StartOffsets) == 0 {
		return nil
	}
	if !c.IsForRecords {
		return []string{"Run mm2doctor diagnose. A group that has not reached the start offsets gets no checkpoint, and it shows the fix."}
	}
	if !s.IsDeclaredForRecords(id) && s.IsDeclaredForRecords(c.EarlierID()) {
		reminders = append(reminders, fmt.Sprintf("Add `%s: records` under purpose in .mm2doctor.yaml.", id))
	}
	if policy.KeepsNames() {
		return append(reminders, fmt.Sprintf("The consumers on %q need no change.", id.Target))
	}
	names := lists.Map(c.Topics.Missing, func(topic string) string { return policy.TargetTopicName(id.Source, topic) })
	return append(reminders, fmt.Sprintf("On %q, let the consumers also subscribe to the new names of their topics, with "+
		"auto.offset.reset=earliest: %s. These hold only records that the present topics lack.", id.Target, flow.JoinTruncated(names, 6)))
}
