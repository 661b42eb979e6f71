package replication

import (
	"fmt"
	"slices"
	"strings"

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

var rejected = check.Check{
	Code: codes.RecordsRejected,
}.OnFlow(findRejectedRecords)

// findRejectedRecords reports the first error that says that a replicated record was rejected. It looks in the stack
// traces of failed source tasks and in MirrorMaker 2's log.
func findRejectedRecords(f *flow.Flow) check.Problem {
	for _, e := range specificErrorsFirst(clues.SourceTaskErrors(f)) {
		rejection := rejectionOf(e)
		if _, isRejection := rejectionAdvice[rejection]; !isRejection || f.IsKafkaOrMM2InternalTopic(e.Topic) {
			continue
		}
		if e.Task != "" && clues.ConnectorOfTask(f, e.Task) != flow.SourceConnectorClass && f.FileConfig.Known() {
			continue // the error is of another connector on the same worker
		}
		if f.Model.IsFromPaste() || isRejectionCurrent(f, e) {
			topics, hasUnreadTopics := suspectedTopics(f, e)
			return rejectedRecords{flow: f, rejection: rejection, logged: e, topics: topics, hasUnreadTopics: hasUnreadTopics}
		}
	}
	return nil
}

var rejectedTopicsCache flow.Cache[[]string]

// mayHaveRejectedRecords reports whether a current error says that a record was rejected, possibly of this topic.
func mayHaveRejectedRecords(f *flow.Flow, topic string) bool {
	return slices.Contains(rejectedTopicsCache.PerFlow(f, func(f *flow.Flow) []string {
		p, _ := findRejectedRecords(f).(rejectedRecords)
		return p.topics
	}), topic)
}

// isRejectionCurrent reports whether the current state of the clusters is consistent with a logged rejection of
// records. If it is not, the error is reported only as one of the errors in the log.
func isRejectionCurrent(f *flow.Flow, e snapshot.LogError) bool {
	switch rejection := rejectionOf(e); {
	case rejection == mm2.NotEnoughReplicas:
		return false // the target's metadata is newer than the log, and findTooFewReplicas checks it
	case rejection == mm2.TopicRefused && e.Topic != "":
		return f.Dst.Topic(e.Topic) == nil
	}
	hasStopped := e.Stops != "" || activity.SourceConnectorDownReason(f) != ""
	return hasStopped || f.ToleratesErrors() || len(laggingTopics(f, isLagCertain)) > 0
}

func rejectionOf(e snapshot.LogError) mm2.Rejection {
	return mm2.RejectionIn(e.Exception + " " + e.Text)
}

// specificErrorsFirst sorts errors that only say that a batch was invalid to the end. When one record makes the broker
// reject a batch, the task fails with the error of the batch's first record, which may be valid itself. The log also
// has the error of the invalid record, and that one names the cause.
func specificErrorsFirst(all []snapshot.LogError) []snapshot.LogError {
	var specific, vague []snapshot.LogError
	for _, e := range all {
		if rejectionOf(e) == mm2.BatchInvalid {
			vague = append(vague, e)
		} else {
			specific = append(specific, e)
		}
	}
	return append(specific, vague...)
}

// suspectedTopics returns the source topic that an error names, or else the topics that have unreplicated records.
// hasUnread is set if the error may also be about a topic that was not read.
func suspectedTopics(f *flow.Flow, e snapshot.LogError) (topics []string, hasUnread bool) {
	if topic, isReplicated := f.SourceTopicOf(e.Topic); isReplicated && topic != "" {
		return []string{topic}, false
	}
	if topics = laggingTopics(f, isLagCertain); len(topics) == 0 {
		topics = laggingTopics(f, isLagPossible) // the rejected record may be the partition's last, and look like a transaction marker
	}
	isUnread := func(row flow.GroupPartition) bool { return !row.SourcePartition().OrZero().End.Known() }
	return topics, slices.ContainsFunc(partitionsBeyondSelection(f), isUnread)
}

// partitionsBeyondSelection returns all replicated partitions if --group or --topic leaves some out. One record fails a
// whole task, so the topic that holds it need not be one of those that the user asks about.
func partitionsBeyondSelection(f *flow.Flow) []flow.GroupPartition {
	if !f.SelectedByFlag.Groups && !f.SelectedByFlag.Topics || f.Model.IsFromPaste() {
		return nil
	}
	var topics []string
	for _, t := range f.Src.Topics.OrZero() {
		if f.IsReplicatedTopic(t.Name) && f.SourceTopicFilterDecision(t.Name).Passes {
			topics = append(topics, t.Name)
		}
	}
	return repair.SourcePartitionsWhere(f, topics, func(flow.GroupPartition) bool { return true })
}

func isLagCertain(lag *finding.CountRange) bool  { return lag.Min > 0 }
func isLagPossible(lag *finding.CountRange) bool { return !lag.IsZeroCount() }

// laggingTopics returns the topics that have a partition with a known backlog, or with a replication lag for which
// counts returns true.
func laggingTopics(f *flow.Flow, counts func(*finding.CountRange) bool) []string {
	rows := partitionsBeyondSelection(f)
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow == f {
			rows = append(rows, s.Row)
		}
	}
	var topics []string
	for _, row := range rows {
		if !f.SourceTopicFilterDecision(row.Topic).Passes || !row.TargetTopic().Known() {
			continue
		}
		if p := activity.Progress(row); p.HasDatedBacklog() || p.Waiting != nil && counts(p.Waiting) {
			topics = append(topics, row.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// rejectedRecords is an error of a source task, with the source topics that it may be about.
type rejectedRecords struct {
	flow      *flow.Flow
	rejection mm2.Rejection
	logged    snapshot.LogError
	topics    []string
	// hasUnreadTopics is set if the record may be in a topic that --group or --topic kept from being read.
	hasUnreadTopics bool
}

// knowsTopics reports whether the rejected record is sure to be in one of the suspected topics.
func (p rejectedRecords) knowsTopics() bool { return len(p.topics) > 0 && !p.hasUnreadTopics }

// suspect names a target topic with a setting that would cause this kind of rejection.
func (p rejectedRecords) suspect() string {
	f, settings := p.flow, rejectionAdvice[p.rejection].settings
	if settings == nil {
		return ""
	}
	for _, topic := range p.topics {
		for _, d := range clues.CompareTopic(f, topic).DifferencesWith(clues.RefusesRecords) {
			if settings.MatchString(d.Key) {
				return fmt.Sprintf("%s of %s is %s (%s on %s)", d.Key, f.TargetTopicName(topic), d.OnTarget, d.OnSource, f.Source)
			}
		}
	}
	if p.hasUnreadTopics {
		return "the record may be in a topic outside your selection, whose limits were not read"
	}
	return ""
}

func (p rejectedRecords) Finding() *finding.Finding {
	f, e, advice := p.flow, p.logged, rejectionAdvice[p.rejection]
	fd := &finding.Finding{
		Slug:        advice.slug,
		Title:       "Records are rejected on their way to {target}",
		Subject:     finding.Subject{Connector: activity.DownConnector(f, flow.SourceConnectorClass).ConnectorName(flow.SourceConnectorClass)},
		Cause:       advice.cause,
		Consequence: p.consequence(),
		Log:         quoteError(e),
		Observed:    f.TaskStateEvidence(flow.SourceConnectorClass),
		Suspect:     p.suspect(),
	}
	if p.exceedsRequestSize() { // the quoted error names the setting
		fd.Cause = "a record is too large for MirrorMaker 2's producer"
	}
	switch {
	case p.exceedsSegment():
		fd.Cause = "a batch of records is larger than a segment of the target topic (segment.bytes)"
	case p.wasCompressedOnSource():
		fd.Cause += ". The record probably fitted the source's limit only because it was compressed there"
	}
	if e.Exception != "" {
		fd.AddEvidence("exception", e.Exception)
	}
	if len(p.topics) > 0 {
		fd.AddEvidence("topics", flow.JoinTruncated(p.topics, 5))
	}
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	if e.Task != "" && clues.ConnectorOfTask(f, e.Task) == "" {
		fd.Subject.Connector = e.Task
		fd.Cause += " (logged by " + e.Task + ", which may be a connector other than MirrorMaker 2's)"
	}
	return fd
}

// exceedsSegment reports whether the limit was segment.bytes, for which brokers have an error of its own.
func (p rejectedRecords) exceedsSegment() bool {
	text := p.logged.Exception + p.logged.Text
	return strings.Contains(text, "RecordBatchTooLargeException") || strings.Contains(text, "RECORD_LIST_TOO_LARGE")
}

// exceedsRequestSize reports whether the producer refused the record, so that it never reached a broker.
func (p rejectedRecords) exceedsRequestSize() bool {
	_, isByProducer := mm2.RejectedRecordSize(p.logged.Text)
	return isByProducer
}

func (p rejectedRecords) consequence() string {
	switch {
	case p.rejection == mm2.NotEnoughReplicas || p.rejection == mm2.TopicRefused:
		return "Nothing is replicated into the affected topic; MirrorMaker 2 keeps trying and reports RUNNING."
	case p.flow.ToleratesErrors() && p.logged.Stops == "":
		return "With errors.tolerance=all, the rejected records are dropped and never reach " + p.flow.Target + "."
	case p.rejection == mm2.DeliveryTimedOut:
		return "The source task fails, and replicates nothing until it is restarted."
	case p.exceedsRequestSize(): // its fix warns of a restart
		return "Replication is stuck at a rejected record."
	}
	return "Replication is stuck at a rejected record. A restart alone adds duplicates and fails at the same record."
}

func (p rejectedRecords) Fixes(check.MergedFinding) []repair.Fix {
	return rejectionAdvice[p.rejection].fix(p)
}

// quoteError returns the root cause of an error, with its count and time. A task's stack trace has neither.
func quoteError(e snapshot.LogError) string {
	text := e.Text
	if _, root, found := strings.Cut(text, "Caused by: "); found {
		text = root
	}
	text = strings.TrimPrefix(text, "org.apache.kafka.common.errors.")
	if e.Count <= 1 && e.LastSeen == 0 {
		return `"` + text + `"`
	}
	text = fmt.Sprintf(`"%s", %s`, text, finding.CountWithNoun(e.Count, "time"))
	if e.LastSeen > 0 {
		text += ", last at " + flow.FormatTimestamp(e.LastSeen)
	}
	return text
}
