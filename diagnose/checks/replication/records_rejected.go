package replication

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var rejected = check.Check{Code: codes.RecordsRejected, Granularity: finding.PerFlow, OptionalFacts: finding.LogMessages | finding.TopicConfigs, Run: findRejected, Fixes: check.FixesFromDetail}

// rejectionAdvice has the slug, the cause and the fix for each way in which a record is rejected.
var rejectionAdvice = map[mm2.Rejection]struct {
	slug  finding.Slug
	cause string
	fix   func(rejectedRecords) []repair.Fix
}{
	mm2.TooLarge:          {slugs.RecordTooLarge, "a record is too large. Two limits apply: the producer's max.request.size and the target topic's max.message.bytes", raiseSizeLimits},
	mm2.TimestampRejected: {slugs.TimestampRejected, "MirrorMaker 2 keeps each record's timestamp, and the target rejects those that are too far from its own clock", widenTimestampWindow},
	mm2.KeyMissing:        {slugs.KeyMissing, "a source record has no key, and the target topic is compacted", stopCompaction},
	mm2.NotEnoughReplicas: {slugs.NotEnoughReplicas, "a target partition has fewer in-sync replicas than its min.insync.replicas", restoreReplicas},
	mm2.FormatUnsupported: {slugs.FormatUnsupported, "the target's message format is too old for the records' headers, for idempotence or for the compression codec", upgradeFormat},
	mm2.DeliveryTimedOut:  {slugs.DeliveryTimedOut, "records expire in the producer: the target is unreachable, or takes them more slowly than the source delivers them", relieveProducer},
	mm2.TopicRefused:      {slugs.TopicRefused, "the target refuses to create a topic, because its name is too long, has an illegal character, or differs from another only in . and _", changeTopicName},
	mm2.BatchInvalid:      {slugs.RecordsRejected, "the target rejected a batch because of one record: it has no key and the topic is compacted, or its timestamp is out of range. Only the log says which", findInvalidRecord},
}

// rejectedRecords is an error of a source task, with the source topics that it may be about.
type rejectedRecords struct {
	*flow.Flow
	err    snapshot.LogError
	topics []string
}

// findRejected reports the first rejection in the trace of a failed source task or in the log.
func findRejected(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	for _, e := range specificErrorsFirst(f.SourceTaskErrors()) {
		rejection := rejectionOf(e)
		advice, isRejection := rejectionAdvice[rejection]
		ofOtherTask := e.Task != "" && f.ConnectorOfTask(e.Task) != flow.SourceConnectorClass && f.FileConnectorConfigs().Known()
		if !isRejection || ofOtherTask || f.IsKafkaOrMM2InternalTopic(e.Topic) {
			continue
		}
		if rejection == mm2.NotEnoughReplicas && !model.IsFromPaste() {
			continue // the target's metadata is newer than the log, and findTooFewReplicas checks it
		}
		r := rejectedRecords{f, e, suspectedTopics(f, e)}
		if !model.IsFromPaste() && !hasEffect(f, e) {
			continue // the error is left to the report on the log
		}
		fd := &finding.Finding{Slug: advice.slug, Cause: advice.cause, Log: quoteError(e), Detail: advice.fix(r),
			Observed:        f.TaskStateEvidence(flow.SourceConnectorClass),
			Subject:         finding.Subject{Connector: f.ConnectorName(flow.SourceConnectorClass)},
			Consequence:     "Replication does not get past this point. A restart alone replicates the records after it once more, and fails again.",
			ConfirmCommands: []finding.SuggestedCommand{repair.ConnectorStatusCommand(f, flow.SourceConnectorClass)}}
		if e.Exception != "" {
			fd.AddEvidence("exception", e.Exception)
		}
		if len(r.topics) > 0 {
			fd.AddEvidence("topics", flow.JoinTruncated(r.topics, 5))
		}
		switch {
		case rejection == mm2.NotEnoughReplicas || rejection == mm2.TopicRefused:
			fd.Consequence = "Nothing is replicated into this topic; MirrorMaker 2 keeps trying and reports RUNNING."
		case f.ToleratesErrors() && e.Stops == "":
			fd.Consequence = "With errors.tolerance=all these records are dropped, and are missing on " + f.Target + " for good."
		case rejection == mm2.DeliveryTimedOut:
			fd.Consequence = "The task fails, and replicates nothing until it is restarted."
		}
		if e.Task != "" && f.ConnectorOfTask(e.Task) == "" {
			fd.Subject.Connector = e.Task
			fd.Cause += " (logged by " + e.Task + ", which may be a connector other than MirrorMaker 2's)"
		}
		return fd
	}
	return nil
}

// hasEffect reports whether the state of the clusters fits a rejection that still holds.
func hasEffect(f *flow.Flow, e snapshot.LogError) bool {
	if rejectionOf(e) == mm2.TopicRefused && e.Topic != "" {
		return f.Dst.Topic(e.Topic) == nil
	}
	return e.Stops != "" || f.ToleratesErrors() || f.SourceConnectorDownReason() != "" || len(laggingTopics(f, isCertain)) > 0
}

func rejectionOf(e snapshot.LogError) mm2.Rejection {
	return mm2.RejectionIn(e.Exception + " " + e.Text)
}

// specificErrorsFirst moves the errors of valid records in a rejected batch to the end. A task fails with the error of the batch's first
// record, while the log also has that of the invalid one.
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

// quoteError returns the root cause of an error, with its count and time.
func quoteError(e snapshot.LogError) string {
	text := e.Text
	if _, root, found := strings.Cut(text, "Caused by: "); found {
		text = root
	}
	text = fmt.Sprintf(`"%s", %s`, strings.TrimPrefix(text, "org.apache.kafka.common.errors."), finding.CountWithNoun(e.Count, "time"))
	if e.LastSeen > 0 {
		text += ", last at " + flow.FormatTimestamp(e.LastSeen)
	}
	return text
}

// suspectedTopics returns the source topic that an error names, or else the topics that have unreplicated records.
func suspectedTopics(f *flow.Flow, e snapshot.LogError) []string {
	if topic, replicated := f.SourceTopicOf(e.Topic); replicated && topic != "" {
		return []string{topic}
	}
	if certain := laggingTopics(f, isCertain); len(certain) > 0 {
		return certain
	}
	return laggingTopics(f, isPossible) // the rejected record may be the partition's last, and look like a transaction marker
}

func isCertain(lag *finding.CountRange) bool  { return lag.Min > 0 }
func isPossible(lag *finding.CountRange) bool { return !lag.IsZeroCount() }

// laggingTopics returns the topics with a partition of which nothing was replicated, or whose replication lag counts.
func laggingTopics(f *flow.Flow, counts func(*finding.CountRange) bool) []string {
	var out []string
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		row := s.Row
		if s.Flow != f || !f.SourceTopicFilterDecision(row.Topic).Passes || !row.TargetTopic().Known() {
			continue
		}
		lag := row.ReplicationLag()
		if _, waits := row.Backlog(); waits || lag != nil && counts(lag) {
			out = append(out, row.Topic)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// maxTopicSteps limits the commands of a fix that changes each suspected topic.
const maxTopicSteps = 10

// raiseTargetLimit returns steps that change a setting for the suspected topics on the target. MirrorSourceConnector resets topic settings
// to those of the source whenever it starts, so while that is on, only the brokers' default can hold the change.
func (r rejectedRecords) raiseTargetLimit(topicSetting, brokerSetting string) []repair.Step {
	syncsConfigs, _, known := r.BoolSetting(flow.SourceConnectorClass, "sync.topic.configs.enabled")
	if syncsConfigs || !known || len(r.topics) == 0 || len(r.topics) > maxTopicSteps {
		return []repair.Step{repair.ManualStep{Text: "raise the default on " + r.Target + ", unless it is higher (MirrorMaker 2 resets topic settings)", Undo: "set it back, or delete the setting",
			Command: "kafka-configs.sh --bootstrap-server " + repair.BootstrapArgs(r.Dst) + " --alter --entity-type brokers --entity-default --add-config " + brokerSetting}}
	}
	var steps []repair.Step
	for _, topic := range r.topics {
		steps = append(steps, repair.TopicStep{Text: "change the target topic", Command: repair.AlterTopicConfigCommand(r.Dst, r.TargetTopicName(topic), topicSetting), Undo: "set it back, or delete the setting"})
	}
	return steps
}

func (r rejectedRecords) thenRestart(text string, steps ...repair.Step) []repair.Fix {
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(r.Flow), append(steps, repair.RestartStep{flow.SourceConnectorClass})...)
}

// setProducer returns a step that changes the producer of the source tasks, which is the worker's.
func (r rejectedRecords) setProducer(values ...snapshot.NameValue) []repair.Step {
	for i := range values {
		values[i].Name = "producer.override." + values[i].Name
	}
	steps := []repair.Step{repair.ConfigStep{Connectors: []string{flow.SourceConnectorClass}, Values: values}}
	if v := r.PossibleReleases().Version; r.Mode == mm2.ModeConnect && !v.IsZero() && v.Before(3, 0, 0) { // KIP-722 changed the default
		allow := finding.NamedValues{{Name: "connector.client.config.override.policy", Value: "All"}}
		steps = slices.Insert(steps, 0, repair.Step(repair.ConfigStep{Connectors: []string{flow.WorkerComponent}, Values: allow}))
	}
	return steps
}

// raiseSizeLimits raises the limits to what the source accepts, or higher: the source's limit is on compressed batches, but the producer
// measures the record uncompressed, and by default sends it so. If a broker rejected the record, the producer's limit is already higher,
// by an unknown amount, and is left alone.
func raiseSizeLimits(r rejectedRecords) []repair.Fix {
	size, byProducer := mm2.RejectedRecordSize(r.err.Text)
	limit := max(2*size, 2*mm2.DefaultMaxRequestSize)
	for _, topic := range r.topics {
		target := maxMessageBytes(r.Flow, r.Dst, r.TargetTopicName(topic))
		if !byProducer {
			target *= 2
		}
		limit = max(limit, maxMessageBytes(r.Flow, r.Src, topic), target)
	}
	limit = min(limit, 1<<31-1)
	steps := r.raiseTargetLimit(fmt.Sprint("max.message.bytes=", limit), fmt.Sprint("message.max.bytes=", limit))
	if !byProducer {
		return r.thenRestart("Raise the target's limit to at least the producer's max.request.size, and both above the largest record; never lower one.", steps...)
	}
	producer := []snapshot.NameValue{{Name: "max.request.size", Value: fmt.Sprint(limit)}}
	if limit > mm2.DefaultBufferMemory {
		producer = append(producer, snapshot.NameValue{Name: "buffer.memory", Value: fmt.Sprint(2 * limit)})
	}
	return r.thenRestart("Raise both limits before you restart: each retry replicates the later records again.", append(steps, r.setProducer(producer...)...)...)
}

// maxMessageBytes returns a topic's max.message.bytes, or 0 if it is unknown.
func maxMessageBytes(f *flow.Flow, c *flow.Cluster, topic string) int64 {
	bytes, _ := strconv.ParseInt(f.TopicSetting(c, topic, "max.message.bytes").ValueOr(snapshot.ConfigEntry{}).Value, 10, 32)
	return bytes
}

func widenTimestampWindow(r rejectedRecords) []repair.Fix {
	keys := []string{"message.timestamp.before.max.ms", "message.timestamp.after.max.ms"}
	if v := r.Dst.BrokerRelease(); !v.IsZero() && v.Before(3, 6, 0) {
		keys = []string{"message.timestamp.difference.max.ms"}
	}
	unlimited := func(prefix string) string {
		return prefix + strings.Join(keys, "=9223372036854775807,"+prefix) + "=9223372036854775807"
	}
	return r.thenRestart("Let the target accept these timestamps, and check that its retention.ms keeps records of that age.", r.raiseTargetLimit(unlimited(""), unlimited("log."))...)
}

// stopCompaction changes only the topic that the error names: other compacted topics must stay so.
func stopCompaction(r rejectedRecords) []repair.Fix {
	const settings = "cleanup.policy=delete,retention.ms=-1,retention.bytes=-1"
	steps := []repair.Step{repair.ManualStep{Text: "set " + settings + " on the target topic that the error names", Undo: "set them back"}}
	if topic := mm2.TopicRequiringKey(r.err.Text); topic != "" {
		steps[0] = repair.TopicStep{Text: "stop compacting the target topic", Command: repair.AlterTopicConfigCommand(r.Dst, topic, settings), Undo: "set them back"}
	}
	if syncsConfigs, _, known := r.BoolSetting(flow.SourceConnectorClass, "sync.topic.configs.enabled"); syncsConfigs || !known {
		// A restarted worker first runs the connector with its stored configuration, which would make the topic compacted again.
		steps = slices.Insert(steps, 0, repair.Step(repair.SetSourceConnectorConfigStep(r.Flow, "sync.topic.configs.enabled", "false")),
			repair.Step(repair.RestartStep{flow.SourceConnectorClass}),
			repair.Step(repair.ManualStep{Text: "wait until the source task has failed again with the new setting; until then MirrorMaker 2 resets the target topic's settings"}))
	}
	return r.thenRestart("Let the target topic accept records without a key. It then grows without limit, until you compact it again once the record is replicated.", steps...)
}

func findInvalidRecord(rejectedRecords) []repair.Fix {
	return repair.MM2Fix("Run diagnose again with MirrorMaker 2's log, which has the error of the invalid record. Or compare cleanup.policy and "+
		"the message.timestamp settings of the source and target topics.", 0)
}

func restoreReplicas(r rejectedRecords) []repair.Fix {
	return repair.MM2Fix("Compare ReplicationFactor, Isr and min.insync.replicas of the target topic. Start the brokers whose replicas are out of sync. "+
		"If the topic has too few replicas, add some or lower min.insync.replicas, and raise replication.factor for later topics.", stallTimeoutMs(r.Flow))
}

func upgradeFormat(r rejectedRecords) []repair.Fix {
	return r.thenRestart("Raise message.format.version of the target topic to 0.11 or newer (2.1 for zstd). If the source topic sets an old one, "+
		"add message.format.version to config.properties.exclude.",
		repair.ManualStep{Text: "raise message.format.version of the target topic, once its consumers can read the newer format"})
}

func relieveProducer(r rejectedRecords) []repair.Fix {
	return r.thenRestart("Check that MirrorMaker 2 reaches every broker of "+r.Target+" at its advertised address, and that no quota throttles it. "+
		"If you have lowered the producer's delivery.timeout.ms, raise it. On a slow link, raise its batch.size and linger.ms.",
		repair.ManualStep{Text: "remove what slows the producer down: an unreachable broker, a quota, or its own settings"})
}

func changeTopicName(r rejectedRecords) []repair.Fix {
	return r.thenRestart("If the name collides with a topic on "+r.Target+" that was replicated under an earlier replication.policy.separator, restore that separator; "+
		"if nobody needs that topic, delete it. Otherwise choose a separator and an alias that give a legal name, which renames every target topic.",
		repair.ManualStep{Text: "make the name of the target topic available and legal"})
}
