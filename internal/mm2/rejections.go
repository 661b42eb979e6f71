package mm2

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Rejection is the reason why a record, or the topic for it, did not get onto the target.
type Rejection uint8

// The source task hands each record to the Connect worker's producer, which checks its size (KafkaProducer.ensureValidRecordSize) and sends
// it to the target, whose LogValidator checks size, key and timestamp. The producer retries NotEnoughReplicas for ever. Each other
// rejection of a record fails the task, or with errors.tolerance=all drops the record (KIP-779, 3.2.0).
const (
	NotRejected       Rejection = iota
	TooLarge                    // above max.request.size or buffer.memory of the producer, or max.message.bytes of the target topic
	TimestampRejected           // outside message.timestamp.before.max.ms or .after.max.ms (KIP-937, 3.6), or .difference.max.ms
	KeyMissing                  // a null key in a compacted topic
	NotEnoughReplicas           // fewer in-sync replicas than min.insync.replicas
	FormatUnsupported           // headers, idempotence or a compression codec that the target's message format lacks
	DeliveryTimedOut            // the batch expired in the producer
	TopicRefused                // the target refused to create the topic, because of its name
	BatchInvalid                // another record of the batch has no key or a rejected timestamp; only that record's error says which
)

// rejectionTexts has, for each rejection, words from the exceptions and error codes with which Kafka reports it.
var rejectionTexts = []struct {
	rejection Rejection
	anyOf     []string
}{
	{TooLarge, []string{"RecordTooLargeException", "RecordBatchTooLargeException", "MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"}},
	{TimestampRejected, []string{"InvalidTimestampException", "INVALID_TIMESTAMP", "The timestamp should be within"}},
	{KeyMissing, []string{"Compacted topic cannot accept message without key"}},
	{NotEnoughReplicas, []string{"NotEnoughReplicas", "NOT_ENOUGH_REPLICAS"}},
	{FormatUnsupported, []string{"UnsupportedForMessageFormatException", "UnsupportedCompressionTypeException", "does not support record headers"}},
	{DeliveryTimedOut, []string{"has passed since batch creation"}},
	{TopicRefused, []string{"collides with existing topic", "Topic name is illegal", "Topic name is invalid"}},
	{BatchInvalid, []string{"it was part of a batch which had one"}},
}

// RejectionIn returns the rejection that a stack trace or log message of Kafka reports.
func RejectionIn(text string) Rejection {
	for _, r := range rejectionTexts {
		if slices.ContainsFunc(r.anyOf, func(words string) bool { return strings.Contains(text, words) }) {
			return r.rejection
		}
	}
	return NotRejected
}

var serializedSize = lazy.MustCompile(`The message is (\d{1,10}) bytes when serialized`)

// RejectedRecordSize returns the uncompressed record size from the text of a RecordTooLargeException. Only the
// producer's exception has a size; the broker's does not.
func RejectedRecordSize(text string) (bytes int64, ok bool) {
	m := serializedSize.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	bytes, err := strconv.ParseInt(m[1], 10, 64)
	return bytes, err == nil
}

// The limits of a topic on a record's timestamp. The first two replace the third (KIP-937, 3.6.0).
const (
	KeyTimestampBefore     = "message.timestamp.before.max.ms"
	KeyTimestampAfter      = "message.timestamp.after.max.ms"
	KeyTimestampDifference = "message.timestamp.difference.max.ms"
)

var timestampOutOfRange = lazy.MustCompile(`Timestamp (\d{1,18}) of message with offset \d+ is out of range\. The timestamp should be within \[(-?\d{1,18}),`)

// IsRejectedAsTooOld says whether a broker has refused a timestamp below its window, and not above it. It is unknown if the text lacks
// the numbers.
func IsRejectedAsTooOld(text string) tristate.Value {
	m := timestampOutOfRange.FindStringSubmatch(text)
	if m == nil {
		return tristate.Unknown
	}
	timestamp, _ := strconv.ParseInt(m[1], 10, 64) // 18 digits always fit
	earliest, _ := strconv.ParseInt(m[2], 10, 64)
	return tristate.Of(timestamp < earliest)
}

var partitionRequiringKey = lazy.MustCompile(`without key in topic partition ([\w.-]+)-\d+\b`)

// TopicRequiringKey returns the compacted topic that a broker names when it rejects a record without a key, or "".
func TopicRequiringKey(text string) string {
	if m := partitionRequiringKey.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// Defaults of the producer that limit the size of a record.
const (
	DefaultMaxRequestSize = 1 << 20
	DefaultBufferMemory   = 32 << 20
)

// Defaults of the broker that limit what a topic accepts.
const (
	DefaultMaxMessageBytes       = 1048588
	FormerDefaultMaxMessageBytes = 1000012     // before 2.5 (KAFKA-4203)
	DefaultTimestampAfterMaxMs   = 60 * 60_000 // since 4.0 (KIP-1030); there was no limit before
)

// IsFollowerUnableToReconfigure reports whether a log message says that a worker could not hand new task configurations to the leader.
// In dedicated mode that needs dedicated.mode.enable.internal.rest (KIP-710, 3.5.0); older releases cannot do it at all (KAFKA-10586).
func IsFollowerUnableToReconfigure(text string) bool {
	return strings.Contains(text, "not able to communicate with the leader") || strings.Contains(text, "Request to leader to reconfigure connector tasks failed")
}
