package compare

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// ExportedStatuses are the statuses of source records that the target lacks, unless retention or compaction explains that.
var ExportedStatuses = []RecordStatus{Missing, NotYetReplicated}

// RecordReader reads whole records.
type RecordReader interface {
	// ReadCommitted calls give for each record in [from, to), except transaction markers and aborted records.
	ReadCommitted(ctx context.Context, p kafka.TopicPartition, from, to int64, give func(*kafka.Record) error) error
}

// Export writes the records with one of ExportedStatuses as JSON lines, in the order of the source log. The result must be that of a run
// without samples or shards. After an error, the output is incomplete and must be discarded.
func (t *TopicResult) Export(ctx context.Context, source RecordReader, w io.Writer) error {
	if err := t.checkExportable(); err != nil {
		return err
	}
	buffer := bufio.NewWriter(w)
	lines := json.NewEncoder(buffer)
	lines.SetEscapeHTML(false)
	for _, s := range t.ExportedRanges() {
		p, written := kafka.TopicPartition{Topic: t.Topic, Partition: s.Source.Partition}, int64(0)
		err := source.ReadCommitted(ctx, p, s.Source.First, s.Source.Last+1, func(record *kafka.Record) error {
			written++
			return lines.Encode(exportedRecord{p.Topic, t.TargetTopic, p.Partition, record.Offset, record.Timestamp, s.Status.Label(),
				exportKeyValue(record.Key, record.Value), exportHeaders(record.Headers)})
		})
		// A range holds no committed record of another status, so a different count means that the log has changed.
		if err == nil && written != s.Records {
			err = fmt.Errorf("the comparison found %s records, but now there are %s; the source log has changed",
				finding.FormatCount(s.Records), finding.FormatCount(written))
		}
		if err != nil {
			return fmt.Errorf("%s, offsets %d to %d: %w; run again", p, s.Source.First, s.Source.Last, err)
		}
	}
	return buffer.Flush()
}

// checkExportable returns an error unless the listed ranges hold every record that the target lacks.
func (t *TopicResult) checkExportable() error {
	listed := lists.Sum(t.ExportedRanges(), func(s RecordRange) int64 { return s.Records })
	switch all := t.Counts.Sum(ExportedStatuses...); {
	case t.TargetTopicMissing:
		return errors.New("it has no target topic, so its records were not read; create that topic, or name it with --topic-map")
	case len(t.InconclusiveReasons) > 0 || t.Counts[Undecided] > 0:
		return errors.New("it is unknown which records the target lacks; the report says why")
	case listed != all:
		return fmt.Errorf("the target lacks %s records in more than %s offset ranges, which is the limit; --since selects the newer ones",
			finding.FormatCount(all), finding.FormatCount(maxRangesPerStatus))
	}
	return nil
}

// ExportedRanges returns the ranges with one of ExportedStatuses, in the order of the source log.
func (t *TopicResult) ExportedRanges() []RecordRange {
	ranges := slices.DeleteFunc(slices.Clone(t.RecordRanges), func(s RecordRange) bool { return !slices.Contains(ExportedStatuses, s.Status) })
	slices.SortFunc(ranges, func(a, b RecordRange) int {
		return cmp.Or(cmp.Compare(a.Source.Partition, b.Source.Partition), cmp.Compare(a.Source.First, b.Source.First))
	})
	return ranges
}

// exportedRecord is one line of an export. It is documented in docs/schema/README.md.
type exportedRecord struct {
	Topic       string `json:"topic"`
	TargetTopic string `json:"targetTopic"`
	Partition   int32  `json:"partition"`
	Offset      int64  `json:"offset"`
	Timestamp   int64  `json:"timestamp"`
	Status      string `json:"status"`
	exportedKeyValue
	Headers []exportedKeyValue `json:"headers"`
}

// exportedKeyValue is the key and value of an exported record or header. Each of the two is written either as text or,
// if it is not valid UTF-8, as Base64.
type exportedKeyValue struct {
	Key         **string `json:"key,omitempty"` // nil omits the field; a pointer to nil is JSON's null
	KeyBase64   []byte   `json:"keyBase64,omitempty"`
	Value       **string `json:"value,omitempty"`
	ValueBase64 []byte   `json:"valueBase64,omitempty"`
}

func exportKeyValue(key, value []byte) (out exportedKeyValue) {
	out.Key, out.KeyBase64 = textOrBinary(key)
	out.Value, out.ValueBase64 = textOrBinary(value)
	return out
}

func textOrBinary(b []byte) (text **string, binary []byte) {
	switch {
	case b == nil:
		return new(*string), nil
	case utf8.Valid(b):
		return new(new(string(b))), nil
	}
	return nil, b
}

func exportHeaders(headers []kafka.Header) []exportedKeyValue {
	out := make([]exportedKeyValue, len(headers))
	for i, h := range headers {
		out[i] = exportKeyValue([]byte(h.Key), h.Value)
	}
	return out
}
