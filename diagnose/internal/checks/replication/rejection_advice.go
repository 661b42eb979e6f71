package replication

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// rejectionAdvice has the slug, the cause and the fix for each way in which a record is rejected.
var rejectionAdvice = map[mm2.Rejection]struct {
	slug  finding.Slug
	cause string
	fix   func(rejectedRecords) []repair.Fix
	// settings matches the topic settings that can cause the rejection. It is nil if none can.
	settings *regexp.Regexp
}{
	mm2.TooLarge: {
		slug: slugs.RecordTooLarge,
		cause: "a record is too large. Two limits apply: max.request.size of MirrorMaker 2's producer, and " +
			"max.message.bytes of the target topic",
		fix:      raiseSizeLimitsFix,
		settings: regexp.MustCompile(`bytes`),
	},
	mm2.TimestampRejected: {
		slug: slugs.TimestampRejected,
		cause: "MirrorMaker 2 keeps each record's timestamp, and the target rejects timestamps that are too far from " +
			"its own clock",
		fix:      widenTimestampWindowFix,
		settings: regexp.MustCompile(`timestamp`),
	},
	mm2.KeyMissing: {
		slug:  slugs.KeyMissing,
		cause: "a source record has no key, and the target topic is compacted",
		fix:   stopCompactionFix,
	},
	mm2.NotEnoughReplicas: {
		slug:  slugs.NotEnoughReplicas,
		cause: "a target partition has fewer in-sync replicas than its min.insync.replicas",
		fix:   restoreReplicasFix,
	},
	mm2.FormatUnsupported: {
		slug: slugs.FormatUnsupported,
		cause: "the target's message format is too old for the records' headers, for idempotence or for the " +
			"compression codec",
		fix: upgradeMessageFormatFix,
	},
	mm2.DeliveryTimedOut: {
		slug: slugs.DeliveryTimedOut,
		cause: "records expire in MirrorMaker 2's producer: the target is unreachable, or takes them more slowly " +
			"than the source delivers them",
		fix: deliveryTimeoutFix,
	},
	mm2.TopicRefused: {
		slug: slugs.TopicRefused,
		cause: "the target refuses to create a topic, because its name is too long, has an illegal character, or " +
			"differs from another only in . and _",
		fix: func(r rejectedRecords) []repair.Fix { return changeTopicNameFix(r.flow) },
	},
	mm2.BatchInvalid: {
		slug: slugs.RecordsRejected,
		cause: "the target rejected a batch because of one invalid record. Either the record has no key and the " +
			"topic is compacted, or its timestamp is out of range. Only MirrorMaker 2's log shows which",
		fix:      identifyInvalidRecordFix,
		settings: regexp.MustCompile(`timestamp`),
	},
}

// maxTopicSteps is the highest number of topics for which a fix lists one command per topic. If more topics may have
// rejected a record, the fix changes the brokers' default instead.
const maxTopicSteps = 10

// mayResetTopicSettings reports whether MirrorSourceConnector may reset the settings of target topics to those of the
// source, which it does whenever it starts.
func mayResetTopicSettings(f *flow.Flow) bool {
	isOn, _, known := f.BoolSetting(flow.SourceConnectorClass, mm2.KeySyncTopicConfigs)
	return isOn || !known
}

// raiseTargetLimitSteps returns steps that apply ofTopic to each target topic that may have rejected a record. It
// changes the brokers' default with ofBrokers instead if MirrorSourceConnector may reset topic settings, or if the
// topics are unknown or too many.
func raiseTargetLimitSteps(r rejectedRecords, ofTopic, ofBrokers finding.NamedValues) (steps []repair.Step) {
	f := r.flow
	if mayResetTopicSettings(f) || !r.knowsTopics() || len(r.topics) > maxTopicSteps {
		return []repair.Step{repair.BrokerDefaultStep{
			Text:    "raise the default on " + f.Target + ", unless it is higher (MirrorMaker 2 resets topic settings)",
			Cluster: f.Dst,
			Values:  ofBrokers,
		}}
	}
	for _, topic := range r.topics {
		steps = append(steps, repair.TopicConfigStep{
			Text:    "change the target topic",
			Cluster: f.Dst,
			Topic:   f.TargetTopicName(topic),
			Values:  ofTopic,
		})
	}
	return steps
}

func fixThenRestart(f *flow.Flow, text string, steps ...repair.Step) []repair.Fix {
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), append(steps, restartConnectorStep())...)
}

// overrideProducerSteps returns steps that change settings of the source tasks' producer. The Connect worker creates
// that producer, so the settings need the prefix producer.override.
func overrideProducerSteps(f *flow.Flow, values finding.NamedValues) (steps []repair.Step) {
	if v := f.PossibleReleases().Version; f.Mode == mm2.ModeConnect && !v.IsZero() && v.Before(3, 0, 0) {
		allow := finding.NamedValues{{Name: "connector.client.config.override.policy", Value: "All"}} // KIP-722
		steps = append(steps, repair.ConfigStep{Connectors: []string{flow.WorkerComponent}, Values: allow})
	}
	for i := range values {
		values[i].Name = "producer.override." + values[i].Name
	}
	return append(steps, repair.ConfigStep{Connectors: []string{flow.SourceConnectorClass}, Values: values})
}

// raiseSizeLimitsFix returns a fix that raises the target's max.message.bytes and the producer's max.request.size. The
// new limit may be above the source's, which applies to compressed batches: the producer measures a record
// uncompressed, and by default sends it uncompressed. If it was a broker that rejected the record, the producer's limit
// is already high enough for it, and is left unchanged. The broker does not say how large the record is, so only a
// limit as high as the producer's is sure to admit it.
func raiseSizeLimitsFix(r rejectedRecords) []repair.Fix {
	f := r.flow
	if r.exceedsSegment() {
		return fixThenRestart(f, "Raise the target topic's segment.bytes to at least its max.message.bytes.")
	}
	size, isByProducer := mm2.RejectedRecordSize(r.logged.Text)
	limit := max(2*size, 2*mm2.DefaultMaxRequestSize, producerMaxRequestSize(f))
	// A producer with the default limit sends nothing that a topic with the default limit rejects.
	isProducerLimitHidden := !isByProducer && producerMaxRequestSize(f) == 0 && len(r.topics) > 0
	for _, topic := range r.topics {
		compared := clues.CompareTopic(f, topic)
		onTarget := compared.Target.MaxMessageBytes()
		isProducerLimitHidden = isProducerLimitHidden && onTarget >= mm2.DefaultMaxRequestSize
		if !isByProducer {
			onTarget *= 2
		}
		limit = max(limit, compared.Source.MaxMessageBytes(), onTarget)
	}
	if isProducerLimitHidden {
		limit = max(limit, mm2.DefaultBufferMemory)
	}
	limit = min(limit, math.MaxInt32)

	steps := raiseTargetLimitSteps(r,
		finding.NamedValues{{Name: "max.message.bytes", Value: limit}},
		finding.NamedValues{{Name: "message.max.bytes", Value: limit}})
	if !isByProducer {
		text := "Raise the target's size limit to at least the max.request.size of MirrorMaker 2's producer. Both " +
			"limits must exceed the largest record. Do not lower either."
		if isProducerLimitHidden {
			text = "Raise the target's size limit to the max.request.size of MirrorMaker 2's producer. That setting " +
				"seems to be raised where mm2doctor cannot see it, so the command allows any record that fits the " +
				"default buffer.memory."
		}
		return fixThenRestart(f, text, steps...)
	}
	producer := finding.NamedValues{{Name: "max.request.size", Value: fmt.Sprint(limit)}}
	if limit > mm2.DefaultBufferMemory {
		producer = append(producer, snapshot.NameValue{Name: "buffer.memory", Value: fmt.Sprint(2 * limit)})
	}
	if r.fitsTargetTopics(size) {
		text := "Raise the producer's size limit before any restart, because each failed attempt adds duplicates. The target's limit is high enough."
		return fixThenRestart(f, text, overrideProducerSteps(f, producer)...)
	}
	text := "Raise the producer's and the target's size limit before any restart, because each failed attempt adds duplicates."
	return fixThenRestart(f, text, append(steps, overrideProducerSteps(f, producer)...)...)
}

// fitsTargetTopics reports whether each suspected target topic is known to accept a record of this size, and all that its
// source topic accepts, also after MirrorSourceConnector has reset its settings.
func (r rejectedRecords) fitsTargetTopics(size int64) bool {
	f := r.flow
	fits := func(topic string) bool {
		compared := clues.CompareTopic(f, topic)
		onSource, onTarget := compared.Source.MaxMessageBytes(), compared.Target.MaxMessageBytes()
		if onSource == 0 || onTarget < max(size, onSource) {
			return false
		}
		switch {
		case !mayResetTopicSettings(f):
			return true
		case !f.Src.TopicSetting(topic, flow.KeyMaxMessageBytes).OrZero().Default: // the target topic gets this value
			return onSource >= size
		}
		return f.Dst.TopicSetting(f.TargetTopicName(topic), flow.KeyMaxMessageBytes).OrZero().Default
	}
	return size > 0 && r.knowsTopics() && !slices.ContainsFunc(r.topics, func(topic string) bool { return !fits(topic) })
}

// producerMaxRequestSize returns the highest max.request.size that is set for the source tasks' producer, or 0. The
// connector's value replaces the worker's only if the worker's override policy allows that.
func producerMaxRequestSize(f *flow.Flow) (size int64) {
	for _, setting := range []snapshot.Fact[snapshot.ConfigEntry]{
		f.Setting(flow.SourceConnectorClass, "producer.override.max.request.size"),
		f.Setting(flow.WorkerComponent, "producer.max.request.size"),
	} {
		if n, err := strconv.ParseInt(strings.TrimSpace(setting.OrZero().Value), 10, 32); err == nil {
			size = max(size, n)
		}
	}
	return size
}

// wasCompressedOnSource reports whether only compression explains that the source accepted a record that is too large:
// the record, or else the target's limit, is at least as large as the source's limit.
func (r rejectedRecords) wasCompressedOnSource() bool {
	size, isByProducer := mm2.RejectedRecordSize(r.logged.Text)
	for _, topic := range r.topics {
		compared := clues.CompareTopic(r.flow, topic)
		if !isByProducer {
			size = compared.Target.MaxMessageBytes()
		}
		if onSource := compared.Source.MaxMessageBytes(); onSource == 0 || size < onSource {
			return false
		}
	}
	return r.rejection == mm2.TooLarge && r.knowsTopics()
}

// stopCompactionFix returns a fix that turns off compaction for the target topic that rejected a record without a key.
// It changes only the topic that the error names, because other topics must stay compacted.
func stopCompactionFix(r rejectedRecords) []repair.Fix {
	var steps []repair.Step
	if mayResetTopicSettings(r.flow) {
		// The wait matters: with its old settings, MirrorMaker 2 would make the topic compacted again.
		steps = repair.WaitForNewSettings(repair.SetSourceConnectorConfigStep(r.flow, mm2.KeySyncTopicConfigs, "false"))
	}
	const settings = "cleanup.policy=delete,retention.ms=-1,retention.bytes=-1"
	if topic := mm2.TopicRequiringKey(r.logged.Text); topic != "" {
		steps = append(steps, repair.TopicConfigStep{
			Text:    "turn off compaction for the target topic",
			Cluster: r.flow.Dst,
			Topic:   topic,
			Values: finding.NamedValues{
				{Name: "cleanup.policy", Value: "delete"},
				{Name: "retention.ms", Value: -1},
				{Name: "retention.bytes", Value: -1},
			},
		})
	} else {
		steps = append(steps, repair.ManualStep{
			Text:    "set " + settings + " on the target topic that the error names",
			Undo:    "set them back",
			Effects: []gate.Effect{{Action: gate.Set, Object: gate.Topic(r.flow.Target, ""), Field: "cleanup.policy", Value: "delete"}},
		})
	}
	text := "Let the target topic accept records without a key. The topic then grows without limit, so enable " +
		"compaction again once the record is replicated."
	return fixThenRestart(r.flow, text, steps...)
}

func identifyInvalidRecordFix(rejectedRecords) []repair.Fix {
	text := "Run diagnose again with MirrorMaker 2's log, which has the error of the invalid record. Or compare " +
		"cleanup.policy and the message.timestamp settings of the source and target topics."
	return repair.MM2Fix(text, 0)
}

func restoreReplicasFix(r rejectedRecords) []repair.Fix {
	text := "Compare ReplicationFactor, Isr and min.insync.replicas of the target topic. Start the brokers whose " +
		"replicas are out of sync. If the topic has too few replicas, add some or lower min.insync.replicas, and " +
		"raise replication.factor for later topics."
	return repair.MM2Fix(text, activity.ReplicationDeadlines(r.flow).FaultMs)
}

func upgradeMessageFormatFix(r rejectedRecords) []repair.Fix {
	text := "Raise message.format.version of the target topic to 0.11 or newer (2.1 for zstd). If the source topic " +
		"sets an old one, add message.format.version to config.properties.exclude."
	step := "raise message.format.version of the target topic, once its consumers can read the newer format"
	return fixThenRestart(r.flow, text, repair.ManualStep{Text: step})
}

func deliveryTimeoutFix(r rejectedRecords) []repair.Fix {
	text := "Check that MirrorMaker 2 reaches every broker of " + r.flow.Target + " at its advertised address, and " +
		"that no quota throttles it. If you have lowered delivery.timeout.ms of MirrorMaker 2's producer, raise it. " +
		"On a slow link, " + largerBatchesAdvice + "."
	step := "remove what slows MirrorMaker 2's producer: an unreachable broker, a quota, or its own settings"
	return fixThenRestart(r.flow, text, repair.ManualStep{Text: step})
}

func changeTopicNameFix(f *flow.Flow) []repair.Fix {
	text := "If the name collides with a topic on " + f.Target + " that was replicated under an earlier " +
		"replication.policy.separator, restore that separator, or ask that topic's owner whether it can go. Otherwise " +
		"choose a separator and an alias that give a legal name. Changing them renames every target topic."
	return fixThenRestart(f, text, repair.ManualStep{Text: "make the name of the target topic available and legal"})
}
